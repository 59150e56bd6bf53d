"""The nodes of a run, the faults that they suffer, and the history of those faults."""
import contextlib
import http.client
import os
import pathlib
import signal
import subprocess
import tempfile
import time
from typing import NamedTuple

import lab
import make_image
from cluster import Cluster, Failed
from harness import DEADLINE
from machine import Machine

IMAGE_WITH_VOLUME = "test/keeping:1"
# After these, the other nodes hear nothing of a node whose containers may still run.
SEPARATIONS = {"partition", "cut", "freeze", "revocation"}
# After these, the other nodes may declare it dead.
LOSSES = SEPARATIONS | {"power cut"}
CRASHES = {"agent kill", "power cut"}
NOT_YET = (AssertionError, Failed, OSError, http.client.HTTPException)


class Fault(NamedTuple):
    kind: str
    node: str
    began: float
    ended: float


def get(member, path):
    status, answer = member.agent.api("GET", path)
    assert status == 200, f"{member.name} answers GET {path} with {status}: {answer}"
    return answer


def job(member, name):
    return get(member, f"/v1/jobs/{name}")


def put(member, path, body):
    status, answer = member.agent.api("PUT", path, body)
    assert status == 200, f"{member.name} answers PUT {path} with {status}: {answer}"


def check_absent(member, node):
    standing = member.agent.standings()[node.name]
    assert standing in ("dead", "unreachable"), f"Recovery: {member.name} sees {node.name} as {standing}"


class Fleet:
    def __init__(self, size, machines):
        """The first `size` machines form the cluster, and the others are spares."""
        run, folder = os.environ["SHOAL_RUN"], os.environ["TMPDIR"]
        hosts = lab.make(run, [f"n{number}" for number in range(1, machines + 1)])
        self.bridge, self.other_bridge = f"lab-{run}", f"far-{run}"
        lab.ip("link", "add", self.other_bridge, "up", "type", "bridge")
        # Containers on all nodes record here what they have done. No fault affects it.
        self.records = pathlib.Path(tempfile.mkdtemp())
        self.nodes = [Machine(host, folder, run) for host in hosts]
        self.members = self.nodes[:size]
        self.images = os.path.join(folder, "images.tar")
        self.invariants = [self.check_agents]  # They are checked during every wait.
        self.revoked = None
        self.harmed = set()  # nodes that have a fault now
        self.faults = []  # those that are over
        self.history = []

    def boot(self):
        layers = [make_image.layer(make_image.programs), make_image.layer(make_image.files)]
        make_image.oci(self.images, [(make_image.NAME, make_image.config(layers, "")),
                                     (IMAGE_WITH_VOLUME, make_image.config(layers, "", Volumes={"/data": {}}))], layers)
        for node in self.nodes:
            node.agent.flags += ["--allow-bind", str(self.records)]
        for node in self.members:
            node.containerd.start()
        Cluster(self.members).boot()
        # The command is refused until the node knows the versions of all members.
        self.eventually(self.nodes[0].shoal, "cluster", "secure", "-y")
        for node in self.members:
            node.load(self.images)

    def recording_job(self, name, script, *mounts, **settings):
        """Starts a job whose script has $NODE and the directory /records."""
        put(self.members[0], f"/v1/jobs/{name}", {
            "name": name, "image": make_image.NAME, "command": ["sh", "-c", script], "templates": True,
            "environment": {"NODE": "{{.Replica.NodeName}}"},
            "mounts": [{"type": "bind", "source": str(self.records), "target": "/records"}, *mounts], **settings})

    def recorded(self, name):
        """The words of each complete line."""
        path = self.records / name
        return [line.split() for line in path.read_text().split("\n")[:-1]] if path.exists() else []

    def node(self, name):
        return next(node for node in self.nodes if node.name == name)

    def note(self, text):
        self.history.append(f"{time.strftime('%H:%M:%S', time.gmtime())} {text}")
        print(self.history[-1], flush=True)

    def check_agents(self):
        for node in self.nodes:
            process = node.agent.process
            assert not process or process.poll() is None, f"the agent of {node.name} has ended: {process.returncode}"

    def eventually(self, check, *arguments, every=0.5, longer_by=0):
        """Repeats a check until it passes, and returns its result. The deadline only bounds a failure."""
        end = time.monotonic() + DEADLINE + longer_by
        while True:
            for invariant in self.invariants:
                invariant()
            try:
                return check(*arguments)
            except NOT_YET:
                if time.monotonic() > end:
                    raise
            time.sleep(every)

    @contextlib.contextmanager
    def suffering(self, kind, node):
        """The fault lasts for the block. After a failed check it stays, so that the report shows that state."""
        self.check_agents()
        self.note(f"  {node.name}: {kind}")
        began = time.time()
        self.harmed.add(node)
        with FAULTS[kind](self, node):
            yield
        self.harmed.remove(node)
        self.faults.append(Fault(kind, node.name, began, time.time()))
        self.note(f"  {node.name}: {kind} is over")

    def report(self, directory, commands):
        """Prints each node's view and the end of its log. The whole logs and the records go to the directory."""
        (directory / "history").write_text("\n".join(self.history))
        for record in self.records.iterdir():
            (directory / record.name).write_bytes(record.read_bytes())
        for node in self.nodes:
            if not os.path.exists(node.agent.log_path):
                continue
            log, views = node.agent.read_log(), []
            with contextlib.suppress(subprocess.TimeoutExpired):
                for words in ("status", "ps", "volume ls", "volume ls -o json", "events", *commands):
                    ran = node.agent.cli(*words.split(), timeout=15)
                    views.append(f"$ shoal {words}\n{ran.out}{ran.err}")
            (directory / f"{node.name}.log").write_text("\n".join([log, *views]))
            beginnings = [line for view in views[:3] for line in view.split("\n")[:60]]  # A backlog lists thousands.
            print(f"== {node.name}", *beginnings, *log.splitlines()[-15:], sep="\n")


