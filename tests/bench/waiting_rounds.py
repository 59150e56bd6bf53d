"""`./dev bench waiting`: the CPU time of three agents while 2,000 jobs fit on none of them."""
import argparse
import time

import usage
from harness import ProcessTest

JOBS, SETTLING_SECONDS, SECONDS = 2000, 60, 240


def main() -> None:
    argparse.ArgumentParser(prog="bench waiting").parse_args()
    cluster = ProcessTest()
    cluster.setUp()
    try:
        nodes = cluster.joined(*map(cluster.node, "abc"))
        for number in range(JOBS):
            cluster.apply(nodes[number % 3], name=f"job{number}", image="example/web", memory_reservation="900GiB")
        time.sleep(SETTLING_SECONDS)
        shares = usage.idle_percent([node.process.pid for node in nodes], SECONDS)
        print(f"with {JOBS} waiting jobs, the busiest agent takes {max(shares):.2f} % of a core")
    finally:
        cluster.tearDown()


if __name__ == "__main__":
    main()
