"""The settings for large headers, and for load balancers in front of the gateway."""
import contextlib
import json

from gateway_fixture import GatewayTest
from harness import main


class Settings(GatewayTest):
    NAMES = ("n1",)

    def test_large_headers(self):
        self.route({"host": "shop.test"})
        cookies = json.dumps([["set-cookie", f"c{number}=" + "x" * 3900] for number in range(8)])
        response = self.get("shop.test", headers={"reply-headers": cookies})
        self.assertEqual(len(response.headers.get_all("set-cookie")), 8)
        self.assertEqual([self.status("shop.test", headers={"cookie": "x" * size}) for size in (32_000, 40_000)],
                         [200, 431])
        with self.connect("shop.test", source="127.0.4.1").sock as connection:
            connection.sendall(b"no request\r\n\r\n\r\n")
            self.shows(self.first, ["route", "logs"], "127.0.0.1 GET shop.test 431", "127.0.4.1")
        self.shoal("gateway", "set", "max-headers=64k")
        self.everywhere(200, "shop.test", headers={"cookie": "x" * 40_000})
        self.assertIn("expected 16k to 256k", self.first.cli("gateway", "set", "max-headers=64").err)

    def test_load_balancers(self):
        self.shoal("gateway", "set", "trusted=127.0.6.0/24", "proxy-protocol=127.0.7.1")
        self.route({"host": "shop.test"}, {"host": "cache.test", "cache": "1h"})

        def seen(chain, source="127.0.6.1", host="shop.test"):
            sent = {"x-forwarded-for": chain, "x-forwarded-host": "outer.test", "x-forwarded-port": "8443"}
            headers = self.get(host, headers=sent, source=source).echo["headers"]
            return [headers.get(name) for name in sent]

        self.assertEqual(seen("127.0.4.1, 127.0.6.9, 127.0.5.1, 127.0.6.2"), ["127.0.5.1", "outer.test", "8443"])
        self.assertEqual(seen("127.0.4.1, unknown, 127.0.6.2")[0], "127.0.6.2")
        self.assertEqual(seen("127.0.5.1, 127.0.6.2", "127.0.4.1"), ["127.0.4.1", "shop.test", None])
        seen("127.0.5.1", host="cache.test")
        self.assertEqual(self.get("cache.test").echo["headers"]["x-forwarded-host"], "cache.test")

        with contextlib.closing(self.connect("shop.test", source="127.0.7.1")) as connection:
            connection.sock.sendall(b"PROXY TCP4 127.0.5.7 127.0.0.1 1234 80\r\n")
            connection.request("GET", "/")
            self.assertEqual(json.load(connection.getresponse())["headers"]["x-real-ip"], "127.0.5.7")


if __name__ == "__main__":
    main()
