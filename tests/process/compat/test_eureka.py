"""Clients of Eureka find and register services unchanged."""
import json
from xml.etree import ElementTree

from clients import node_program
from faces import FacesTest
from harness import main, until


class Eureka(FacesTest):
    def test_spring_registers_and_prometheus_reads_as_with_eureka(self):
        a, b = self.begin()
        instance = {"instance": {
            "instanceId": "h1:users:9000", "hostName": "127.0.0.1", "app": "USERS", "ipAddr": "127.0.0.1",
            "vipAddress": "users", "status": "UP", "port": {"$": 9000, "@enabled": "true"},
            "dataCenterInfo": {"name": "MyOwn"}, "leaseInfo": {"durationInSecs": 90}, "metadata": {"zone": "west"}}}
        own = "/eureka/apps/USERS/h1:users:9000"
        self.assertEqual(self.ask(a.eureka, "PUT", f"{own}?status=UP&lastDirtyTimestamp=1")[0], 404)
        self.assertEqual(self.ask(a.eureka, "POST", "/eureka/apps/USERS", json.dumps(instance))[0], 204)
        self.assertEqual(self.ask(a.eureka, "PUT", f"{own}?status=UP&lastDirtyTimestamp=1")[0], 200)
        until(lambda: self.services(b) == {("users", "h1:users:9000"): "passing"}, "the other node knows it", b)
        _, text, _ = self.ask(b.eureka, "GET", "/eureka/apps/", headers={"Accept": "application/json"})
        known = {app["name"]: app["instance"] for app in json.loads(text)["applications"]["application"]}
        self.assertEqual(known.keys(), {"SHOP-WEB", "USERS"})
        self.assertEqual(known["USERS"][0]["metadata"]["zone"], "west")
        self.assertEqual(self.ask(b.eureka, "GET", "/eureka/apps/delta")[0], 404)
        relabel = [{"source_labels": ["__meta_eureka_app_name"], "target_label": "node"}]
        seen = self.scraper("prometheus", [{"job_name": "eureka", "relabel_configs": relabel, "eureka_sd_configs": [
            {"server": f"http://127.0.0.1:{b.eureka}/eureka", "refresh_interval": "1s"}]}])
        until(lambda: seen.targets().keys() == {("eureka", "SHOP-WEB"), ("eureka", "USERS")}, "it finds both", b)
        self.assertEqual(self.ask(a.eureka, "DELETE", own)[0], 200)
        until(lambda: self.services(b) == {}, "it has gone", b)

    def enter(self, node, app, **instance):
        self.send(node.eureka, "POST", "/eureka/apps/" + app, {"instance": {"app": app, **instance}}, 204)

    def instance(self, node, path):
        return self.send(node.eureka, "GET", "/eureka/apps/" + path)["instance"]

    def test_writes_are_logged_and_plain_heartbeats_are_not(self):
        a, = self.with_faces("a")
        self.enter(a, "USERS", hostName="box7", status="UP")
        self.send(a.eureka, "PUT", "/eureka/apps/USERS/box7?status=UP")
        self.send(a.eureka, "DELETE", "/eureka/apps/USERS/box7")
        self.assertEqual(self.logged_writes(a, "eureka"), ["PUT /v1/services/box7", "DELETE /v1/services/box7"])

    def test_an_instance_is_found_as_it_was_registered(self):
        a, = self.with_faces("a")
        sent = {"hostName": "b1.example", "ipAddr": "192.0.2.1", "vipAddress": "billing.example,pay",
                "port": {"$": 80, "@enabled": "false"}, "securePort": {"$": 8443, "@enabled": "true"},
                "healthCheckUrl": "http://b1.example:9102/actuator/health", "metadata": {"@a b": "c", "$": "d"}}
        self.enter(a, "BILLING", **sent)
        found, = self.send(a.eureka, "GET", "/eureka/apps/BILLING")["application"]["instance"]
        self.assertEqual({name: found[name] for name in sent}, sent)
        self.assertEqual(self.send(a.consul, "GET", "/v1/catalog/service/billing")[0]["ServicePort"], 8443)
        for path, apps in (("vips/pay", ["BILLING"]), ("vips/billing.example", ["BILLING"]), ("vips/billing", []),
                           ("svips/pay", []), ("apps", ["BILLING"])):
            listed = self.send(a.eureka, "GET", "/eureka/" + path)["applications"]["application"]
            self.assertEqual([one["name"] for one in listed], apps, path)
        secure = ElementTree.fromstring(self.ask(a.eureka, "GET", "/eureka/apps")[1]).find(".//securePort")
        self.assertEqual((secure.text, secure.attrib), ("8443", {"enabled": "true"}))

        for app in ("AA", "BB"):
            self.enter(a, app, hostName="box7", status="STARTING", lastDirtyTimestamp="5")
        self.send(a.eureka, "PUT", "/eureka/apps/CC/box7", status=404)
        self.send(a.eureka, "PUT", "/eureka/apps/AA/box7")
        self.send(a.eureka, "PUT", "/eureka/apps/AA/box7?status=UP&lastDirtyTimestamp=6", status=404)
        self.send(a.eureka, "PUT", "/eureka/apps/BB/box7?status=UP&lastDirtyTimestamp=5")
        self.assertEqual([self.instance(a, app + "/box7")["status"] for app in ("AA", "BB")], ["STARTING", "UP"])
        self.assertEqual(self.send(a.eureka, "GET", "/apps")["applications"]["apps__hashcode"], "STARTING_1_UP_2_")
        self.send(a.eureka, "DELETE", "/eureka/apps/AA/box7")
        self.enter(a, "BB", hostName="box7")
        self.assertEqual(self.services(a).keys(), {("billing", "b1.example"), ("bb", "box7")})

    def test_an_instance_that_is_not_up_stays_while_it_sends_heartbeats(self):
        a, = self.with_faces("a")
        self.enter(a, "AA", hostName="starting", status="STARTING", leaseInfo={"durationInSecs": 4})
        self.enter(a, "AA", hostName="silent", leaseInfo={"durationInSecs": 3})

        def beats_alone():
            self.send(a.eureka, "PUT", "/eureka/apps/AA/starting?status=STARTING")
            return self.services(a).keys() == {("aa", "starting")}
        until(beats_alone, "the silent one is removed", a)

    def test_every_node_takes_the_changes_of_an_instance(self):
        a, b = self.with_faces("a", "b")
        own = "/eureka/apps/CC/c1"

        def shows(status, overridden, weight):
            def is_so(node):
                found = self.instance(node, "CC/c1")
                return (found["status"], found["overriddenStatus"], found["metadata"]["weight"]) == (
                    status, overridden, weight)
            self.assertTrue(is_so(a), self.instance(a, "CC/c1"))
            until(lambda: self.services(b) and is_so(b), f"the other node has {status}", b)
        for node, weight in ((a, "40"), (b, "50")):
            self.enter(a, "CC", hostName="c1", metadata={"weight": "1"})
            shows("UP", "UNKNOWN", "1")
            self.send(node.eureka, "PUT", f"{own}/metadata?weight={weight}")
            self.send(node.eureka, "PUT", f"{own}/status?value=OUT_OF_SERVICE")
            self.send(node.eureka, "PUT", f"{own}?status=UP")
            shows("OUT_OF_SERVICE", "OUT_OF_SERVICE", weight)
            self.send(node.eureka, "PUT", f"{own}/status?value=SLEEPING", status=400)
            self.send(node.eureka, "DELETE", f"{own}?dryRun=true", status=400)
            self.send(node.eureka, "PUT", f"{own}/metadata?dryRun=true")
            self.send(node.eureka, "DELETE", f"{own}/status")
            shows("UP", "UNKNOWN", weight)
            self.send(node.eureka, "DELETE", own)
            until(lambda: not self.services(a) and not self.services(b), "it has gone", a, b)

        for name in ("c1", "c2"):
            self.enter(a, "CC", hostName=name)
        self.send(a.eureka, "PUT", f"{own}/status?value=OUT_OF_SERVICE")
        until(lambda: self.services(b) == {("cc", "c1"): "in maintenance", ("cc", "c2"): "passing"}, "b knows", b)
        self.shows(b, ["service", "ls"], "in maintenance: OUT_OF_SERVICE")
        a.kill()
        until(lambda: b.standings()["a"] != "alive", "b misses the holder", b)
        self.send(b.eureka, "PUT", f"{own}/metadata?weight=2", status=503)
        self.send(b.eureka, "PUT", own, status=404)
        self.enter(b, "CC", hostName="c1")
        self.send(b.eureka, "DELETE", "/eureka/apps/CC/c2")
        self.assertEqual(self.services(b), {("cc", "c1"): "in maintenance"}, "the override has moved along")

    def test_a_program_of_node_js_registers_finds_and_leaves(self):
        a, _ = self.begin()
        code, said = node_program("eureka.js", str(a.eureka))
        self.assertEqual(code, 0, said)
        until(lambda: self.services(a) == {}, "it has gone", a)

    def test_a_client_goes_on_at_the_next_node_when_its_own_is_killed(self):
        a, b = self.with_faces("a", "b")
        self.register(b, "users", port=9001)
        client = self.follower("eureka", a.eureka, b.eureka)

        def holders():
            return [one["node"] for service in b.api("GET", "/v1/services")[1]["services"]
                    for one in service["instances"] if service["name"] == "orders" and one["answers"]]
        until(lambda: "found 9001" in client.read_log() and holders() == ["a"], "it finds and is found", client)
        a.kill()
        self.register(b, "users", port=9002)
        until(lambda: "found 9002" in client.read_log() and holders() == ["b"], "also afterwards", client, b)


if __name__ == "__main__":
    main()
