"""Two random projects on one to three nodes, and the steps that the actions have in common."""
import contextlib
import functools
import itertools
import pathlib
import random
import re
import tempfile
import time

import releases
# These modules register actions.
from data import chains, disk_faults, full_nodes, operations, outages, recorded_calls, spreading, storage  # noqa: F401
from data.actions import ACTIONS, in_random_order
from data.checks import CHECKS
from data.project import Project, Settings, now
from fleet import LOSSES, Fleet
from harness import DEADLINE, SHOAL
from scarcity.load import Load
from violations import Violation

TRY_AGAIN = (6, 7)  # the exit codes for a conflict and for an unavailable node
REMEDY = re.compile(r"shoal ((?:volume use|volume accept|backup restore) \w[\w.-]*\w"
                    r"(?: --(?:node|copy) \w+| --force)*)")


class Data:
    REPORTED = ("node ls",)

    def __init__(self, options, counts):
        self.seed, self.counts, self.script = options.seed, counts, options.play
        self.minimum_actions, self.end = 0, options.end
        self.disk_exchanged = 0  # Standbys on such a disk are refused until their next round.
        draw = random.Random(self.seed)
        size = draw.choice([1, 2, 2, 3, 3, 3])
        self.fleet = Fleet(options.nodes or size, machines=4)
        self.fleet.invariants.append(self.judge_logs)
        self.load, self.stays_full = Load(self.fleet, counts, self.shoal), options.full
        if draw.random() < 0.25 and not self.stays_full:
            program = releases.unpack(list(releases.COMMITS)[-1], tempfile.mkdtemp())
            for member in self.fleet.members:
                member.agent.program = program
        self.target = pathlib.Path(tempfile.mkdtemp())
        self.numbers = itertools.count(1)
        self.projects, self.keys = [], set()
        for node in self.fleet.nodes:
            node.host_disks = functools.partial(self.host_disks, node)
        for _ in range(2):
            self.add_project(Settings.drawn(draw))
        self.through = self.fleet.members[0]  # the node at which the operator works

    def start(self):
        self.fleet.note(f"{len(self.fleet.members)} nodes, of which {len(self.old_nodes())} run the last release")
        self.fleet.boot()
        saved = [project for project in self.projects if project.settings.backup]
        if saved:
            self.shoal("backup", "init", str(self.target), "--password-file", "-", stdin=storage.PASSWORD.encode())
        for project in self.projects:
            self.up(project)
        if self.stays_full:
            self.load.fill(random.Random(f"{self.seed}/full"))
        self.settle()
        for project in saved:
            operations.back_up(self, project, None)

    def choose(self, number, draw):
        """Returns the name of the next action, and a function that performs and checks it."""
        projects = draw.sample(self.projects, k=len(self.projects))
        names = [self.script[number - 1]] if self.script else in_random_order(f"{self.seed}/{number}")
        for name, project in itertools.product(names, projects):
            action = ACTIONS[name]
            if (action.with_old_nodes or not self.old_nodes()) and all(met(self, project) for met in action.conditions):
                return name, lambda: self.perform(action, project, draw)
        raise ValueError(f"the nodes and projects of this seed do not allow the action {names[0]}")

    def perform(self, action, project, draw):
        self.fleet.note(f"  {project.volume} is on {project.holder.name}")
        self.through = draw.choice(self.fleet.members)
        action.perform(self, project, draw)
        self.settle()

    def finish(self):
        self.counts["records"] += sum(len(project.checker().acknowledged) for project in self.projects)

    def judge_logs(self):
        for project in self.projects:
            project.checker()

    def settle(self):
        after = now()
        for check in CHECKS:
            self.fleet.eventually(check, self, after)
        for project in self.projects:
            project.checker().end_consents()
        self.load.settle()

    def old_nodes(self):
        return [member for member in self.fleet.members if member.agent.program != SHOAL]

    def others(self, node):
        return [member for member in self.fleet.members if member is not node]

    def spare(self):
        return next(node for node in self.fleet.nodes if node not in self.fleet.members)

    def held_by(self, node):
        return [project for project in self.projects if project.holder is node]

    def host_disks(self, node):
        return [project.disk for project in self.projects if project.has_host_directory_on(node)]

    def add_project(self, settings):
        self.projects.append(project := Project(self.fleet, next(self.numbers), settings))
        self.fleet.note(f"  {project.name} has {settings}")
        return project

    def shoal(self, *words, at=None, stdin=b"", may_fail=False, codes=(0,)):
        """Runs a command of the operator on a node that has no fault, or on the given one."""
        usable = [member for member in self.fleet.members if member not in self.fleet.harmed] or [self.through]
        node = at or (self.through if self.through in usable else usable[0])
        self.fleet.note(f"  {node.name}$ shoal {' '.join(words)}")

        def attempt():
            ran = node.attempt(*words, stdin=stdin)
            assert may_fail or ran.code not in TRY_AGAIN, f"Recovery: shoal {' '.join(words)}: {ran}"
            return ran

        ran = self.fleet.eventually(attempt)
        self.judge_logs()
        if ran.code != 0:
            if not may_fail and ran.code not in codes:
                raise Violation("Recovery", f"shoal {' '.join(words)}: {ran}")
            self.fleet.note(f"    exit {ran.code}: {' '.join(ran.err.split())}")
        return ran

    def up(self, project, at=None):
        """Deploys the project, and waits for its new container."""
        with self.restarting(project):
            return self.shoal("up", "-y", "-d", project.compose_file(), at=at)

    @contextlib.contextmanager
    def restarting(self, project):
        """Waits after the block until the project has started another container."""
        def check():
            assert len(project.checker().writers) > before, f"Recovery: {project.name} starts no new container"

        before = len(project.checker().writers)
        yield
        self.fleet.eventually(check, every=0.2)

    def put_value(self, node, may_fail=False):
        """Returns whether the write was acknowledged. From then on, every member must have the value."""
        key = f"value/{len(self.keys)}"
        if (node.attempt if may_fail else node.shoal)("kv", "put", key, "written").code == 0:
            self.keys.add(key)
        return key in self.keys

    def join(self, node, *flags):
        seed = self.others(node)[0]
        token = seed.shoal("token", "-q").out.strip().encode()
        self.shoal("join", seed.host.address, "--token-file", "-", *flags, at=node, stdin=token)
        if node not in self.fleet.members:
            self.fleet.members.append(node)
        node.load(self.fleet.images)

    def drain(self, node, *flags):
        if self.shoal("node", "drain", "-y", node.name, *flags, codes=self.load.drain_codes()).code != 0:
            self.load.check_drained(node)

    def leave(self, node, *flags):
        self.shoal("leave", "-y", *flags, at=node)
        node.agent.process.wait(DEADLINE)
        node.agent.kill()

    def discard(self, node):
        """Destroys a machine with its disks. An empty spare takes its place."""
        self.fleet.note(f"  {node.name}: is destroyed")
        self.fleet.members.remove(node)
        node.replace_disks()
        self.write_off()

    def write_off(self):
        """Call this as soon as data has been destroyed on purpose, with all remaining disks mounted."""
        for project in self.projects:
            checker = project.checker()
            checker.write_off(storage.stored(project, checker, self.target))

    def allow_takeover(self, node):
        for project in self.projects:
            if project.settings.standby == "automatic":
                project.checker().allow_older(project.copied, lost_node=node.name)

    def suffering(self, kind, node):
        if kind in LOSSES | {"reboot"}:
            self.allow_takeover(node)
        return self.fleet.suffering(kind, node)

    def let_pass(self, seconds):
        """This is the length of a fault, not a wait for anything."""
        self.fleet.note(f"  {seconds} s pass")
        for _ in range(seconds):
            time.sleep(1)
            self.judge_logs()

    def warnings(self, project, node):
        return [line for line in node.ask("status")["warnings"] if project.volume in line]

    def advice(self, project, node):
        """Waits until `status` gives commands for the volume, and returns them; or none, if the service continues."""
        def look():
            lines = [line for line in self.warnings(project, node) if "--stale" not in line]  # Nothing waits for those.
            commands = REMEDY.findall("\n".join(lines))
            checker = project.checker()
            assert commands or checker.current.records - checker.records_before(began), \
                f"Visible waiting: {project.name} does not run, and the status of {node.name} gives no command for it"
            return commands

        began = now()
        return self.fleet.eventually(look)

    def follow_advice(self, project, node, draw):
        if commands := self.advice(project, node):
            words = draw.choice(commands).split()
            required = {"use": project.copied, "restore": project.backed_up, "accept": ()}[words[1]]
            project.checker().allow_older(required)
            # An automatic takeover may come first.
            self.shoal(*words, "-y", at=node, may_fail=project.settings.standby == "automatic")
