"""What an agent takes of its machine."""
import re
import time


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
