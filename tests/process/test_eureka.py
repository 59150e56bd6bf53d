"""Clients of Eureka find and register services unchanged."""
import json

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
