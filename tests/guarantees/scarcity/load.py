"""A project that keeps the nodes full with an idle service and a backlog, and the actions that it takes part in.

The priorities of the other projects are never lower than its own, so their guarantees must hold beside it.
"""
import contextlib
import http.client
import json
import pathlib
import tempfile

import make_image
from fleet import get, job
from scarcity.priorities import Priorities
from violations import Violation

FILLER, BACKLOG = "load/filler", "load/backlog"
# Large replicas fill a node with few containers. What they leave is too little for a database.
REPLICA_MIB, DATABASE_MIB = 512, 384
TASKS, FEWEST_WAITING_TASKS = 500, 100


def is_load(name):
    return name in (FILLER, BACKLOG)


class Load:
    def __init__(self, fleet, counts, shoal):
        """`shoal(*words)` runs a command of the operator, which must succeed."""
        self.fleet, self.counts, self.shoal = fleet, counts, shoal
        self.priorities, self.path = Priorities(), pathlib.Path(tempfile.mkdtemp(), "compose.yaml")
        self.fillers, self.revision = 0, 0
        self.last_events = {}  # for each process of an agent, the number of the last event that was judged
        fleet.invariants.append(self.judge_preemptions)

    @property
    def is_running(self):
        return self.fillers > 0

    def fill(self, draw):
        """The filler takes half of each node, or all of it."""
        self.fillers = draw.choice([2, 2, 4]) * len(self.fleet.members)
        self.draw_priorities(draw)

    def draw_priorities(self, draw):
        """A backlog with the priority 0 yields to a project that has none only as its tasks end."""
        filler, backlog = draw.choice([(-10, -20), (-10, -10), (-10, -10), (-20, -10), (-10, 0)])
        self.fleet.note(f"  {self.fillers} fillers have the priority {filler}, and the backlog has {backlog}")
        self.priorities.change(FILLER, filler)
        self.priorities.change(BACKLOG, backlog)
        self.up()

    def up(self):
        def service(name, command, **settings):
            return {"image": make_image.NAME, "init": True, "mem_reservation": f"{REPLICA_MIB}m",
                    "command": ["sh", "-c", command],
                    "x-shoal": {"priority": self.priorities.current[name], **settings}}

        filler = {**service(FILLER, "exec sleep 1000000"), "restart": "always", "deploy": {"replicas": self.fillers}}
        backlog = {**service(BACKLOG, "exec sleep $$((8 + SHOAL_INDEX % 5))", completions=TASKS),
                   "environment": {"REVISION": str(self.revision)}}
        self.path.write_text(json.dumps({"name": "load", "services": {"filler": filler, "backlog": backlog}}))
        self.shoal("up", "-y", "-d", str(self.path))

    def remove(self):
        self.shoal("down", "-y", "-p", "load")
        self.judge_preemptions()
        self.fillers = 0

    @contextlib.contextmanager
    def restarting_nothing(self):
        """No replica of another project may be replaced or restarted in the block."""
        def replicas():
            return {(one["job"], one["index"], one["node"], one["epoch"], one["restarts"])
                    for one in get(self.fleet.members[0], "/v1/slots")
                    if one["state"] == "healthy" and not is_load(one["job"])}

        before = replicas()
        yield
        if ended := before - replicas():
            raise Violation("Priorities", f"a change of priorities has ended {sorted(ended)}")

    def check_drained(self, node):
        """A drain may leave fillers, for which the other nodes have no room."""
        remaining = [one for one in get(node, f"/v1/nodes/{node.name}/drain")["replicas"]
                     if one["job"] != FILLER and one["state"] not in ("volume", "global")]
        assert not remaining, f"Recovery: the drain of {node.name} has left {remaining}"

    def drain_codes(self):
        return (0, 3) if self.is_running else (0,)

    def settle(self):
        """Waits until each node has been full, so that the next action meets full nodes too."""
        if self.is_running:
            if self.fleet.eventually(self.count_waiting_tasks) < FEWEST_WAITING_TASKS:
                self.revision += 1  # This runs the whole batch again.
                self.up()
            for member in self.fleet.members:
                self.fleet.eventually(self.check_full, member)
            self.counts["checks on full nodes"] += 1
            self.judge_preemptions()
        self.priorities.end_changes()

    def count_waiting_tasks(self):
        return sum(slot["state"] == "pending" for slot in job(self.fleet.members[0], BACKLOG)["slots"])

    def check_full(self, member):
        for name in (FILLER, BACKLOG):
            listed = job(member, name).get("priority", 0)
            assert listed == self.priorities.current[name], f"Agreement: {member.name} gives {name} {listed}"
        own, = [one for one in get(member, "/v1/nodes") if one["self"]]
        free = (own["capacity"]["memory"] - own["committed"]["memory"]) >> 20
        assert free < REPLICA_MIB, f"Recovery: {member.name} has {free} MiB free, although tasks wait"

    def judge_preemptions(self):
        """Each agent has the events of its own victims, and numbers them anew after a restart."""
        if not self.is_running:
            return
        for member in set(self.fleet.members) - self.fleet.harmed:
            process = member.agent.process
            with contextlib.suppress(OSError, http.client.HTTPException):
                since = self.last_events.get(process, 0)
                status, answer = member.agent.api("GET", f"/v1/events?since={since}", timeout=2)
                for event in answer["events"] if status == 200 else ():
                    self.last_events[process] = event["sequence"]
                    if event.get("cause") == "preempted":
                        self.priorities.judge(event)
                        self.counts["preemptions"] += 1
