"""Certificates from the cluster's CA, from the user, and from the ACME server pebble."""
import http.server
import json
import os
import shutil
import ssl
import threading
import time

from acme_fixture import AcmeTest
from gateway_fixture import bearer, openssl, url_base64
from harness import main
from unreliable_ca import UnreliableCa
from webhook_receiver import Receiver


class Certificates(AcmeTest):
    def serials(self, host, ca):
        return {self.get(host, ca=ca, node=node).certificate["serialNumber"] for node in self.nodes}

    def test_acme_with_several_nodes_behind_one_name(self):
        hosts = [f"shop{number}.example.com" for number in range(3)]
        self.route(*({"host": host, "tls": "auto"} for host in hosts),
                   {"host": hosts[0], "path": "/api", "tls": "auto", "auth": {"bearer": "tokens"}},
                   files={"tokens": "t"})
        self.shows(self.first, ["route", "ls"], f"{hosts[0]} has no certificate")
        self.assertEqual([self.status(hosts[0]), self.status(hosts[0], "/api", bearer("t"))], [503, 503])

        address, root = self.start_pebble(self.nodes[2])
        ca = UnreliableCa(self, address, f"{self.root}/pebble.crt", f"{self.root}/pebble.key")
        self.shoal("gateway", "set", f"acme-directory={ca.directory}", f"acme-ca={self.root}/pebble.crt",
                   "acme-email=ops@example.com")
        for host in hosts:
            self.everywhere(200, host, ca=root)
        self.assertTrue(ca.has_failed.is_set())
        for node in self.nodes:
            self.assertNotIn("the CA reports", node.read_log())
        self.assertEqual(self.get(hosts[0], "/x?y").headers["location"], f"https://{hosts[0]}/x?y")
        self.assertEqual(self.status("other.example.com", "/.well-known/acme-challenge/token"), 404)
        old, = self.serials(hosts[0], root)
        with self.without_loss(hosts[0], ca=root):
            self.shoal("cert", "renew", hosts[0])
            self.until(lambda: old not in self.serials(hosts[0], root), "all nodes have the new certificate")
        self.assertRegex(self.shoal("cert", "ls").out, hosts[0] + r" +acme +20\d\d-\d\d-\d\d +.*Pebble")

        for node in self.nodes:
            node.kill()
        self.first.kill_gateway()
        shutil.rmtree(os.path.join(self.first.dir, "gateway"))
        self.first.start()
        self.until(lambda: self.get(hosts[1], ca=root).certificate, "a node that starts alone has the certificate")

    def test_the_cluster_ca(self):
        self.assertIn("no CA yet", self.shoal("cert", "ca", code=1).err)
        self.route({"host": "shop.test", "tls": "auto"}, {"tls": "auto"})
        ca = self.shoal("cert", "ca").out
        for host in ("shop.test", "web.shop.shoal.internal", "1.web.shop.shoal.internal"):
            self.everywhere(200, host, ca=ca)
        self.assertEqual(self.get("shop.test", ca=ca).echo["headers"]["x-forwarded-proto"], "https")
        with self.assertRaises(ssl.SSLCertVerificationError):
            self.get("unknown.test", ca=ca)
        self.assertRegex(openssl("x509", "-noout", "-text", stdin=ca.encode()).decode(),
                         r"Name Constraints: critical\s+Permitted:\s+DNS:\.?internal")
        self.assertNotIn("PRIVATE", ca + self.shoal("secret", "ls", "-o", "json").out)

        corporate = {"web": self.service({"host": "app.corp.example", "tls": "internal"})}
        self.assertIn("ca-names=", self.first.cli("up", "-y", "-",
                                                  stdin=json.dumps({"name": "x", "services": corporate}).encode()).err)
        self.shoal("gateway", "set", "ca-names=corp.example")
        self.until(lambda: self.shoal("cert", "ca").out != ca, "there is a new CA")
        self.up(corporate)
        self.everywhere(200, "app.corp.example", ca=self.shoal("cert", "ca").out)

    def test_own_certificates(self):
        route = {"host": "shop.example.com", "tls": {"cert": "cert", "key": "key"}}
        certificate, key = self.self_signed("shop.example.com")
        self.route(route, files={"cert": certificate, "key": key})
        self.everywhere(200, "shop.example.com", ca=certificate)
        self.assertRegex(self.metrics(self.first),
                         r'shoal_certificate_expiry_seconds{host="shop.example.com"} 77\d{5}\n')

        receiver = Receiver(self)
        self.shoal("notify", "add", "ops", "--url-file", "-", stdin=receiver.url.encode())
        newer, newer_key = self.self_signed("shop.example.com", days=2)
        self.route(route, files={"cert": newer, "key": newer_key})
        self.everywhere(200, "shop.example.com", ca=newer)
        self.assertIn("has no certificate", self.route(route, files={"cert": newer, "key": key}, code=1).err)
        self.assertNotIn("has no certificate", self.shoal("cert", "ls").out, "the key was not stored")
        self.shoal("secret", "put", "route.shop.key", stdin=key.encode())
        self.first.kill()
        self.first.start()
        for node in self.nodes:
            self.shows(node, ["cert", "ls"], "shop.example.com has no certificate", "key", "presents the previous one")
        self.everywhere(200, "shop.example.com", ca=newer)
        self.until(lambda: receiver.alerts("certificate.expiring", 200), "the alert is sent")
        self.route(route, files={"cert": newer, "key": newer_key})
        self.until(lambda: receiver.alerts("certificate.ok", 200), "the alert is resolved")

    def test_the_api_over_https(self):
        self.shoal("gateway", "set", "ui=shoal.test")
        self.until(lambda: self.first.cli("cert", "ca").code == 0, "there is a CA")
        ca = self.shoal("cert", "ca").out
        self.everywhere(401, "shoal.test", "/v1/jobs", ca=ca)
        token = self.shoal("access", "add", "viewer", "--role", "read", "-q").out.strip()
        self.everywhere(200, "shoal.test", "/v1/jobs", bearer(token), ca=ca)
        self.assertEqual(self.status("shoal.test", "/v1/jobs", bearer(token)), 308)
        self.assertEqual(self.status("shoal.test", "/v1/jobs/web/stop",
                                     {**bearer(token), "content-type": "application/json"}, b"{}", ca=ca), 403)
        self.assertIn("shoal's API", self.up({"web": self.service({"host": "shoal.test"})}, code=6).err)

    def test_a_key_set_is_fetched(self):
        key = os.path.join(self.root, "signer")
        openssl("genrsa", "-out", key, "2048")
        modulus = bytes.fromhex(openssl("rsa", "-in", key, "-noout", "-modulus").decode().split("=")[1])
        with open(os.path.join(self.root, "keys.json"), "w", encoding="ascii") as file:
            json.dump({"keys": [{"kty": "RSA", "n": url_base64(modulus), "e": "AQAB"}]}, file)
        self.self_signed("keys")
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(f"{self.root}/keys.crt", f"{self.root}/keys.key")
        server = self.enterContext(http.server.ThreadingHTTPServer(
            ("127.0.0.1", 0), lambda *request: http.server.SimpleHTTPRequestHandler(*request, directory=self.root)))
        server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.shutdown)

        self.route({"host": "api.test", "auth": {"jwt": {"keys": f"https://127.0.0.1:{server.server_port}/keys.json"}}})
        self.shows(self.first, ["route", "ls"], "cannot fetch the key set")
        text = ".".join(url_base64(json.dumps(part).encode())
                        for part in ({"alg": "RS256"}, {"exp": int(time.time()) + 3600}))
        token = bearer(f"{text}.{url_base64(openssl('dgst', '-sha256', '-sign', key, stdin=text.encode()))}")
        self.assertEqual(self.status("api.test", headers=token), 503)
        self.shoal("gateway", "set", f"acme-ca={self.root}/keys.crt")
        self.everywhere(200, "api.test", headers=token)

        def use_key_sets(*queries):
            url = f"https://127.0.0.1:{server.server_port}/keys.json"
            self.route(*({"host": f"k{query[1:]}.test", "auth": {"jwt": {"keys": url + query}}} for query in queries))
            for query in filter(None, queries):
                self.everywhere(200, f"k{query[1:]}.test", headers=token)

        # Of nine unused key sets, the oldest is deleted.
        use_key_sets(*(f"?{number}" for number in range(8)))
        use_key_sets("?8")
        os.remove(os.path.join(self.root, "keys.json"))
        use_key_sets("", "?0")
        self.everywhere(503, "k.test", headers=token)


if __name__ == "__main__":
    main()
