"""A real Knot name server that accepts dynamic updates, and a directory with the provider `rfc2136`.

    knot = self.enterContext(Knot("127.0.0.2", {"shop.example": "www A 192.0.2.1"}, port=free_port()))
    directory = self.enterContext(provider_directory())    # for the agents' --provider-dir
    node.cli("secret", "put", "provider:rfc2136", stdin=knot.credentials().encode())
    knot.lookup("www.shop.example", "A")
"""
import base64
import contextlib
import os
import platform
import shutil
import subprocess
import tempfile
from pathlib import Path

from harness import GATEWAY_PROGRAMS, until

SOURCE = Path(__file__).resolve().parents[2]
RFC2136 = SOURCE / "cmake/package/providers/rfc2136"
PROGRAMS = Path(GATEWAY_PROGRAMS).with_name("knot")
ENVIRONMENT = {"LD_LIBRARY_PATH": f"{PROGRAMS}/usr/lib/{platform.machine()}-linux-gnu"}
KEY = base64.b64encode(os.urandom(32)).decode()


@contextlib.contextmanager
def provider_directory():
    """The providers' unprivileged user must be able to reach it, which TMPDIR may prevent."""
    with tempfile.TemporaryDirectory(prefix="shoal-providers-", dir="/tmp") as directory:
        os.chmod(directory, 0o755)
        os.chmod(shutil.copy(RFC2136, directory), 0o755)
        yield Path(directory)


class Knot:
    def __init__(self, address, zones, port=53, primary=None):
        """`zones` has each zone's records besides SOA and ns1. A secondary follows its primary only at refresh()."""
        self.address, self.zones, self.port, self.primary = address, zones, port, primary

    def __enter__(self):
        with contextlib.ExitStack() as stack:
            self.folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="knot-")))
            self.configure()
            self.process = subprocess.Popen([PROGRAMS / "usr/sbin/knotd", "-c", self.folder / "conf"], env=ENVIRONMENT)
            stack.callback(self.stop)
            until(lambda: all(self.lookup(zone, "SOA", check=False) for zone in self.zones), "Knot serves its zones")
            self.cleanup = stack.pop_all()
        return self

    def __exit__(self, *_):
        self.cleanup.close()

    def stop(self):
        self.process.kill()
        self.process.wait()

    def configure(self):
        primary = self.primary or self
        text = f"""
server:
  listen: {self.address}@{self.port}
  rundir: {self.folder}
log:
  - target: stderr
    any: error
database:
  storage: {self.folder}
key:
  - id: shoal
    algorithm: hmac-sha256
    secret: {KEY}
remote:
  - id: primary
    address: {primary.address}@{primary.port}
    key: shoal
acl:
  - id: signed
    key: shoal
    action: [update, transfer]
mod-stats:
  - id: types
    query-type: on
template:
  - id: default
    storage: {self.folder}
    acl: signed
    global-module: mod-stats/types
    {"master: primary" if self.primary else ""}
zone:
"""
        for zone, records in self.zones.items():
            text += f"  - domain: {zone}\n"
            if not self.primary:
                (self.folder / f"{zone}.zone").write_text(
                    f"$TTL 60\n@ SOA ns1 admin 1 3600 3600 86400 1\n@ NS ns1\nns1 A {self.address}\n{records}\n")
        (self.folder / "conf").write_text(text)

    def credentials(self, key=KEY):
        return f"SERVER={self.address}\nPORT={self.port}\nKEY_NAME=shoal\nKEY_SECRET={key}\n"

    def lookup(self, name, kind, check=True):
        done = subprocess.run(["kdig", f"@{self.address}", "-p", str(self.port), "+short", "+tcp", "+timeout=30",
                               name, kind], capture_output=True, text=True, check=check)
        return sorted(line.strip('"') for line in done.stdout.splitlines() if line)

    def control(self, *words):
        return subprocess.check_output([PROGRAMS / "usr/sbin/knotc", "-s", self.folder / "knot.sock", *words],
                                       env=ENVIRONMENT, text=True)

    def refresh(self):
        self.control("zone-refresh")

    def txt_queries(self):
        lines = self.control("stats", "mod-stats.query-type").splitlines()
        return sum(int(line.split()[-1]) for line in lines if "[TXT]" in line)
