"""A stop-first release whose container crashes is rolled back, and the good version serves again.

In a world of its own (scripts/lab), on two of the demo's hosts.
"""
from harness import main
from wired import Wired, server


def web(**more):
    service = server(**more)
    service["deploy"]["update_config"] = {"order": "stop-first", "failure_action": "rollback"}
    return service


class Releases(Wired):
    HOSTS = 2

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.boot()

    def job(self):
        return self.members[0].agent.api("GET", "/v1/jobs/shop%2Fweb")[1]

    def test_the_good_version_serves_again(self):
        self.up("shop", web=web())
        first = self.replica("shop/web")
        self.until(lambda: self.job()["release"]["steady"], "the first version is steady")
        self.up("shop", web=web(command=["sh", "-c", "exit 3"]))
        self.until(lambda: self.job()["release"]["state"] == "rolled-back", "the release is rolled back")
        self.assertIn("status 3", self.job()["release"]["failure"]["reason"])
        self.assertNotEqual(self.replica("shop/web").pid, first.pid, "the old container was stopped first")


if __name__ == "__main__":
    main()
