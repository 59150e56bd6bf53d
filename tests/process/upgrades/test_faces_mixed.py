"""Registrations in a cluster that has a node of release 0.2.0, and after that node's upgrade."""
import releases
from faces import FacesTest
from harness import AGENT, main, until

SERVICE = {"ID": "api/1", "Name": "my service", "Port": 80, "Weights": {"Passing": 2, "Warning": 0}}


class BesideARelease(FacesTest):
    def node(self, name, **options):
        program = releases.unpack("0.2.0", self.root) if name == "old" else AGENT
        return super().node(name, program=program, **options)

    def test_nothing_is_lost(self):
        new, old = self.with_faces("new", "old")
        instance = {"instanceId": "p1", "hostName": "pay.example", "ipAddr": "192.0.2.1", "vipAddress": "cash",
                    "port": 80, "securePort": {"$": 8443, "@enabled": "true"}, "leaseInfo": {"durationInSecs": 900}}
        self.send(old.eureka, "POST", "/apps/PAY", {"instance": instance}, 204)
        self.send(old.consul, "PUT", "/v1/agent/service/register", {
            "Name": "db", "Checks": [{"TCP": f"127.0.0.1:{old.consul}"}, {"CheckID": "beat", "TTL": "1h"}]})
        self.send(new.consul, "PUT", "/v1/agent/service/register", SERVICE)
        until(lambda: len(self.services(old)) == len(self.services(new)) == 3, "both list all", old, new)
        self.send(new.eureka, "PUT", "/apps/PAY/p1/status?value=DOWN", status=503)

        def holders(node):
            return [one["node"] for service in node.api("GET", "/v1/services")[1]["services"]
                    for one in service["instances"] if service["name"].startswith("my")]
        new.kill()
        until(lambda: holders(old) == ["old"], "the released node goes on with it", old)
        new.start()
        until(lambda: holders(old) == holders(new) == ["new"], "its first node takes it back", old, new)
        found = self.send(new.consul, "GET", "/v1/agent/service/api/1")
        self.assertEqual((found["Service"], found["Weights"]), (SERVICE["Name"], SERVICE["Weights"]))

        old.kill()
        old.program = AGENT
        old.start()
        until(lambda: self.ask(old.consul, "PUT", "/v1/agent/check/pass/beat")[0] == 200, "its check is known", old)
        until(lambda: self.services(old)["db", "db"] == "passing", "the check of loopback still runs", old)
        self.send(old.eureka, "PUT", "/apps/PAY/p1")
        self.send(old.eureka, "PUT", "/apps/PAY/p1?status=UP&lastDirtyTimestamp=1", status=404)
        self.send(old.eureka, "POST", "/apps/PAY", {"instance": instance}, 204)
        self.assertEqual(self.services(old).keys(), {("pay", "p1"), ("db", "db"), ("my service", "api/1")})

    def test_an_upgraded_node_restores_what_the_released_one_has_dropped(self):
        first, second, old = self.with_faces("first", "second", "old")
        self.send(first.consul, "PUT", "/v1/agent/service/register", SERVICE)
        until(lambda: self.services(old) and self.services(second), "all list it", old, second)

        def holders():
            return [one["node"] for service in old.api("GET", "/v1/services")[1]["services"]
                    for one in service["instances"]]
        second.kill()
        first.kill()
        until(lambda: holders() == ["old"], "the released node goes on with it", old)
        second.start()
        until(lambda: holders() == ["second"], "the upgraded node takes it", old, second)
        found = self.send(second.consul, "GET", "/v1/agent/service/api/1")
        self.assertEqual((found["Service"], found["Weights"]), (SERVICE["Name"], SERVICE["Weights"]))


if __name__ == "__main__":
    main()
