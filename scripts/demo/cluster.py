"""Three agents on the lab's hosts, over one containerd; asked and told through the shoal program alone."""
import contextlib
import glob
import os
import signal
import subprocess
import urllib.request
from collections.abc import Callable, Sequence
from typing import Any

from containerd_process import Containerd
from harness import Node, Ran, until
from lab import Host

PORT = 7373
ENTRANCE = 8080  # of every node
PROJECT = "demo"
JOB = PROJECT + "/web"  # what people see
BEHIND = PROJECT + "/api"  # what it asks, by name


class Failed(Exception):
    pass


class Member:
    """A host with its agent and its namespace of containerd."""

    def __init__(self, host: Host, containerd: Containerd, folder: str, run_id: str) -> None:
        self.host = host
        self.name = host.name
        self.name_space = f"{run_id}-{host.name}"
        self.containerd = containerd
        self.agent = Node(folder, host.name, port=PORT, inside=host.inside, flags=[
            "--bind", host.address, "--advertise", host.address, *containerd.flags(self.name_space)])

    def shoal(self, *words: str, stdin: bytes = b"") -> Ran:
        ran: Ran = self.agent.cli(*words, stdin=stdin, timeout=180)
        if ran.code != 0:
            raise Failed(f"shoal {' '.join(words)} on {self.name}: {ran}")
        return ran

    def ask(self, *words: str) -> Any:
        return self.shoal(*words, "-o", "json").json()

    def load(self, archive: str) -> None:
        self.shoal("image", "load", archive)

    def containers(self) -> dict[str, int]:
        """container -> pid."""
        pids: dict[str, int] = self.containerd.pids(self.name_space)
        return pids

    def link_prefix(self) -> str:
        """How the names of its containers' links and of its tunnel begin."""
        return f"v{self.agent.api('GET', '/v1/status')[1]['id'][:8]}-"

    def ways(self) -> list[dict[str, Any]]:
        """How it reaches each of the others."""
        told = self.agent.api("GET", "/v1/links")[1]
        return [link for link in told["links"] if link["id"] != told["id"]]

    def tunnel_programs(self) -> dict[int, str]:
        """pid -> link of each wireguard-go on its host. There is none where the kernel has WireGuard."""
        out = {}
        for path in glob.glob("/proc/[0-9]*"):
            with contextlib.suppress(OSError), open(path + "/cmdline", "rb") as file:
                words = file.read().rstrip(b"\0").split(b"\0")
                if words[0].endswith(b"wireguard-go") and os.path.samefile(path + "/ns/net", self.host.network):
                    out[int(os.path.basename(path))] = words[-1].decode()
        return out

    def gateway_workers(self) -> list[int]:
        """The processes of its HAProxy except the master, which leads their process group."""
        out = []
        for pid in self.agent.gateway_pids():
            with contextlib.suppress(ProcessLookupError):
                if os.getpgid(pid) != pid:
                    out.append(pid)
        return out

    def tree(self) -> list[int]:
        """Every process of this node: shims, what runs in its containers, the agent, its tunnel and its gateway."""
        out = [self.agent.process.pid] if self.agent.process else []
        out += [*self.tunnel_programs(), *self.agent.gateway_pids()]
        for path in glob.glob("/proc/[0-9]*"):
            try:
                with open(path + "/cmdline", "rb") as file:
                    words = file.read().split(b"\0")
                with open(path + "/cgroup", encoding="ascii") as file:
                    inside = f"/shoal/{self.name_space}/" in file.read()
            except OSError:
                continue
            shim = b"containerd-shim" in words[0] and self.name_space.encode() in words
            if shim or inside:
                out.append(int(os.path.basename(path)))
        return out

    def shut_down(self) -> None:
        """Does what the package's units do at shutdown: it drains, stops the agent, and stops the containers."""
        environment = {key: value for key, value in os.environ.items() if not key.startswith("SHOAL_")}

        def run(flag: str) -> None:
            ran = subprocess.run(self.agent.command(flag), stdin=subprocess.DEVNULL, capture_output=True, text=True,
                                 env=environment, check=False)
            if ran.returncode != 0:
                raise Failed(f"shoal agent {flag} on {self.name}: {ran.stderr}")

        run("--drain")
        self.agent.terminate()
        run("--end-containers")

    def kill_tree(self) -> int:
        """All of them in one blow; how many that were."""
        links, pids = self.tunnel_programs().values(), self.tree()
        for pid in pids:
            try:
                os.kill(pid, signal.SIGKILL)
            except ProcessLookupError:
                pass  # Its end followed from another's.
        self.agent.kill()
        for link in links:  # A machine that boots has an empty /run.
            with contextlib.suppress(FileNotFoundError):
                os.unlink(f"/run/wireguard/{link}.sock")
        return len(pids)

    def cut_power(self) -> None:
        """Disconnects the host and kills its processes. Under cgroup v1, paused ones die only when they are thawed."""
        self.host.cut()
        self.kill_tree()
        subprocess.run([*self.host.inside, "ip", "-4", "address", "flush", "label", "*:sh"], check=True)
        for path in glob.glob(f"/sys/fs/cgroup/freezer/shoal/{self.name_space}/*/freezer.state"):
            with contextlib.suppress(OSError), open(path, "w", encoding="ascii") as freezer:
                freezer.write("THAWED")


class Cluster:
    def __init__(self, members: Sequence[Member]) -> None:
        self.members = members

    def boot(self) -> None:
        first, *others = self.members
        first.agent.start()
        first.shoal("init")
        token = first.shoal("token", "-q").out.strip().encode()
        for other in others:
            other.agent.start()
            other.shoal("join", first.host.address, "--token-file", "-", stdin=token)
        self.wait("every node sees every node alive", self.all_alive)

    def wait(self, what: str, condition: Callable[[], bool]) -> None:
        until(condition, what, *[member.agent for member in self.members])

    def all_alive(self) -> bool:
        return all(self.standings(member) == ["alive"] * len(self.members) for member in self.members)

    def all_go_by(self, way: str) -> None:
        """Waits until each reaches the containers of all others so."""
        self.wait(f"all nodes connect by {way}", lambda: all(
            [link["way"] for link in member.ways()] == [way] * (len(self.members) - 1) for member in self.members))

    def standings(self, through: Member) -> list[str]:
        return [node["standing"] for node in through.ask("node", "ls") if node["standing"] != "left"]

    def healthy(self, through: Member, without: Member | None = None, job: str = JOB) -> list[dict[str, Any]]:
        """Those healthy, on other nodes than this one."""
        return [replica for replica in through.ask("ps", job)
                if replica["state"] == "healthy" and (without is None or replica["node"] != without.name)]

    def entrances(self) -> int:
        """How many nodes answer with a whole page at the port that is published on all."""
        good = 0
        for member in self.members:
            with urllib.request.urlopen(f"http://{member.host.address}:{ENTRANCE}/cgi-bin/page", timeout=5) as page:
                good += page.read().decode().split()[1:] == [f"{PROJECT}-api"]
        return good

    def pages(self, through: Member) -> int:
        """How many replicas answer with a page that names them and what the api told them, asked for from
        outside. The api is asked by its bare name, wherever it runs."""
        addresses = {member.name: member.host.address for member in self.members}
        good = 0
        for replica in self.healthy(through):
            at = f"http://{addresses[replica['node']]}:{replica['ports'][0]}/cgi-bin/page"
            with urllib.request.urlopen(at, timeout=5) as page:
                said = page.read().decode().split()
            good += said[:1] == [f"{PROJECT}-web-{replica['index']}"] and said[1:2] == [f"{PROJECT}-api"]
        return good
