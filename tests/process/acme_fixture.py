"""Gateways beside the ACME server pebble, which has a name server of its own."""
import json
import os
import ssl
import subprocess
import urllib.request

from gateway_fixture import GatewayTest
from harness import GATEWAY_PROGRAMS, free_port


class AcmeTest(GatewayTest):
    def start(self, program, *arguments):
        log = self.enterContext(open(os.path.join(self.root, program + ".log"), "wb"))
        process = subprocess.Popen([f"{GATEWAY_PROGRAMS}/usr/bin/{program}", *arguments], cwd=self.root, stdout=log,
                                   stderr=log,
                                   env={"PEBBLE_VA_NOSLEEP": "1", "PEBBLE_AUTHZREUSE": "0"})
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)

    def start_pebble(self, node, resolver=None, **settings):
        """Without a resolver, all names lead to the node. Returns the server's address and the root certificate."""
        acme, management, dns, self.name_server = (f"127.0.0.1:{free_port()}" for _ in range(4))
        context = ssl.create_default_context(cadata=self.self_signed("pebble")[0])
        with open(os.path.join(self.root, "pebble.json"), "w", encoding="ascii") as file:
            json.dump({"pebble": {"listenAddress": acme, "managementListenAddress": management,
                                  "certificate": "pebble.crt", **settings,
                                  "privateKey": "pebble.key", "httpPort": self.http_port, "tlsPort": self.https_port}},
                      file)
        self.start("pebble-challtestsrv", "-defaultIPv4", node.ip, "-defaultIPv6", "", "-dns01", dns, "-http01", "",
                   "-https01", "", "-tlsalpn01", "", "-management", self.name_server)
        self.start("pebble", "-config", "pebble.json", "-dnsserver", resolver or dns)
        roots = []

        def fetch_root():
            with urllib.request.urlopen(f"https://{management}/roots/0", context=context) as response:
                roots.append(response.read().decode())
            return True

        self.until(fetch_root, "pebble responds")
        return acme, roots[0]

    def point_names_at(self, address):
        urllib.request.urlopen(f"http://{self.name_server}/set-default-ipv4",
                               json.dumps({"ip": address}).encode()).close()
