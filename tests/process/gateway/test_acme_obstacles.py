"""Orders that do not succeed at once. The agents use a proxy of the test, so they resolve no names."""
import http.server
import os
import threading
import urllib.parse
from unittest import mock

from acme_fixture import AcmeTest
from gateway_fixture import url_base64
from harness import main
from unreliable_ca import UnreliableCa

HOST = "shop.invalid"


class Proxy(http.server.BaseHTTPRequestHandler):
    """Answers as the name's previous server, until the name has moved to the gateway."""

    def do_GET(self):
        url = urllib.parse.urlsplit(self.path)
        test = self.server.test
        body = test.get(url.netloc, url.path).text if test.has_moved else "the previous site"
        self.send_response_only(200)
        self.end_headers()
        self.wfile.write(body.encode())


class Obstacles(AcmeTest):
    NAMES = ("n1", "n2")

    def setUp(self):
        self.has_moved = False
        proxy = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Proxy))
        proxy.test = self
        threading.Thread(target=proxy.serve_forever, args=(0.05,), daemon=True).start()
        self.addCleanup(proxy.shutdown)
        self.proxy = f"http://127.0.0.1:{proxy.server_port}"
        self.enterContext(mock.patch.dict(os.environ, http_proxy=self.proxy, https_proxy="", no_proxy="127.0.0.1"))
        super().setUp()

    def use_ca(self, directory):
        self.shoal("gateway", "set", f"acme-directory={directory}", f"acme-ca={self.root}/pebble.crt")

    def logs(self):
        return "".join(node.read_log() for node in self.nodes)

    def test_a_node_that_cannot_reach_the_ca_passes_the_order_on(self):
        address, root = self.start_pebble(self.first)
        ca = UnreliableCa(self, address, f"{self.root}/pebble.crt", f"{self.root}/pebble.key")
        ca.has_failed.set()
        verdicts = iter([False])  # It closes the first connection.
        ca.verify_request = lambda *_: next(verdicts, True)
        self.use_ca(ca.directory)
        self.route({"host": HOST, "tls": "auto"})
        self.everywhere(200, HOST, ca=root)
        self.assertEqual(sorted(("no certificate for" in log, "is valid until" in log)
                                for log in (node.read_log() for node in self.nodes)), [(False, True), (True, False)])

        ca.rate_limit = "see https://ca.invalid/unpause?jwt=" + "x" * 900 + "end"
        self.shoal("cert", "renew", HOST)
        self.until(lambda: f"the next attempt for {HOST} is in 7200 s" in self.logs(), "it obeys Retry-After")
        self.assertIn(ca.rate_limit, self.logs())

    def test_an_account_is_bound_and_the_name_arrives_late(self):
        key = url_base64(os.urandom(32))
        address, root = self.start_pebble(self.first, externalAccountBindingRequired=True,
                                          externalAccountMACKeys={"customer": key})
        self.until(lambda: self.point_names_at(self.network + "200") is None, "the name leads elsewhere")
        self.assertIn("is missing", self.shoal("gateway", "set", "acme-eab=eab", code=1).err)
        self.shoal("secret", "put", "eab", stdin=key.encode())
        self.assertIn("KEY_ID:HMAC_KEY", self.shoal("gateway", "set", "acme-eab=eab", code=1).err)
        self.shoal("secret", "put", "eab", stdin=f"customer:{key}\n".encode())
        self.shoal("gateway", "set", "acme-eab=eab")
        self.use_ca(f"https://{address}/dir")
        self.route({"host": HOST, "tls": "auto"})
        self.shows(self.first, ["cert", "ls"], "connection refused", "(on node n")
        self.assertNotIn("now leads", self.logs())

        self.point_names_at(self.first.ip)
        self.has_moved = True
        self.everywhere(200, HOST, ca=root)
        self.assertIn(f"{HOST} now leads to this cluster", self.logs())
        self.assertNotIn(key, self.logs() + self.shoal("gateway", "show").out)


if __name__ == "__main__":
    main()
