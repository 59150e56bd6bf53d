"""The runs of scheduled and manual jobs, on real agents with the fake runtime."""
from concurrent.futures import ThreadPoolExecutor

from harness import ProcessTest, main, until

CHAIN = """{name: shop, jobs: {
    settle: {image: "fake/exit:%d", triggers: {manual: true}, x-shoal: {completions: 2}},
    report: {image: "fake/exit:0", triggers: {schedule: ["0 2 29 2 *"]},
             depends_on: {settle: {condition: service_completed_successfully}}}}}"""


class Runs(ProcessTest):
    def states(self, node, name):
        return [run["state"] for run in (self.job(node, name) or {"runs": []})["runs"]]

    def up(self, node, settle_status):
        ran = node.cli("up", "-y", "-", stdin=(CHAIN % settle_status).encode())
        self.assertEqual(ran.code, 0, ran)

    def test_a_schedule_runs_until_it_is_stopped(self):
        a, b = self.cluster("a", "b")
        self.apply(a, name="pulse", image="fake/exit:0", schedule=[{"cron": "@every 1s"}])
        until(lambda: self.states(b, "pulse").count("complete") >= 3, "three runs are complete", a, b)
        self.assertEqual(a.cli("stop", "pulse").code, 0)
        self.shows(b, ("ls",), "schedule suspended")
        until(lambda: "running" not in self.states(b, "pulse"), "no run is in progress", a, b)
        self.assertEqual(a.cli("job", "run", "pulse").code, 6)
        done = next(run for run in self.job(b, "pulse")["runs"] if run["state"] == "complete")
        self.assertEqual(b.cli("logs", "pulse", "--run", done["time"]).out.count("exits with status 0"), 1)
        self.assertEqual(a.cli("start", "pulse").code, 0)
        until(lambda: any(run["time"] > done["time"] and run["state"] == "complete"
                          for run in self.job(b, "pulse")["runs"]), "it runs again", a, b)

    def test_status_does_not_miss_completed_replicas(self):
        (a,) = self.cluster("a")
        self.apply(a, name="web", image="example/web")
        self.apply(a, name="once", image="fake/exit:0", restart="never")
        self.shows(a, ("ps", "once"), "complete")
        self.shows(a, ("status",), "1 of 1 replica healthy")

    def test_a_chain_runs_its_steps_and_fails_with_them(self):
        (a,) = self.cluster("a")
        self.up(a, 0)
        self.assertNotIn("shoal down", a.cli("job", "run", "shop").err)
        ran = a.cli("job", "run", "shop/report", "--at", "2020-03-02T02:00:00+08:00")
        self.assertEqual(ran.code, 0, ran)
        self.assertEqual(ran.err.count("exits with status 0"), 1, ran)
        (step,) = self.job(a, "shop/settle")["runs"]
        self.assertEqual((step["state"], step["time"]), ("complete", "2020-03-01T18:00:00Z"))
        self.up(a, 3)
        ran = a.cli("job", "run", "shop/report")
        self.assertEqual(ran.code, 4, ran)
        self.assertIn("shop/settle did not complete", " ".join(ran.err.split()))
        self.shows(a, ("ls",), "last run failed")
        self.assertEqual(a.cli("job", "run", "shop/report", "--no-deps").code, 0)
        self.assertEqual(self.states(a, "shop/settle"), ["failed", "complete"])
        self.assertEqual(a.cli("job", "run", "shop/settle").code, 3)
        self.assertEqual(a.cli("logs", "shop/settle", "--run", "last").out.count("exits with status"), 2)

    def test_a_change_leaves_a_run_alone_and_a_stop_cancels_it(self):
        (a,) = self.cluster("a")
        mounts = [{"type": "volume", "source": "data", "target": "/data"}]
        self.apply(a, name="long", image="example/one", manual="only", mounts=mounts)
        self.assertEqual(a.cli("job", "run", "-d", "long").code, 0)
        until(lambda: self.healthy_on(a, "long") == ["a"], "the run has started", a)
        self.assertEqual(a.cli("job", "run", "long").code, 6)
        self.apply(a, name="long", image="example/two", manual="only", mounts=mounts)
        (slot,) = self.job(a, "long")["slots"]
        self.assertEqual((slot["state"], slot.get("outdated")), ("healthy", None))
        self.assertEqual(a.cli("stop", "long").code, 0)
        until(lambda: self.states(a, "long") == ["failed"], "the run is cancelled", a)
        self.assertEqual(a.cli("start", "long").code, 0)
        self.assertEqual(self.job(a, "long")["slots"], [])
        self.assertEqual(a.api("DELETE", "/v1/volumes/data.0")[0], 409, "the next run needs the volume")

    def test_a_waiting_run_fails_when_its_service_is_stopped_or_removed(self):
        (a,) = self.cluster("a")
        self.apply(a, name="db", image="x")
        self.apply(a, name="backup", image="fake/exit:0", manual="only", after=[{"job": "db", "condition": "complete"}])
        self.assertEqual(a.cli("job", "run", "-d", "backup").code, 0)
        self.shows(a, ("history", "backup", "-o", "wide"), "waiting")
        self.assertEqual(a.cli("stop", "db").code, 0)
        until(lambda: self.states(a, "backup") == ["failed"], "the run has failed", a)
        self.assertEqual(a.cli("rm", "-y", "db").code, 0)
        ran = a.cli("job", "run", "backup")
        self.assertEqual(ran.code, 4, ran)
        self.assertIn("its dependency db does not exist", ran.err)

    def test_a_run_that_outlasts_its_job_names_the_expiry(self):
        (a,) = self.cluster("a")
        self.apply(a, name="long", image="example/one", manual="only", ttl_ms=3_600_000)
        with ThreadPoolExecutor() as pool:
            waiting = pool.submit(a.cli, "job", "run", "long")
            until(lambda: self.healthy_on(a, "long") == ["a"], "the run has started", a)
            self.assertEqual(a.api("POST", "/v1/jobs/long/renew", {"ttl_ms": 2000})[0], 200)
            self.assertIn("the job expired before the run had a result", waiting.result().err)

    def test_a_container_that_cannot_start_fails_its_run(self):
        (a,) = self.cluster("a")
        self.apply(a, name="typo", image="fake/missing", manual="only")
        self.assertEqual(a.cli("job", "run", "typo").code, 125)

    def test_what_cannot_be_obeyed_is_refused(self):
        (a,) = self.cluster("a")
        self.apply(a, name="web", image="x")
        self.apply(a, name="locked", image="x", manual="forbidden", schedule=[{"cron": "0 2 29 2 *"}])
        self.apply(a, name="open", image="x", manual="only")
        for name, body, status in (("web", {}, 409), ("locked", {}, 409), ("open", {"at": "noon"}, 400),
                                   ("open", {"deps": False}, 400), ("nothing", {}, 404)):
            self.assertEqual(a.api("POST", f"/v1/jobs/{name}/run", body)[0], status, (name, body))
        self.assertEqual(self.states(a, "open"), [])
        self.assertEqual(a.cli("logs", "open", "--run", "last").code, 1)
        job = {"name": "open", "image": "x", "manual": "only", "update": {"failure_action": "rollback"}}
        self.assertEqual(a.api("PUT", "/v1/jobs/open", job)[0], 400)


if __name__ == "__main__":
    main()
