"""Releases, scheduled jobs, routes, a standby and a revocation on five real nodes, under random faults.

Each round draws a release, a moment and up to two faults from the seed, and checks everything once the faults are over.
"""
import contextlib
import random
import time
from typing import NamedTuple

import left
from fleet import FAULTS, LOSSES, Fleet, get, job, put
from services import ticks, website, writer

JOBS = (website.JOB, writer.JOB, *ticks.JOBS)


class Plan(NamedTuple):
    release: str  # its kind, or empty
    moment: str  # what is in progress when the faults begin; "idle" puts the release into the faults instead
    faults: list
    seconds: int  # for which they last at least
    outlast: bool  # whether the other members must recover during the fault


def draw_plan(draw, revokes):
    release = draw.choice(["good", "good", "good", "unhealthy", "crashing", ""])
    moment = draw.choice(["idle", "round", "round", *ticks.JOBS, *["release"] * (3 if release else 0)])
    kinds = [kind for kind in FAULTS if kind != "revocation"]
    faults = draw.choices([*kinds, "power cut"], k=draw.choice([0, 1, 1, 1, 1, 1, 2, 2, 2, 2]))
    if len(faults) == 2 and "partition" in faults and draw.random() < 0.7:
        faults = ["partition"] * 2
    if revokes:
        faults = draw.sample(["revocation", *faults[:1]], k=1 + len(faults[:1]))
    outlast = len(faults) == 1 and faults[0] in LOSSES and draw.random() < 0.5
    return Plan(release, moment, faults, draw.choice([0, 1, 3, 8, 15, 25]), outlast)


