"""docs/examples/clustered/postgres.yaml loses no acknowledged row, and recovers without a command.

Run it in a world of its own (scripts/lab). The variables postgres_cuts and postgres_partitions say how often
each role suffers each fault.
"""
import collections
import contextlib
import itertools
import json
import os
import pathlib
import re
import shutil
import statistics
import sys
import tempfile
import time
import unittest
from unittest import mock

import clustered
import kernel
import lab
import real_images
from cluster import Cluster, Failed
from harness import main
from machine import Machine

HERE = pathlib.Path(__file__).resolve().parent
EXAMPLE = HERE.parents[1] / "docs/examples/clustered/postgres.yaml"
DEADLINE = 600  # seconds; it only bounds a failure. A returning primary copies the WAL, which grows with each failover.
LOCK_SECONDS = 20  # the example's ttl
ROLES = ("primary", "replica", "third node")
PASSWORDS = {"DB_PASSWORD": "it's \"a\": #1 $x \\", "PATRONI_PASSWORD": "an'other: \"one\" #2"}

Write = collections.namedtuple("Write", "key began acknowledged")


class Record:
    """The file in which one connection of postgres_writer.py lists its acknowledged writes."""

    def __init__(self):
        self.offset, self.writes = 0, []

    def update(self, path):
        with path.open("rb") as file:
            file.seek(self.offset)
            for line in file:
                if not line.endswith(b"\n"):
                    break
                key, began, acknowledged = line.decode().split()
                self.writes.append(Write(key, float(began), float(acknowledged)))
                self.offset += len(line)
        return self.writes


