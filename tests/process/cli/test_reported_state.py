"""What a job's state, `explain` and the hints of commands say after something has gone wrong."""
import json

from harness import ProcessTest, main, until


class ReportedState(ProcessTest):
    def test_a_service_has_failed_with_its_hook(self):
        a, = self.cluster("a")
        web = {"image": "example/web", "restart": "always", "pre_start": [{"image": "fake/exit:3", "command": ["x"]}]}
        ran = a.cli("up", "-y", "-d", "-p", "shop", "-", stdin=json.dumps({"services": {"web": web}}).encode())
        self.assertEqual(ran.code, 0, ran)
        until(lambda: self.job(a, "shop/web")["state"] == "failed", "the service has failed", a)
        self.assertEqual({job["state"] for job in a.api("GET", "/v1/jobs")[1]}, {"failed"})

    def test_a_mistaken_project_name_gets_a_hint(self):
        a, = self.cluster("a")
        self.apply(a, name="shop/web", image="example/web")
        for name, is_known in (("shop", True), ("sho", False), ("--job shop/web", True), ("--job shop", False)):
            ran = a.cli("isolation", "allow", *name.split())
            self.assertEqual((ran.code, "there is no" not in ran.err), (0, is_known), ran)
        self.assertIn("shoal down -p shop", a.cli("down", "-y", "shop").err)

    def test_explain_repeats_no_bid_that_has_become_wrong(self):
        a, b = self.cluster("a", "b")
        job = {"name": "db", "image": "example/db", "mounts": [{"type": "volume", "source": "data", "target": "/data"}]}
        self.apply(a, **job, replicas=0)
        coordinator, holder = (a, b) if a.api("GET", "/v1/jobs/db/explain")[1]["coordinator"] == "a" else (b, a)
        self.assertEqual(coordinator.cli("node", "drain", coordinator.name).code, 0)
        self.apply(a, **job)
        until(lambda: self.healthy_on(coordinator, "db") == [holder.name], "it runs", a, b)
        self.assertEqual(coordinator.cli("node", "uncordon", coordinator.name).code, 0)
        holder.kill()

        def is_current():
            bids = coordinator.api("GET", "/v1/jobs/db/explain")[1]["nodes"]
            return len(bids) == 2 and "is drained" not in str(bids) and not any(one["bids"] for one in bids)
        until(is_current, "no node bids, and none is drained", coordinator)


if __name__ == "__main__":
    main()