class Services:
    REPORTED = tuple(f"history {name} -o wide" for name in ticks.JOBS)

    def __init__(self, options, counts):
        fleet = Fleet(5, machines=5)
        self.fleet, self.counts = fleet, counts
        # The revocation comes in the first half, and a time limit does not end the run before the round after it.
        self.revocation = random.Random(options.seed).randint(1 + options.actions // 4, 1 + options.actions // 2)
        self.minimum_actions = self.revocation + 1
        self.website = website.Website(fleet, self.counts)
        self.ticks = ticks.Ticks(fleet, self.counts)
        self.writer = writer.Writer(fleet, self.counts)
        self.keys = set()
        self.keys_at_revocation = set()
        self.first_ca = None

    def start(self):
        self.fleet.boot()
        self.website.release(self.fleet.members[0], "v0", "good")
        self.ticks.start()
        self.writer.start()
        self.check_all([])
        self.first_ca = get(self.fleet.members[0], "/v1/certificates/ca")

    def await_moment(self, moment):
        """Returns the names of the nodes on which a fault matters most now."""
        wait = self.fleet.eventually
        if moment == "release":
            return wait(self.website.nodes_in_release, self.fleet.members[0], every=0.1)
        if moment == "round":
            self.writer.begin_round()
            return wait(self.writer.nodes_in_round, every=0.01)
        if moment in ticks.JOBS:
            return wait(self.ticks.nodes_in_run, moment, time.time(), every=0.1)
        return [self.writer.holder.name]

    def choose(self, number, draw):
        return "round", lambda: self.play(number, draw, number == self.revocation)

    def play(self, number, draw, revokes):
        fleet, plan = self.fleet, draw_plan(draw, revokes)
        fleet.note(f"  {plan}")
        order, pick = draw.sample(fleet.members, k=len(fleet.members)), draw.random()
        earlier = len(fleet.faults)
        is_harmless = not plan.faults or (not plan.release and set(plan.faults) == {"agent restart"})
        with self.website.visited(may_lose=not is_harmless):
            if plan.release and plan.moment != "idle":
                self.website.release(order[-1], f"v{number}", plan.release)
            involved = self.await_moment(plan.moment)
            order.sort(key=lambda node: node.name != involved[int(pick * len(involved))])
            self.writer.note_copy()
            self.inflict(number, plan, order)
            if fleet.revoked and draw.random() < 0.3:
                with fleet.suffering(draw.choice(["agent kill", "power cut", "agent restart"]), fleet.revoked):
                    pass
            self.check_all(fleet.faults[earlier:])

    def inflict(self, number, plan, order):
        victims, others = dict(zip(order, plan.faults)), order[len(plan.faults):]
        with contextlib.ExitStack() as faults:
            for node, kind in victims.items():
                faults.enter_context(self.fleet.suffering(kind, node))
            separated = [node for node, kind in victims.items() if kind in ("cut", "partition")]
            if plan.release and plan.moment == "idle":
                through = others if plan.outlast else separated + others
                self.website.release(through[0], f"v{number}", plan.release)
            for node in separated + others[:1]:
                self.keys.add(key := f"round/{number}/{node.name}")
                put(node, f"/v1/kv/{key}", {"value": "written"})
            time.sleep(plan.seconds if victims else 0)  # This is the length of the faults, not a wait for anything.
            if plan.outlast:
                self.fleet.eventually(self.website.check_served, others)
                self.fleet.eventually(self.writer.check_writes, others, time.time())

    def check_members(self):
        """All members see one another, have tunnels, and have the values that either side of a partition wrote."""
        names = {member.name for member in self.fleet.members}
        for member in self.fleet.members:
            standings, status = member.agent.standings(), get(member, "/v1/status")
            present = {name: standing for name, standing in standings.items() if standing not in ("dead", "left")}
            assert present == dict.fromkeys(names, "alive"), f"{member.name} sees {standings}"
            assert (status["state"], status["disputes"]) == ("member", []), f"{member.name} has {status}"
            ways = [link["way"] for link in member.ways() if link["standing"] == "alive"]
            assert set(ways) == {"tunnel"}, f"{member.name} reaches the others by {ways}"
            keys = {entry["key"] for entry in get(member, "/v1/kv?prefix=round/")}
            assert keys == self.keys, f"the values of {member.name} differ in {keys ^ self.keys}"

    def check_containers(self):
        """All members see the same healthy replicas, and containerd runs these and no others. So one replica writes."""
        members = self.fleet.members
        for name in (website.JOB, writer.JOB):
            views = [[(slot["node"], slot["epoch"], slot["state"]) for slot in job(member, name)["slots"]]
                     for member in members]
            assert all(view == views[0] for view in views), f"the members differ about {name}: {views}"
            assert {state for _, _, state in views[0]} == {"healthy"}, f"{name} has {views[0]}"
            running = [(member.name, container) for member in members for container in member.containers()
                       if f"{name.replace('/', '-')}." in container]
            assert sorted(node for node, _ in running) == sorted(node for node, _, _ in views[0]), \
                f"{name} has the replicas {views[0]}, and the containers {running}"

    def check_revoked(self):
        node = self.fleet.revoked
        assert get(node, "/v1/status")["state"] == "revoked", f"{node.name} does not know that it is revoked"
        status, _ = node.agent.api("PUT", "/v1/kv/round/revoked", {"value": "written"})
        assert status != 200, f"{node.name} accepts a write"
        keys = {entry["key"] for entry in get(node, "/v1/kv?prefix=round/")}
        assert not keys & self.keys - self.keys_at_revocation, f"{node.name} has received later values: {keys}"
        assert get(self.fleet.members[0], "/v1/certificates/ca") != self.first_ca, "the CA was not replaced"

    def check_all(self, faults):
        wait, recovered = self.fleet.eventually, time.time()
        wait(self.check_members)
        if any(fault.kind == "revocation" for fault in faults):
            self.keys_at_revocation = set(self.keys)
        if self.fleet.revoked:
            wait(self.check_revoked)
        wait(self.website.check_served, self.fleet.members)
        wait(self.writer.check_settled, recovered)
        wait(self.check_containers)
        self.writer.check_rows(faults)
        for name in ticks.JOBS:
            self.ticks.check(name, recovered)

    def check_nothing_left(self):
        for member in self.fleet.members:
            things = left.of_jobs(member)
            things["processes"] = set(things["processes"]) - set(member.agent.gateway_pids())
            things["mounts"] = set(things["mounts"]) - {str(disk.path) for disk in member.disks}
            assert not any(things.values()), f"{member.name} still has {things}"

    def finish(self):
        self.fleet.members[0].shoal("rm", "-y", *JOBS)
        self.fleet.eventually(self.check_nothing_left)
