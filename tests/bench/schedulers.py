"""shoal, Docker Swarm and Nomad behind one interface, each on three of the lab's hosts over the run's containerd.

The first node takes the requests and is the leader of those that have one. The last is the one that loses power.
"""
import contextlib
import glob
import http.client
import json
import os
import signal
import subprocess
from collections.abc import Sequence
from typing import Any

import make_image
from cluster import Cluster, Failed, Member
from harness import SHOAL, UnixConnection, until

ENGINE = os.environ.get("DOCKER_ENGINE", "")
DOCKERD = f"{ENGINE}/usr/sbin/dockerd" if ENGINE else ""
NOMAD = os.environ.get("NOMAD", "")
COMMAND = ["sleep", "1000"]
MEMORY_MIB = 64
# Nothing else is inherited, so that no proxy or setting of the caller reaches a peer.
ENVIRONMENT = {
    "PATH": f"{ENGINE}/usr/sbin:{ENGINE}/usr/bin:{os.environ['PATH']}",
    "LD_LIBRARY_PATH": ":".join(glob.glob(f"{ENGINE}/lib/*-linux-gnu") + glob.glob(f"{ENGINE}/usr/lib/*-linux-gnu")),
    "HOME": os.environ["TMPDIR"], "TMPDIR": os.environ["TMPDIR"], "SHOAL_RUN": os.environ["SHOAL_RUN"],
    "DOCKER_SERVICE_PREFER_OFFLINE_IMAGE": "1",  # Swarm would ask a registry before every start.
    "container": "lab",  # dockerd would load its AppArmor profile into the machine's kernel.
}


def call(connection: http.client.HTTPConnection, method: str, path: str, body: Any = None) -> Any:
    with contextlib.closing(connection):
        connection.request(method, path, json.dumps(body) if isinstance(body, dict) else body,
                           {"Content-Type": "application/json"})
        answer = connection.getresponse()
        text = answer.read().decode()
    if answer.status >= 300:
        raise OSError(f"{method} {path}: {answer.status} {text}")
    return json.loads(text or "null")


class Shoal:
    name = "shoal"
    programs = [SHOAL]

    def __init__(self, members: Sequence[Member]) -> None:
        self.members = members

    def boot(self, archive: str) -> None:
        Cluster(self.members).boot()
        for member in self.members:
            member.load(archive)

    def ready(self) -> bool:
        return Cluster(self.members).all_alive()

    def submit(self, job: str, count: int) -> None:
        call(UnixConnection(self.members[0].agent.socket), "PUT", f"/v1/jobs/{job}", {
            "name": job, "image": make_image.NAME, "command": COMMAND, "replicas": count,
            "memory": f"{MEMORY_MIB}MiB", "stop_grace_ms": 1})

    def remove(self, job: str) -> None:
        self.members[0].shoal("rm", job, "-y")

    def power_off(self, member: Member) -> None:
        member.cut_power()

    def power_on(self, member: Member) -> None:
        member.agent.start()


class OnDocker:
    """A dockerd on each node. A member's agent never starts: it lends its folder and its log to the daemons."""

    def __init__(self, members: Sequence[Member]) -> None:
        self.members = members
        self.daemons: dict[str, list[subprocess.Popen[bytes]]] = {member.name: [] for member in members}

    def boot(self, archive: str) -> None:
        for member in self.members:
            self.power_on(member)
            with open(archive, "rb") as file:
                self.docker(member, "POST", "/images/load?quiet=1", file.read())
            self.docker(member, "GET", f"/images/{make_image.NAME}/json")  # A failed load also answers 200.

    def docker(self, member: Member, method: str, path: str, body: Any = None) -> Any:
        return call(UnixConnection(member.agent.socket), method, "/v1.41" + path, body)

    def spawn(self, member: Member, words: Sequence[str], settings: dict[str, Any]) -> None:
        """Starts a daemon whose last argument is a file with these settings."""
        path = os.path.join(member.agent.dir, os.path.basename(words[0]) + ".json")
        with open(path, "w", encoding="utf-8") as file:
            json.dump(settings, file)
        with open(member.agent.log_path, "ab") as log:
            self.daemons[member.name].append(subprocess.Popen(
                [*member.host.inside, *words, path], stdout=log, stderr=log, env=ENVIRONMENT))

    def power_on(self, member: Member) -> None:
        folder = member.agent.dir
        self.spawn(member, [DOCKERD, "--config-file"], {
            "hosts": [f"unix://{member.agent.socket}"], "data-root": f"{folder}/docker", "exec-root": f"{folder}/run",
            "pidfile": f"{folder}/pid", "deprecated-key-path": f"{folder}/key.json",
            "containerd": member.containerd.socket, "containerd-namespace": member.name_space,
            "containerd-plugins-namespace": member.name_space + "p",
            "cgroup-parent": f"/shoal/{member.name_space}", "exec-opts": ["native.cgroupdriver=cgroupfs"]})
        until(lambda: self.docker(member, "GET", "/version"), f"dockerd answers on {member.name}", member.agent)

    def power_off(self, member: Member) -> None:
        """The daemons and their children are the processes in the host's network namespace."""
        member.host.cut()
        for path in glob.glob("/proc/[0-9]*"):
            with contextlib.suppress(OSError):
                if os.path.samefile(path + "/ns/net", member.host.network):
                    os.kill(int(os.path.basename(path)), signal.SIGKILL)
        member.cut_power()
        while self.daemons[member.name]:
            self.daemons[member.name].pop().wait()