@contextlib.contextmanager
def kill_agent(_, node):
    node.agent.kill()
    yield
    node.agent.start()


@contextlib.contextmanager
def restart_agent(_, node):
    code = node.agent.terminate()
    assert code == 0, f"the agent of {node.name} has exited with {code} after SIGTERM"
    yield
    node.agent.start()


@contextlib.contextmanager
def freeze_agent(_, node):
    node.agent.signal(signal.SIGSTOP)
    yield
    node.agent.signal(signal.SIGCONT)


@contextlib.contextmanager
def kill_proxies(_, node):
    """The agent has to start its HAProxy and its wireguard-go again."""
    node.agent.kill_gateway()
    for pid in node.tunnel_programs():
        os.kill(pid, signal.SIGKILL)
    yield


@contextlib.contextmanager
def cut_power(_, node):
    node.cut_power()
    yield
    node.power_on()


@contextlib.contextmanager
def reboot(_, node):
    node.shut_down()
    node.kill_tree()
    yield
    node.agent.start()


@contextlib.contextmanager
def reboot_with_link_down(_, node):
    """After a clean shutdown, the other nodes hear as little of the machine as after a power cut."""
    node.shut_down()
    node.sync()
    node.cut_power()
    yield
    node.power_on()


@contextlib.contextmanager
def cut_link(_, node):
    node.host.cut()
    yield
    node.host.heal()


@contextlib.contextmanager
def partition(fleet, node):
    """Nodes with this fault reach only one another."""
    lab.ip("link", "set", node.host.cable, "master", fleet.other_bridge)
    yield
    lab.ip("link", "set", node.host.cable, "master", fleet.bridge)


@contextlib.contextmanager
def revoke(fleet, node):
    through = next(member for member in fleet.members if member not in fleet.harmed)
    through.shoal("node", "revoke", node.name, "-y")
    fleet.members.remove(node)
    fleet.revoked = node
    yield


FAULTS = {"agent kill": kill_agent, "agent restart": restart_agent, "freeze": freeze_agent, "proxy kill": kill_proxies,
          "power cut": cut_power, "reboot": reboot, "reboot with link down": reboot_with_link_down,
          "cut": cut_link, "partition": partition, "revocation": revoke}
