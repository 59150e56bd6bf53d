"""A Compose project whose services depend on one another and share volumes, on one to three nodes."""
import json
import pathlib
import tempfile
from concurrent.futures import ThreadPoolExecutor

import make_image
from fleet import Fleet, job
from project_releases.command import Command
from project_releases.files import shell
from violations import Violation

# It starts slowly and stops at once, so a client that does not wait for its turn gets no answer.
DATABASE = "trap exit TERM; sleep 3; echo served > ready; httpd -f -p 9000 & wait"
ASK = 'ask() { echo $NAME $1 $(timeout 20 wget -qO- $DATABASE:9000/ready || echo failed) >> /records/requests; }\n'
CLIENT = ASK + "trap 'sleep 2; ask last; exit' TERM; ask first; sleep 99999 & wait"
# `backup` shares the database's node through a volume, and `worker` can run on any node.
CLIENTS = ("backup", "worker")
ACTIONS = ["down-and-up", "pipe-input", "pipe-input-in-crash", "power-cut", "reboot", "recreate", "stop-and-start"]


def compose_file(records):
    def service(name, script, *volumes, database="db", **keys):
        return {"image": make_image.NAME, "command": shell(script), "restart": "always", "stop_signal": "SIGTERM",
                "stop_grace_period": "25s", "environment": {"NAME": name, "DATABASE": database},
                "volumes": [f"{records}:/records", *volumes], **keys}

    healthy = {"db": {"condition": "service_healthy"}}
    services = {
        "db": service("db", DATABASE, "rows:/data", healthcheck={
            "test": "wget -qO- 127.0.0.1:9000/ready", "start_period": "2m", "start_interval": "500ms"}),
        "seed": service("seed", ASK + "ask first", database="127.0.0.1", network_mode="service:db", restart="no",
                        depends_on=healthy),
        "web": service("web", "trap exit TERM; sleep 99999 & wait", "files:/files"),
        "backup": service("backup", CLIENT, "rows:/data:ro", "files:/files:ro", depends_on=healthy),
        "worker": service("worker", CLIENT, depends_on={"seed": {"condition": "service_completed_successfully"}})}
    path = pathlib.Path(tempfile.mkdtemp(), "compose.yaml")
    path.write_text(json.dumps({"name": "shop", "services": services, "volumes": {"rows": {}, "files": {}}}))
    return str(path)


class Dependencies:
    REPORTED = ("explain shop/backup", "explain shop/worker")

    def __init__(self, options, counts):
        size = options.nodes or 1 + options.seed % 3
        self.fleet, self.counts, self.minimum_actions = Fleet(size, machines=size), counts, 0
        self.script, self.file = options.play, compose_file(self.fleet.records)
        self.judged = 0  # the number of recorded requests that belong to earlier steps

    def start(self):
        self.fleet.boot()
        self.up(self.fleet.members[0])
        self.finish()

    def choose(self, number, draw):
        name = draw.choice(ACTIONS)  # It is drawn with --play too, so that the later choices repeat.
        name = self.script[number - 1] if self.script else name

        def act():
            getattr(self, name.replace("-", "_"))(draw)
            self.finish()

        return name, act

    def finish(self):
        self.fleet.eventually(self.check_healthy)
        self.judged = len(self.fleet.recorded("requests"))

    def check_healthy(self):
        for member in self.fleet.members:
            for name in ("db", "web", *CLIENTS):
                seen = job(member, f"shop/{name}")
                assert seen["state"] == "healthy" and seen["release"]["steady"], \
                    f"Recovery: {member.name} sees {name} as {seen['state']}"
        for name in CLIENTS:
            moments = [moment for client, moment, _ in self.fleet.recorded("requests") if client == name]
            assert moments[-1:] == ["first"], f"Recovery: {name} has not made its first request"

    def expect_served(self, moment, *names):
        """These services must each make their first or last request, and the database must answer it."""
        def results(name):
            found = [result for *request, result in self.fleet.recorded("requests")[self.judged:]
                     if request == [name, moment]]
            assert found, f"Order: {name} has not made its {moment} request"
            return found

        for name in names:
            if "failed" in self.fleet.eventually(results, name):
                raise Violation("Order", f"the database has not answered the {moment} request of {name}")
            self.counts[f"{moment} requests served"] += 1

    def database_node(self):
        return self.fleet.node(job(self.fleet.members[0], "shop/db")["slots"][0]["node"])

    def run(self, draw, *words):
        Command(self.fleet, draw.choice(self.fleet.members), *words).expect("Order", 0)

    def up(self, node):
        Command(self.fleet, node, "up", "-y", self.file).expect("Connected volumes", 0)
        self.expect_served("first", "seed", *CLIENTS)

    def stop_and_start(self, draw):
        self.run(draw, "stop", "shop")
        self.expect_served("last", *CLIENTS)
        self.run(draw, "start", "shop")
        self.expect_served("first", *CLIENTS)

    def down_and_up(self, draw, *flags):
        self.run(draw, "down", "-y", "-f", self.file, *flags)
        self.expect_served("last", *CLIENTS)
        self.up(draw.choice(self.fleet.members))

    def recreate(self, draw):
        self.down_and_up(draw, "--volumes")

    def reboot(self, _draw):
        with self.fleet.suffering("reboot with link down", self.database_node()):
            self.expect_served("last", "backup")
        self.expect_served("first", "backup")

    def power_cut(self, _draw):
        with self.fleet.suffering("power cut", self.database_node()):
            pass
        self.expect_served("first", "backup")

    def pipe_input(self, draw, disturb=None):
        """Sends data to a one-off command on the database's node. `disturb` runs once the first bytes have arrived."""
        def check_arrived():
            assert received.exists() and received.stat().st_size, "Whole input: the command receives nothing"

        data, name = draw.randbytes(4 << 20), f"input-{draw.getrandbits(32)}"
        received, complete = self.fleet.records / name, self.fleet.records / f"{name}-complete"
        node, hold = draw.choice(self.fleet.members), self.fleet.records / f"{name}-hold"
        hold.touch()
        script = (f"cd /records; {{ dd bs=1 count=1; while [ -e {hold.name} ]; do sleep 1; done; cat; }} > {name} "
                  f"&& touch {complete.name}")
        with ThreadPoolExecutor() as pool:
            command = pool.submit(node.attempt, "run-service", "-f", self.file, "-i", "web", "sh", "-c", script,
                                  stdin=data)
            self.fleet.eventually(check_arrived)
            if disturb:
                disturb()
            hold.unlink()
            ran = command.result()
        if (ran.code == 0 or complete.exists()) and received.read_bytes() != data:
            raise Violation("Whole input", f"the command has read {received.stat().st_size} bytes as its input: {ran}")
        if ran.code != 0 and not disturb:
            raise Violation("Whole input", f"without a fault, the command has failed: {ran}")
        self.counts[f"piped commands that exit with {ran.code}"] += 1
        received.unlink()

    def pipe_input_in_crash(self, draw):
        def crash():
            with self.fleet.suffering("agent kill", victim):
                pass

        victim = draw.choice([self.database_node(), *self.fleet.members])
        self.pipe_input(draw, crash)
