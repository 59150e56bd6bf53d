"""A restored job that had legacy access to other projects is named."""
import releases
from backup_case import BackupTest
from harness import AGENT, main


class LegacyAccess(BackupTest):
    def test_a_restore_names_the_jobs_that_had_it(self):
        a, = self.joined(self.node("a", program=releases.unpack("0.3.0", self.root)))
        self.init(a, self.target)
        self.apply(a, name="shop/old", image="example/web", restart="always")
        self.backup(a, "now")
        self.remove(a, "shop/old")
        a.terminate()
        a.program = AGENT
        a.start()
        self.assertIn("shoal isolation allow --job shop/old", self.backup(a, "restore", "--job", "shop/old").err)
        self.backup(a, "now")
        self.remove(a, "shop/old")
        self.assertNotIn("isolation", self.backup(a, "restore", "--job", "shop/old").err)


if __name__ == "__main__":
    main()
