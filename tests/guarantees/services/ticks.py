"""The scheduled jobs of the five nodes. What their containers have recorded is compared with the history of runs."""
import itertools
from collections import defaultdict
from datetime import datetime

from fleet import CRASHES, LOSSES, SEPARATIONS, get, job

EVERY = 10  # seconds
NEAR = 5  # what the guide calls "the seconds around" a tick, and "just as" a container exits
JOBS = {"once": "keep", "often": "replace"}  # their on_partition
SCRIPT = """record() { echo $SHOAL_RUN_TIME $NODE $1 $(busybox date +%s) >> /records/JOB; }
record start; sleep 3; record end"""


def seconds(text):
    return datetime.fromisoformat(text).timestamp()


class Ticks:
    def __init__(self, fleet, counts):
        self.fleet, self.counts = fleet, counts
        self.counted = set()

    def start(self):
        for name, on_partition in JOBS.items():
            self.fleet.recording_job(name, SCRIPT.replace("JOB", name), on_partition=on_partition,
                                     schedule=[{"cron": f"@every {EVERY}s"}])

    def events(self, name, kind):
        """For each tick, the nodes and times at which a container has recorded its start, or its end."""
        found = defaultdict(list)
        for tick, node, event, time in self.fleet.recorded(name):
            if event == kind:
                found[seconds(tick)].append((node, int(time)))
        return found

    def nodes_in_run(self, name, after):
        """Passes once a member has started a run after that time, and returns the nodes that the run depends on."""
        members = {member.name for member in self.fleet.members}
        nodes = [node for _, node, event, time in self.fleet.recorded(name)
                 if event == "start" and int(time) >= after and node in members]
        assert nodes, f"no run of {name} starts"
        return [nodes[-1], get(self.fleet.members[0], f"/v1/jobs/{name}/explain")["coordinator"]]

    def agreed_runs(self, name, after):
        """Passes once a tick after that time is complete, and all members have the same history up to it."""
        histories = {member.name: {seconds(run["time"]): run for run in job(member, name)["runs"]}
                     for member in self.fleet.members}
        first, *_ = histories.values()
        newest = max((tick for tick, run in first.items() if run["state"] == "complete"), default=0)
        assert newest > after, f"{name} has completed no run since the recovery: {list(first.values())[:3]}"
        runs = {tick: run for tick, run in first.items() if tick <= newest}
        for member, history in histories.items():
            assert {tick: run for tick, run in history.items() if tick <= newest} == runs, \
                f"the histories of {name} differ: {member} has {history}, and the first member has {runs}"
        return runs

    def may_repeat(self, name, tick, starts, ends):
        """Whether the guide allows this run to start more than once."""
        for fault in self.fleet.faults:
            if fault.kind in CRASHES and any(node == fault.node and abs(fault.began - at) <= NEAR for node, at in ends):
                return True
            if JOBS[name] == "keep":
                if fault.kind in SEPARATIONS and abs(fault.began - tick) <= NEAR:
                    return True
            elif fault.kind in LOSSES | {"reboot"} and fault.began <= starts[-1][1] + 1 and tick <= fault.ended + NEAR:
                return True
        return False

    def may_be_lost(self, name, tick, starts):
        """Whether the guide allows this run to be lost: with its node, or by an agent that stops as it starts it."""
        for fault in self.fleet.faults:
            if fault.kind in LOSSES | {"reboot"} and fault.ended + NEAR >= tick:
                return True
            stops_agent = fault.kind in ("agent kill", "agent restart") and tick <= fault.began <= tick + EVERY
            if stops_agent and JOBS[name] == "keep" and not starts:
                return True
        return False

    def check(self, name, after):
        runs = self.fleet.eventually(self.agreed_runs, name, after)
        starts, ends = self.events(name, "start"), self.events(name, "end")
        for earlier, later in itertools.pairwise(sorted(runs)):
            assert later - earlier == EVERY or "all runs since" in runs[later]["detail"], \
                f"{name} has no record between {runs[earlier]} and {runs[later]}"
        revoked = self.fleet.revoked.name if self.fleet.revoked else None
        for tick, run in runs.items():
            story = f"{name}: {run}; its containers started at {starts[tick]} and ended at {ends[tick]}"
            if run["state"] in ("complete", "twice"):
                assert ends[tick], f"no container has completed the run. {story}"
            elif run["state"] in ("skipped", "missed"):
                assert all(node == revoked for node, _ in starts[tick]), f"the run has started. {story}"
            else:
                assert run["state"] == "lost" and self.may_be_lost(name, tick, starts[tick]), \
                    f"no fault explains the state. {story}"
            if (name, tick) not in self.counted:
                self.counted.add((name, tick))
                self.counts[f"runs of {name}: {run['state']}"] += 1
        for tick, started in starts.items():
            # A revoked node stays on the other side of a partition.
            counted = [one for one in started if one[0] != revoked or JOBS[name] == "keep"]
            assert len(counted) < 2 or self.may_repeat(name, tick, counted, ends[tick]), \
                f"the run {tick:.0f} of {name} has started at {started}, and ended at {ends[tick]}"
