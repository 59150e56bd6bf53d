"""The nodes of a nearly full cluster lose their power in turn. After the start, no command changes anything."""
import contextlib
import random
import statistics
import time

import timeline
from failover.shop import DATABASE_JOB, VOLUME
from fleet import Fleet, check_absent, get, job
from lab import FLOATING
from night import site, verdicts
from night.site import BACKLOG, WEB_JOB
from night.traffic import Stream
from night.verdicts import DEFAULT_QUIET_SECONDS, FLAP_SECONDS, Cut, Protection
from violations import Violation

IDLE_SECONDS = site.LONGEST_TASK_SECONDS + 10  # beyond the quiet time; a move would have found room by then
FIGURES = {"web": "the longest gap of the web service at a surviving node",
           "address": "the longest gap at the floating address",
           "database": "the downtime of the database, if its node was cut",
           "recovery": "from the return until the forecast is as good as at the start"}


class Night:
    REPORTED = ("node ls", "address ls", "doctor --failover", "events --cluster --since 12h")

    def __init__(self, options, counts):
        size = options.nodes or 2 + options.seed % 2
        self.fleet, self.counts, self.minimum_actions = Fleet(size, machines=size), counts, 0
        self.options, self.quiet = options, options.quiet or DEFAULT_QUIET_SECONDS
        self.at_node = {node: Stream(node.name, node.host.address, "/page", "web", 0.4) for node in self.fleet.members}
        self.address = Stream("the floating address", FLOATING, "/page", "web", 0.4)
        self.database = Stream("the database", FLOATING, "/cgi-bin/do?insert,{}", "stored", 1)
        self.streams = [*self.at_node.values(), self.address, self.database]
        self.outages = {stream: [] for stream in self.streams}  # the spans in which it may lose requests
        self.cuts, self.expected_events = [], []
        self.protection = self.first_victim = None

    def start(self):
        fleet, first, size = self.fleet, self.fleet.members[0], len(self.fleet.members)
        fleet.note(f"{size} nodes, with a quiet time of {self.quiet} s")
        fleet.boot()
        if self.options.quiet:
            first.shoal("rebalance", "--auto", "on", "--after", f"{self.quiet}s")
        first.shoal("up", "-y", "-", stdin=site.compose_file(fleet.records, size))
        first.shoal("address", "add", "-y", FLOATING)
        first.shoal(*site.backlog_command(size, site.backlog_size(self.options.actions, self.quiet)))
        with self.outage(self.streams):
            for stream in self.streams:
                stream.start()
            self.protection = fleet.eventually(self.first_protection, every=1, longer_by=self.quiet)
            self.await_answers(self.streams)
        fleet.note(f"  forecast: {self.protection}")
        self.first_victim = fleet.members.index(self.database_node())

    def choose(self, number, _draw):
        """The database's node is the first, so even a short night has a takeover."""
        members = self.fleet.members
        return "power-cut", lambda: self.cut(members[(self.first_victim + number - 1) % len(members)])

    def finish(self):
        self.stay_idle()
        if self.options.flapping:
            self.flap(self.others(self.database_node())[0])
        lost = self.stop_traffic()
        self.print_summary(lost)
        self.check_morning()
        if lost:
            raise Violation("Harmless rebalances", f"{len(lost)} requests are lost outside the cuts, first {lost[0]}")
        if self.quiet == DEFAULT_QUIET_SECONDS:
            verdicts.judge_times(self.cuts)

    def others(self, node):
        return [member for member in self.fleet.members if member is not node]

    def database_node(self):
        """The node on which the database has started last, by its own record."""
        return self.fleet.node(self.fleet.recorded("databases")[-1][1])

    def forecast(self, member):
        """After thousands of tasks, one response no longer has all nodes."""
        forecast = get(member, "/v1/failover")
        for name in forecast["omitted"]:
            forecast["nodes"] += get(member, f"/v1/failover?of={name}")["nodes"]
        return Protection.of(forecast, ignored_job=BACKLOG)

    def first_protection(self):
        self.check_connected()
        self.check_full()
        protection, size = self.forecast(self.fleet.members[0]), len(self.fleet.members)
        wanted = {f"{WEB_JOB} continues with {size - 1} left": size, f"{DATABASE_JOB} takes-over with 0 left": 1,
                  f"{FLOATING} moves": 1}
        assert protection.outcomes == wanted and not protection.flaws, f"Recovery: the first forecast is {protection}"
        return protection

    def check_protected(self):
        for member in self.fleet.members:
            protection = self.forecast(member)
            assert protection.is_as_good_as(self.protection), \
                f"Renewed protection: {member.name} forecasts {protection}, but at the start it was {self.protection}"

    def check_connected(self):
        for member in self.fleet.members:
            ways = [(link["standing"], link["way"]) for link in member.ways()]
            assert set(ways) == {("alive", "tunnel")}, f"Recovery: {member.name} reaches the others by {ways}"

    def check_full(self):
        for node in get(self.fleet.members[0], "/v1/nodes"):
            free = (node["capacity"]["memory"] - node["committed"]["memory"]) >> 20
            assert free < site.REPLICA_MIB, f"Recovery: {node['name']} has {free} MiB free, although tasks wait"

    def check_replaced(self, victim):
        for member in self.others(victim):
            for name in (WEB_JOB, DATABASE_JOB):
                slots = [(slot["state"], slot.get("node")) for slot in job(member, name)["slots"]]
                assert all(state == "healthy" and node != victim.name for state, node in slots), \
                    f"Recovery: without {victim.name}, {member.name} sees {name} as {slots}"

    def check_moved(self):
        for member in self.fleet.members:
            containers = [name for name in member.containers() if f"{WEB_JOB.replace('/', '-')}." in name]
            assert len(containers) == 1, f"Renewed protection: {member.name} runs {containers}"
            slots = job(member, WEB_JOB)["slots"]
            assert all(slot["state"] == "healthy" and not slot.get("successor") for slot in slots), \
                f"Renewed protection: {member.name} sees a move that does not end: {slots}"

    def await_answers(self, streams):
        after = time.monotonic()
        for stream in streams:
            self.fleet.eventually(stream.check_answers, after)

    @contextlib.contextmanager
    def outage(self, streams):
        began = time.monotonic()
        yield
        for stream in streams:
            self.outages[stream].append((began, time.monotonic()))

    def cut_and_return(self, victim):
        """The node stays off until the site has all its replicas again. Returns when that began and ended.

        From then on, only clients of that node may lose requests, until it has rejoined.
        """
        fleet, wall, had_database = self.fleet, time.time(), self.database_node() is victim
        surviving = [stream for stream in self.streams if stream is not self.at_node[victim]]
        with self.outage([self.at_node[victim]]):
            with contextlib.ExitStack() as power:
                with self.outage(surviving):
                    began = time.monotonic()
                    power.enter_context(fleet.suffering("power cut", victim))
                    for member in self.others(victim):
                        fleet.eventually(check_absent, member, victim)
                    fleet.eventually(self.check_replaced, victim, every=1)
                    self.await_answers(surviving)
                ended, returned = time.monotonic(), time.time()
            fleet.eventually(self.check_connected)
            self.await_answers([self.at_node[victim]])
        self.expected_events += [timeline.Expected(timeline.FAILURE, victim.name, wall, returned),
                                 timeline.Expected(timeline.RETURN, victim.name, returned, time.time())]
        if had_database:
            self.expected_events.append(timeline.Expected(timeline.TAKEOVER, VOLUME, wall, returned))
            self.counts["takeovers"] += 1
        return began, ended

    def await_protection(self):
        """The returned node has no replica of the web service, so this needs a rebalance.

        Returns when the forecast became good. The move then ends, so that the next cut hides none of its losses.
        """
        self.fleet.eventually(self.check_protected, every=2, longer_by=self.quiet)
        protected = time.monotonic()
        self.fleet.eventually(self.check_moved, every=1)
        self.await_answers(self.streams)
        returned = next(one.after for one in reversed(self.expected_events) if one.kind == timeline.RETURN)
        self.expected_events.append(timeline.Expected(timeline.REBALANCE, WEB_JOB, returned, time.time()))
        self.counts["rebalances"] += 1
        return protected

    def cut(self, victim):
        self.fleet.eventually(self.check_full)
        time.sleep(random.random())  # The cut falls at a random point between two probes.
        had_database = self.database_node() is victim
        began, ended = self.cut_and_return(victim)
        recovery = self.await_protection() - ended
        at_survivors = [self.at_node[member] for member in self.others(victim)]
        *web, address, database = (verdicts.longest_gap(stream.requests, began, ended)
                                   for stream in (*at_survivors, self.address, self.database))
        self.cuts.append(cut := Cut(victim.name, max(web), address, database, recovery, had_database))
        during = [one for stream in at_survivors for one in stream.requests if began < one.sent < ended]
        self.fleet.note(f"  gaps: web {cut.web:.1f} s ({sum(bool(one.error) for one in during)} of {len(during)} "
                        f"requests failed), address {address:.1f} s, database {database:.1f} s; the forecast is good "
                        f"{recovery:.0f} s after the return; lost outside the cuts so far: {len(self.lost_requests())}")

    def placement(self, member):
        return [(name, slot["index"], slot.get("node"), slot.get("epoch"), slot.get("successor", {}).get("node"))
                for name in (WEB_JOB, DATABASE_JOB) for slot in job(member, name)["slots"]]

    def watch_placement(self, member, expected, until, circumstance):
        while True:
            if (found := self.placement(member)) != expected:
                raise Violation("No needless moves", f"{circumstance}, the replicas {expected} have become {found}")
            if time.monotonic() > until:
                return
            time.sleep(1)  # This is the length of the observation, not a wait for anything.
            self.fleet.check_agents()

    def stay_idle(self):
        member, seconds = self.fleet.members[0], self.quiet + IDLE_SECONDS
        self.fleet.note(f"nothing fails for {seconds} s")
        self.watch_placement(member, self.placement(member), time.monotonic() + seconds, "without a failure")

    def flap(self, victim):
        """The first failure empties the node. The others together last longer than the quiet time."""
        failures, witness, placement = self.quiet // FLAP_SECONDS + 3, self.others(victim)[0], None
        self.fleet.note(f"{victim.name} fails every minute, {failures} times")
        for _ in range(failures):
            began, _ = self.cut_and_return(victim)
            placement = placement or self.placement(witness)
            circumstance = f"while {victim.name} fails every minute"
            if any(victim.name in (node, successor) for _, _, node, _, successor in placement):
                raise Violation("No needless moves", f"{circumstance}, it has received a replica: {placement}")
            self.watch_placement(witness, placement, began + FLAP_SECONDS, circumstance)
        self.counts["failures a minute apart"] += failures
        self.await_protection()

    def lost_requests(self):
        offset = time.time() - time.monotonic()
        return sorted(f"{time.strftime('%H:%M:%S', time.gmtime(one.sent + offset))} {stream.name}: {one.error}"
                      for stream in self.streams
                      for one in verdicts.lost_outside(stream.requests, self.outages[stream]))

    def stop_traffic(self):
        """Returns the requests that were lost outside the cuts. A failed run keeps them in the file `lost`."""
        for stream in self.streams:
            stream.stop()
            self.fleet.eventually(stream.check_ended)
            self.counts["requests"] += len(stream.requests)
        lost = self.lost_requests()
        (self.fleet.records / "lost").write_text("\n".join(lost))
        return lost

    def print_summary(self, lost):
        note, heading = self.fleet.note, f"{len(self.cuts)} cuts on {len(self.fleet.members)} nodes"
        for field, meaning in FIGURES.items():
            seconds = [getattr(cut, field) for cut in self.cuts if field != "database" or cut.had_database]
            note(f"{heading}, {meaning}: median {statistics.median(seconds):.1f} s "
                 f"({min(seconds):.1f} to {max(seconds):.1f}) of {len(seconds)}")
        note(f"{heading}, requests lost outside the cuts: {len(lost)} of {self.counts['requests']}")
        verb = "are judged" if self.quiet == DEFAULT_QUIET_SECONDS else "are not judged with this quiet time"
        note(f"the limits of {verdicts.LONGEST_GAP_SECONDS} s for the web service and "
             f"{verdicts.LONGEST_RECOVERY_SECONDS} s for the forecast {verb}")

    def check_morning(self):
        def check_kept_copies(member):
            lines = [one["text"] for one in member.ask("status")["warning_details"]
                     if one["kind"] == "kept-copy" and one["volume"] == VOLUME]
            assert len(lines) == 1, f"Visible copies: the status of {member.name} has these lines for them: {lines}"
            return lines[0]

        for member in self.fleet.members:
            self.fleet.eventually(timeline.check_events, member, self.expected_events, every=2)
            line = self.fleet.eventually(check_kept_copies, member, every=2)
        self.fleet.note(f"the timeline has all {len(self.expected_events)} expected events, and status says: {line}")
