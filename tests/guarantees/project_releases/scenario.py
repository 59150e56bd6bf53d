"""Releases and rollbacks of one project on one to three nodes, and the steps that its actions share."""
import contextlib
import itertools
import random

import make_image
from fleet import Fleet
from project_releases import checks
from project_releases.actions import ACTIONS
from project_releases.clients import losing_no_request
from project_releases.command import Command
from project_releases.files import Files, route
from project_releases.site import Site

RELEASES_KEPT = 5


class Releases:
    REPORTED = ("ls", "route ls", "secret ls", "history shop", "history shop -o json")

    def __init__(self, options, counts):
        size = options.nodes or random.Random(options.seed).randint(1, 3)
        self.fleet, self.counts, self.script = Fleet(size, machines=size), counts, options.play
        self.minimum_actions, self.numbers = 0, itertools.count(1)
        self.files = Files(self.fleet.records)
        self.checks = checks.Checks(self.fleet, self.files)
        self.through, self.action = self.fleet.members[0], "start"
        self.site, self.site_since = Site(), 1  # what must answer now, and the number of its release
        self.earlier = []  # such pairs, to which rollbacks return from the last to the first
        self.tried = []  # the sites that were submitted since the last check
        self.has_failed = False  # whether the newest release in the history is a failed one

    def start(self):
        self.fleet.note(f"{len(self.fleet.members)} nodes")
        self.fleet.boot()
        blog = {"image": make_image.NAME, "deploy": {"replicas": 0}, "x-shoal": {"routes": [route("blog.test")]}}
        self.through.shoal("up", "-y", "-d", self.files.write("blog", {"name": "blog", "services": {"web": blog}}))
        self.through.shoal("secret", "put", "password", "--project", "shop", stdin=self.site.password.encode())
        self.up("v0", self.site).expect("Releases", 0)
        self.check("True success", self.site, at_once=True)

    def choose(self, number, draw):
        # The name is drawn also with --play, so that the action then makes the same choices.
        drawn, = draw.choices(list(ACTIONS), [weight for _, weight in ACTIONS.values()])
        self.action = self.script[number - 1] if self.script else drawn
        self.through = draw.choice(self.fleet.members)
        return self.action, lambda: ACTIONS[self.action][0](self, draw)

    def finish(self):
        self.checks.job_prints("True success", self.through, self.site)
        self.counts["migrations"] += sum(event == "ended" for event, *_ in self.fleet.recorded("migrations"))

    def draft(self, change, draw, base=None):
        """Returns a new version and its site."""
        version = f"v{next(self.numbers)}"
        return version, change(base or self.site, version, draw)

    def command(self, *words, stdin=""):
        return Command(self.fleet, self.through, *words, stdin=stdin)

    def submit(self, site, *words, stdin=""):
        """Starts a command that makes a release of the site."""
        self.counts.update(["releases", f"releases: {self.action}"])
        self.tried.append(site)
        changed = [f"{field}={new}" for field, old, new in zip(Site._fields, self.site, site) if old != new]
        self.fleet.note(f"  changes: {', '.join(changed) or 'none'}")
        return self.command(*words, stdin=stdin)

    def up(self, version, site, *flags, document=None):
        path = self.files.write(version, document or self.files.document(site))
        return self.submit(site, "up", "-y", "-m", version, *flags, path)

    def visited(self, after, slow_seconds=0):
        return losing_no_request(self.fleet.members, self.site.answers_until(after), self.counts, slow_seconds)

    def check(self, guarantee, site, at_once=False):
        """With `at_once`, a command has just returned, so its node gets no time to catch up."""
        if at_once:
            self.checks.serves(guarantee, self.through, site)
        others = [self.site, *self.tried]
        self.fleet.eventually(self.checks.settled, guarantee, site, others)
        if any(other.job != site.job for other in others):
            self.checks.job_prints(guarantee, self.through, site)
        self.tried = []

    def newest_release(self):
        return self.through.ask("history", "shop")[0]

    def adopt(self, site):
        self.site, self.site_since, self.has_failed = site, self.newest_release()["number"], False

    def succeeded(self, site, at_once=True):
        self.check("True success", site, at_once)
        self.earlier.append((self.site, self.site_since))
        self.adopt(site)

    def failed(self):
        self.check("True rollback", self.site)
        # An `up --rollback` that sees the failure records the rollback as a release, and the next goes further back.
        self.has_failed = self.newest_release()["message"].startswith("v")  # The message of an `up` is its version.

    def release(self, version, site, draw, slow_seconds=0):
        with self.visited(site, slow_seconds):
            self.up(version, site, *draw.choice([[], ["--rollback"]])).expect("Releases", 0)
            self.succeeded(site)

    def can_roll_back(self):
        return self.has_failed or self.earlier and self.newest_release()["number"] - self.earlier[-1][1] < RELEASES_KEPT

    def roll_back(self, with_secrets=False, is_mixed=False):
        """After a failed release, the target is the last good one, which may be in force already.

        With `is_mixed`, parts of the failed release are in force, so the answers meanwhile are unknown.
        """
        target = self.site if self.has_failed or is_mixed else self.earlier.pop()[0]
        if not with_secrets:
            target = target.with_secrets_of(self.site)
        with contextlib.nullcontext() if is_mixed else self.visited(target):
            self.submit(target, "rollback", "-y", *["--secrets"] * with_secrets, "shop").expect("True rollback", 0)
            self.check("True rollback", target, at_once=True)
        self.adopt(target)

    def await_listed(self, version):
        self.fleet.eventually(checks.check_listed, self.fleet.members, version, every=0.2)

    def await_outcome(self, version):
        nodes = [node for node in self.fleet.members if node not in self.fleet.harmed]
        return self.fleet.eventually(checks.outcome, nodes, version, every=1)
