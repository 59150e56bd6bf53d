"""`./dev bench page`: the web page with 100 real agents and 2,000 replicas of the fake runtime.

This file sets up the cluster, and ui/tests/scale.mjs measures. An argument names a directory for screenshots.
"""
import os
import subprocess
import sys

from harness import SHOAL, ProcessTest, until

NODES, JOBS, REPLICAS = 100, 40, 50
SCRIPT = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../ui/tests/scale.mjs")


class Page(ProcessTest):
    def start_cluster(self):
        first, = self.joined(self.node("n0", flags=["--zone", "zone-0"]))
        token = self.token_of(first).encode()
        for number in range(1, NODES):
            node = self.node(f"n{number}", flags=["--zone", f"zone-{number % 3}"]).start()
            self.assertEqual(node.cli("join", first.address, "--token-file", "-", stdin=token).code, 0)
        until(lambda: list(first.standings().values()).count("alive") == NODES, "all have joined", deadline=120)
        for number in range(JOBS):
            name = f"team{number % 8}/service{number}"
            self.apply(first, name=name, image="example/web", replicas=REPLICAS, memory_reservation="48MiB")
            until(lambda: len(self.healthy_on(first, name)) == REPLICAS, f"{name} runs", deadline=120)
        self.apply(first, name="chat/talk", image="fake/talk", constraints=["node.name == n1"])
        until(lambda: self.healthy_on(first, "chat/talk"), "chat/talk runs", first)

    def measure(self, *arguments):
        environment = {**os.environ, "PATH": f"{os.path.dirname(SHOAL)}:{os.environ['PATH']}",
                       "SHOAL_ADDR": "unix://" + self.nodes[0].socket, "LOGS": f"{self.nodes[1].data}/logs",
                       "VICTIMS": " ".join(str(node.process.pid) for node in self.nodes[-3:])}
        return subprocess.run(["node", SCRIPT, *arguments], env=environment, check=False).returncode


if __name__ == "__main__":
    bench = Page()
    bench.setUp()
    try:
        bench.start_cluster()
        sys.exit(bench.measure(*sys.argv[1:]))
    finally:
        bench.tearDown()
