"""What callers of a service notice when a replica or its node goes: every request counts.

In a world of its own (scripts/lab), with the demo's hosts: a network namespace each, on one bridge.
"""
import os
import subprocess
import sys
import tempfile
import time
import unittest

import lab
from callers import Caller, address_of
from cluster import Cluster, Member
from containerd_process import Containerd
from harness import main, until

IMAGE = os.environ["SHOAL_TEST_IMAGE"]
# Opens connections, and asks on them once it is told to; prints how many are answered.
KEEP = """
import socket, sys
open_ = [socket.create_connection((sys.argv[1], 9000), 60) for _ in range(10)]
print("open", flush=True)
sys.stdin.readline()
for one in open_:
    one.sendall(b"GET / HTTP/1.0\\r\\n\\r\\n")
print(sum(one.recv(4096).startswith(b"HTTP/1") for one in open_))
"""
# A caller's kernel sends again after 1, 3 and 7 seconds.
PATIENCE = 10
PROJECT = """
name: shop
services:
  caller:
    image: test/busybox:1
    command: [sleep, "10000"]
    stop_grace_period: 1s
    deploy: {{mode: global}}
  api:
    image: test/busybox:1
    command: [sh, -c, "trap exit TERM; echo {text} > /tmp/index.html; httpd -f -p 9000 -h /tmp & wait"]
    expose: ["9000"]
    # Without a check, a replacement gets connections before httpd listens.
    healthcheck:
      test: [CMD, wget, -qO/dev/null, "http://127.0.0.1:9000/"]
      start_period: 60s
      start_interval: 200ms
    ports: {ports}
    restart: always
    deploy: {{replicas: 2, placement: {{max_replicas_per_node: 1}}}}
"""


class Flows(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.containerd = Containerd()
        cls.addClassCleanup(cls.containerd.remove)
        cls.containerd.start()
        # Each test has some that nobody had before.
        cls.hosts = lab.make(os.environ["SHOAL_RUN"], [f"n{number}" for number in range(1, 26)])

    def boot(self, count, tunnel=True, ports=()):
        """A cluster on which two replicas are asked from each node."""
        self.ports = list(ports)
        folder = tempfile.mkdtemp(prefix="s-")
        self.members = [Member(self.hosts.pop(), self.containerd, folder, os.environ["SHOAL_RUN"])
                        for _ in range(count)]
        for member in self.members:
            member.agent.flags += [] if tunnel else ["--tunnel-port", "0"]
            self.addCleanup(member.kill_tree)
        self.cluster = Cluster(self.members)
        self.cluster.boot()
        self.members[0].load(IMAGE)
        self.up("first")
        self.cluster.all_go_by("tunnel" if tunnel else "host-ports")

    def up(self, text):
        self.members[0].shoal("up", "-y", "-", stdin=PROJECT.format(text=text, ports=self.ports).encode())

    def with_a_replica(self):
        """The last of them, so that the first can be asked and told."""
        nodes = {replica["node"] for replica in self.cluster.healthy(self.members[0], job="shop/api")}
        return [member for member in self.members if member.name in nodes][-1]

    def caller_on(self, member):
        (pid,) = [pid for name, pid in member.containers().items() if "shop-caller" in name]
        return pid

    def ask(self, but=None):
        """From every node but this one."""
        out = [Caller.from_container(self.caller_on(member), "api", 9000, PATIENCE)
               for member in self.members if member is not but]
        if self.ports:
            out += [Caller.from_outside(member.host.address, 8080, PATIENCE)
                    for member in self.members if member is not but]
        for caller in out:
            self.addCleanup(caller.end)
        return out

    def none_fails(self, asking, since=0.0):
        for caller in asking:
            requests = caller.requests()
            self.assertTrue([one for one in requests if one.began > since and not one.failure], "it was answered")
            self.assertEqual([one for one in requests if one.began > since and one.failure], [])

    def power_cut(self, count, **how):
        self.boot(count, **how)
        lost = self.with_a_replica()
        asking = self.ask(but=lost)
        lost.host.cut()
        cut = time.monotonic()
        lost.kill_tree()
        self.cluster.wait("its loss is known", lambda: lost.name not in {
            node["name"] for node in self.members[0].ask("node", "ls") if node["standing"] in ("alive", "suspect")})
        self.none_fails(asking, cut)

    def test_of_two_nodes_one_loses_its_power(self):
        self.power_cut(2)

    def test_of_three_nodes_one_loses_its_power(self):
        self.power_cut(3)

    def test_of_ten_nodes_one_loses_its_power(self):
        self.power_cut(10)

    def test_a_node_without_a_tunnel_loses_its_power(self):
        self.power_cut(2, tunnel=False)

    def test_a_node_behind_a_published_port_loses_its_power(self):
        self.power_cut(3, ports=["8080:9000"])

    def test_silence_alone_ends_no_connection(self):
        self.boot(2)
        here, away = self.members
        pid = self.caller_on(here)
        with subprocess.Popen(["nsenter", "--target", str(pid), "--net", sys.executable, "-c", KEEP,
                               address_of(pid, "api")], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                              text=True) as keeps:
            self.addCleanup(keeps.kill)
            self.assertEqual(keeps.stdout.readline(), "open\n")
            away.host.cut()
            self.cluster.wait("it is given up", lambda: "unreachable" in self.cluster.standings(here))
            away.host.heal()
            self.cluster.wait("both are back", self.cluster.all_alive)
            self.assertEqual(keeps.communicate("now\n")[0], "10\n")

    def test_replicas_end_in_order(self):
        self.boot(3)
        leaving = self.with_a_replica()
        asking = self.ask(but=leaving)
        self.up("second")
        self.members[0].shoal("scale", "shop/api=1")
        self.members[0].shoal("scale", "shop/api=2")
        leaving.shoal("leave", "-y")
        self.members.remove(leaving)
        until(lambda: len(self.cluster.healthy(self.members[0], without=leaving, job="shop/api")) == 2,
              "both replicas are back", self.members[0].agent)
        self.none_fails(asking)


if __name__ == "__main__":
    main()
