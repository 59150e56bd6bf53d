"""Shows and resumes the failed run of a chain, on real agents with the fake runtime."""
import json
import re

from harness import ProcessTest, main, until

NIGHT = "2020-03-02T02:00:00Z"
STEPS = {"extract": [], "shard": ["extract"], "audit": ["extract"], "merge": ["shard", "audit"], "report": ["merge"]}


class Resume(ProcessTest):
    def up(self, node, **images):
        jobs = {name: {"image": images.get(name, "fake/exit:0"), "triggers": {"manual": True},
                       "depends_on": dict.fromkeys(after, {"condition": "service_completed_successfully"})}
                for name, after in STEPS.items()}
        jobs["shard"]["x-shoal"] = {"completions": 3}
        ran = node.cli("up", "-y", "-", stdin=json.dumps({"name": "etl", "jobs": jobs}).encode())
        self.assertEqual(ran.code, 0, ran)

    def steps(self, node, at="last"):
        run = node.cli("history", "etl/report", "--run", at, "--json").json()
        return {step["name"].removeprefix("etl/"): step for step in run["steps"]}

    def attempts(self, node):
        return {name: len(self.job(node, f"etl/{name}")["runs"]) for name in STEPS}

    def fail_a_night(self, node):
        self.up(node, shard="fake/exit:0-3-0")
        ran = node.cli("job", "run", "etl/report", "--at", NIGHT)
        self.assertEqual(ran.code, 4, ran)
        until(lambda: self.steps(node)["audit"]["completed"] == 1, "the other branch completes", node)
        return " ".join(ran.err.split())

    def assert_refused(self, node, code, text):
        ran = node.cli("job", "run", "etl/report", "--resume")
        self.assertEqual(ran.code, code, ran)
        self.assertIn(text, " ".join(ran.err.split()))

    def test_a_resumed_run_keeps_its_time_and_skips_completed_steps(self):
        a, b = self.cluster("a", "b")
        self.assertRegex(self.fail_a_night(a), r"its dependency etl/shard did not complete: etl/shard\.1 on .*3")
        self.shows(b, ("history", "etl/report", "--run", "failed"), f"shoal logs etl/shard --run {NIGHT}")
        self.assertEqual([(name, step["runs_on_resume"]) for name, step in self.steps(a).items()],
                         [(name, name not in ("extract", "audit")) for name in self.steps(a)])
        self.assertEqual([*self.steps(a)][::4], ["extract", "report"])
        self.up(b)
        ran = b.cli("job", "run", "etl/report", "--resume")
        self.assertEqual(ran.code, 0, ran)
        self.assertIn("skip etl/extract", ran.err)
        self.assertEqual(self.attempts(b), {"extract": 1, "shard": 2, "audit": 1, "merge": 2, "report": 2})
        self.assertEqual({(step["run"]["time"], step["run"]["state"]) for step in self.steps(b).values()},
                         {(NIGHT, "complete")})
        self.assertEqual(b.cli("job", "run", "etl/report", "--resume").code, 1)
        self.assertEqual(b.cli("job", "run", "etl/report", "--resume", "--at", NIGHT).code, 6)
        self.assertEqual(b.api("POST", "/v1/jobs/etl/report/run", {"resume": True})[0], 409)

    def test_a_step_without_a_record_needs_consent(self):
        (a,) = self.cluster("a")
        self.fail_a_night(a)
        self.assertEqual(a.cli("stop", "etl/shard").code, 0)
        self.assert_refused(a, 6, "shoal start etl/shard")
        self.assertEqual(a.cli("start", "etl/shard").code, 0)
        self.assertEqual(a.cli("rm", "-y", "etl/audit").code, 0)
        self.assert_refused(a, 6, "etl/audit does not exist")
        self.up(a)
        self.assertNotIn("run", self.steps(a)["audit"])
        self.assert_refused(a, 2, "no record of this run for etl/audit")
        self.assertEqual(a.api("POST", "/v1/jobs/etl/report/run", {"resume": True})[0], 409)
        self.assertEqual(a.cli("job", "run", "etl/report", "--resume", "-y").code, 0)
        self.assertEqual(self.attempts(a), {"extract": 1, "shard": 2, "audit": 1, "merge": 2, "report": 2})

    def test_a_stopped_batch_resumes_with_its_remaining_indexes(self):
        a, b = self.cluster("a", "b")
        batch = {"name": "work", "manual": "only", "replicas": 6, "batch": {"retries": 100}}
        self.apply(a, image="fake/exit:0-3-0", **batch)
        self.assertEqual(a.cli("job", "run", "-d", "work").code, 0)
        for node in (a, b):
            self.shows(node, ("history", "work", "--run", "last"), "4/6")
        self.assertEqual(a.cli("stop", "work").code, 0)
        until(lambda: self.job(a, "work")["runs"][0]["state"] == "failed", "the run has failed", a, b)
        self.assertEqual(a.cli("start", "work").code, 0)
        self.apply(a, image="fake/exit:0", **batch)
        ran = a.cli("job", "run", "work", "--resume")
        self.assertEqual(ran.code, 0, ran)
        self.assertIn("2 of 6 indexes", ran.err)
        logs = a.cli("logs", "work", "--run", "last")
        self.assertCountEqual(re.findall(r"work\.(\d)", logs.out), ["1", "4"], logs)

    def test_bad_requests_are_refused(self):
        (a,) = self.cluster("a")
        self.up(a)
        self.apply(a, name="web", image="x")
        for path, status in (("etl/report", 404), ("etl/report?at=noon", 400), ("web", 409), ("nothing", 404)):
            self.assertEqual(a.api("GET", f"/v1/runs/{path}")[0], status, path)
        self.assertEqual(a.api("POST", "/v1/jobs/etl/report/run", {"repeat_unrecorded": True})[0], 400)
        for words in (("etl", "--run", "last"), ("etl/report", "--run", "noon"),
                      ("etl/report", "--run", "last", "--releases")):
            self.assertEqual(a.cli("history", *words).code, 2, words)


if __name__ == "__main__":
    main()
