"""Batches and schedules on real agents with the fake runtime."""
import os
import shutil

from harness import ProcessTest, main, until

NIGHTLY = """{name: shop, jobs: {
    first: {image: example/a, triggers: {manual: true}},
    report: {image: example/b, triggers: {schedule: [{cron: "0 2 29 2 *", timezone: %s}]}}}}"""


class Batches(ProcessTest):
    def states(self, node, name):
        return [slot["state"] for slot in (self.job(node, name) or {"slots": []})["slots"]]

    def test_run_waits_until_all_replicas_are_complete(self):
        a, b = self.cluster("a", "b")
        ran = a.cli("run", "--name", "work", "--completions", "5", "--parallelism", "2", "fake/exit:0")
        self.assertEqual(ran.code, 0, ran)
        self.assertEqual(self.states(a, "work"), ["complete"] * 5)
        self.shows(b, ("ls",), "5/5", "5 complete")
        self.assertEqual(a.cli("scale", "work=3").code, 0)
        self.assertTrue(all(slot["epoch"] > 1 for slot in self.job(a, "work")["slots"]), "it is divided anew")

    def test_replicas_wait_for_their_turn(self):
        (a,) = self.cluster("a")
        self.apply(a, name="work", image="example/endless", replicas=3, batch={"parallelism": 2})
        until(lambda: self.states(a, "work") == ["healthy", "healthy", "waiting"], "two of three run", a)
        self.assertEqual(self.job(a, "work")["release"]["healthy"], 0)
        self.shows(a, ("ps", "work"), "parallelism is 2")

    def test_up_fails_when_a_replica_has_used_up_its_retries(self):
        (a,) = self.cluster("a")
        text = b"{name: shop, services: {work: {image: example/endless, x-shoal: {retries: 1, timeout: 200ms}}}}"
        ran = a.cli("up", "-y", "-", stdin=text)
        self.assertEqual(ran.code, 4, ran)
        self.assertIn("timed out after 200ms", ran.err)
        (slot,) = self.job(a, "shop/work")["slots"]
        self.assertEqual((slot["state"], slot["attempt"], slot["exit_code"]), ("failed", 2, 124))


class Schedules(ProcessTest):
    def up(self, node, zone):
        return node.cli("up", "-y", "-", stdin=(NIGHTLY % zone).encode())

    def test_a_job_with_a_trigger_does_not_run_when_it_is_submitted(self):
        (a,) = self.cluster("a")
        ran = self.up(a, "Asia/Shanghai")
        self.assertEqual(ran.code, 0, ran)
        self.assertEqual(a.api("GET", "/v1/slots")[1], [])
        self.shows(a, ("ls",), "next run", "-02-29T02:00:00+08:00")
        self.assertIn("up to date", self.up(a, "Asia/Shanghai").out)
        self.assertEqual(a.cli("stop", "shop/report").code, 0)
        self.shows(a, ("ls",), "schedule suspended")

    def test_run_takes_several_schedules(self):
        (a,) = self.cluster("a")
        ran = a.cli("run", "--name", "tidy", "--cron", "0 3 29 2 *", "--cron", "0 4 29 2 *", "--timezone",
                    "Europe/Berlin", "--concurrency", "queue", "example/tidy")
        self.assertEqual(ran.code, 0, ran)
        policies = {"timezone": "Europe/Berlin", "concurrency": "queue", "missed_fires": "one"}
        self.assertEqual(self.job(a, "tidy")["schedule"],
                         [{"cron": "0 3 29 2 *", **policies}, {"cron": "0 4 29 2 *", **policies}])

    def test_nothing_is_written_after_a_mistake(self):
        (a,) = self.cluster("a")
        ran = self.up(a, "Asia/Shanghay")
        self.assertEqual(ran.code, 1, ran)
        self.assertIn("report: timezone: 'Asia/Shanghay'", ran.err)
        for flags, says in ((["--cron", "0 0 30 2 *"], "never due"), (["--timezone", "UTC"], "require --cron"),
                            (["--cron", "@daily", "--timezone", "Mars/Olympus"], "Europe/Berlin"),
                            (["--cron", "@daily", "--rm"], "--rm"), (["--batch", "--restart", "always"], "retries")):
            ran = a.cli("run", *flags, "example/tidy")
            self.assertNotEqual(ran.code, 0, ran)
            self.assertIn(says, ran.err)
        self.assertEqual(a.api("GET", "/v1/jobs")[1], [])

    def test_status_tells_of_other_tzdata_and_up_stores_it(self):
        tzdata = os.path.join(self.root, "tzdata")
        os.makedirs(os.path.join(tzdata, "Asia"))
        shutil.copy("/usr/share/zoneinfo/Asia/Tokyo", os.path.join(tzdata, "Asia/Shanghai"))
        (a,) = self.cluster("a")
        self.assertEqual(self.up(a, "Asia/Shanghai").code, 0)
        a.kill()
        a.start(env={"TZDIR": tzdata})
        self.shows(a, ("status",), "time zone Asia/Shanghai", "shop/report")
        self.assertTrue(self.job(a, "shop/report")["next_run"].endswith("+08:00"))
        self.assertEqual(self.up(a, "Asia/Shanghai").code, 0)
        self.assertTrue(self.job(a, "shop/report")["next_run"].endswith("+09:00"))
        self.assertNotIn("time zone", a.cli("status").out)


if __name__ == "__main__":
    main()
