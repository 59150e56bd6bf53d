"""What an agent takes of its machine."""
import os
import re
import time
from collections.abc import Sequence


def memory_mib(pid, field):
    with open(f"/proc/{pid}/smaps_rollup", encoding="ascii") as file:
        return int(re.search(rf"^{field}:\s+(\d+) kB", file.read(), re.M)[1]) / 1024


def cpu_seconds(pid):
    """It reads the clock of clock_getcpuclockid(3). The ticks of /proc/PID/stat are too coarse for an idle agent."""
    return time.clock_gettime(~pid << 3 | 2)


def idle_percent(pids, seconds):
    """Of one core, while nothing is asked of them. A span of time is what is measured here."""
    before = [cpu_seconds(pid) for pid in pids]
    time.sleep(seconds)
    return [(cpu_seconds(pid) - was) / seconds * 100 for pid, was in zip(pids, before)]


def machine_seconds() -> dict[str, float]:
    """The CPU time of all cores since the boot. Time in which a core waited for a disk counts as idle."""
    with open("/proc/stat", encoding="ascii") as file:
        user, nice, system, idle, disk, irq, softirq = map(int, file.readline().split()[1:8])
    ticks = {"programs": user + nice, "kernel": system + irq + softirq, "idle": idle + disk}
    return {kind: count / os.sysconf("SC_CLK_TCK") for kind, count in ticks.items()}


class Meter:
    """The CPU time since its creation: of the machine by kind, and of the given processes as "own"."""

    def __init__(self, pids: Sequence[int] = ()) -> None:
        self.pids = pids
        self.before = self._totals()

    def _totals(self) -> dict[str, float]:
        return {**machine_seconds(), "own": sum(map(cpu_seconds, self.pids))}

    def read(self) -> dict[str, float]:
        return {kind: seconds - self.before[kind] for kind, seconds in self._totals().items()}


def idle_share(used: dict[str, float]) -> float:
    return used["idle"] / max(used["idle"] + used["kernel"] + used["programs"], 1e-9)
