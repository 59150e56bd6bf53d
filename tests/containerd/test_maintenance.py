"""A client loses no request while the only replica of a service is drained away and its nodes reboot.

It runs in a world of its own (scripts/lab), on three of the demo's hosts.
"""
from callers import Caller
from cluster import Cluster
from harness import main
from wired import EXPOSED, OUTSIDE, Wired, server

PORT = 8080


class Maintenance(Wired):
    HOSTS = 3

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.boot()

    def loses_nothing(self, act):
        """Acts on the node of the replica, while clients call the published port of the other two."""
        node = self.replica("shop/front").member
        others = [member for member in self.members if member is not node]
        # While no replica is healthy, a node also sends requests to a replacement that does not listen yet.
        self.until(lambda: all(member.ask("job", "inspect", "shop/front")["healthy"] == 1 for member in self.members),
                   "every node knows that the replica is healthy")
        for member in self.members:
            self.hears(OUTSIDE, member.host.address, PORT, "shop-front-0")
        callers = [Caller.from_outside(member.host.address, PORT, 10) for member in others]
        for caller in callers:
            self.addCleanup(caller.end)
        act(node)
        self.assertIsNot(self.replica("shop/front").member, node)
        for caller in callers:
            self.assertEqual({request.failure for request in caller.requests()}, {""})

    def drain(self, node):
        self.assertIn("shop/front.0 moved to ", node.shoal("node", "drain", node.name).out)
        self.assertEqual(node.containers(), {})
        node.shoal("node", "uncordon", node.name)

    def reboot(self, node):
        node.shut_down()
        node.agent.start()
        self.until(Cluster(self.members).all_alive, "the node is back")
        self.all_go_by("tunnel")

    def test_a_drain_and_a_reboot_lose_no_request(self):
        self.up("shop", front=server(ports=[f"{PORT}:{EXPOSED}"], healthcheck={
            "test": f"wget -q -O - http://127.0.0.1:{EXPOSED}/cgi-bin/who", "interval": "1s", "start_period": "1m",
            "start_interval": "250ms"}))
        self.loses_nothing(self.drain)
        self.loses_nothing(self.reboot)


if __name__ == "__main__":
    main()
