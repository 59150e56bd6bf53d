"""Compares what `shoal doctor --failover` says of a node with what happens after its power cut."""
import time

from fleet import job
from scarcity.load import is_load
from violations import Violation

LONGEST_AWAITED_MS = 120_000  # A replica that is replaced later than this counts as one that waits.
WATCHED_SECONDS = 30  # This is longer than any delay of the workloads.


class Forecast:
    def __init__(self, fleet, node, asked):
        """The cluster must have settled. `asked` may be the node that fails."""
        ran = asked.attempt("doctor", "--failover", node.name, "--json")
        assert ran.code in (0, 4), f"True forecast: {ran}"
        forecast, = ran.json()["nodes"]
        self.fleet, self.node, self.standing = fleet, node, forecast["standing"]
        # Fillers and tasks compete for what is left, so their fate depends on the moment of the power cut.
        self.jobs = {one["job"]: one for one in forecast["jobs"] if not is_load(one["job"])}
        self.survivor = next(member for member in fleet.members if member is not node)
        present = {one["job"] for one in asked.ask("ps") if one["node"] == node.name and not is_load(one["job"])}
        if missing := present - set(self.jobs):
            raise Violation("True forecast", f"it does not mention {sorted(missing)}")

    def compare(self, counts):
        """Call this right after the power cut. Times are only reported, because the machine may be overloaded."""
        began = time.monotonic()
        self.fleet.eventually(self.check_standing)
        for one in sorted(self.jobs.values(), key=lambda one: one.get("after_ms", 0)):
            self.fleet.eventually(self.check_job, one, every=0.2)
            counts[f"forecasts: {one['outcome']}"] += 1
            seen = f" (healthy after {time.monotonic() - began:.0f} s)" if replaced_soon(one) else ""
            self.fleet.note(f"  forecast: {one['job']} {one['outcome']}: {one['detail']}{seen}")
        waiting = [one for one in self.jobs.values() if replaced_soon(one) < one["lost"]]
        while waiting and time.monotonic() < began + WATCHED_SECONDS:
            time.sleep(1)  # This is the length of the fault.
            for one in waiting:
                self.fleet.eventually(self.check_job, one)

    def check_standing(self):
        seen = self.survivor.agent.standings()[self.node.name]
        assert seen == self.standing, f"True forecast: {self.node.name} is {seen}, not {self.standing}"

    def check_job(self, forecast):
        nodes = [slot["node"] for slot in job(self.survivor, forecast["job"])["slots"]
                 if slot["state"] == "healthy" and slot["node"] != self.node.name]
        message = f"True forecast: it was {forecast}, but the healthy replicas are on {nodes}"
        assert len(nodes) == forecast["remaining"] + replaced_soon(forecast), message
        if replaced_soon(forecast) and "to" in forecast:
            assert forecast["to"] in nodes, message


def replaced_soon(forecast):
    return forecast["replaced"] if forecast.get("after_ms", 0) <= LONGEST_AWAITED_MS else 0
