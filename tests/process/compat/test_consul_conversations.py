"""The calls of Traefik, Spring Cloud Consul, consul-template and `consul`, which Debian does not have, one by one,
and what each program reads in the answers."""
import base64
import concurrent.futures
import json
import signal
import time

from faces import FacesTest
from harness import main

REGISTER = "/v1/agent/service/register?token="
USERS = {"ID": "users-8080", "Name": "users", "Tags": [], "Address": "app.example", "Meta": {"secure": "false"},
         "Port": 8080, "Check": {"TTL": "300s"}}


def states(checks):
    return {one["Status"] for one in checks}


def values(found):
    return {one["Key"]: base64.b64decode(one["Value"]) for one in found}


class Conversations(FacesTest):
    def read(self, node, path, status=200):
        """(index, what it says). The libraries for Go and Java fail without these headers."""
        got, text, headers = self.ask(node.consul, "GET", path)
        self.assertEqual(got, status, (path, text))
        self.assertEqual(headers["X-Consul-KnownLeader"], "true")
        has_lost_a_node = any(one.process is None for one in self.nodes)
        self.assertRegex(headers["X-Consul-LastContact"], r"^\d+$" if has_lost_a_node else "^0$")
        self.assertGreater(int(headers["X-Consul-Index"]), 0)
        return int(headers["X-Consul-Index"]), json.loads(text) if text else None

    def put(self, node, path, body=None, status=200):
        text = json.dumps(body) if isinstance(body, dict) else body
        self.assertEqual(self.ask(node.consul, "PUT", path, text)[0], status, path)

    def follow(self, node, path, change, wanted):
        """Blocking queries from before the change on, until an answer is as wanted."""
        index, found = self.read(node, path)
        self.assertFalse(wanted(found), found)
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            changed = pool.submit(change)
            while not wanted(found):
                before = index
                index, found = self.read(node, f"{path}{'&' if '?' in path else '?'}index={index}")
                self.assertGreater(index, before, f"the wait ended without news: {found}")
            changed.result()

    def test_the_index_of_values_outlasts_a_restart(self):
        a, = self.with_faces("a")
        for key in ("a", "b"):
            self.put(a, f"/v1/kv/config/{key}", "1")

        def indexes():
            return self.read(a, "/v1/kv/config/?recurse")[0], self.read(a, "/v1/kv/none/?recurse", 404)[0]
        before = indexes()
        a.terminate()
        a.start()
        self.assertEqual(indexes(), before)
        self.follow(a, "/v1/kv/config/?recurse", lambda: self.send(a.consul, "DELETE", "/v1/kv/config/a"),
                    lambda found: len(found) == 1)

    def test_a_node_that_starts_gives_the_others_time_to_update_its_lists(self):
        a, b = self.with_faces("a", "b")
        b.terminate()
        a.signal(signal.SIGSTOP)
        began = time.monotonic()
        b.start()
        self.assertEqual(self.ask(b.consul, "GET", "/v1/health/service/users")[0], 200)
        self.assertGreaterEqual(time.monotonic() - began, 2)  # A slow machine cannot break a lower bound.

    def test_traefik(self):
        a, b = self.begin()
        self.assertIn("traefik.enable=true", self.read(a, "/v1/catalog/services")[1]["shop-web"])
        _, entries = self.read(a, "/v1/health/service/shop-web?tag=traefik.enable%3Dtrue")
        self.assertEqual(len({one["Node"]["ID"] + one["Service"]["ID"] for one in entries}), 2, "its key for a status")
        for one in entries:
            self.assertEqual((one["Service"]["Address"], states(one["Checks"])), ("127.0.0.1", {"passing"}))
            self.assertGreater(one["Service"]["Port"], 0)
        # Older releases pair the two lists by position.
        _, listed = self.read(a, "/v1/catalog/service/shop-web?tag=traefik.enable%3Dtrue")
        self.assertEqual([one["ServiceID"] for one in listed], [one["Service"]["ID"] for one in entries])
        # With `watch`.
        self.follow(a, "/v1/catalog/services", lambda: self.register(b, "users"), lambda found: "users" in found)
        self.follow(a, "/v1/health/state/any", b.kill, lambda found: ["a"] == [
            one["Node"] for one in found if one["ServiceName"] == "shop-web" and one["Status"] == "passing"])

    def test_the_command_consul(self):
        a, b = self.with_faces("a", "b")
        self.assertIn("Stats", self.read(a, "/v1/agent/self")[1], "consul info")
        self.put(a, REGISTER, USERS)
        self.follow(a, "/v1/agent/checks", lambda: self.put(a, "/v1/agent/service/maintenance/users-8080?enable=true"),
                    lambda found: "_service_maintenance:users-8080" in found)
        self.put(a, "/v1/kv/color?flags=0", "blue")
        self.put(a, "/v1/kv/color?flags=42", "red", status=400)
        self.follow(a, "/v1/agent/members", b.kill, lambda found: sorted(
            (one["Name"], one["Port"], one["Status"], one["Tags"]["dc"]) for one in found
        ) == [("a", a.port, 1, "dc1"), ("b", b.port, 4, "dc1")])

    def test_spring_discovery(self):
        a, b = self.with_faces("a", "b")
        beat = "/v1/agent/check/pass/service:users-8080"
        self.assertRegex(self.read(a, "/v1/status/leader")[1], r":\d+$")
        self.follow(b, "/v1/catalog/services?wait=55s", lambda: self.put(a, REGISTER, USERS),
                    lambda found: "users" in found)
        _, (one,) = self.read(b, "/v1/health/service/users?passing=false&token=")
        self.assertEqual([one["Service"][name] for name in ("ID", "Address", "Port", "Meta")],
                         ["users-8080", "app.example", 8080, {"secure": "false"}])
        self.follow(b, "/v1/health/service/users?passing=true", lambda: self.put(a, beat), bool)

        def out_of_service(checks):
            return ("users-8080", "Service Maintenance Mode") in [(one["ServiceID"], one["Name"]) for one in checks]
        switch = "/v1/agent/service/maintenance/users-8080?enable="
        self.follow(a, "/v1/health/checks/users", lambda: self.put(a, switch + "true"), out_of_service)
        self.assertEqual(self.read(a, "/v1/health/service/users?passing=true")[1], [])
        self.follow(a, "/v1/health/checks/users", lambda: self.put(a, switch + "false"),
                    lambda checks: not out_of_service(checks))
        # Its address leads to another node now, whose 404 makes it register again.
        a.kill()
        self.put(b, beat, status=404)
        self.put(b, REGISTER, USERS)
        self.follow(b, "/v1/health/service/users?passing=true", lambda: self.put(b, beat),
                    lambda found: [one["Node"]["Node"] for one in found] == ["b"])
        self.follow(b, "/v1/agent/services", lambda: self.put(b, "/v1/agent/service/deregister/users-8080?token="),
                    lambda found: not found)

    def test_spring_config(self):
        a, b = self.with_faces("a", "b")
        self.put(a, "/v1/kv/config/users,dev/color", "blue")
        for context in ("application", "application,dev", "users"):
            self.assertIsNone(self.read(a, f"/v1/kv/config/{context}/?recurse&token=", 404)[1])
        own = "/v1/kv/config/users,dev/?recurse"
        index, found = self.read(a, own + "&wait=55s&index=-1")
        self.assertEqual(values(found), {"config/users,dev/color": b"blue"})
        # Any other index would make it load its configuration anew.
        self.put(a, "/v1/kv/config/orders/color", "red")
        self.assertEqual(self.read(a, f"{own}&wait=1s&index={index}")[0], index)
        self.follow(a, own + "&wait=55s", lambda: self.put(b, "/v1/kv/config/users%2Cdev/color", "green"),
                    lambda found: values(found) == {"config/users,dev/color": b"green"})

    def test_consul_template(self):
        a, b = self.begin()
        how = "stale=&wait=60000ms"
        self.assertEqual(self.read(a, "/v1/catalog/datacenters")[1], ["dc1"])
        self.assertEqual({one["Node"] for one in self.read(a, f"/v1/catalog/nodes?{how}")[1]}, {"a", "b"})
        name = self.read(a, "/v1/agent/self")[1]["Config"]["NodeName"]
        _, node = self.read(a, f"/v1/catalog/node/{name}?{how}")
        self.assertEqual([one["Service"] for one in node["Services"].values()], ["shop-web"])
        self.assertIsNone(self.read(a, f"/v1/catalog/node/nobody?{how}")[1])
        self.assertIn("shop-web", self.read(a, f"/v1/catalog/services?{how}")[1])
        self.assertEqual(len(self.read(a, f"/v1/catalog/service/shop-web?{how}")[1]), 2)
        # {{ key }}, {{ ls }} and {{ tree }}
        self.read(a, f"/v1/kv/app/color?{how}", 404)
        self.put(a, "/v1/kv/app/color", "blue")
        self.assertEqual(values(self.read(a, f"/v1/kv/app/color?{how}")[1]), {"app/color": b"blue"})
        self.assertEqual(self.read(a, f"/v1/kv/app?keys=&{how}")[1], ["app/color"])
        self.follow(a, f"/v1/kv/app?recurse=&{how}", lambda: self.put(b, "/v1/kv/app/size", "2"),
                    lambda found: "app/size" in values(found))
        # {{ service "users|warning" }} and {{ service "users" }}
        self.put(b, REGISTER, USERS)
        self.follow(a, f"/v1/health/service/users?{how}",
                    lambda: self.put(b, "/v1/agent/check/warn/service:users-8080"),
                    lambda found: found and "warning" in states(found[0]["Checks"]))
        self.follow(a, f"/v1/health/service/users?passing=1&{how}",
                    lambda: self.put(b, "/v1/agent/check/pass/service:users-8080"), bool)
        # After a switch to another node the index may go back, and it starts over.
        self.assertLess(self.read(b, f"/v1/catalog/services?index={2 ** 62}&{how}")[0], 2 ** 62)


if __name__ == "__main__":
    main()
