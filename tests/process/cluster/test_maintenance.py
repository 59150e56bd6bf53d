"""Cordons, drains, labels, rebalancing and the drain before a shutdown, with real agents."""
import concurrent.futures
import json
import os
import subprocess
from urllib.error import HTTPError
from urllib.request import urlopen

from harness import DEADLINE, ProcessTest, Ran, free_port, main, until

VOLUME = [{"type": "volume", "source": "rows", "target": "/rows"}]


def drain_for_shutdown(node, *flags):
    """Runs what shoal-drain.service runs."""
    environment = {k: v for k, v in os.environ.items() if not k.startswith("SHOAL_")}
    return Ran(subprocess.run(node.command("--drain", *flags), stdin=subprocess.DEVNULL, capture_output=True,
                              env=environment, timeout=DEADLINE, check=False))


class Maintenance(ProcessTest):
    def succeeds(self, node, *words):
        ran = node.cli(*words)
        self.assertEqual(ran.code, 0, ran)
        return ran.out

    def runs_on(self, node, name, *names):
        until(lambda: self.healthy_on(node, name) == list(names), f"{name} runs on {names}", *self.nodes)

    def start_on(self, node, **job):
        """Starts a job of one replica on this node, without constraining it."""
        others = [other.name for other in self.nodes if other is not node]
        for other in others:
            self.succeeds(node, "node", "cordon", other)
        self.apply(node, image="example/web", **job)
        self.runs_on(node, job["name"], node.name)
        for other in others:
            self.succeeds(node, "node", "uncordon", other)

    def replicas(self, node):
        return sorted((slot["job"], slot["index"], slot["node"], slot["epoch"], slot["state"])
                      for slot in node.api("GET", "/v1/slots")[1])

    def test_a_cordon_is_set_while_the_node_is_away_and_a_rebalance_refills_the_node(self):
        a, b = self.cluster("a", "b")
        b.terminate()
        self.all_see([a], b, "agent-down")
        ran = a.cli("node", "cordon", "b")
        self.assertEqual((ran.code, ran.out), (0, "b is cordoned\n"), ran)
        self.assertIn("takes effect when it returns", ran.err)
        b.start()
        until(lambda: a.api("GET", "/v1/nodes/b")[1]["applied"], "b applies the cordon", a, b)
        self.apply(a, name="web", image="example/web", replicas=4)
        self.apply(a, name="logs", image="example/logs", mode="global")
        self.runs_on(a, "web", "a", "a", "a", "a")
        self.runs_on(a, "logs", "a", "b")
        self.shows(a, ("node", "ls"), "cordoned")
        self.shows(a, ("status",), "b is cordoned", "shoal node uncordon b")
        self.shows(a, ("explain", "web"), "maintenance: is cordoned")
        self.shows(a, ("events",), "b is cordoned")
        self.assertEqual(self.succeeds(a, "rebalance", "-y"), "nothing to move\n")

        self.succeeds(a, "node", "undrain", "b")
        plan = "move web.3 from a to b\nmove web.2 from a to b\n"
        self.assertEqual(self.succeeds(a, "rebalance", "--dry-run"), plan)
        self.assertEqual(a.cli("rebalance").code, 2, "it asks first")
        self.assertEqual(self.healthy_on(a, "web"), ["a"] * 4)
        self.assertEqual(self.succeeds(a, "rebalance", "-y"), plan + "web.3 moved to b\nweb.2 moved to b\n")
        self.assertEqual(self.healthy_on(a, "web"), ["a", "a", "b", "b"])
        self.assertEqual(self.succeeds(a, "rebalance", "web", "logs"),
                         "logs stays: it runs on every node\nnothing to move\n")

    def test_a_drain_moves_what_can_move_and_only_a_deadline_stops_the_rest(self):
        port = free_port()
        a, b = self.joined(self.node("a"), self.node("b", flags=["--face", f"prometheus=127.0.0.1:{port}"]))
        self.start_on(b, name="web")
        self.start_on(b, name="db", mounts=VOLUME)
        until(lambda: len(self.replicas(a)) == 2 and self.healthy_on(a, "db") == ["b"], "a knows both", a)
        with urlopen(f"http://127.0.0.1:{port}/v1/ready", timeout=DEADLINE) as answer:
            self.assertEqual(answer.status, 200)
        self.assertEqual(self.succeeds(a, "node", "drain", "b"),
                         "web.0 moved to a\ndb.0 stays: its volume is on b\nb is drained\n")
        self.assertEqual((a.api("GET", "/v1/ready")[0], b.api("GET", "/v1/ready")[0]), (200, 503))
        with self.assertRaisesRegex(HTTPError, "503"):
            urlopen(f"http://127.0.0.1:{port}/v1/ready", timeout=DEADLINE)

        ran = a.cli("node", "drain", "a")
        self.assertEqual(ran.code, 3, ran)
        self.assertIn("web.0 has no place: b is drained", ran.err)
        self.assertEqual(self.healthy_on(a, "web"), ["a"])

        self.assertEqual(self.succeeds(a, "node", "drain", "b", "--deadline", "0"), "db.0 has stopped\nb is drained\n")
        self.shows(a, ("explain", "db"), "b is drained")
        self.shows(a, ("ps", "db"), "b is drained and holds volume rows", "shoal node uncordon b")
        self.assertEqual(self.healthy_on(a, "db"), [])
        self.succeeds(a, "node", "uncordon", "b")
        self.runs_on(a, "db", "b")
        self.runs_on(a, "web", "b")

    def test_a_drain_reports_a_failed_pre_stop_hook(self):
        a, b = self.cluster("a", "b")
        self.succeeds(a, "node", "cordon", "a")
        self.succeeds(a, "run", "-d", "--name", "web", "--restart", "always", "--pre-stop", "false", "example/web")
        self.runs_on(a, "web", "b")
        self.succeeds(a, "node", "uncordon", "a")
        ran = a.cli("node", "drain", "b")
        self.assertEqual(ran.code, 0, ran)
        self.assertRegex(ran.err, "warning: .*has a failed hook on b: pre_stop hook")
        self.assertIs(a.api("GET", "/v1/nodes/b/drain")[1]["finished"], True)
        self.assertIs(a.api("GET", "/v1/nodes/a/drain")[1]["finished"], False)
        self.shows(a, ["audit"], "/v1/nodes/b/drain")

    def test_labels_override_the_configuration_and_survive_a_restart(self):
        a, b = self.joined(self.node("a"), self.node("b", flags=["--label", "gpu=yes", "--label", "disk=hdd"]))
        self.apply(a, name="train", image="x", mode="global", constraints=["node.labels.gpu"])
        self.apply(a, name="web", image="x", constraints=["node.labels.disk == ssd"])
        self.runs_on(a, "train", "b")
        until(lambda: "gpu" in a.api("GET", "/v1/nodes/b")[1]["labels"], "a knows the labels of b", a)
        self.assertEqual(self.succeeds(a, "node", "label", "b", "disk=ssd", "gpu-"),
                         "b is labeled disk=ssd and is no longer labeled gpu\n")
        self.succeeds(a, "node", "label", "b", "gpu-")
        self.runs_on(a, "web", "b")
        until(lambda: [slot["job"] for slot in a.api("GET", "/v1/nodes/b")[1]["slots"]] == ["web"], "train stops", b)
        b.terminate()
        b.start()
        self.assertEqual(b.api("GET", "/v1/nodes/b")[1]["labels"], {"disk": "ssd"})
        for words, code in ((["b", "disk"], 2), (["b", "a=1", "a-"], 1), (["b", "a=" + "x" * 300], 1),
                            (["nobody", "a=1"], 1), (["b", "nope-"], 1), (["b", "a b=c"], 1)):
            self.assertEqual(a.cli("node", "label", *words).code, code, words)
        self.assertEqual(a.api("POST", "/v1/nodes/b/drain", {"deadline": "1m"})[0], 400)
        node = a.api("GET", "/v1/nodes/b")[1]
        self.assertEqual((node["labels"], node["mode"]), ({"disk": "ssd"}, "open"))

    def test_sigterm_moves_nothing_but_a_shutdown_and_a_leave_do(self):
        a, b = self.cluster("a", "b")
        self.start_on(b, name="web")
        self.runs_on(a, "web", "b")
        before = self.replicas(a)
        self.assertEqual(b.terminate(), 0)
        self.all_see([a], b, "agent-down")
        b.start()
        until(lambda: b.api("GET", "/v1/ready")[0] == 200 and self.replicas(b) == before, "b has its replica", b)
        self.assertNotIn("shutting down", a.cli("events").out)

        ran = drain_for_shutdown(b)
        self.assertEqual((ran.code, ran.out), (0, "web.0 moved to a\nb is ready to shut down\n"), ran)
        self.assertEqual(b.api("GET", "/v1/ready")[0], 503)
        self.shows(a, ("node", "ls"), "shutting down")
        b.terminate()
        b.start()
        until(lambda: b.api("GET", "/v1/ready")[0] == 200 and a.api("GET", "/v1/nodes/b")[1]["shutdown"] == "none"
              and a.standings()["b"] == "alive", "the drain ends with the agent", a, b)

        ran = drain_for_shutdown(a, "--drain-on-shutdown", "0")
        self.assertEqual(ran.code, 0, ran)
        self.assertIn("web.0 stays", ran.out)
        self.succeeds(a, "leave", "-y")
        self.assertEqual(a.process.wait(DEADLINE), 0)
        self.assertIn("web.0: stops on a: replaced by a newer replica", a.read_log())
        self.runs_on(b, "web", "b")

    def test_nodes_that_shut_down_together_neither_wait_nor_move_replicas(self):
        # A node that waited for its limit would exceed the deadline of the test.
        nodes = self.joined(*(self.node(name, flags=["--drain-on-shutdown", "1h"]) for name in "abc"))
        self.apply(nodes[0], name="web", image="example/web", replicas=3)
        for node in nodes:
            self.runs_on(node, "web", "a", "b", "c")
        before = self.replicas(nodes[0])
        # The requests are closer together than the starts of three programs on a busy machine.
        for node in nodes:
            self.assertEqual(node.api("POST", "/v1/shutdown/drain", {})[0], 202)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            for ran in pool.map(drain_for_shutdown, nodes):
                self.assertEqual(ran.code, 0, ran)
        for node in nodes:
            node.terminate()
        for node in nodes:
            node.start(wait=False)
        for node in nodes:
            until(lambda: node.api("GET", "/v1/ready")[0] == 200, f"{node.name} is ready", node)
            until(lambda: self.replicas(node) == before, f"{node.name} sees the same replicas", *nodes)
            self.assertNotIn("stops on", node.read_log())

    def test_a_drain_is_not_over_when_the_agent_of_a_lingering_replica_goes_down(self):
        a, b = self.cluster("a", "b")
        self.start_on(b, name="web", linger_ms="1h")
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            drain = pool.submit(a.cli, "node", "drain", "b", "--timeout", "6s")
            self.shows(a, ("ps",), "lingers on b")
            b.terminate()
        self.assertNotEqual(drain.result().code, 0, drain.result())

    def test_the_deadline_of_a_release_does_not_count_a_lingering_replica(self):
        a, = self.cluster("a")

        def up(edition, *flags):
            web = {"image": "example/web", "restart": "always", "command": [edition], "x-shoal": {"linger": "1h"},
                   "deploy": {"replicas": 2, "update_config": {"order": "stop-first", "delay": "0s", "monitor": "0s"}}}
            return a.cli("up", "-y", *flags, "-", stdin=json.dumps({"name": "shop", "services": {"web": web}}).encode())

        self.assertEqual(up("1").code, 0)
        self.assertNotIn("made no progress", up("2", "--deadline", "1s", "--timeout", "4s").err)
        self.shows(a, ("ps",), "lingers for 3600s")


if __name__ == "__main__":
    main()
