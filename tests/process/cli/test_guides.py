"""The guides whose output needs no real containers. The others are in tests/containerd/test_guide_*.py."""
import unittest

from copy_fixtures import ready_standbys
from guide_reader import DATABASE, SHOP, WEB, reading
from harness import ProcessTest, main
from page_commands import ANY_NODE, ANY_REPLICA, matches


class Comparison(unittest.TestCase):
    def test_only_gaps_and_varying_words_may_differ(self):
        shown = "moved to n2 in 1.4s\n...\n3 healthy\n"
        self.assertTrue(matches(shown, "moved to n2 in 80ms\nstarting\n3   healthy\n"))
        for output in ("moved to n3 in 1s\n3 healthy", "moved to n2 in 1s\n2 healthy", "moved to n2 in 1s", "",
                       "3 healthy\nmoved to n2 in 1s", "moved to n2 in 1s\n3 healthy\nwarning"):
            self.assertFalse(matches(shown, output), output)


class Guides(ProcessTest):
    def test_access(self):
        with reading("access.md", self.cluster("n1")) as guide:
            guide.save(SHOP + WEB)
            guide.check("shoal up -d")
            guide.follow("shoal access add", "export")
            guide.follow("shoal stop", code=1)
            guide.follow("shoal access add", "shoal access ls", "shoal access rm")

    def test_priorities(self):
        not_run = {"shoal stats": "the fake runtime uses no memory"}
        with reading("priorities.md", self.cluster("n1", "n2"), not_run=not_run,
                     varying=[(r"coordinated by n\d", "coordinated by NODE")]) as guide:
            guide.save(guide.block("name: shop"))
            with guide.cordoned("n2"):
                guide.check("shoal up")
            guide.follow("shoal run")
            # The page's later output does not include the single task, so that command runs last.
            guide.unread.append(guide.unread.pop(0))
            guide.check("shoal doctor --failover", "...\n  fix (in each service): x-shoal: {priority: 1}\n", code=4,
                        eventually=True)
            self.assertIn("weakness behind-batch of shop/web", guide.output())
            guide.save(guide.block("name: shop") + guide.block("x-shoal: {priority: 100}"))
            guide.mentioned("shoal up")
            guide.follow("shoal ls", "shoal explain", "shoal doctor", eventually=True)
            guide.follow("shoal access add", "shoal access add", "shoal run -d --batch")

    def test_maintenance(self):
        n1, _, _ = self.cluster("n1", "n2", "n3")
        not_run = dict.fromkeys(("sudo reboot", "journalctl -b -1 -u shoal-drain"), "the nodes have no systemd")
        with reading("maintenance.md", self.nodes, not_run=not_run, varying=[ANY_NODE, ANY_REPLICA]) as guide:
            guide.save(SHOP + WEB + DATABASE)
            with guide.cordoned("n1", "n3"):
                guide.check("shoal up db")
            guide.check("shoal up && shoal rebalance")
            guide.wait("the standby is ready", lambda: ready_standbys(n1, "shop_data.0"))
            guide.follow("shoal node drain", any_order=True)
            guide.follow("shoal node uncordon")
            guide.wait_for("shoal rebalance --dry-run", "to n2")
            guide.follow("shoal rebalance")
            guide.mentioned("shoal volume mv", "shop_data n2")
            guide.mentioned("shoal explain shop/db")
            # The page's last command labels n2, so it must run before n2 leaves.
            guide.unread.insert(0, guide.unread.pop())
            guide.follow("shoal node label", "shoal node drain", "shoal leave")


if __name__ == "__main__":
    main()
