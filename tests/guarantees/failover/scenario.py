"""A site with a database on two or three nodes, and the steps that the actions have in common."""
import contextlib
import random
import time
from datetime import datetime

from failover import verdicts
from failover.actions import ACTIONS
from failover.client import Client
from failover.shop import AFTER_SECONDS, DATABASE_JOB, VOLUME, Shop
from fleet import Fleet, get, job
from lab import FLOATING
from project_releases.command import Command
from scarcity.load import Load, is_load
from violations import Violation

# A standby that must not take over gets this long to do so. On two nodes, it needs about 10 s more than `after`.
WATCHED_SECONDS = AFTER_SECONDS + 20
FREE_BYTES = 32 << 20  # A round needs a tenth of the disk, but a takeover and the database work with this.


class Failover:
    REPORTED = ("node ls", "address ls", "doctor --failover")

    def __init__(self, options, counts):
        size = options.nodes or 2 + options.seed % 2
        self.fleet, self.counts, self.minimum_actions = Fleet(size, machines=size), counts, 0
        self.script, self.seed = options.play, options.seed
        self.shop, self.client = Shop(self.fleet.records), Client(self.fleet.records / "client")
        self.holder = self.standby = None  # as listed after the last action
        self.load, self.stays_full = Load(self.fleet, counts, self.shoal), options.full

    def start(self):
        self.fleet.note(f"{len(self.fleet.members)} nodes")
        self.fleet.boot()
        self.up(self.fleet.members[0]).expect("Recovery", 0)
        self.fleet.members[0].shoal("address", "add", "-y", FLOATING)
        self.client.start()
        if self.stays_full:
            self.load.fill(random.Random(f"{self.seed}/full"))
        self.settle()

    def choose(self, number, draw):
        # The name has a generator of its own, so that --play repeats the choices within the action.
        possible = self.possible_actions()
        name = self.script[number - 1] if self.script else drawn_action(possible, self.seed, number)
        if name not in possible:
            raise ValueError(f"the state of the nodes does not allow the action {name}")
        return name, lambda: self.perform(ACTIONS[name], draw)

    def possible_actions(self):
        if not self.load.is_running:
            return ACTIONS.keys() - {"change-priorities", "empty-nodes"}
        return ACTIONS.keys() - ({"fill-nodes", "empty-nodes"} if self.stays_full else {"fill-nodes"})

    def perform(self, action, draw):
        if draw.random() < 0.5 and not self.holder.host.has(FLOATING):
            self.holder.shoal("address", "mv", FLOATING, self.holder.name)
        self.fleet.note(f"  the database is on {self.holder.name}, and its standby on {self.standby.name}")
        action(self, draw)
        self.settle()

    def finish(self):
        self.counts["rows acknowledged"] += len(self.client.rows)

    def others(self, node):
        return [member for member in self.fleet.members if member is not node]

    def shoal(self, *words):
        Command(self.fleet, self.fleet.members[0], *words).expect("Recovery", 0)

    def up(self, node):
        return Command(self.fleet, node, "up", "-y", self.shop.compose_file())

    def let_pass(self, seconds, unless=lambda: False):
        """This is the length of a fault, not a wait for anything."""
        if seconds and not unless():
            self.fleet.note(f"  up to {seconds} s pass")
        end = time.monotonic() + seconds
        while time.monotonic() < end and not unless():
            time.sleep(0.25)
            self.fleet.check_agents()

    def database_node(self):
        """The node on which the database has started last, by its own record."""
        return self.fleet.node(self.fleet.recorded("databases")[-1][1])

    def machine(self, listed):
        """While a replaced machine is still a member, its successor is listed like n1~7a14."""
        return self.fleet.node(listed.partition("~")[0])

    def listing(self, node):
        current = [one for one in node.ask("volume", "ls") if one["holder"]]
        assert len(current) == 1, f"True listing: {node.name} lists {current}"
        return current[0]

    def lost_rows(self):
        return self.fleet.eventually(self.client.missing)

    def settle(self):
        """Waits until the site works and would survive a power cut. No row may be missing that is not written off."""
        after, wall = time.monotonic(), time.time()
        self.fleet.eventually(self.check_members)
        self.load.settle()
        self.fleet.eventually(self.check_site, after)
        self.fleet.eventually(self.check_standby, wall)
        self.fleet.eventually(self.check_protected)
        verdicts.judge_no_loss(self.lost_rows(), "No silent rollback")
        self.fleet.eventually(self.remove_kept_copies)

    def remove_kept_copies(self):
        for copy in self.listing(self.holder)["kept"]:
            self.holder.shoal("volume", "rm", "-y", VOLUME, "--node", copy["node"], "--kept", "--copy", copy["id"])

    def check_members(self):
        expected = sorted((member.name, "alive") for member in self.fleet.members)
        for member in self.fleet.members:
            seen = [(one["name"], one["standing"]) for one in get(member, "/v1/nodes") if one["standing"] != "left"]
            assert sorted(seen) == expected, f"Recovery: {member.name} sees {seen}"

    def check_site(self, after):
        version = self.client.check_writes(after).version
        assert version == self.shop.version, f"True success: version {version} answers, not {self.shop.version}"
        for member in self.fleet.members:
            for name in (DATABASE_JOB, "shop/web"):
                assert job(member, name)["release"]["steady"], f"Recovery: {member.name} sees {name} change"
            address, = get(member, "/v1/addresses")
            assert {node["state"] for node in address["nodes"]} == {"fit"}, f"Address: {member.name} sees {address}"
            ways = member.ways()
            assert {link["way"] for link in ways} == {"tunnel"}, f"Recovery: {member.name} lacks a tunnel: {ways}"

    def check_standby(self, wall):
        """Every member must list a round that began after that time."""
        self.holder = self.database_node()
        for member in self.fleet.members:
            entry = self.listing(member)
            assert (entry["node"], entry["state"]) == (self.holder.name, "current"), \
                f"True listing: the database runs on {self.holder.name}, but {member.name} lists {entry}"
            fresh = [one["node"] for one in entry["standbys"] if (one["state"], one["standing"]) == ("ready", "alive")
                     and datetime.fromisoformat(one["since"]).timestamp() > wall]
            assert fresh, f"Recovery: {member.name} lists no updated standby: {entry}"
        self.standby = self.machine(fresh[0])

    def check_protected(self):
        forecast = self.forecast()
        assert forecast.takes_over and forecast.code == 0, f"Recovery: without a fault, the forecast is: {forecast}"

    def forecast(self, node=None):
        asked, ran = time.monotonic(), (node or self.holder).attempt("doctor", "--failover", self.holder.name, "--json")
        assert ran.code in (0, 4), f"True forecast: {ran}"
        told, = ran.json()["nodes"]
        database = next((one for one in told["jobs"] if one["job"] == DATABASE_JOB), None)
        assert database, f"True forecast: it does not mention the database: {told}"
        weaknesses = tuple(one["code"] for one in told["weaknesses"] if not is_load(one.get("job")))
        # It is no weakness of the site that the remaining nodes have no room for the fillers.
        code = 0 if told["weaknesses"] and not weaknesses else ran.code
        return verdicts.Forecast(asked, code, database["outcome"], database.get("data_loss_ms", 0) / 1000, weaknesses)

    def operators_forecast(self, draw):
        forecast = self.forecast(draw.choice([one for one in self.fleet.members if one not in self.fleet.harmed]))
        self.fleet.note(f"  forecast: {forecast}")
        self.counts[f"forecasts: {forecast.outcome}"] += 1
        return forecast

    @contextlib.contextmanager
    def max_loss(self, seconds):
        def change(value):
            self.shop.max_loss = value
            self.up(self.database_node()).expect("Recovery", 0)

        usual = self.shop.max_loss
        change(seconds)
        self.settle()
        yield
        change(usual)

    @contextlib.contextmanager
    def failing_rounds(self):
        """Fills the disks of all nodes that could be standbys. The block begins when every member lists the failure."""
        def check():
            for member in self.fleet.members:
                errors = [one["error"] for one in self.listing(member)["standbys"]]
                assert errors and all(errors), f"Visible waiting: {member.name} lists the failures {errors}"

        with contextlib.ExitStack() as disks:
            for node in self.others(self.holder):
                self.fleet.note(f"  {node.name}: the disk of the volumes is nearly full")
                disks.enter_context(node.volume_disk.full(but=FREE_BYTES))
            self.fleet.eventually(check)
            yield

    def cut_holder(self, draw, then=lambda: None, guarantee="Recovery"):
        """Compares a power cut of the database's node with the forecast, which it returns.

        `then` runs as soon as the node is off. `guarantee` is broken if the site takes no writes after a takeover.
        """
        holder = self.holder
        complete = {self.machine(one["node"]) for one in self.listing(holder)["standbys"] if one["usable"]}
        forecast, cut = self.operators_forecast(draw), time.monotonic()
        with self.fleet.suffering("power cut", holder):
            off = time.monotonic()
            then()
            if forecast.takes_over:
                self.fleet.eventually(self.check_decided, forecast)
            self.let_pass(WATCHED_SECONDS, unless=self.has_moved)
            if self.has_moved():
                self.judge_takeover(forecast, cut, off)
                # On three nodes, a first round can finish between the forecast and the power cut.
                if not forecast.takes_over and self.database_node() in complete:
                    raise Violation("True forecast", f"a standby has taken over, but the forecast was: {forecast}")
                self.fleet.eventually(self.client.check_writes, off, guarantee)
                return forecast
            if self.shop.max_loss < cut - self.last_round():
                self.fleet.eventually(self.check_decided, forecast)
        self.fleet.eventually(self.client.check_writes, time.monotonic())
        if self.has_moved():
            self.judge_takeover(forecast, cut, off)
        else:
            self.counts["power cuts without a takeover"] += 1
        return forecast

    def has_moved(self):
        return self.database_node() is not self.holder

    def last_round(self):
        """When the newest round began that the holder's peers list, as a time of `time.monotonic`."""
        standbys = self.listing(self.others(self.holder)[0])["standbys"]
        began = max(datetime.fromisoformat(one["since"]).timestamp() for one in standbys if one["usable"])
        return time.monotonic() - (time.time() - began)

    def check_decided(self, forecast):
        """A standby has taken over, or `status` says that the copy is too old."""
        if self.has_moved():
            return
        warnings = [line for node in self.others(self.holder) for line in node.ask("status")["warnings"]]
        assert any("older than max_loss" in line for line in warnings), \
            f"True forecast: it was: {forecast}; no standby takes over or refuses, and status says {warnings}"
        verdicts.judge_refusal(forecast, self.shop.max_loss, time.monotonic())

    def judge_takeover(self, forecast, cut, off):
        lost = self.lost_rows()
        seconds = max(0, cut - lost[0].acknowledged) if lost else 0
        self.fleet.note(f"  {self.database_node().name} has taken over, without {len(lost)} rows of {seconds:.1f} s")
        verdicts.judge_takeover(lost, forecast, self.shop.max_loss, cut, off)
        self.client.written_off.update(lost)
        self.counts.update({"takeovers": 1, "rows lost in takeovers": len(lost)})


def drawn_action(names, seed, number):
    """Each action draws its own rank, so a new action changes only the steps in which it comes first."""
    return min(names, key=lambda name: random.Random(f"{seed}/{number}/{name}").random())
