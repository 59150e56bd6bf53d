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


if __name__ == "__main__":
    main()
