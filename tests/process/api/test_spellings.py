"""The API and the compatible APIs read durations and booleans as the command line does."""
from faces import FacesTest
from harness import main, until


class Spellings(FacesTest):
    def test_durations_and_booleans(self):
        a, b = self.with_faces("a", "b")
        self.apply(a, name="web", image="fake/talk", constraints=["node.name == b"])
        until(lambda: self.healthy_on(a, "web"), "it runs", a)
        for query, count in (("ending=0", 1), ("ending=no", 1), ("ending=true", 0), ("ending", 0)):
            self.assertEqual(len(a.api("GET", "/v1/slots?" + query)[1]), count, query)
        self.assertEqual(a.api("GET", "/v1/slots?ending=maybe")[0], 400)
        for path in ("/v1/events", "/v1/watch", "/v1/logs/web"):
            for wait, status in (("1", 200), ("0.001s", 200), ("31s", 400), ("soon", 400)):
                self.assertEqual(a.api("GET", f"{path}?wait_ms={wait}")[0], status, (path, wait))
        until(lambda: b.api("GET", "/v1/logs/web?since=1h30m")[1].get("lines"), "its lines are new", b)

        self.register(a, "users", check={"kind": "ttl", "every_ms": "1m30s", "drop_after_ms": "1d"})
        too_often = {"name": "x", "check": {"kind": "ttl", "every_ms": "0.5s"}}
        self.assertIn("at least 1000", a.api("PUT", "/v1/services/x", too_often)[1]["error"]["message"])
        for query in ("wait=.5s", "wait=500us", "wait=1d", "passing=yes"):
            self.send(a.consul, "GET", "/v1/health/service/users?" + query)
        self.send(a.consul, "PUT", "/v1/agent/service/register",
                  {"Name": "old", "Check": {"TTL": "1.s", "DeregisterCriticalServiceAfter": "87600h"}})

        self.assertEqual(b.api("POST", "/v1/leave", {"deadline_ms": "2d"})[0], 400)
        self.assertEqual(b.api("POST", "/v1/leave", {"deadline_ms": "20s"})[0], 202)


if __name__ == "__main__":
    main()
