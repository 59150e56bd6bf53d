"""A real container that writes to volumes with a standby. Each node has its own network namespace, and
its volumes on a small file system of their own."""
import contextlib
import os
import pathlib
import signal
import subprocess
import tempfile
import time
import unittest

import lab
from cluster import Cluster, Member
from containerd_process import Containerd
from copy_fixtures import copiers, copy_directories, ready_standbys, volume, volume_root
from harness import DEADLINE, until

# A row is acknowledged once it is in both volumes.
WRITER = """trap exit TERM; run=$(cat /proc/sys/kernel/random/uuid); i=0
while :; do i=$((i+1)); echo $run$i >>/log/rows && echo $run$i >>/data/rows && echo $run$i >>/acks/rows
usleep 10000; done"""


def rows(directory):
    return (directory / "rows").read_text().split()


class StandbyTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.hosts = lab.make(os.environ["SHOAL_RUN"], ["n1", "n2", "n3"])

    def boot(self, count, on_loss="wait", **standby):
        containerd = Containerd()
        self.addCleanup(containerd.remove)
        containerd.start()
        folder = tempfile.mkdtemp(prefix="s-")
        self.acks = pathlib.Path(tempfile.mkdtemp())
        self.members = [Member(host, containerd, folder, containerd.name_space) for host in self.hosts[:count]]
        for member in self.members:
            member.agent.flags += ["--network", "host", "--allow-bind", str(self.acks)]
            os.mkdir(member.agent.data, 0o700)
            disk = os.path.join(member.agent.data, "volumes")
            os.mkdir(disk)
            subprocess.run(["mount", "-t", "tmpfs", "-o", "size=200m,mode=700", "volumes", disk], check=True)
            self.addCleanup(subprocess.run, ["umount", "-l", disk], check=True)
            self.addCleanup(self.cut_power, member)
            member.host.heal()
        Cluster(self.members).boot()
        first = self.members[0]
        first.load(os.environ["SHOAL_TEST_IMAGE"])
        spec = {
            "name": "db", "image": "test/busybox:1", "command": ["sh", "-c", WRITER], "restart": "always",
            "health": {"test": ["CMD", "true"], "interval_ms": 1000, "timeout_ms": 4000, "retries": 1},
            "mounts": [{"type": "bind", "source": str(self.acks), "target": "/acks"},
                       *({"type": "volume", "source": one, "target": f"/{one}"} for one in ("data", "log"))],
            "on_volume_node_loss": on_loss, "standby": {"copies": 1, "every_ms": 300_000, **standby}}
        status, answer = first.agent.api("PUT", "/v1/jobs/db", spec)
        self.assertEqual(status, 200, answer)
        self.wait(lambda: all(ready_standbys(one.agent) for one in self.members), "the standby is ready")
        by_name = {one.name: one for one in self.members}
        self.holder, self.standby = by_name[volume(first.agent)["node"]], by_name[ready_standbys(first.agent)[0]]
        self.wait(lambda: Cluster(self.members).healthy(self.holder, job="db"), "the replica is healthy")

    def wait(self, condition, what):
        until(condition, what, *(one.agent for one in self.members))

    def freezers(self, member):
        cgroups = pathlib.Path("/sys/fs/cgroup")
        return [*cgroups.glob(f"freezer/shoal/{member.name_space}/*/freezer.state"),
                *cgroups.glob(f"shoal/{member.name_space}/*/cgroup.freeze")]

    def cut_power(self, member):
        member.host.cut()
        member.kill_tree()
        for freezer in self.freezers(member):
            with contextlib.suppress(OSError):
                freezer.write_text("THAWED" if freezer.name == "freezer.state" else "0")

    def is_frozen(self):
        return any(one.read_text().strip() in ("FROZEN", "1") for one in self.freezers(self.holder))

    def data(self, member):
        return volume_root(member.agent) / "data/0"

    def writes_on(self, member):
        self.wait(lambda: rows(self.data(member)), f"{member.name} has rows")
        before = len(rows(self.data(member)))
        self.wait(lambda: len(rows(self.data(member))) > before, f"the replica writes on {member.name}")

    def sync(self):
        """Makes a round, checks that the copy is of one instant, and returns its rows."""
        acknowledged = rows(self.acks)
        self.holder.shoal("volume", "sync", "data")
        copy, = copy_directories(self.standby.agent)
        data, log = rows(copy / "volumes/data.0"), rows(copy / "volumes/log.0")
        self.assertTrue(data in (log, log[:-1]), (len(data), len(log)))
        self.assertEqual(set(acknowledged) - set(data), set())
        return data

    def stop_sender_in_pause(self):
        """Returns the process ID of a sender that is stopped while the container is frozen."""
        (self.data(self.holder) / "slow").write_bytes(b"x" * (30 << 20))
        end = time.monotonic() + DEADLINE
        while time.monotonic() < end:
            if not copiers(self.holder.agent):
                self.holder.agent.api("POST", "/v1/volumes/data.0/sync", {})
            for pid in copiers(self.holder.agent):
                with contextlib.suppress(ProcessLookupError, FileNotFoundError):
                    while not self.is_frozen():
                        os.kill(pid, 0)
                    os.kill(pid, signal.SIGSTOP)
                    while pathlib.Path(f"/proc/{pid}/stat").read_text().split()[2] != "T":
                        os.sched_yield()
                    if self.is_frozen():
                        return pid
                    os.kill(pid, signal.SIGCONT)
        self.fail("no round has paused the container")
