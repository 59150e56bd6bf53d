"""Judges preemptions by the priorities that the operator has set. It reads no file and runs no command."""
import re
from collections import defaultdict

from violations import Violation

PREEMPTOR = re.compile(r"preempted by ([^\s,]+)")


class Priorities:
    def __init__(self):
        self.current = {}  # by the name of a job, or of a project
        self.earlier = defaultdict(set)  # A node may still act on these.

    def change(self, name, priority):
        """Call this before the command that sets it."""
        self.earlier[name].add(self.current.get(name, 0))
        self.current[name] = priority

    def end_changes(self):
        self.earlier.clear()

    def possible(self, job):
        name = job if job in self.current else job.partition("/")[0]
        return {self.current.get(name, 0), *self.earlier[name]}

    def judge(self, event):
        """The event has the cause `preempted`. Only its text names the job for which the replica stops."""
        victim, named = event["subject"].rpartition(".")[0], PREEMPTOR.search(event["text"])
        if not named:
            raise Violation("Priorities", f"an event does not say for which job a replica stops: {event}")
        own, other = min(self.possible(victim)), max(self.possible(named[1]))
        if other <= own:
            raise Violation("Priorities", f"{event['subject']} has the priority {own}, and was preempted by "
                                          f"{named[1]}, which has {other}")
