"""Nodes on hosts of their own, and calls from any of their networks: a container's, a host's, or outside.

A place is the path of a network namespace. The test makes its sockets there, so it sees exactly how a call ends.
"""
import json
import os
import socket
import subprocess
import tempfile
import unittest
from typing import NamedTuple

import kernel
import lab
from callers import address_of
from cluster import Cluster, Member
from containerd_process import Containerd
from harness import DEADLINE, until

IMAGE = os.environ["SHOAL_TEST_IMAGE"]
OUTSIDE = "/proc/self/ns/net"
REFUSED, SILENCE = "refused", "silence"
# The image exposes the first alone.
EXPOSED, HIDDEN, ECHO = 9000, 81, 7
# Says who it is and whom it sees.
SERVER = f"""trap exit INT TERM
mkdir /tmp/cgi-bin
echo '#!/bin/sh
a=${{REMOTE_ADDR##*:}}; echo; echo $(hostname) saw ${{a%]}}' > /tmp/cgi-bin/who
chmod +x /tmp/cgi-bin/who
nc -ll -p {ECHO} -e cat &
httpd -p {HIDDEN} -h /tmp
httpd -f -p {EXPOSED} -h /tmp & wait"""


def server(on=None, replicas=1, **more):
    """A service of a Compose file."""
    placement = {"placement": {"constraints": [f"node.name=={on.name}"]}} if on else {}
    return {"image": "test/busybox:1", "command": ["sh", "-c", SERVER.replace("$", "$$")], "restart": "always",
            "stop_grace_period": "1s", "deploy": {"replicas": replicas, **placement}, **more}


def compose(project, networks=None, **services):
    return json.dumps({"name": project, "services": services, **({"networks": networks} if networks else {})}).encode()


def socket_at(place, kind=socket.SOCK_STREAM, family=socket.AF_INET):
    with kernel.network(place):
        door = socket.socket(family, kind)
    door.settimeout(DEADLINE)
    return door


def call(place, address, port, path="cgi-bin/who", patience=2):
    """The page, or why there is none. `patience`: seconds for the connection to open."""
    with socket_at(place, family=socket.AF_INET6 if ":" in address else socket.AF_INET) as door:
        try:
            door.settimeout(patience)
            door.connect((address, port))
            door.settimeout(max(patience, 10))
            door.sendall(f"GET /{path} HTTP/1.0\r\n\r\n".encode())
            with door.makefile() as page:
                return page.read().partition("\n\n")[2].strip()
        except ConnectionRefusedError:
            return REFUSED
        except TimeoutError:
            return SILENCE
        except OSError as wrong:
            return wrong.strerror


def on_host(member, *words):
    return subprocess.run([*member.host.inside, *words], check=True, stdout=subprocess.PIPE, text=True).stdout


def network_of(member):
    return member.agent.api("GET", "/v1/status")[1]["network"]


class Replica(NamedTuple):
    name: str  # of its host
    member: Member
    pid: int
    address: str

    @property
    def place(self):
        return f"/proc/{self.pid}/ns/net"

    def knows(self, name):
        """The address that its hosts file gives, or None."""
        try:
            return address_of(self.pid, name)
        except StopIteration:
            return None

    def finds(self, name):
        found = []
        until(lambda: found.append(self.knows(name)) or found[-1], f"{self.name} knows {name}", self.member.agent)
        return found[-1]


class Wired(unittest.TestCase):
    """What is derived from it says how many HOSTS it needs in all, and has `members`."""

    HOSTS = 0
    members = ()

    @classmethod
    def setUpClass(cls):
        cls.containerd = Containerd()
        cls.addClassCleanup(cls.containerd.remove)
        cls.containerd.start()
        folder, run = tempfile.mkdtemp(prefix="s-"), os.environ["SHOAL_RUN"]
        hosts = lab.make(run, [f"n{number + 1}" for number in range(cls.HOSTS)])
        cls.members = [Member(host, cls.containerd, folder, run) for host in hosts]
        for member in cls.members:
            cls.addClassCleanup(member.kill_tree)

    @classmethod
    def boot(cls):
        """All are one cluster, with tunnels that answer."""
        cluster = Cluster(cls.members)
        cluster.boot()
        cls.members[0].load(IMAGE)
        cluster.all_go_by("tunnel")

    def until(self, condition, what):
        until(condition, what, *[member.agent for member in self.members])

    def all_go_by(self, way):
        Cluster(self.members).all_go_by(way)

    def up(self, project, networks=None, **services):
        """Does not wait for them."""
        self.addCleanup(self.members[0].shoal, "down", "-y", "-d", "-p", project)
        return self.members[0].shoal("up", "-y", "-d", "-", stdin=compose(project, networks, **services))

    def replica(self, job, index=0):
        """Once it runs and listens."""
        name, found = job.replace("/", "-"), []

        def runs():
            found[:] = [(member, pid) for member in self.members for container, pid in member.containers().items()
                        if f"{name}.{index}" in container]
            return len(found) == 1 and " saw " in call(f"/proc/{found[0][1]}/ns/net", "127.0.0.1", EXPOSED)

        self.until(runs, f"{job}.{index} listens")
        ((member, pid),) = found
        told = subprocess.run(["nsenter", "--target", str(pid), "--net", "ip", "-4", "-j", "address", "show", "eth0"],
                              check=True, stdout=subprocess.PIPE).stdout
        return Replica(f"{name}-{index}", member, pid, json.loads(told)[0]["addr_info"][0]["local"])

    def hears(self, place, address, port, what):
        """Waits until a call is answered with these first words."""
        said = []
        try:
            self.until(lambda: said.append(call(place, address, port)) or (said[-1] + " ").startswith(what + " "),
                       f"{address}:{port} answers {what!r}")
        except AssertionError as wrong:
            raise AssertionError(f"the last answers were {said[-3:]}; {wrong}") from None

    def reaches(self, caller, called, name=None, port=HIDDEN):
        """By this name or else by address, and it is seen under its own address."""
        self.hears(caller.place, caller.finds(name) if name else called.address, port,
                   f"{called.name} saw {caller.address}")

    def is_kept_from(self, caller, called):
        near = caller.member is called.member
        self.assertEqual(call(caller.place, called.address, EXPOSED, patience=DEADLINE if near else 1),
                         REFUSED if near else SILENCE, f"{caller.name} calls {called.name}")

    def line(self, place, address, port=ECHO):
        """A connection that stays open."""
        door = self.enterContext(socket_at(place))
        door.connect((address, port))
        self.holds(door)
        return door

    def holds(self, line):
        line.sendall(b"?")
        self.assertEqual(line.recv(1), b"?")

    def datagram_returns(self, place, to, called, port):
        """One that is sent `to` an address and port arrives at this port of the replica; whom that saw."""
        with socket_at(called.place, socket.SOCK_DGRAM) as there, socket_at(place, socket.SOCK_DGRAM) as here:
            there.bind(("", port))
            here.connect(to)
            here.send(b"ping")
            text, sender = there.recvfrom(16)
            there.sendto(text, sender)
            self.assertEqual(here.recv(16), b"ping")
            return sender[0]