class Swarm(OnDocker):
    name = "Swarm"
    programs = [DOCKERD]

    def boot(self, archive: str) -> None:
        super().boot(archive)
        leader, *workers = self.members
        self.docker(leader, "POST", "/swarm/init", {"ListenAddr": leader.host.address})
        token = self.docker(leader, "GET", "/swarm")["JoinTokens"]["Worker"]
        for worker in workers:
            self.docker(worker, "POST", "/swarm/join", {
                "ListenAddr": worker.host.address, "RemoteAddrs": [leader.host.address], "JoinToken": token})

    def ready(self) -> bool:
        nodes = self.docker(self.members[0], "GET", "/nodes")
        return [node["Status"]["State"] for node in nodes] == ["ready"] * len(self.members)

    def submit(self, job: str, count: int) -> None:
        memory = {"MemoryBytes": MEMORY_MIB << 20}
        self.docker(self.members[0], "POST", "/services/create", {
            "Name": job, "Mode": {"Replicated": {"Replicas": count}}, "TaskTemplate": {
                "ContainerSpec": {"Image": make_image.NAME, "Command": COMMAND, "StopGracePeriod": 10**6},
                "Resources": {"Limits": memory, "Reservations": memory}}})

    def remove(self, job: str) -> None:
        self.docker(self.members[0], "DELETE", f"/services/{job}")


class Nomad(OnDocker):
    name = "Nomad"
    programs = [NOMAD, DOCKERD]
    # Those that read the machine itself. The others would ask Consul, Vault and the metadata services of clouds.
    FINGERPRINTERS = "arch,cgroup,cpu,host,memory,network,nomad,signal,storage"

    def nomad(self, method: str, path: str, body: Any = None) -> Any:
        return call(http.client.HTTPConnection(self.members[0].host.address, 4646, 30), method, "/v1" + path, body)

    def power_on(self, member: Member) -> None:
        super().power_on(member)
        leader = self.members[0]
        self.spawn(member, [NOMAD, "agent", "-config"], {
            "name": member.name, "data_dir": member.agent.data, "bind_addr": member.host.address,
            "disable_update_check": True,
            "consul": {"auto_advertise": False, "server_auto_join": False, "client_auto_join": False},
            "server": {"enabled": member is leader, "bootstrap_expect": 1},
            "client": {"enabled": True, "servers": [leader.host.address], "network_interface": "eth0",
                       "cgroup_parent": f"/shoal/{member.name_space}", "cpu_total_compute": 4000,
                       "options": {"fingerprint.allowlist": self.FINGERPRINTERS, "driver.allowlist": "docker"}},
            # An image that was collected would be pulled.
            "plugin": [{"docker": [{"config": [{"endpoint": f"unix://{member.agent.socket}",
                                                "gc": [{"image": False}]}]}]}]})

    def ready(self) -> bool:
        return [node["Status"] == "ready" and node["Drivers"].get("docker", {}).get("Healthy")
                for node in self.nomad("GET", "/nodes")] == [True] * len(self.members)

    def submit(self, job: str, count: int) -> None:
        """Without the spread, Nomad would fill one node before it uses the next."""
        task = {"Name": "task", "Driver": "docker", "KillTimeout": 10**6, "Resources": {"MemoryMB": MEMORY_MIB},
                "Config": {"image": make_image.NAME, "command": COMMAND[0], "args": COMMAND[1:]}}
        self.nomad("POST", "/jobs", {"Job": {
            "ID": job, "Spreads": [{"Attribute": "${node.unique.id}", "Weight": 100}],
            "TaskGroups": [{"Name": "group", "Count": count, "Tasks": [task]}]}})

    def remove(self, job: str) -> None:
        self.nomad("DELETE", f"/job/{job}?purge=true")


Scheduler = Shoal | Swarm | Nomad


def version(program: str) -> str:
    ran = subprocess.run([program, "--version"], capture_output=True, text=True, env=ENVIRONMENT, check=False)
    if ran.returncode != 0:
        raise Failed(f"{program} does not run: {ran.stderr}")
    return ran.stdout.splitlines()[0]
