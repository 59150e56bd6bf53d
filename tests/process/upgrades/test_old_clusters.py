"""A cluster that is older than the last release is refused, and both ways of upgrading it keep everything."""
import os
import subprocess
from pathlib import Path

import releases
from copy_fixtures import ready_standbys, volume
from data_files import contents
from harness import AGENT, main, until
from volume_case import VolumeTest

PREINST = Path(__file__).parents[3] / "cmake/package/preinst"
WAYS = ("upgrade every node to 0.5.0 first", "stop the agents on all nodes")


class OldClusters(VolumeTest):
    def old_cluster(self, version, *names, secure=False):
        program = releases.unpack(version, self.root)
        nodes = [self.node(name, program=program) for name in names]
        if secure:
            self.shoal(nodes[0].start(), "init", "--secure")
            nodes[0].terminate()
        self.joined(*nodes)
        for node in nodes:
            until(lambda: all(one["version"] for one in node.api("GET", "/v1/nodes")[1]), "it knows all", *nodes)
        return nodes

    def preinst(self, node):
        """Runs the package's script with the node's program as the installed one."""
        installed = Path(node.dir, "bin/shoal")
        installed.parent.mkdir(exist_ok=True)
        installed.write_text(f'#!/bin/sh\n[ "$1" != agent ] || exec echo "socket: {node.socket}"\n'
                             f'exec {node.program} "$@"\n')
        installed.chmod(0o700)
        return subprocess.run([PREINST, "upgrade"], env={"PATH": f"{installed.parent}:{os.defpath}"},
                              capture_output=True, text=True, check=False)

    def assert_names(self, text, *parts):
        for part in (*parts, *WAYS):
            self.assertIn(part, " ".join(text.split()))

    def assert_refused(self, node, other):
        ran = self.preinst(node)
        self.assertEqual(ran.returncode, 1, ran)
        self.assert_names(ran.stderr, f"node {other.name} runs")
        node.terminate()
        old, node.program = node.program, AGENT
        before = contents(node.data)
        said = self.refuses(node)
        if b"format: 1\n" in before["cluster.yaml"]:
            self.assertEqual(contents(node.data), before)
        self.assert_names(said, "nothing was changed")
        node.program = old
        return said

    def restart(self, node, program):
        node.terminate()
        node.program = program
        node.start()
        self.settle()

    def settle(self):
        for node in self.nodes:
            self.all_see(self.nodes, node, "alive")
            until(lambda: node.api("GET", "/v1/status")[1]["settled"], f"{node.name} bids", *self.nodes)

    def start_database(self):
        """Returns the holder of a database in a cluster of 0.4.0, which also has a standby and a site."""
        a, *_ = self.old_cluster("0.4.0", "a", "b", "c", secure=True)
        self.apply(a, name="web", image="example/web", replicas=3, restart="always")
        holder = self.run_job(a, "db", ["data"], restart="always", standby={"copies": 1, "every_ms": 5000})
        until(lambda: ready_standbys(holder) and len(self.healthy_on(a, "web")) == 3, "all is ready", *self.nodes)
        (self.path(holder, "data") / "file").write_text("rows")
        self.shoal(holder, "volume", "sync", "data")
        return holder

    def placement(self, node):
        """Returns the values that change when a container is restarted, or a replica or a standby is replaced."""
        replicas = sorted((one["job"], one["index"], one["node"], one["epoch"], one["restarts"], one["state"])
                          for one in node.api("GET", "/v1/slots")[1])
        return replicas, [(copy["node"], copy["id"]) for copy in volume(node)["standbys"]]

    def assert_all_is_kept(self, holder, before):
        until(lambda: {one["level"] for one in holder.api("GET", "/v1/nodes")[1]} == {7}, "all are new", *self.nodes)
        with (self.path(holder, "data") / "file").open("a") as file:
            file.write(" and more")
        self.shoal(holder, "volume", "sync", "data")
        self.assertEqual(self.placement(holder), before)
        standby, = (node for node in self.nodes if [node.name] == ready_standbys(holder))
        self.power_off(holder)
        self.all_see([standby], holder, "agent-down")
        self.shoal(standby, "volume", "use", "data", "--node", standby.name, "--force", "-y")
        until(lambda: self.healthy_on(standby, "db") == [standby.name], "the standby takes over", standby)
        self.assertEqual((self.path(standby, "data") / "file").read_text(), "rows and more")

    def test_node_by_node_through_the_last_release(self):
        holder = self.start_database()
        before = self.placement(holder)
        a, b, _ = self.nodes
        self.assertIn("node b runs 0.4.0", self.assert_refused(a, b))
        self.assertEqual(b.api("GET", "/v1/nodes/a")[1]["level"], 5)
        a.start()
        last = releases.unpack("0.5.0", self.root)
        for node in self.nodes:
            self.restart(node, last)
        for node in self.nodes:
            until(lambda: self.preinst(node).returncode == 0, f"{node.name} may be upgraded", *self.nodes)
            self.restart(node, AGENT)
        self.assert_all_is_kept(holder, before)

    def test_directly_after_all_agents_have_stopped(self):
        holder = self.start_database()
        before = self.placement(holder)
        for node in self.nodes:
            node.terminate()
        for node in sorted(self.nodes, key=lambda one: one is not holder):
            self.assertEqual(self.preinst(node).returncode, 0)
            node.program = AGENT
            node.start()
        self.settle()
        self.assert_all_is_kept(holder, before)

    def test_a_directory_of_format_1_is_not_migrated_beside_a_running_member(self):
        a, b = self.old_cluster("0.2.0", "a", "b")
        self.assertIn(f"node {b.address} runs 0.2.0 or older", self.assert_refused(a, b))
        b.terminate()
        for node in (a, b):
            node.program = AGENT
            node.start()
        self.settle()

    def test_a_member_that_is_absent_or_was_upgraded_meanwhile_prevents_nothing(self):
        a, b, c = self.old_cluster("0.4.0", "a", "b", "c")
        c.kill()
        a.terminate()
        self.all_see([b], c, "agent-down")
        self.all_see([b], a, "agent-down")
        self.assertEqual(self.preinst(b).returncode, 0)
        b.terminate()
        b.program, a.program = releases.unpack("0.5.0", self.root), AGENT
        b.start()
        self.all_see([b], a.start(), "alive")

    def test_a_new_node_does_not_join(self):
        for version, secure in (("0.2.0", False), ("0.4.0", False), ("0.4.0", True)):
            with self.subTest(version=version, secure=secure):
                seed, = self.old_cluster(version, f"seed-{version[2]}-{int(secure)}", secure=secure)
                new = self.node("new-" + seed.name).start()
                token = self.token_of(seed).encode()
                ran = new.cli("join", seed.address, "--token-file", "-", stdin=token)
                self.assertEqual(ran.code, 6, ran)
                self.assert_names(ran.err, "runs " + version, "this node has not joined")
                self.assertEqual(new.api("GET", "/v1/status")[1]["state"], "idle")
                self.assertEqual(list(seed.standings()), [seed.name])
                seed.terminate()
                seed.program = AGENT
                ran = new.cli("join", seed.start().address, "--token-file", "-", stdin=token)
                self.assertEqual(ran.code, 0, ran)


if __name__ == "__main__":
    main()
