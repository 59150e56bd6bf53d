"""Consul's API obeys or refuses each part of a request."""
import http.server
import signal
import socket
import threading

from faces import FacesTest
from harness import main, until


class Requests(FacesTest):
    def get(self, node, path, status=200):
        return self.send(node.consul, "GET", "/v1/" + path, status=status)

    def put(self, node, path, body=None, status=200):
        return self.send(node.consul, "PUT", "/v1/" + path, body, status)

    def checks(self, node):
        return {key: one["Status"] for key, one in self.get(node, "agent/checks").items()}

    def test_parameters_narrow_and_order_the_catalog(self):
        a, b = self.begin()
        b.terminate()
        b.start("--label", "rack=r2")
        until(lambda: len(self.get(a, "health/service/shop-web?passing&node-meta=rack:r2")) == 1, "b is back", a)
        self.assertIn("No path to datacenter", self.get(a, "health/service/shop-web?dc=elsewhere", 500))
        self.assertEqual(self.ask(a.consul, "GET", "/v1/catalog/nodes", headers={"X-Consul-Namespace": "shop"})[0], 400)
        self.assertEqual([(one["Node"], one["Meta"]["rack"]) for one in self.get(a, "catalog/nodes?node-meta=rack:r2")],
                         [("b", "r2")])
        for path in ("catalog/nodes", "catalog/services", "catalog/service/shop-web", "health/service/shop-web",
                     "health/checks/shop-web", "health/state/any"):
            self.assertTrue(self.get(a, path + "?node-meta=rack:r2"), path)
            self.assertFalse(self.get(a, path + "?node-meta=rack:none"), path)
            self.assertFalse(self.get(a, path + "?node-meta=rack:r2&node-meta=row:1"), path)
        for node in (a, b):
            until(lambda node=node: len(self.get(node, "health/service/shop-web")) == 2, "it knows both", node)
            self.assertEqual(self.get(node, "health/service/shop-web?near=_agent")[0]["Node"]["Node"], node.name)
            for path in ("catalog/nodes", "catalog/service/shop-web", "health/checks/shop-web"):
                self.assertEqual(self.get(a, f"{path}?near={node.name}")[0]["Node"], node.name, path)
        self.put(a, "agent/service/register", {"Name": "Billing", "Tags": ["V1"], "Address": "192.0.2.1",
                                               "Check": {"TTL": "1h"}})
        one, = self.get(a, "health/service/billing?tag=v1&passing=0")
        self.assertEqual((one["Service"]["Service"], one["Node"]["Address"]), ("Billing", "127.0.0.1"))
        self.assertEqual(len(self.get(a, "/catalog/service/BILLING")), 1, "also with a doubled slash")
        self.put(a, "agent/service/register", {"Name": "SHOP-WEB"}, 409)
        for path in ("health/service/", "health/state/fine", "health/service/x?passing=maybe", "catalog/nodes?index=x",
                     "catalog/nodes?stale&consistent"):
            self.get(a, path, 400)
        self.assertIn("\n    ", self.ask(a.consul, "GET", "/v1/catalog/services?pretty")[1])
        self.assertEqual(self.get(a, "agent/self")["Config"]["Version"], "1.20.0")

    def test_a_node_without_services_has_its_own_check(self):
        a, _ = self.with_faces("a", "b")
        self.register(a, "api")

        def checks(path):
            return [(one["Node"], one["CheckID"]) for one in self.send(a.consul, "GET", "/v1/health/" + path)]
        until(lambda: checks("node/b") == [("b", "serfHealth")], "the empty node has a check", a)
        self.assertEqual(checks("state/passing"), [("a", "serfHealth"), ("a", "service:api"), ("b", "serfHealth")])
        self.assertEqual(checks("state/any?near=b")[0], ("b", "serfHealth"))
        self.assertEqual(checks("state/critical"), [])

    def test_a_head_request_for_a_critical_service_is_no_refusal(self):
        a, = self.with_faces("a")
        self.send(a.consul, "PUT", "/v1/agent/service/register", {"Name": "api", "Check": {"TTL": "1h"}})
        self.assertEqual(self.ask(a.consul, "HEAD", "/v1/agent/health/service/id/api")[0], 503)
        self.send(a.consul, "POST", "/v1/catalog/nodes", status=405)
        until(lambda: "refused POST" in a.read_log(), "a later refusal is logged", a)
        self.assertNotIn("refused HEAD", a.read_log())

    def test_consistent_is_refused_only_in_a_minority(self):
        a, b, c = self.with_faces("a", "b", "c")
        self.put(a, "kv/k", "1")
        b.kill()
        until(lambda: a.standings()["b"] != "alive", "it misses one", a)
        status, _, headers = self.ask(a.consul, "GET", "/v1/kv/k?consistent")
        self.assertEqual((status, headers["X-Consul-LastContact"]), (200, "0"))
        c.signal(signal.SIGSTOP)
        until(lambda: a.standings()["c"] != "alive", "it misses both", a)
        self.assertIn("fewer than half", self.get(a, "kv/k?consistent", 500))
        self.get(a, "catalog/services?consistent", 500)
        status, _, headers = self.ask(a.consul, "GET", "/v1/kv/k")
        self.assertEqual((status, headers["X-Consul-KnownLeader"]), (200, "false"))
        self.assertGreater(int(headers["X-Consul-LastContact"]), 0)

    def test_values(self):
        a, = self.with_faces("a")
        self.put(a, "kv/app/cfg", "1")
        self.put(a, "kv/app/cfg?dc=dc2", "2", 500)
        self.send(a.consul, "DELETE", "/v1/kv/app/cfg?dc=dc2", status=500)
        self.send(a.consul, "DELETE", "/v1/kv//?recurse", status=400)
        self.send(a.consul, "DELETE", "/v1/kv/app?recurse=false")
        for path in ("kv//app/cfg?raw", "kv/app//cfg?raw"):
            self.assertEqual(self.get(a, path), "1")
        self.put(a, "kv//app/other", "1")
        self.assertEqual([one["Key"] for one in self.get(a, "kv//app?recurse&raw")], ["app/cfg", "app/other"])
        self.assertEqual(a.api("PUT", "/v1/kv/%2Fown", {"value": "slash"})[0], 200)
        self.assertEqual(self.get(a, "kv//own?raw"), "slash")
        for path in ("kv/app/cfg?", "kv/app?recurse&"):
            index = max(one["ModifyIndex"] for one in self.get(a, path))
            with socket.create_connection(("127.0.0.1", a.consul), timeout=60) as watcher:
                watcher.sendall(f"GET /v1/{path}index={index} HTTP/1.0\r\n\r\n".encode())
                self.get(a, "status/leader")  # The node has read the watcher's request by now.
                self.put(a, "kv/app/cfg", "new" if "recurse" in path else "old")
                self.assertIn("bmV3" if "recurse" in path else "b2xk", watcher.makefile().read(), "it has waited")

    def test_services_and_checks(self):
        a, = self.with_faces("a")
        for wrong in ({"Port": 70_000}, {"Port": "8080"}, {"Port": -1}, {"Tags": [1]}, {"Meta": {"a": 1}}, {"ID": 1},
                      {"Check": {"TTL": "1m", "TCP": ":1"}}, {"Check": {"Interval": "1s"}}, {"Checks": {"TTL": "1m"}},
                      {"Check": {"TTL": "1m", "Status": "fine"}}, {"Checks": [{"CheckID": "c", "TTL": "1m"}] * 2}):
            self.put(a, "agent/service/register", {"Name": "a", **wrong}, 400)
        self.assertEqual(self.services(a), {})
        for sent, in_path in (("api/10.0.0.1:80", "api/10.0.0.1:80"), ("api@host#1", "api@host%231")):
            self.put(a, "agent/service/register", {"Name": "my service", "ID": sent, "Check": {"TTL": "1h"}})
            self.put(a, "agent/check/pass/service:" + in_path)
            self.assertEqual(self.services(a), {("my service", sent): "passing"})
            self.assertEqual(self.get(a, "agent/service/" + in_path)["ID"], sent)
            self.put(a, "agent/service/deregister/" + in_path)
        self.put(a, "agent/service/register", {"Name": "b", "ID": "b/1"})
        self.assertEqual(a.cli("service", "deregister", "b/1").code, 0)

        self.put(a, "agent/service/register", {"Name": "a"})
        tcp = {"ID": "c1", "Name": "c1", "ServiceID": "a", "TCP": f"127.0.0.1:{a.consul}", "Interval": "10s"}
        self.put(a, "agent/check/register", tcp)
        until(lambda: self.checks(a) == {"c1": "passing"}, "it is listed by its ID", a)
        self.put(a, "agent/check/register", {"Name": "beat", "ServiceID": "a", "TTL": "1h"})
        self.put(a, "agent/service/register", {"Name": "a"})
        self.assertEqual(self.checks(a), {"c1": "passing", "beat": "critical"})
        self.put(a, "agent/check/fail/c1", status=400)
        for word, note, status in (("fail", "x", 503), ("warn", "y", 429), ("pass", "one", 200), ("pass", "two", 200)):
            self.put(a, f"agent/check/{word}/beat?note={note}")
            self.assertEqual(self.get(a, "agent/health/service/name/a", status)[0]["Checks"][1]["Output"], note)
        self.get(a, "agent/health/service/id/nobody", 404)
        self.put(a, "agent/service/maintenance/a?enable=1&reason=upgrade")
        self.assertEqual(self.get(a, "agent/checks")["_service_maintenance:a"]["Notes"], "upgrade")
        self.assertEqual(self.get(a, "agent/health/service/id/a?format=text", 503), "critical")
        self.put(a, "agent/service/maintenance/a?enable=False")
        self.put(a, "agent/check/deregister/beat")
        self.assertEqual(self.checks(a), {"c1": "passing"})
        self.put(a, "agent/service/register?replace-existing-checks=true",
                 {"Name": "a", "Check": {"TTL": 3600 * 10**9}})
        self.assertEqual(self.checks(a), {"service:a": "critical"})

    def test_a_check_asks_as_it_is_told(self):
        class Page(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                self.send_response({"GET /moved": 302, "GET /": 200, "HEAD /head": 200}.get(
                    f"{self.command} {self.path}", 500))
                self.send_header("Location", "/")
                self.end_headers()
            do_HEAD = do_GET

            def log_message(self, *_):
                pass
        server = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Page))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.shutdown)
        a, = self.with_faces("a")
        at = f"127.0.0.1:{server.server_port}"
        cases = {"follows": ({"HTTP": f"http://{at}/moved"}, "passing"),
                 "stays": ({"HTTP": f"http://{at}/moved", "DisableRedirects": True}, "critical"),
                 "head": ({"HTTP": f"http://{at}/head", "Method": "HEAD"}, "passing"),
                 "tls": ({"TCP": at, "TCPUseTLS": True, "Timeout": "1s"}, "critical"),
                 "patient": ({"HTTP": f"http://{at}/bad", "FailuresBeforeWarning": 2, "FailuresBeforeCritical": 999},
                             "warning")}
        for name, (check, _) in cases.items():
            self.put(a, "agent/service/register", {"Name": name, "Check": {
                "CheckID": name, "Interval": "1s", "Status": "warning" if name != "patient" else "passing", **check}})
        until(lambda: self.checks(a) == {name: state for name, (_, state) in cases.items()}, "each has its state", a)

    def test_a_replica_registers_under_the_name_of_its_job(self):
        a, = self.with_faces("a")
        self.apply(a, name="billing", image="example/billing", restart="always", process={"network": "host"})
        until(lambda: self.healthy_on(a, "billing"), "it runs", a)
        self.assertEqual(self.get(a, "catalog/services"), {}, "it has no port")
        self.assertEqual(self.send(a.eureka, "GET", "/apps")["applications"]["application"], [])
        self.put(a, "agent/service/register", {"Name": "billing", "ID": "b1", "Port": 8080})
        self.send(a.eureka, "POST", "/apps/BILLING", {"instance": {"hostName": "b2", "port": 8081}}, 204)
        self.assertEqual([one["ServicePort"] for one in self.get(a, "catalog/service/billing")], [8080, 8081])
        self.assertEqual(len(self.send(a.eureka, "GET", "/apps/BILLING")["application"]["instance"]), 2)
        self.assertEqual(self.services(a).keys(), {("billing", "b1"), ("billing", "b2")})

        def ports():
            return [place.split()[2] for place in self.dig(a, "SRV", "billing.service.consul")]
        until(lambda: ports() == ["8080", "8081"], "DNS has the registered ports", a)
        self.put(a, "agent/service/deregister/b1")
        self.send(a.eureka, "DELETE", "/apps/BILLING/b2")
        until(lambda: not ports(), "they go with the registrations", a)


if __name__ == "__main__":
    main()
