"""Two nodes with a containerd, each a host of its own, for tests of what containers reach."""
import os
import subprocess
import tempfile
import unittest

import lab
import releases
from cluster import Cluster, Member
from containerd_process import Containerd
from harness import until

IMAGE = os.environ["SHOAL_TEST_IMAGE"]
# The image exposes 9000, and nothing says that there is something at 81.
SERVER = "hostname > /tmp/index.html; httpd -p 81 -h /tmp; exec httpd -f -p 9000 -h /tmp"
SERVICE = """
  {name}:
    image: test/busybox:1
    command: [sh, -c, "{command}"]
    restart: always
    stop_grace_period: 1s
    deploy: {{replicas: {replicas}, placement: {{constraints: ["node.name{where}"], max_replicas_per_node: 1}}}}
"""


def service(name, where="!=x", replicas=1, command=SERVER, more=""):
    return SERVICE.format(name=name, where=where, replicas=replicas, command=command) + more


class TwoNodes(unittest.TestCase):
    FLAGS = ()  # of both agents, besides those they need
    RELEASE = ""  # the release that they run at first, if any

    @classmethod
    def setUpClass(cls):
        cls.containerd = Containerd()
        cls.addClassCleanup(cls.containerd.remove)
        cls.containerd.start()
        folder = tempfile.mkdtemp(prefix="s-")
        hosts = lab.make(os.environ["SHOAL_RUN"], ("n1", "n2"))
        cls.members = [Member(host, cls.containerd, folder, os.environ["SHOAL_RUN"]) for host in hosts]
        for member in cls.members:
            member.agent.flags += cls.FLAGS
            if cls.RELEASE:
                member.agent.program = releases.unpack(cls.RELEASE, member.agent.dir)
            cls.addClassCleanup(member.agent.kill)
        cls.first, cls.second = cls.members
        Cluster(cls.members).boot()
        cls.second.load(IMAGE)
        Cluster(cls.members).all_go_by("tunnel")

    def up(self, project, *services):
        text = f"name: {project}\nservices:" + "".join(services)
        self.first.shoal("up", "-y", "-", stdin=text.encode())
        self.addCleanup(self.first.shoal, "down", "-y", "-p", project)

    def pid(self, member, project, name):
        """Of the one container of this service there."""
        (pid,) = [pid for container, pid in member.containers().items() if f"{project}-{name}" in container]
        return pid

    def inside(self, pid, *words):
        return subprocess.run(["nsenter", "--target", str(pid), "--mount", "--net", "--root", *words],
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False, timeout=60)

    def fetch(self, pid, address):
        path = address if "/" in address else address + "/"
        return self.inside(pid, "/bin/wget", "-q", "-O", "-", f"http://{path}").stdout.strip()

    def answers(self, pid, address, what):
        until(lambda: self.fetch(pid, address) == what, f"{address} is answered by {what}: {self.fetch(pid, address)}",
              *[member.agent for member in self.members])
