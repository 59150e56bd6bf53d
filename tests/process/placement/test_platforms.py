"""An arm64 node beside amd64 nodes and a released node, with the fake runtime."""
from harness import ProcessTest, main, until

COMPOSE = b"name: shop\nservices: {web: {image: web, restart: always, platform: linux/amd64}}\n"


class Platforms(ProcessTest):
    def add_arm(self):
        first = self.nodes[0]
        pi = self.node("pi").start(env={"SHOAL_TEST_ARCHITECTURE": "arm64"})
        ran = pi.cli("join", first.address, "--token-file", "-", stdin=self.token_of(first).encode())
        self.assertEqual(ran.code, 0, ran)
        for node in self.nodes:
            until(lambda: sum(row["runtime"] for row in node.api("GET", "/v1/nodes")[1]) == len(self.nodes),
                  f"{node.name} knows all nodes", node)
        until(lambda: pi.api("GET", "/v1/status")[1]["settled"], "pi bids", pi)
        return pi

    def test_a_change_of_platform_moves_the_replica(self):
        x86, = self.cluster("x86")
        arm = COMPOSE.replace(b"amd64", b"arm64")
        ran = x86.cli("up", "-y", "-", stdin=arm)
        self.assertEqual(ran.code, 6, ran)
        self.assertIn("excludes all nodes, which run linux/amd64", " ".join(ran.err.split()))
        self.add_arm()
        for text, node in ((COMPOSE, "x86"), (arm, "pi")):
            self.assertEqual(x86.cli("up", "-y", "-", stdin=text).code, 0)
            until(lambda: self.healthy_on(x86, "shop%2Fweb") == [node], f"it runs on {node}", *self.nodes)


if __name__ == "__main__":
    main()
