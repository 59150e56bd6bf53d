"""A run's container is told its time, and `job run` returns its output and its status.

In a world of its own (scripts/lab), on two of the demo's hosts.
"""
from harness import main
from wired import Wired


class Runs(Wired):
    HOSTS = 2

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.boot()

    def test_a_run_prints_its_time_and_leaves_no_container(self):
        member = self.members[0]
        member.shoal("run", "--name", "tidy", "--cron", "0 3 29 2 *", "--timezone", "Asia/Shanghai", "test/busybox:1",
                     "sh", "-c", "echo $SHOAL_RUN_TIME; exit 7")
        ran = member.agent.cli("job", "run", "tidy", "--at", "2020-03-01T18:00:00Z")
        self.assertEqual((ran.code, ran.out), (7, "2020-03-02T02:00:00+08:00\n"), ran)
        self.until(lambda: not any(one.containers() for one in self.members), "the container is removed")


if __name__ == "__main__":
    main()
