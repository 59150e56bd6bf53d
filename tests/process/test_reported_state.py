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


if __name__ == "__main__":
    main()
