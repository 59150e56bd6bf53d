"""Nodes that are away for weeks, on real agents whose wall clocks are shifted."""
import os
import pathlib
import time

from harness import ProcessTest, main, until
from state_size import measured_node, stored_bytes

FILE = b"""
services:
  web:
    image: example/web
    restart: always
    x-shoal: {routes: [{port: 9000, auth: {bearer: users}}]}
configs: {users: {content: a-token-of-the-reviewers}}
"""


class Absence(ProcessTest):
    def setUp(self):
        super().setUp()
        self.days = pathlib.Path(self.root, "days")
        shifted = ["env", "LD_PRELOAD=" + os.environ["SHOAL_DAY_LATER"], f"DAY_LATER_FILE={self.days}",
                   "DAY_LATER_WALL=1"]
        self.a, self.b = self.joined(*(self.node(name, inside=shifted) for name in "ab"))

    def get(self, path):
        return self.a.api("GET", "/v1/" + path)[1]

    def succeeds(self, *words, **more):
        ran = self.a.cli(*words, **more)
        self.assertEqual(ran.code, 0, ran)

    def test_an_absent_node_holds_up_a_preview_until_it_is_forgotten(self):
        a, b = self.a, self.b
        self.succeeds("up", "-y", "-d", "-p", "shop", "-", stdin=FILE)
        self.succeeds("up", "-y", "-d", "-p", "pr-1", "--ttl", "1h", "-", stdin=FILE)
        hour = (time.gmtime().tm_hour + 6) % 24  # No run is due now, or at the shifted times.
        self.apply(a, name="nightly", image="example/task", schedule=[{"cron": f"0 {hour} * * *"}])
        b.kill()
        until(lambda: any(one["standing"] == "agent-down" and one["standing_s"] > 4 for one in self.get("nodes")),
              "a has recorded the absence", a)
        a.terminate()
        self.days.write_text("." * 15)
        a.start()
        self.shows(a, ["node", "ls"], "agent-down 15d")

        b.start()
        self.all_see([a], b, "alive")
        until(lambda: [one["name"] for one in self.get("secrets")] == ["route.shop.users"],
              "the preview is deleted", a, b)
        until(lambda: self.healthy_on(a, "nightly"), "the missed run starts after the first contact", a, b)
        b.kill()
        self.all_see([a], b, "agent-down")
        self.assertNotIn("15d", a.cli("node", "ls").out)
        self.assertNotIn("waiting-deletions", [one["kind"] for one in self.get("status")["warning_details"]])
        self.apply(a, name="brief", image="x", ttl_ms=1000)
        self.shows(a, ["status"], "deletions wait for b, which is agent-down: 1 expired job;", "shoal node forget b")

        self.succeeds("node", "forget", "b", "-y")
        until(lambda: self.job(a, "brief") is None, "the job is deleted", a)
        self.assertIn("left", a.standings().values())
        self.days.write_text("." * 23)
        self.assertEqual((a.standings(), self.get("status")["nodes"]["left"]), ({"a": "alive"}, 0))


class LateReturn(ProcessTest):
    def test_a_node_that_has_missed_forgotten_deletions_is_refused_until_it_is_reset(self):
        days = pathlib.Path(self.root, "days")
        inside = ["env", "LD_PRELOAD=" + os.environ["SHOAL_DAY_LATER"], f"DAY_LATER_FILE={days}", "DAY_LATER_BOTH=1",
                  "SHOAL_TEST_LIMIT_DIVISOR=200"]  # The newest 50 deletions are kept.
        a, b = self.joined(*(measured_node(self, name, inside) for name in "ab"))

        def succeeds(node, line, **more):
            ran = node.cli(*line.split(), **more)
            self.assertEqual(ran.code, 0, ran)

        succeeds(b, "run --name db --constraint node.name==b -v data:/data example/db")
        succeeds(b, "access add ci --role admin")
        volume, = pathlib.Path(b.data).glob("volumes/*/data/0")
        (volume / "rows").write_text("kept")
        until(lambda: self.job(a, "db") and a.api("GET", "/v1/access")[1], "a knows both", a)
        b.kill()
        self.all_see([a], b, "agent-down")
        for line in ("node forget b -y --abandon-volumes", "rm db -y", "access rm ci"):
            succeeds(a, line)
        for number in range(60):
            self.assertEqual(a.api("PUT", f"/v1/kv/{number}", {"value": "x"})[0], 200)
            self.assertEqual(a.api("DELETE", f"/v1/kv/{number}")[0], 200)
        stored = stored_bytes(a)
        days.write_text("." * 175)
        until(lambda: stored_bytes(a) != stored, "the horizon is written", a)

        b.start()
        self.shows(b, ["status"], "shoal join --again")
        b.cli("join", "--again", "-y", a.address, "--timeout", "3s", env={"SHOAL_TOKEN": self.token_of(a)})
        self.shows(b, ["status"], "this node is refused", "shoal stop", "shoal reset")
        self.shows(a, ["status"], "is refused: it was forgotten")
        self.assertNotEqual(b.cli("--node", "a", "ls").code, 0)
        succeeds(b, "stop db")
        until(lambda: b.cli("reset", "-y").code == 0, "b is reset", b)
        succeeds(b, f"join {a.address} --token-file -", stdin=self.token_of(a).encode())
        self.shows(a, ["volume", "ls"], "data")
        self.assertEqual((self.job(a, "db"), a.api("GET", "/v1/access")[1]), (None, []))
        self.assertEqual((volume / "rows").read_text(), "kept")


if __name__ == "__main__":
    main()
