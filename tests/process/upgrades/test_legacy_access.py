"""Which jobs keep the access to other projects that release 0.3.0 gave them."""
import releases
from backup_case import BackupTest
from harness import AGENT, main, until


class LegacyAccess(BackupTest):
    def setUp(self):
        super().setUp()
        self.release = releases.unpack("0.3.0", self.root)

    def deploy(self, node, name, image="example/web"):
        self.apply(node, name=name, image=image, restart="always")

    def succeeds(self, node, *words, **options):
        ran = node.cli(*words, **options)
        self.assertEqual(ran.code, 0, ran)

    def lists(self, node, *jobs):
        until(lambda: tuple(one["job"] for one in node.api("GET", "/v1/isolation")[1]["legacy"]) == jobs,
              f"{jobs} have legacy access", node)

    def upgrade(self, node):
        node.terminate()
        node.program = AGENT
        node.start()

    def test_a_job_keeps_it_until_it_is_deleted(self):
        old, new = self.joined(self.node("old", program=self.release, flags=["--runtime", "none"]), self.node("new"))
        for name in ("lone", "shop/db", "shop/web"):
            self.deploy(old, name)
        self.succeeds(new, "run", "-d", "--name", "shop/new", "example/web", program=self.release)
        self.lists(new, "lone", "shop/db", "shop/web")
        refused = new.cli("isolation", "enforce")
        self.assertEqual(refused.code, 6, refused)
        self.assertIn("upgrade old first", refused.err)

        self.upgrade(old)
        self.deploy(new, "shop/web")
        self.deploy(new, "shop/web", "example/other")
        for words in (["rollback", "-d", "shop/web"], ["scale", "-d", "shop/web=2"], ["rm", "shop/db"]):
            self.succeeds(new, *words, "-y")
        self.deploy(new, "shop/db")
        new.kill()
        new.start()
        for node in (old, new):
            self.lists(node, "lone", "shop/web")
        until(lambda: new.cli("isolation", "enforce").code == 0, "the upgrade is known", new)
        self.lists(old)

    def test_a_restored_job_has_the_access_that_it_had(self):
        a, = self.joined(self.node("a", program=self.release))
        self.init(a, self.target)
        self.deploy(a, "shop/old")
        self.backup(a, "now")
        self.remove(a, "shop/old")
        self.upgrade(a)
        self.backup(a, "restore", "--job", "shop/old")
        self.lists(a, "shop/old")
        self.deploy(a, "shop/new")
        self.backup(a, "now")
        b, = self.cluster("b")
        self.backup(b, "restore", "--all", "--from", self.target, "--password-file", "-")
        self.lists(b, "shop/old")


if __name__ == "__main__":
    main()
