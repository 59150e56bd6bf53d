"""The tests of operations.py with Python, nginx and Redis, and with periods as an operator sets them.

It runs in a world of its own (scripts/lab), on three of the demo's hosts. The project is tests/fixtures/operations.
"""
import os

from harness import main
from operations import Operations
from real_nodes import RealNodes


class RealOperations(Operations, RealNodes):
    HOSTS = ("n1", "n2", "n3")
    BAD_ANSWER = "status 500"
    file = os.path.join(os.environ["SHOAL_SOURCE_DIR"], "tests/fixtures/operations/compose.yaml")

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.cluster.all_go_by("tunnel")

    def redis(self, *words):
        return self.members[0].agent.cli("exec", "-q", "shop/cache", "redis-cli", *words).out.strip()

    def reboot(self, node):
        """Redis keeps its data, too."""
        self.assertEqual(self.redis("set", "rebooted", node.name), "OK")
        super().reboot(node)
        self.cluster.wait("Redis has its data", lambda: self.redis("get", "rebooted") == node.name)


if __name__ == "__main__":
    main()
