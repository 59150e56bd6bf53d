"""Nodes that are away for weeks, on real agents whose wall clocks are shifted."""
import os
import pathlib
import time

from harness import ProcessTest, main, until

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


if __name__ == "__main__":
    main()
