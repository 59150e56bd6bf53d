"""Inside a world: `scheduler_rounds.py [--quick]`. Starts, and replacement after a power cut, by shoal, Docker Swarm
and Nomad in turn. One containerd runs the containers of all three, and its events end every sample.
"""
import itertools
import os
import random
import statistics
import subprocess
import sys
import time
from collections.abc import Callable, Sequence

import lab
import make_image
from cluster import Failed, Member
from containerd_process import Containerd
from harness import until
from measure import REPLICAS, row, say
from schedulers import Nomad, Scheduler, Shoal, Swarm, version
from starts import Events

# Samples of each number of replicas, and of the power cut.
SIZES = {"": (10, 5), "--quick": (3, 1)}
COUNTS = (1, 10, 50)
KINDS: Sequence[type[Scheduler]] = (Shoal, Swarm, Nomad)
NODES = 3
# A scheduler still cleans up for a moment after its last container is gone.
REST_SECONDS = 2
# The longest time between two heartbeats, which is Nomad's. A cut falls on a random moment of it.
HEARTBEAT_SECONDS = 20


def keep_names_in_the_lab(folder: str) -> None:
    """The mount is the world's own. Whoever looks up a name asks the lab's bridge, and not the machine's resolver."""
    path = os.path.join(folder, "resolv.conf")
    with open(path, "w", encoding="ascii") as file:
        file.write(f"nameserver {lab.OUTSIDE}\n")
    if os.path.exists("/etc/resolv.conf"):
        subprocess.run(["mount", "--bind", path, "/etc/resolv.conf"], check=True)


def wait(scheduler: Scheduler, what: str, condition: Callable[[], bool]) -> None:
    until(condition, f"{scheduler.name}: {what}", *[member.agent for member in scheduler.members])


class Bench:
    def __init__(self) -> None:
        run_id, folder = os.environ["SHOAL_RUN"], os.environ["TMPDIR"]
        keep_names_in_the_lab(folder)
        containerd = Containerd()
        containerd.start()
        self.events = Events(containerd)
        self.jobs = (f"bench{number}" for number in itertools.count())
        archive = os.path.join(folder, "image.tar")
        plain = [make_image.layer(make_image.programs), make_image.layer(make_image.files)]
        make_image.saved(archive, make_image.NAME, make_image.config(plain, ""), plain)
        hosts = iter(lab.make(run_id, [f"{kind.name.lower()}{n + 1}" for kind in KINDS for n in range(NODES)]))
        self.schedulers: list[Scheduler] = []
        for kind in KINDS:
            if missing := [program for program in kind.programs if not os.access(program, os.X_OK)]:
                say(f"{kind.name}: not measured, because a program is missing: {missing[0] or 'no path was given'}")
                continue
            say(f"{kind.name}: {'; '.join(map(version, kind.programs))}")
            scheduler = kind([Member(next(hosts), containerd, folder, run_id) for _ in range(NODES)])
            scheduler.boot(archive)
            wait(scheduler, "all nodes are ready", scheduler.ready)
            self.warm(scheduler)
            self.schedulers.append(scheduler)

    def started(self, count: int, since: float, members: Sequence[Member]) -> float:
        return float(self.events.last_of(count, since, {member.name_space for member in members}) - since)

    def run(self, scheduler: Scheduler, count: int) -> tuple[str, float]:
        job, since = next(self.jobs), time.time()
        scheduler.submit(job, count)
        return job, self.started(count, since, scheduler.members)

    def clear(self, scheduler: Scheduler, job: str, count: int, members: Sequence[Member]) -> None:
        """A sample counts only if its replicas still run: starts of containers that crash prove nothing."""
        wait(scheduler, f"{count} replicas run", lambda: sum(len(member.containers()) for member in members) == count)
        scheduler.remove(job)
        wait(scheduler, "no container is left", lambda: not any(
            member.containerd.ctr("containers", "list", "-q", name_space=member.name_space) for member in members))
        time.sleep(REST_SECONDS)

    def warm(self, scheduler: Scheduler) -> None:
        self.start(scheduler, 2 * REPLICAS)
        if cold := [member.name for member in scheduler.members if not self.events.after(0, {member.name_space})]:
            raise Failed(f"{cold[0]} has started nothing yet, and would be cold")

    def start(self, scheduler: Scheduler, count: int) -> float:
        job, seconds = self.run(scheduler, count)
        self.clear(scheduler, job, count, scheduler.members)
        return seconds

    def power_cut(self, scheduler: Scheduler) -> float:
        *others, victim = scheduler.members
        job, _ = self.run(scheduler, REPLICAS)
        time.sleep(REST_SECONDS + random.uniform(0, HEARTBEAT_SECONDS))
        if not (lost := len(victim.containers())):
            raise Failed(f"{victim.name} got none of {REPLICAS} replicas: it has nothing to lose")
        since = time.time()
        scheduler.power_off(victim)
        seconds = self.started(lost, since, others)
        self.clear(scheduler, job, REPLICAS, others)
        victim.host.heal()
        scheduler.power_on(victim)
        wait(scheduler, "the node is back", scheduler.ready)
        return seconds

    def compare(self, what: str, samples: int, sample: Callable[[Scheduler], float]) -> None:
        """Who goes first changes with each round."""
        seconds: dict[str, list[float]] = {kind.name: [] for kind in KINDS}
        for number in range(samples):
            first = number % len(self.schedulers)
            for scheduler in self.schedulers[first:] + self.schedulers[:first]:
                seconds[scheduler.name].append(sample(scheduler))
        for name, values in seconds.items():
            if not values:
                say(f"{f'{what}, {name}':38} not measured")
                continue
            ratio = statistics.median_high(values) / statistics.median_high(seconds[Shoal.name])
            say(row(f"{what}, {name}", values, "s") + (f"  {ratio:.1f} x shoal" if name != Shoal.name else ""))


def main(arguments: Sequence[str]) -> None:
    size = " ".join(arguments)
    if size not in SIZES:
        sys.exit("bench schedulers takes nothing or --quick")
    samples, cuts = SIZES[size]
    say(f"{os.cpu_count()} cores, three nodes each on one machine, one {version('containerd')}")
    bench = Bench()
    say(f"{'':38} {'p50':>8} {'p90':>8} {'max':>8}")
    for count in COUNTS:
        bench.compare(f"submit -> {count} running", samples, lambda scheduler: bench.start(scheduler, count))
    bench.compare("power cut -> all replaced", cuts, bench.power_cut)


if __name__ == "__main__":
    try:
        main(sys.argv[1:])
    except (AssertionError, Failed, OSError) as wrong:
        sys.exit(f"bench: {wrong}")
