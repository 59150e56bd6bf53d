"""Three services with one image and a volume each, of which two must always be ready."""
import json

import make_image
from fleet import Fleet, job
from violations import Violation

NAMES = ("db1", "db2", "db3")
# It records when it becomes ready, and when it is told to stop.
MEMBER = """
[ $EDITION != broken ] || exit 1
trap 'echo $NAME down >> /records/members; exit' TERM
sleep 2
echo $NAME up >> /records/members
echo > /tmp/ready
sleep 99999 & wait
"""
ACTIONS = ["bad-member", "bad-release", "partition-in-release", "release", "restart", "restart-in-release", "rollback"]


class Members:
    REPORTED = ("history kv",)

    def __init__(self, options, counts):
        self.fleet, self.counts, self.minimum_actions = Fleet(3, machines=3), counts, 0
        self.script, self.edition = options.play, 0
        self.addresses = []

    def start(self):
        self.fleet.boot()
        self.release(self.fleet.members[0])
        self.addresses = [job(self.fleet.members[0], f"kv/{name}")["slots"][0]["address"] for name in NAMES]

    def file(self, edition, **keys):
        services = {name: {
            "image": make_image.NAME, "restart": "always", "command": ["sh", "-c", MEMBER.replace("$", "$$")],
            "environment": {"NAME": name, "EDITION": str(edition)},
            "healthcheck": {"test": "cat /tmp/ready", "interval": "1s", "start_period": "1m", "start_interval": "1s"},
            "volumes": [f"{name}:/data", f"{self.fleet.records}:/records"], **keys} for name in NAMES}
        return json.dumps({"name": "kv", "services": services, "volumes": dict.fromkeys(NAMES)}).encode()

    def check_steady(self):
        for member in self.fleet.members:
            jobs = [job(member, f"kv/{name}") for name in NAMES]
            assert all(one["release"]["steady"] for one in jobs), f"{member.name} sees members change"
            assert len({one["slots"][0]["node"] for one in jobs}) == len(NAMES), "Members: two share a node"
            assert [one["slots"][0]["address"] for one in jobs] == self.addresses, "Members: an address has changed"

    def finish(self):
        self.fleet.eventually(self.check_steady)
        down = set()
        for name, state in self.fleet.recorded("members"):
            down = down | {name} if state == "down" else down - {name}
            if len(down) > 1:
                raise Violation("Turns", f"{sorted(down)} were down at the same time")

    def choose(self, number, draw):
        name = self.script[number - 1] if self.script else draw.choice(ACTIONS)

        def act():
            before = len(self.fleet.recorded("members"))
            getattr(self, name.replace("-", "_"))(draw.choice(self.fleet.members))
            self.finish()
            assert len(self.fleet.recorded("members")) > before, "no member was replaced"

        return name, act

    def release(self, node, *flags):
        self.edition += 1
        node.shoal("up", "-y", *flags, "-", stdin=self.file(self.edition))

    def bad_release(self, node):
        ran = node.agent.cli("up", "-y", "--rollback", "-", stdin=self.file("broken"), timeout=300)
        assert ran.code == 4, ran

    def bad_member(self, node):
        """The first member rolls back by itself, and the others must not try that version."""
        def check():
            assert "was rolled back" in node.shoal("explain", "kv/db2").out, "db2 is not held"

        file = self.file("broken", deploy={"update_config": {"failure_action": "rollback"}})
        ran = node.agent.cli("up", "-y", "-", stdin=file, timeout=300)
        assert ran.code == 4, ran
        self.fleet.eventually(check)
        node.shoal("restart", "kv/db2.0")
        assert job(node, "kv/db2")["release"]["state"] == "rolling", "Members: db2 has tried the broken version"
        self.release(node)

    def restart(self, node):
        node.shoal("restart", "kv")

    def rollback(self, node):
        self.release(node)
        node.shoal("rollback", "-y", "kv")

    def restart_in_release(self, node):
        self.release(node, "-d")
        for member in self.fleet.members:
            with self.fleet.suffering("agent restart", member):
                pass

    def partition_in_release(self, node):
        other = next(member for member in self.fleet.members if member is not node)

        def check():
            told = "".join(node.shoal("explain", f"kv/{name}").out for name in NAMES)
            assert "whose node is absent" in told, told

        with self.fleet.suffering("partition", other):
            self.release(node, "-d")
            self.fleet.eventually(check)