class Postgres(unittest.TestCase):
    def setUp(self):
        # The disks are files in memory, because each power cut copies them.
        tempfile.tempdir = os.path.join(os.environ["TMPDIR"], "m")
        os.mkdir(tempfile.tempdir)
        kernel.mount_tmpfs(tempfile.tempdir)
        self.files, self.records = pathlib.Path(tempfile.mkdtemp()), pathlib.Path(tempfile.mkdtemp())
        for path in (EXAMPLE, *HERE.glob("postgres_writer.*")):
            shutil.copy(path, self.files)
        self.parsed = collections.defaultdict(Record)
        self.enterContext(mock.patch("disk.SIZE", 4 << 30))  # The example keeps 2 GB of WAL.
        run = os.environ["SHOAL_RUN"]
        self.nodes = [Machine(host, tempfile.tempdir, run) for host in lab.make(run, ("n1", "n2", "n3"))]
        self.third = self.nodes[2]
        self.harmed = set()
        for node in self.nodes:
            node.agent.flags += ["--allow-bind", str(self.records)]
            self.addCleanup(node.cut_power)
            node.containerd.start()
        self.cluster = Cluster(self.nodes)
        self.cluster.boot()
        self.cluster.all_go_by("tunnel")
        self.third.load(real_images.place("postgres"))

    def asked(self):
        return next(node for node in self.nodes if node not in self.harmed)

    def shoal(self, *words, env=None):
        ran = self.asked().agent.cli(*words, env=env, timeout=2 * DEADLINE)
        self.assertEqual(ran.code, 0, ran)
        return ran.out

    def replicas(self, service):
        return self.asked().ask("ps", f"postgres/{service}")

    def in_writer(self, *words):
        return self.asked().agent.cli("exec", "-q", f"postgres/writer@{self.asked().name}", "--", *words)

    def eventually(self, check):
        """Unlike harness.until it polls slowly, because each attempt is work for the servers."""
        end = time.monotonic() + DEADLINE
        while True:
            try:
                return check()
            except (AssertionError, Failed):
                if time.monotonic() > end:
                    raise
            time.sleep(0.5)

    def writes(self, nodes):
        """The acknowledged writes of each connection on those nodes."""
        return [self.parsed[path].update(path) for node in nodes for path in self.records.glob(f"{node.name}.*")]

    def wait_for_writes(self):
        """Every connection on an unharmed node completes a write that it begins from now on."""
        now, nodes = time.monotonic(), set(self.nodes) - self.harmed

        def check():
            working = [writes for writes in self.writes(nodes) if writes and writes[-1].began > now]
            self.assertEqual(len(working), 2 * len(nodes), "connections that write")
        self.eventually(check)

    def downtime(self, nodes, since):
        """The longest time for which any connection on those nodes got no acknowledgement."""
        return max(after.acknowledged - before.acknowledged for writes in self.writes(nodes)
                   for before, after in itertools.pairwise(writes) if after.acknowledged > since)

    def check_rows(self):
        self.wait_for_writes()
        acknowledged = {write.key for writes in self.writes(self.nodes) for write in writes}
        stored = self.in_writer("python3", "/postgres_writer.py", "keys")
        self.assertEqual(stored.code, 0, stored.err)
        self.assertEqual(len(acknowledged - set(stored.out.split())), 0, "acknowledged rows are lost")
        return len(acknowledged)

    def roles(self):
        """The node of each role. It fails unless everything runs and the replica is synchronous."""
        for service, count in (("etcd", 3), ("patroni", 2), ("db", 2)):
            self.assertEqual([replica["state"] for replica in self.replicas(service)], ["healthy"] * count, service)
        names = {f"postgres-patroni-{replica['index']}": replica["node"] for replica in self.replicas("patroni")}
        members = json.loads(self.shoal("exec", "-q", "postgres/patroni.0", "--", "patronictl", "list", "-f", "json"))
        found = {member["Role"]: names[member["Member"]] for member in members if member["State"] == "running"}
        self.assertCountEqual(found, ["Leader", "Sync Standby"], members)
        nodes = {node.name: node for node in self.nodes}
        return dict(zip(ROLES, (nodes[found["Leader"]], nodes[found["Sync Standby"]], self.third)))

    @contextlib.contextmanager
    def step(self, name):
        """Afterwards every role is filled, every connection writes, and every acknowledged row exists."""
        began = time.monotonic()
        try:
            yield
            self.eventually(lambda: self.assertTrue(self.cluster.all_alive()))
            self.node_of = self.eventually(self.roles)
            rows = self.check_rows()
        except Exception:
            logs = [("logs", "--tail", "60", f"postgres/{service}") for service in ("etcd", "patroni", "db", "writer")]
            for words in (("status",), ("ps", "-o", "wide"), *logs):
                print("== shoal", *words, self.asked().agent.cli(*words), file=sys.stderr)
            print(f"{name} failed", file=sys.stderr)
            raise
        print(f"{name}: all {rows} rows exist after {time.monotonic() - began:.0f} s", file=sys.stderr)

    def cut_power(self, node):
        self.harmed.add(node)
        node.cut_power()

    def power_on(self, node):
        node.power_on()
        self.harmed.remove(node)

    def disconnect(self, node):
        """The node's link stays up, and its writers continue."""
        self.harmed.add(node)
        lab.ip("link", "set", node.host.cable, "nomaster")

    def reconnect(self, node):
        lab.ip("link", "set", node.host.cable, "master", f"lab-{os.environ['SHOAL_RUN']}")
        self.harmed.remove(node)

    def start(self):
        packages = re.search(r"--no-install-recommends (.*)", EXAMPLE.read_text())[1].split()
        self.assertCountEqual(packages, clustered.PATRONI.packages, "the tested image differs from the example's")
        with self.step("start"):
            self.shoal("node", "label", self.third.name, "size=small")
            self.shoal("up", "-y", "-f", f"{self.files}/postgres.yaml", "-f", f"{self.files}/postgres_writer.yaml",
                       env={**PASSWORDS, "RECORDS": str(self.records)})
        for service in ("patroni", "db"):
            self.assertCountEqual([replica["node"] for replica in self.replicas(service)], ["n1", "n2"], service)

    def check_access(self):
        """An application needs the password, and reaches neither etcd nor Patroni."""
        refused = self.in_writer("env", "PGPASSWORD=wrong", "python3", "/postgres_writer.py", "keys")
        self.assertIn("password authentication failed", refused.err)
        connect = "import socket, sys; socket.create_connection((sys.argv[1], int(sys.argv[2])), 2)"
        for service, port, reachable in (("db", "5432", True), ("etcd", "2379", False), ("patroni", "8008", False)):
            address = self.shoal("exec", "-q", f"postgres/{service}.0", "--", "hostname", "-i").split()[0]
            self.assertEqual(self.in_writer("python3", "-c", connect, address, port).code == 0, reachable, service)

    def suffer(self, name, node, harm, repair, seconds):
        """The fault lasts that long, and until the others find the node dead and write. Returns their downtime."""
        began = time.monotonic()
        with self.step(name):
            harm(node)
            time.sleep(seconds)
            self.eventually(lambda: self.assertEqual(self.asked().agent.standings()[node.name], "dead"))
            self.check_rows()
            repair(node)
        return self.downtime(set(self.nodes) - {node}, began)

    def lose_the_only_current_server(self):
        """An old primary returns from a partition while its successor is off. It lacks rows, so it must wait."""
        old, successor = self.node_of["primary"], self.node_of["replica"]
        (index,) = [one["index"] for one in self.replicas("patroni") if one["node"] == old.name]
        with self.step("partition of the primary, and power cut of its successor"):
            self.disconnect(old)
            self.wait_for_writes()
            self.cut_power(successor)
            time.sleep(LOCK_SECONDS + 1)  # The fault outlasts the successor's lock.
            self.reconnect(old)
            self.eventually(lambda: self.assertRegex(self.shoal("logs", "--tail", "10", f"postgres/patroni.{index}"),
                                                     "not the healthiest|leader with the lock"))
            self.power_on(successor)

    def test_keeps_every_acknowledged_row(self):
        self.start()
        self.check_access()
        self.lose_the_only_current_server()
        with self.step("restart"):
            self.shoal("restart", "postgres/patroni")
        cuts, partitions = (int(os.environ.get(name, "1")) for name in ("postgres_cuts", "postgres_partitions"))
        faults = (("power cut", cuts, self.cut_power, self.power_on),
                  ("partition", partitions, self.disconnect, self.reconnect))
        downtimes = collections.defaultdict(list)
        for turn, (fault, count, harm, repair), role in itertools.product(range(max(cuts, partitions)), faults, ROLES):
            if turn < count:
                name = f"{fault} of the {role}"
                seconds = 0 if turn % 10 else LOCK_SECONDS + 1  # Some faults outlast every timeout of the servers.
                downtimes[name].append(self.suffer(name, self.node_of[role], harm, repair, seconds))
                print(f"    no writes for {downtimes[name][-1]:.1f} s", file=sys.stderr)
        for name, times in downtimes.items():
            print(f"{name}: median {statistics.median(times):.1f} s ({min(times):.1f} to {max(times):.1f}) "
                  f"of {len(times)}", file=sys.stderr)


if __name__ == "__main__":
    main()
