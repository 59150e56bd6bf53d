"""The automatic rebalance with real agents: its setting, its advice, and the backup of the setting."""
from pathlib import Path

import version_fixtures
from backup_case import BackupTest
from harness import main, until

SETTINGS = "/v1/rebalance/settings"
DEFAULT = {"automatic": True, "after_ms": 120_000}
OFF = {"automatic": False, "after_ms": 120_000}


class AutoRebalance(BackupTest):
    def succeeds(self, node, *words):
        ran = node.cli(*words)
        self.assertEqual(ran.code, 0, ran)
        return ran.out

    def setting(self, node):
        return node.api("GET", SETTINGS)[1]

    def advice(self, node):
        return {one["job"]: one for one in node.api("GET", "/v1/status")[1]["advice"]}

    def crowd(self, a, b, jobs):
        """Starts two replicas of each job on a, and then opens b."""
        self.succeeds(a, "node", "cordon", b.name)
        for name, fields in jobs.items():
            self.apply(a, name=name, image="example/" + name.replace("/", "-"), replicas=2, **fields)
        until(lambda: all(self.healthy_on(a, name) == ["a", "a"] for name in jobs), "all replicas run on a", a, b)
        self.succeeds(a, "node", "uncordon", b.name)
        until(lambda: self.advice(a).keys() == jobs.keys(), "each job has advice", a, b)

    def test_replicas_spread_when_a_node_returns(self):
        a, b = self.cluster("a", "b")
        until(lambda: self.setting(b) == DEFAULT, "the new cluster has the setting", a, b)
        b.terminate()
        self.all_see([a], b, "agent-down")
        self.apply(a, name="web", image="example/web", replicas=2)
        until(lambda: self.healthy_on(a, "web") == ["a", "a"], "both replicas run on a", a)
        self.assertEqual(self.advice(a), {})
        b.start()
        self.shows(a, ["status"], "advice: web: 2 of 2 replicas share node a", "have been stable for 120s")
        self.assertEqual(self.succeeds(a, "rebalance", "--after", "1s", "--acks", "2"),
                         "automatic rebalancing is on, with a quiet time of 1s\n")
        until(lambda: self.healthy_on(a, "web") == ["a", "b"] and not self.advice(a), "web spreads", a, b)
        self.assertTrue(self.succeeds(a, "doctor", "--failover").endswith("no weakness found\n"))
        self.shows(a, ["audit"], SETTINGS)

    def test_while_it_is_off_the_advice_names_the_commands(self):
        a, b = self.cluster("a", "b")
        self.succeeds(a, "rebalance", "--auto", "off", "--after", "1s", "--acks", "2")
        self.crowd(a, b, {"blog/web": {}, "shop/api": {}, "shop/web": {}, "solo": {"update": {"order": "stop-first"}}})
        status = self.succeeds(a, "status")
        self.assertIn("advice: blog/web: 2 of 2 replicas share node a; automatic rebalancing is off; "
                      "fix: shoal rebalance --auto on\n", status)
        self.assertIn("advice for 1 more job: shoal doctor --failover\n", status)
        self.assertNotIn("degraded", status)
        self.assertEqual(a.api("GET", "/v1/status")[1]["warnings"], [])
        self.assertEqual(self.advice(a)["solo"]["fix"], "shoal rebalance solo")
        forecast = self.succeeds(a, "doctor", "--failover")
        self.assertIn("no weakness found, but some replicas share a node", forecast)
        self.assertIn("advice shared-replicas of blog/web, shop/api, shop/web:", forecast)

        token = self.succeeds(a, "access", "add", "team", "--role", "read", "--project", "blog", "-q").strip()
        for path in ("/v1/status", "/v1/failover"):
            advice = a.api("GET", path, headers={"Authorization": "Bearer " + token})[1]["advice"]
            self.assertEqual([(one["code"], one["job"]) for one in advice], [("shared-replicas", "blog/web")])

        self.assertEqual(self.healthy_on(a, "blog/web"), ["a", "a"])
        self.assertEqual(self.succeeds(a, "rebalance", "--auto", "on"),
                         "automatic rebalancing is on, with a quiet time of 1s\n")
        until(lambda: list(self.advice(a)) == ["solo"], "the other jobs spread", a, b)

    def test_bad_input_changes_nothing(self):
        a = self.node("a", flags=["--init"]).start()
        for words in (["--auto"], ["--auto", "yes"], ["--auto", "off", "web"], ["--auto", "off", "--dry-run"],
                      ["--after", "5m", "web"], ["--after", "5m", "--dry-run"], ["--auto", "show", "--after", "5m"],
                      ["--after", "soon"], ["--after", "999ms"], ["--after", "8d"], ["--acks", "1"]):
            self.assertEqual(a.cli("rebalance", *words).code, 2, words)
        for body in ({}, {"automatic": "never"}, {"after_ms": 999}, {"after_ms": "8d"}, {"after_ms": -1},
                     {"auto": False}):
            self.assertEqual(a.api("PUT", SETTINGS, body)[0], 400, body)
        self.assertEqual(self.succeeds(a, "rebalance", "--auto", "show"),
                         "automatic rebalancing is on, with a quiet time of 2m\n")

    def test_an_upgraded_cluster_keeps_it_off(self):
        a = self.node("a")
        version_fixtures.unpack("0.4.0", a.dir)
        a.start("--init")
        self.assertEqual(self.setting(a), OFF)

    def test_an_interrupted_founding_is_finished_only_for_its_own_cluster(self):
        a = self.node("a")
        version_fixtures.unpack("0.4.0", a.dir)  # Its state lacks the setting, as after a crash before the write.
        mark = Path(a.data, "state", "founding")
        mark.touch(0o600)
        mark.write_text("0" * 32 + "\n")
        self.assertEqual(self.setting(a.start()), OFF)
        mark.write_text(a.api("GET", "/v1/status")[1]["cluster"] + "\n")
        a.kill()
        a.start()
        until(lambda: not mark.exists(), "the founding is finished", a)
        self.assertEqual(self.setting(a), DEFAULT)

    def test_a_former_founder_takes_the_setting_of_the_cluster_that_it_joins(self):
        a, b = (self.node(name, flags=["--init"]).start() for name in "ab")
        self.succeeds(a, "rebalance", "--auto", "off", "--after", "5m")
        self.succeeds(b, "reset", "-y")
        ran = b.cli("join", a.address, "--token-file", "-", stdin=self.token_of(a).encode())
        self.assertEqual(ran.code, 0, ran)
        chosen = {"automatic": False, "after_ms": 300_000}
        until(lambda: self.setting(a) == self.setting(b) == chosen, "both have the setting of a", a, b)

    def test_a_restore_replaces_the_default_but_not_a_choice(self):
        old, new = (self.cluster(name)[0] for name in ("old", "new"))
        self.succeeds(old, "rebalance", "--auto", "off", "--after", "5m")
        self.init(old, self.target)
        self.backup(old, "now")
        restore = ("restore", "--all", "--from", self.target, "--password-file", "-")
        self.backup(new, *restore)
        self.assertEqual(self.setting(new), {"automatic": False, "after_ms": 300_000})
        self.succeeds(new, "rebalance", "--auto", "on")
        self.assertIn("shoal rebalance --auto off --after 300s", self.backup(new, *restore).err)
        self.assertEqual(self.setting(new), {"automatic": True, "after_ms": 300_000})


if __name__ == "__main__":
    main()
