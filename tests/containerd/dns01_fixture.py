"""Gateways beside Pebble and Knot, in a network that has only a loopback link."""
import os
import subprocess
import tempfile

from acme_fixture import AcmeTest
from knot_fixture import KEY, Knot, provider_directory

ZONE = "shop.example"
WILDCARD = "*." + ZONE
CHALLENGE = "_acme-challenge." + ZONE
PRIMARY, SECONDARY = "127.0.1.1", "127.0.1.2"


def leave_network():
    """After this, neither this process nor its children can reach a real service or resolver."""
    os.unshare(os.CLONE_NEWNET | os.CLONE_NEWNS)
    subprocess.run(["mount", "--make-rprivate", "/"], check=True)
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    with tempfile.NamedTemporaryFile(buffering=0) as file:
        file.write(f"nameserver {PRIMARY}\n".encode())
        os.chmod(file.name, 0o644)
        target = os.path.realpath("/etc/resolv.conf")
        if not os.path.exists(target):  # It is a link into /run, which is empty in a world.
            os.makedirs(os.path.dirname(target), exist_ok=True)
            os.mknod(target)
        subprocess.run(["mount", "--bind", file.name, target], check=True)
    for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
        del os.environ[name]


class Dns01Test(AcmeTest):
    NAMES = ("n1", "n2")

    def setUp(self):
        self.providers = self.enterContext(provider_directory())
        self.agent_flags = ["--provider-dir", str(self.providers)]
        super().setUp()

    def start_servers(self, records="", zones=None, slow_secondary=False, ca_asks=PRIMARY):
        """The zone has a TXT value that somebody else has added."""
        records += '\n_acme-challenge TXT "foreign"' + (f"\n@ NS ns2\nns2 A {SECONDARY}" if slow_secondary else "")
        self.knot = self.enterContext(Knot(PRIMARY, {ZONE: records, **(zones or {})}))
        if slow_secondary:
            self.secondary = self.enterContext(Knot(SECONDARY, {ZONE: ""}, primary=self.knot))
        address, self.ca = self.start_pebble(self.first, resolver=f"{SECONDARY if slow_secondary else ca_asks}:53")
        self.put_credentials()
        self.shoal("gateway", "set", f"acme-directory=https://{address}/dir", f"acme-ca={self.root}/pebble.crt",
                   f"acme-dns={ZONE}:rfc2136")

    def put_credentials(self, *flags, key=KEY, provider="rfc2136"):
        self.shoal("secret", "put", f"provider:{provider}", *flags, stdin=self.knot.credentials(key).encode())

    def use_script(self, name, body, mode=0o755):
        (self.providers / name).write_text(f"#!/bin/sh\n{body}\n")
        (self.providers / name).chmod(mode)
        self.put_credentials(provider=name)
        self.shoal("gateway", "set", f"acme-dns={ZONE}:{name}")

    def secure_route(self, host=WILDCARD, **settings):
        self.route({"host": host, "tls": "auto", **settings})

    def serves(self, host="a." + ZONE):
        self.everywhere(200, host, ca=self.ca)
        return self.get(host, ca=self.ca).certificate["serialNumber"]

    def reports(self, *texts):
        self.shows(self.first, ["cert", "ls"], *texts)

    def logs(self):
        return "".join(node.read_log() for node in self.nodes)

    def own_values(self):
        values = self.knot.lookup(CHALLENGE, "TXT")
        self.assertIn("foreign", values)
        return set(values) - {"foreign"}

    def await_removal(self):
        self.until(lambda: not self.own_values(), "the values are removed")
