"""`./dev bench schedules`: 200 ticks while agents are killed at random, and what 1,000 idle schedules cost.

Three real agents with the fake runtime. Its containers die with their agent, as after the loss of a host, so a kill
during a run can double it. Such a run is reported and is no failure.
"""
import collections
import glob
import os
import random
import time

import usage
from harness import ProcessTest, main, until

TICKS = 200
IDLE_SCHEDULES, IDLE_SECONDS = 1000, 30
EPOCHS_PER_RUN = 1000


class Schedules(ProcessTest):
    def collect(self, node, runs, containers):
        """A job keeps its last 20 runs, so they are read all the time."""
        runs.update((run["time"], run) for run in reversed(self.job(node, "pulse")["runs"]))
        containers.update(glob.glob(f"{self.root}/*/data/logs/pulse/0-*"))

    def test_ticks_under_kills(self):
        nodes = self.cluster("a", "b", "c")
        self.apply(nodes[0], name="pulse", image="fake/exit:0", schedule=[{"cron": "@every 1s"}])
        until(lambda: all((self.job(node, "pulse") or {}).get("runs") for node in nodes), "the first tick", *nodes)
        first = int(time.time()) + 1
        runs, containers, kills = {}, set(), 0
        while time.time() < first + TICKS:
            victim, witness = random.sample(nodes, 2)
            time.sleep(random.uniform(1, 5))
            self.collect(witness, runs, containers)
            victim.kill()
            kills += 1
            time.sleep(random.uniform(0, 3))
            self.collect(witness, runs, containers)
            victim.start()
        ticks = [time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(first + n)) for n in range(TICKS)]

        def are_recorded():
            self.collect(nodes[0], runs, containers)
            return all(tick in runs and runs[tick]["state"] != "running" for tick in ticks)
        until(are_recorded, "each tick has a result", *nodes)
        starts = collections.Counter(int(os.path.basename(path)[2:]) // EPOCHS_PER_RUN for path in containers)
        states = collections.Counter(runs[tick]["state"] for tick in ticks)
        print(f"\n{TICKS} ticks, {kills} kills: {dict(states)}; {sum(count > 1 for count in starts.values())} doubled")

    def test_idle_schedules(self):
        nodes = self.cluster("a", "b", "c")
        for number in range(IDLE_SCHEDULES):
            self.apply(nodes[number % 3], name=f"job{number}", image="x", schedule=[{"cron": "0 2 29 2 *"}])
        until(lambda: all(len(node.api("GET", "/v1/jobs")[1]) == IDLE_SCHEDULES for node in nodes), "all jobs", *nodes)
        busiest = max(usage.idle_percent([node.process.pid for node in nodes], IDLE_SECONDS))
        print(f"\n{IDLE_SCHEDULES} idle schedules: {busiest:.2f} % of a core on the busiest of three agents")
        self.assertLess(busiest, 1)


if __name__ == "__main__":
    main()
