"""The audit log of real agents, and `shoal audit`."""
import glob
import json
import os

from faces import FacesTest
from harness import free_port, main
from route_list import RouteList


def summary(entry):
    return " ".join(entry[field] for field in ("node", "who", "action", "object", "result"))


class Audit(FacesTest):
    def test_it_has_who_did_what_on_the_node_that_was_asked(self):
        a, b = self.node("a"), self.node("b")
        tcp, consul = free_port(), free_port()
        a.flags += ["--http", f"127.0.0.1:{tcp}", "--face", f"consul=127.0.0.1:{consul},write,kv=*"]
        self.joined(a, b)
        self.assertEqual(a.cli("kv", "put", "--node", "b", "relayed", "hush").code, 0)
        self.assertEqual(b.api("DELETE", "/v1/jobs/none")[0], 404)
        a.api("POST", "/v1/slots/web.0/exec", {"command": ["psql -W hush", "hush"], "environment": ["A=hush"]})
        self.assertEqual(self.ask(tcp, "GET", "/v1/jobs", headers={"Authorization": "Bearer hush"})[0], 401)
        self.assertEqual(a.cli("access", "rm", "shoal-access-hush-" + "0" * 64).code, 2)
        self.send(consul, "PUT", "/v1/kv/color?token=hush", "hush")
        self.send(consul, "PUT", "/v1/agent/service/register", {"Name": "db", "Port": 1, "Check": {"TTL": "1m"}})
        for _ in range(20):
            self.send(consul, "PUT", "/v1/agent/check/pass/service:db")

        ran = b.cli("audit", "--since", "1h", "-o", "json")
        self.assertEqual(ran.code, 0, ran)
        entries = ran.json()["entries"]
        user = f"uid:{os.getuid()}"
        self.assertCountEqual(map(summary, entries), [
            f"a {user} POST /v1/init ok", f"b {user} POST /v1/join ok",
            f"a {user} GET /v1/token ok", f"a {user} GET /v1/token ok",  # by `init` and by `token`
            f"a {user} PUT /v1/kv/relayed ok", f"b {user} DELETE /v1/jobs/none failed",
            f"a {user} EXEC /v1/slots/web.0/exec failed", "a anonymous GET /v1/jobs denied",
            "a anonymous PUT /v1/kv/color ok", "a anonymous PUT /v1/services/db ok",
            "a anonymous POST /v1/services/db/health ok"])
        for field, values in (("program", {"psql"}), ("target", {"b"}), ("api", {"consul"})):
            self.assertEqual({entry[field] for entry in entries if field in entry}, values)
        routes = RouteList(a.api("GET", "/v1/openapi.json")[1])
        self.assertEqual(routes.answer("GET /v1/audit", *a.api("GET", "/v1/audit")), [])
        self.assertIn('"program":"psql"', a.read_log())
        self.assertNotIn("hush", a.read_log())
        paths = glob.glob(os.path.join(a.data, "audit", "*"))
        self.assertEqual(len(paths), 3)
        for path in paths:
            self.assertEqual(os.stat(path).st_mode & 0o777, 0o600)
            with open(path, encoding="ascii") as file:
                self.assertNotIn("hush", str([json.loads(line) for line in file]))
        for query in ("since=soon", "since=-1", "cursor=x"):
            self.assertEqual(a.api("GET", f"/v1/audit?{query}")[0], 400, query)
        self.assertEqual(a.api("GET", "/v1/audit?since=2999-01-01T00:00:00Z")[1]["entries"], [])

        b.kill()
        ran = a.cli("audit", "--timeout", "5s", "-o", "json")
        self.assertEqual((ran.code, [one["node"] for one in ran.json()["missing"]]), (7, ["b"]), ran)

    def test_it_survives_a_reset_and_a_restart(self):
        a = self.node("a").start("--init")
        self.assertEqual(a.cli("reset", "-y").code, 0)
        self.assertEqual(a.terminate(), 0)
        self.assertRegex(a.start().cli("audit").out, r" a +uid:\d+ +POST +/v1/reset +ok")


if __name__ == "__main__":
    main()
