"""The Spring Cloud Config API: the order of its sources, what it does not serve, and tokens."""
import json
import urllib.parse

from clients import node_program
from faces import FacesTest
from harness import free_port, main, until

MEDIA_TYPE = "application/vnd.spring-cloud.config-server.v2+json"


class SpringConfig(FacesTest):
    def listener(self, node, options=",kv=config/"):
        port = free_port()
        node.flags += ["--face", f"spring-config=127.0.0.1:{port}{options}"]
        return port

    def store(self, node, values):
        for key, value in values.items():
            status, answer = node.api("PUT", "/v1/kv/" + urllib.parse.quote(key), {"value": value})
            self.assertEqual(status, 200, answer)

    def sources(self, port, path):
        return [(one["name"], one["source"]) for one in self.send(port, "GET", path)["propertySources"]]

    def load(self, *arguments):
        code, text = node_program("spring_config.js", *arguments)
        self.assertEqual(code, 0, text)
        return json.loads(text)

    def test_the_npm_client_reads_its_profiles_and_survives_its_node(self):
        a, b = self.node("a"), self.node("b")
        ports = [self.listener(node) for node in (a, b)]
        urls = [f"http://127.0.0.1:{port}" for port in ports]
        self.joined(a, b)
        self.store(a, {"config/application/color": "grey", "config/application/log/level": "info",
                       "config/shop/color": "blue", "config/shop/db.url": "memory",
                       "config/shop,prod/db.url": 'jdbc:"ü"\n', "config/shop,dev/color": "red"})
        expected = {"color": "blue", "log": {"level": "info"}, "db": {"url": 'jdbc:"ü"\n'}}
        self.assertEqual(self.load("shop", "eu,prod", *urls), expected)
        until(lambda: len(b.api("GET", "/v1/kv")[1]) == 6, "b has the values", b)
        a.kill()
        self.store(b, {"config/shop,eu/color": "green"})
        self.assertEqual(self.load("shop", "eu,prod", *urls), {**expected, "color": "green"})

    def test_sources_and_refusals(self):
        a = self.node("a")
        port = self.listener(a)
        self.joined(a)
        order = [f"config/{name}/" for name in ("shop,prod", "application,prod", "shop,eu", "application,eu",
                                                "shop", "application")]
        self.store(a, {prefix + "a/b": prefix for prefix in order})
        self.store(a, {"config/shop/folder/": "", "config/shop/gone": "x", "config/shopping/a": "x", "config/top": "x",
                       "config/blog/a": "1", "secret/a": "hidden", "config-old/shop/a": "hidden"})
        self.assertEqual(a.api("DELETE", "/v1/kv/config/shop/gone")[0], 200)
        shared = [("config/application/", {"a.b": "config/application/"})]
        self.assertEqual(self.send(port, "GET", "/shop/eu,prod/v1(_)2"), {
            "name": "shop", "profiles": ["eu", "prod"], "label": "v1(_)2", "version": None,
            "propertySources": [{"name": prefix, "source": {"a.b": prefix}} for prefix in order]})
        self.assertIsNone(self.send(port, "GET", "/shop/default")["label"])
        self.assertEqual([name for name, _ in self.sources(port, "/shop,blog/default")], ["config/blog/", *order[4:]])
        self.assertEqual([name for name, _ in self.sources(port, "/shop,shop/eu,eu")], order[2:])
        for path in ("/unknown/default", "/application/default", "/secret/default", "/..%2Fsecret/default"):
            self.assertEqual(self.sources(port, path), shared, path)

        status, _, headers = self.ask(port, "GET", "/shop/prod?forceRefresh=true", headers={"Accept": MEDIA_TYPE})
        self.assertEqual((status, headers["Content-Type"], headers["X-Shoal-Ignored"]),
                         (200, MEDIA_TYPE, "forceRefresh"))
        self.assertEqual(self.send(port, "GET", "/actuator/health"), {"status": "UP"})
        self.assertEqual([name for name, _ in self.sources(port, "/shop/eu,%20prod")], order)
        self.assertEqual(a.cli("kv", "put", "config/blog/binary", "-", stdin=b"\xff").code, 0)
        _, text, headers = self.ask(port, "GET", "/blog/default")
        self.assertEqual(("binary" in text, headers["X-Shoal-Ignored"]), (False, "config/blog/binary"))
        self.assertEqual(self.ask(port, "HEAD", "/shop/prod")[:2], (200, ""))
        for method, path, status in (
                ("GET", "/", 404), ("GET", "/shop", 404), ("GET", "/shop//main", 400), ("GET", "/shop/a,,b", 400),
                ("GET", "/,/prod", 400), ("GET", "/shop/" + ",".join("p" * 33), 400),
                ("GET", "/shop-prod.yml", 501), ("GET", "/main/shop-prod.properties", 501),
                ("GET", "/shop/prod/main/nginx.conf", 501), ("GET", "/v1/kv/secret/a", 501),
                ("GET", "/encrypt/status", 501), ("GET", "/actuator/env", 501),
                ("POST", "/encrypt", 405), ("PUT", "/shop/prod", 405), ("DELETE", "/shop/prod", 405)):
            self.assertIn("hint", self.send(port, method, path, status=status)["error"])
        ran = a.cli("agent", "--face", "spring-config=127.0.0.1,write", "--print-config")
        self.assertIn("NAME=ADDRESS", ran.err)

    def test_tokens_and_listeners_limit_the_keys(self):
        a = self.node("a")
        guarded, limited, both = (self.listener(a, options)
                                  for options in (",token", ",kv=config/blog/,kv=secret/", ",token,kv=config/shop/"))
        self.joined(a)
        self.store(a, {"config/application/color": "grey", "config/application/password": "x", "secret/a": "x",
                       "config/shop/size": "1", "config/shop,prod/size": "2", "config/blog/size": "3"})
        service = a.cli("access", "add", "shop", "--role", "service", "--kv", "config/shop/", "--kv",
                        "config/application/color").out.strip()
        self.assertEqual(self.load("shop", "prod", f"http://any:{service}@127.0.0.1:{guarded}"),
                         {"size": "1", "color": "grey"})
        self.assertEqual(self.sources(guarded, f"/blog/prod?token={service}"),
                         [("config/application/", {"color": "grey"})])
        self.assertEqual(self.sources(both, f"/shop/prod?token={service}"), [("config/shop/", {"size": "1"})])
        self.assertEqual(self.sources(limited, "/shop,blog,secret/prod"), [("config/blog/", {"size": "3"})])
        reader = a.cli("access", "add", "viewer", "--role", "read").out.strip()
        for query, status in (("", 401), ("?token=wrong", 401), (f"?token={reader}", 403)):
            self.send(guarded, "GET", "/shop/prod" + query, status=status)


if __name__ == "__main__":
    main()
