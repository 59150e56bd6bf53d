"""Power cuts at random moments of loads, pulls, releases and takeovers, each with an image that is new to the nodes."""
import json
import pathlib
import random
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor

import lab
import make_image
from debian import Registry
from fleet import Fleet, job
from project_releases.files import shell
from violations import Violation

ACTIONS = ["load", "pull", "release", "takeover"]
# /seed is a new volume, which gets its first content from the image.
SCRIPT = """trap exit TERM
busybox sha256sum -c /sums || echo $NAME $NODE >> /records/damaged
while :; do cat /version > /records/alive-$NAME-$NODE; busybox usleep 200000; done"""


def write_image(path, name, draw):
    """No other image has any of its layers."""
    contents = {"payload": draw.randbytes(4 << 20), "seed/content": draw.randbytes(100_000)}
    sums = "".join(f"{make_image.digest(data).removeprefix('sha256:')}  /{file}\n" for file, data in contents.items())

    def base(tar):
        make_image.programs(tar)
        make_image.add(tar, "version", name.encode())

    def top(tar):
        for file, data in {**contents, "sums": sums.encode()}.items():
            make_image.add(tar, file, data)

    layers = [make_image.layer(base), make_image.layer(top)]
    make_image.oci(path, [(name, make_image.config(layers, ""))], layers)


class Unpacking:
    REPORTED = ("explain shop/web", "explain shop/db", "image ls")

    def __init__(self, options, counts):
        self.fleet, self.counts, self.minimum_actions = Fleet(3, machines=3), counts, 0
        self.fleet.invariants.append(self.check_undamaged)
        self.script, self.directory = options.play, pathlib.Path(tempfile.mkdtemp())
        self.registry = Registry(str(self.directory), address=lab.OUTSIDE)
        self.images, self.version = {}, 0

    def start(self):
        self.fleet.boot()
        self.deploy(self.fleet.members[0], self.new_image("web", "load"), self.new_image("db", "load"))
        self.finish()

    def choose(self, number, draw):
        name = draw.choice(ACTIONS)  # It is drawn with --play too, so that the later choices repeat.
        name = self.script[number - 1] if self.script else name

        def act():
            if name == "takeover":
                self.takeover(draw)
            else:
                self.deploy_in_power_cut(name, draw)
            self.finish()

        return name, act

    def finish(self):
        self.await_replicas()
        self.fleet.eventually(self.check_versions)

    def new_image(self, service, source):
        """Returns the command that brings the service's next image into the cluster."""
        self.version += 1
        archive = str(self.directory / f"{service}.tar")
        name = f"{self.registry.host}/{service}:{self.version}"
        write_image(archive, name, random.Random(self.version))
        self.images[service] = name
        if source == "load":
            return "image", "load", archive
        self.registry.push_archive(archive, name, service, str(self.version))
        return "pull", "--insecure", name

    def up_command(self):
        def service(name, *volumes, **keys):
            return {"image": self.images[name], "command": shell(SCRIPT), "restart": "always", "stop_signal": "SIGTERM",
                    "environment": {"NAME": name, "NODE": "{{.Node.Hostname}}"},
                    "volumes": [f"{self.fleet.records}:/records", *volumes], **keys}

        seed = "seed" + self.images["web"].rpartition(":")[2]
        standby = {"on_volume_node_loss": "standby", "standby": {"every": "5s", "after": "5s"}}
        services = {"web": service("web", f"{seed}:/seed", deploy={"mode": "global"}),
                    "db": service("db", "rows:/data", **{"x-shoal": standby})}
        path = self.directory / "compose.yaml"
        path.write_text(json.dumps({"name": "shop", "services": services, "volumes": {seed: {}, "rows": {}}}))
        return "up", "-y", "-d", str(path)

    def deploy(self, node, *deliveries):
        for words in (*deliveries, self.up_command()):
            self.fleet.eventually(node.shoal, *words)

    def deploy_in_power_cut(self, action, draw):
        def attempt():
            return all(through.attempt(*words).code == 0 for words in commands)

        through, victim = draw.choice(self.fleet.members), draw.choice(self.fleet.members)
        delivery = self.new_image("web", "pull" if action == "pull" else "load")
        commands = [delivery, self.up_command()]
        if action == "release":
            through.shoal(*commands.pop(0))
        with ThreadPoolExecutor() as pool:
            is_confirmed = pool.submit(attempt)
            time.sleep(draw.uniform(0, draw.choice([0.5, 2, 5])))
            with self.fleet.suffering("power cut", victim):
                pass
        self.await_replicas()
        self.counts["confirmed deployments" if is_confirmed.result() else "interrupted deployments"] += 1
        if not is_confirmed.result():
            self.deploy(through, delivery)

    def takeover(self, draw):
        """The standby's node loses its power too, while it takes over with a new image."""
        first = self.fleet.members[0]
        self.deploy(first, self.new_image("db", "load"))
        self.finish()
        self.fleet.eventually(first.shoal, "volume", "sync", "shop_rows.0")
        holder = self.fleet.node(job(first, "shop/db")["slots"][0]["node"])
        with self.fleet.suffering("power cut", holder):
            standby = self.fleet.eventually(self.successor_of, holder, every=0.1)
            time.sleep(draw.uniform(0, draw.choice([0.5, 3])))
            with self.fleet.suffering("power cut", standby):
                pass

    def successor_of(self, holder):
        other = next(member for member in self.fleet.members if member is not holder)
        node = job(other, "shop/db")["slots"][0].get("node")
        assert node and node != holder.name, "Recovery: the standby does not take over"
        return self.fleet.node(node)

    def alive(self):
        """Returns the image of each replica that has run since the last call of await_replicas."""
        return {path.name.removeprefix("alive-"): path.read_text() for path in self.fleet.records.glob("alive-*")}

    def await_replicas(self):
        def check():
            alive = self.alive()
            assert alive.keys() > {f"web-{member.name}" for member in self.fleet.members}, f"Recovery: only {alive} run"

        for path in self.fleet.records.glob("alive-*"):
            path.unlink()
        self.fleet.eventually(check)

    def check_versions(self):
        for member in self.fleet.members:
            for name in self.images:
                seen = job(member, f"shop/{name}")
                assert seen["state"] == "healthy" and seen["release"]["steady"], \
                    f"Recovery: {member.name} sees {name} as {seen['state']}"
        alive, holder = self.alive(), job(self.fleet.members[0], "shop/db")["slots"][0]["node"]
        wanted = {f"web-{member.name}": self.images["web"] for member in self.fleet.members}
        wanted[f"db-{holder}"] = self.images["db"]
        assert wanted.items() <= alive.items(), f"Recovery: {alive} run, and not {wanted}"

    def check_undamaged(self):
        for name, node in self.fleet.recorded("damaged"):
            raise Violation("Intact images", f"{name} has found a damaged file on {node}")
