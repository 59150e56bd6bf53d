"""What the gateway serves while a release is under way."""
import contextlib
import json
import pathlib

from gateway_fixture import GatewayTest
from harness import free_port, main


class Releases(GatewayTest):
    NAMES = ("n1",)

    def version(self, number, *routes, **keys):
        return self.service(*routes, image=f"web:{number}", deploy={"update_config": {"monitor": "100ms"}}, **keys)

    def new_server(self, name):
        port = free_port()
        self.serve(self.first, port, name)
        return port

    def cookie_of(self, name):
        cookies = {}

        def is_found():
            response = self.get("sticky.test")
            cookies[response.echo["name"]] = {"cookie": response.headers["set-cookie"].split(";")[0]}
            return name in cookies

        self.until(is_found, f"{name} responds")
        return cookies[name]

    def test_each_version_is_served_by_its_own_routes(self):
        api, sticky = {"host": "shop.test", "path": "/api"}, {"host": "sticky.test", "sticky": True}
        self.up({"web": self.version(1, {**api, "strip_path": True, "replica_hosts": True}, sticky,
                                     {"host": "old.test"}, {"host": "opens.test", "allow": ["127.0.5.1"]},
                                     {"host": "closes.test"})})
        port = self.new_server("new")
        routes = api, sticky, {"host": "new.test"}, {"host": "opens.test"}, {"host": "closes.test", "allow": ["::1"]}
        self.up({"web": self.version(2, *({**route, "port": port} for route in routes))}, flags=["--canary", "1"])

        def answers():
            return {(one["name"], one["url"]) for one in (self.get("shop.test", "/api/x").echo for _ in range(20))}

        self.until(lambda: answers() == {("n1", "/x"), ("new", "/api/x")}, "each version gets its own path")
        self.assertEqual(self.get("0.shop.test", "/api/x").echo["url"], "/x")
        self.assertEqual(self.tally(4, "old.test"), {"n1": 4})
        self.assertEqual([self.status(f"{name}.test") for name in ("new", "opens", "closes")], [200, 403, 403])
        cookie = self.cookie_of("new")
        self.shoal("promote", "-d", "shop/web")
        seen = set()

        def has_switched():
            seen.update(self.tally(2, "sticky.test", headers=cookie))
            return self.status("old.test") == 404

        self.until(has_switched, "the routes have switched")
        self.everywhere(200, "opens.test")
        self.assertEqual(seen, {"new"})

    def test_a_new_version_empties_the_cache(self):
        route = {"host": "shop.test", "cache": "1h"}
        self.up({"web": self.version(1, route)})
        self.until(lambda: self.get("shop.test").text == self.get("shop.test").text, "the response is cached")
        self.replicas["n1"].name = "new"
        self.up({"web": self.version(2, route)})
        self.assertEqual(self.get("shop.test").echo["name"], "new")

    def test_a_connection_from_before_a_reload_reaches_the_new_replicas(self):
        self.up({"web": self.version(1, {"host": "shop.test"})})
        plain, upgraded = (self.enterContext(contextlib.closing(self.connect("shop.test"))) for _ in range(2))

        def name_on(connection):
            connection.request("GET", "/")
            return json.load(connection.getresponse())["name"]

        self.assertEqual([name_on(plain), name_on(upgraded)], ["n1", "n1"])
        route = {"host": "shop.test", "port": self.new_server("new"), "max_body": "1"}
        # The second reload shows that the first one is complete.
        for host in ("a.test", "b.test"):
            self.up({"web": self.version(1, route, {"host": host})})
        self.assertEqual(name_on(plain), "new")
        upgraded.sock.sendall(b"GET / HTTP/1.1\r\nhost: shop.test\r\nconnection: upgrade\r\nupgrade: websocket\r\n"
                              b"sec-websocket-key: dGhlIHNhbXBsZSBub25jZQ==\r\nsec-websocket-version: 13\r\n\r\n")
        self.assertIn(b" 101 ", upgraded.sock.recv(1000))
        upgraded.sock.sendall(b"hello")
        self.assertEqual(upgraded.sock.recv(5), b"hello")

    def test_sticky_clients_move_on_request(self):
        route = {"host": "sticky.test", "sticky": True}
        self.up({"blue": self.version(1, route), "green": self.version(1, {**route, "port": self.new_server("green")})})
        cookie = self.cookie_of("n1")
        self.assertIn("--move-sticky", self.shoal("route", "weight", "shop/blue=0").err)
        self.until(lambda: self.tally(4, "sticky.test") == {"green": 4}, "new clients go to green")
        self.assertEqual(self.tally(2, "sticky.test", headers=cookie), {"n1": 2})
        self.shoal("route", "weight", "shop/blue=0", "--move-sticky")
        self.until(lambda: "green" in self.tally(1, "sticky.test", headers=cookie), "the client has moved")

    def begin_gap(self, hold):
        """Replaces a service that has a volume by one that does not listen yet. Returns the port of that."""
        self.shoal("gateway", "set", f"hold={hold}")
        route, port = {"host": "shop.test", "max_body": "2", "allow": ["127.0.5.1"]}, free_port()
        self.up({"web": self.version(1, route, volumes=["data:/data"])})
        self.everywhere(200, "shop.test", source="127.0.5.1")
        self.up({"web": self.version(2, {**route, "port": port}, volumes=["data:/data"])}, flags=["-d"])
        configuration = pathlib.Path(self.first.dir, "gateway/haproxy.cfg")
        self.until(lambda: f":{port} " in configuration.read_text(encoding="ascii"), "the successor runs")
        return port

    def send(self, body):
        connection = self.enterContext(contextlib.closing(self.connect("shop.test", source="127.0.5.1")))
        connection.request("POST", "/", b"%x\r\n%s\r\n0\r\n\r\n" % (len(body), body), {"transfer-encoding": "chunked"})
        return connection

    def test_requests_wait_for_a_service_with_a_volume_also_across_reloads(self):
        port = self.begin_gap("300s")
        early = self.send(b"x")
        for number in range(3):
            self.up({"web": self.version(1, {"host": f"{number}.test"})}, project="other", flags=["-d"])
            self.everywhere(200, f"{number}.test")
        late, large = self.send(b"xx"), self.send(b"xxx")
        self.serve(self.first, port, "new")
        self.assertEqual([json.load(one.getresponse())["size"] for one in (early, late)], [1, 2])
        self.assertEqual(large.getresponse().status, 413)

    def test_the_wait_is_bounded(self):
        self.begin_gap("1s")
        self.assertEqual(self.send(b"x").getresponse().status, 503)


if __name__ == "__main__":
    main()
