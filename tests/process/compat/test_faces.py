"""What faces refuse."""
from faces import FacesTest
from harness import free_port, main


class Faces(FacesTest):
    def test_what_is_nested_without_end_is_refused(self):
        a, _ = self.begin()
        deep = "[" * 200_000 + "]" * 200_000
        body = '{"instance": {"instanceId": "x", "hostName": "h", "port": {"$": %s}}}' % deep
        self.assertEqual(self.ask(a.eureka, "POST", "/eureka/apps/X", body)[0], 400)
        self.assertEqual(self.ask(a.consul, "PUT", "/v1/agent/service/register", '{"Name": %s}' % deep)[0], 400)
        self.assertEqual(self.ask(a.consul, "GET", "/v1/status/leader")[0], 200, "it lives")

    def test_what_it_cannot_promise_is_refused(self):
        a, _ = self.begin()
        for method, path in (("PUT", "/v1/session/create"), ("PUT", "/v1/txn"), ("PUT", "/v1/kv/lock?acquire=x"),
                             ("PUT", "/v1/kv/x?cas=0")):
            status, text, _ = self.ask(a.consul, method, path, "1")
            self.assertEqual(status, 501, (path, text))
        self.assertEqual(self.ask(a.consul, "GET", "/v1/catalog/services", headers={"Origin": "http://page"})[0], 403)
        self.assertEqual(self.ask(a.consul, "GET", "/v1/nothing")[0], 404)
        self.assertEqual(self.ask(a.consul, "GET", "/v1/catalog/nodes?index=1&wait=soon")[0], 400)
        self.assertEqual(self.ask(a.prometheus, "POST", "/metrics")[0], 405)

    def test_only_those_that_may_write_do(self):
        node = self.node("a")
        port = free_port()
        node.start("--face", f"consul=127.0.0.1:{port},kv=*")
        self.assertEqual(self.ask(port, "GET", "/v1/catalog/services")[0], 503, "it is in no cluster yet")
        self.assertEqual(node.cli("init").code, 0)
        self.assertEqual(self.ask(port, "PUT", "/v1/kv/x", "1")[0], 403)
        self.assertEqual(self.ask(port, "GET", "/v1/kv/x")[0], 404)
        self.assertRegex(node.read_log(), r"consul: refused PUT /v1/kv/x from 127.* with 403: .*,write")

    def test_on_loopback_the_name_of_a_web_site_is_refused(self):
        a, = self.with_faces("a")
        for port, path in ((a.consul, "/v1/catalog/services"), (a.eureka, "/apps"), (a.prometheus, "/metrics")):
            for host, status in (("site.example", 403), (f"site.example:{port}", 403), ("localhost", 200),
                                 (f"consul:{port}", 200), (f"[::1]:{port}", 200)):
                self.assertEqual(self.ask(port, "GET", path, headers={"Host": host})[0], status, (path, host))

    def test_a_face_that_is_none_is_named(self):
        for wrong in ("consul", "zookeeper=127.0.0.1:2181", "consul=here:8500", "prometheus=127.0.0.1,write",
                      "dns=127.0.0.1,token", "eureka=127.0.0.1,kv=a/", "consul=127.0.0.1,kv=", "consul=127.0.0.1,"):
            ran = self.node("a").cli("agent", "--face", wrong, "--print-config")
            self.assertNotEqual(ran.code, 0, wrong)
            self.assertIn("NAME=ADDRESS", ran.err)


if __name__ == "__main__":
    main()
