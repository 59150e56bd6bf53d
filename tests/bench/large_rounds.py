"""`./dev bench large [NODES]`: real agents with the fake runtime, of which a random tenth is killed."""
import argparse
import os
import random
import statistics
import time
from collections.abc import Callable

import usage
from harness import Node, ProcessTest, until

REPLICAS_OF_JOB, REPLICAS_OF_NODE, WRITES, IDLE_SECONDS = 100, 10, 20, 20
REPLICAS_OF_SIMULATED_NODE, STATE_WORKERS = 20, 16


def seconds_until(condition: Callable[[], bool], what: str) -> float:
    since = time.monotonic()
    until(condition, what, deadline=300)
    return time.monotonic() - since


def sockets_of(node: Node) -> int:
    directory = f"/proc/{node.process.pid}/fd"
    return sum("socket:" in os.path.realpath(os.path.join(directory, name)) for name in os.listdir(directory))


class LargeCluster(ProcessTest):
    def start_nodes(self, size: int) -> None:
        first, = self.joined(self.node("n0"))
        # Moves to the agents that have returned would begin while the idle cluster is measured.
        self.assertEqual(first.cli("rebalance", "--auto", "off").code, 0)
        token = self.token_of(first).encode()
        for number in range(1, size):
            ran = self.node(f"n{number}").start().cli("join", first.address, "--token-file", "-", stdin=token)
            self.assertEqual(ran.code, 0, ran)
        seconds_until(self.are_all_alive, "all have joined")

    def are_all_alive(self) -> bool:
        return list(self.nodes[0].standings().values()).count("alive") == len(self.nodes)

    def jobs(self) -> list[str]:
        return [f"job{number}" for number in range(len(self.nodes) * REPLICAS_OF_NODE // REPLICAS_OF_JOB)]

    def all_run(self) -> bool:
        """Whether each replica is healthy exactly once, on an agent that runs."""
        running = {node.name for node in self.nodes if node.process}
        return all(sum(name in running for name in self.healthy_on(self.nodes[0], job)) == REPLICAS_OF_JOB
                   for job in self.jobs())

    def start_jobs(self) -> float:
        since = time.monotonic()
        for job in self.jobs():
            self.apply(random.choice(self.nodes), name=job, image="example/web", replicas=REPLICAS_OF_JOB,
                       memory_reservation="48MiB")
        seconds_until(self.all_run, "all replicas run")
        return time.monotonic() - since

    def spread(self, key: str) -> float:
        """The time includes asking one agent after the other."""
        since = time.monotonic()
        self.assertEqual(random.choice(self.nodes).api("PUT", f"/v1/kv/{key}", {"value": "x"})[0], 200)
        for node in self.nodes:
            until(lambda: node.api("GET", f"/v1/kv/{key}")[0] == 200, f"{node.name} has {key}", node)
        return time.monotonic() - since

    def lose_a_tenth(self) -> float:
        victims = random.sample(self.nodes[1:], len(self.nodes) // 10)
        since = time.monotonic()
        for node in victims:
            node.kill()
        seconds_until(self.all_run, "the replicas are replaced")
        took = time.monotonic() - since
        for node in victims:
            node.start()
        seconds_until(lambda: self.are_all_alive() and self.all_run(), "the agents are back, and nothing runs twice")
        return took

    def measure(self) -> None:
        print(f"{len(self.nodes)} agents on {os.cpu_count()} cores")
        print(f"all replicas run after {self.start_jobs():.1f} s", flush=True)
        print(f"a tenth of the agents is replaced after {self.lose_a_tenth():.1f} s", flush=True)
        time.sleep(IDLE_SECONDS)
        pids = [node.process.pid for node in self.nodes]
        print(f"an idle agent takes {statistics.mean(usage.idle_percent(pids, IDLE_SECONDS)):.2f} % of a core and "
              f"{statistics.mean(usage.memory_mib(pid, 'Pss') for pid in pids):.0f} MiB")
        sockets = [sockets_of(node) for node in self.nodes]
        print(f"it has {statistics.median(sockets):.0f} sockets, and at most {max(sockets)}")
        spreads = [self.spread(f"key{number}") for number in range(WRITES)]
        print(f"a write is read from all agents after {statistics.median(spreads):.2f} s, at most {max(spreads):.2f} s")

    def measure_state(self, size: int) -> None:
        """A few agents run as many replicas as a simulated cluster of that size, and another one only holds them."""
        observer, *workers = self.joined(
            self.node("observer", flags=["--runtime", "none"]),
            *(self.node(f"n{number}", flags=["--capacity", "cpus=64,memory=64GiB"]) for number in range(STATE_WORKERS)))
        jobs = [f"job{number}" for number in range(size * REPLICAS_OF_SIMULATED_NODE // REPLICAS_OF_JOB)]
        for job in jobs:
            self.apply(random.choice(workers), name=job, image="example/web", replicas=REPLICAS_OF_JOB,
                       memory_reservation="1MiB", cpu_reservation=0.001)
            until(lambda: len(self.healthy_on(observer, job)) == REPLICAS_OF_JOB, f"{job} runs", observer)
        print(f"an agent that knows {len(jobs) * REPLICAS_OF_JOB} replicas of {STATE_WORKERS} nodes takes "
              f"{usage.memory_mib(observer.process.pid, 'Rss'):.0f} MiB")


def main() -> None:
    parser = argparse.ArgumentParser(prog="bench large", allow_abbrev=False)
    parser.add_argument("nodes", nargs="?", type=int, default=200, help="default: %(default)s")
    parser.add_argument("--state", action="store_true",
                        help="measure only the memory of an agent that knows the replicas of `sim scale NODES`")
    options = parser.parse_args()
    if not 10 <= options.nodes <= (2500 if options.state else 1000):
        parser.error("nodes: 10 to 1000, or to 2500 with --state")
    cluster = LargeCluster()
    cluster.setUp()
    try:
        if options.state:
            cluster.measure_state(options.nodes)
        else:
            cluster.start_nodes(options.nodes)
            cluster.measure()
    finally:
        cluster.tearDown()


if __name__ == "__main__":
    main()
