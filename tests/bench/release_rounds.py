"""`./dev bench release`: how long `shoal up` takes for 100 services, on three agents with the fake runtime.

The services have no delay and no monitor period, but `up` watches healthy replicas for 5 seconds before it exits.
"""
import json
import statistics
import time

from harness import ProcessTest, main
from usage import Meter

SERVICES, ROUNDS = 100, 5


def compose_file(version: int) -> bytes:
    service = {"image": "fake/talk", "restart": "always", "environment": {"V": str(version)},
               "deploy": {"update_config": {"delay": "0s", "monitor": "0s"},
                          "resources": {"reservations": {"cpus": "0.001", "memory": "1M"}}}}
    return json.dumps({"name": "shop", "services": {f"s{number}": service for number in range(SERVICES)}}).encode()


class ReleaseRounds(ProcessTest):
    def measure(self, what: str, versions: list[int], *flags: str) -> None:
        seconds, meter = [], Meter([node.process.pid for node in self.nodes])
        for version in versions:
            began = time.monotonic()
            ran = self.nodes[0].cli("up", "-y", *flags, "-", stdin=compose_file(version), timeout=600)
            seconds.append(time.monotonic() - began)
            self.assertEqual(ran.code, 0, ran)
        print(f"{what:24} {statistics.median(seconds):6.2f} s ({min(seconds):.2f} to {max(seconds):.2f}), "
              f"{meter.read()['own'] / len(versions):.2f} CPU seconds of the agents")

    def test_releases(self) -> None:
        self.cluster("a", "b", "c")
        print(f"\n{SERVICES} services; medians of {ROUNDS}, except for the first release")
        self.measure("first release", [0])
        self.measure("nothing changes", [0] * ROUNDS)
        self.measure("all change", list(range(1, ROUNDS + 1)))
        self.measure("all change, --rollback", list(range(ROUNDS + 1, 2 * ROUNDS + 1)), "--rollback")


if __name__ == "__main__":
    main()
