"""Entering and leaving a cluster, killed half way: the next start finishes it or undoes it, and needs no help."""
import http.client
import os
import threading

from harness import ProcessTest, main, until


class CutShort(ProcessTest):
    def kill_when(self, node, condition, path, body):
        """Asks, and kills the agent as soon as the condition is true."""
        def ask():
            try:
                node.api("POST", path, body)
            except (OSError, http.client.HTTPException):
                pass

        asking = threading.Thread(target=ask)
        asking.start()
        while not condition() and asking.is_alive():
            pass
        node.kill()
        asking.join()

    def half_entered(self, path, body):
        """An agent that was killed after its journal was made and before it was in a cluster."""
        for attempt in range(50):
            node = self.node(f"n{attempt}").start()
            db = os.path.join(node.data, "state", "db")
            self.kill_when(node, lambda: os.path.exists(os.path.join(db, "CURRENT")), path, body)
            if os.path.exists(db) and not os.path.exists(os.path.join(node.data, "cluster.yaml")):
                return node
        raise AssertionError("it was never killed in between")

    def test_an_init_cut_short_is_undone(self):
        a = self.half_entered("/v1/init", {}).start()
        self.assertEqual(a.api("GET", "/v1/status")[1]["state"], "idle")
        self.assertIn("so it is not in one", a.read_log())
        ran = a.cli("init")
        self.assertEqual(ran.code, 0, ran)
        self.assertEqual(a.api("PUT", "/v1/kv/k", {"value": "v"})[0], 200)
        a.kill()
        a.start()
        self.assertEqual(a.api("GET", "/v1/kv/k")[1]["value"], "v")

    def test_a_join_cut_short_is_undone_and_may_lead_elsewhere(self):
        first, second = self.node("first").start(), self.node("second").start()
        for founder in (first, second):
            self.assertEqual(founder.cli("init").code, 0)
        a = self.half_entered("/v1/join", {"seeds": [first.address], "token": self.token_of(first)}).start()
        ran = a.cli("join", second.address, "--token-file", "-", stdin=self.token_of(second).encode())
        self.assertEqual(ran.code, 0, ran)
        self.all_see([a, second], a, "alive")

    def test_a_node_killed_while_it_leaves_goes_on_leaving(self):
        a, b, c = self.cluster("a", "b", "c")
        self.apply(a, name="web", image="fake/stubborn", replicas=3, stop_grace_ms=2000)
        until(lambda: len(self.healthy_on(a, "web")) == 3, "all replicas run", a, b, c)
        self.assertEqual(b.api("POST", "/v1/leave", {"deadline_ms": 20_000})[0], 202)
        b.kill()
        b.start(wait=False)
        self.assertEqual(b.process.wait(60), 0, b.read_log())
        self.assertIn("it continues to leave", b.read_log())
        self.all_see([a, c], b, "left")
        until(lambda: len(self.healthy_on(a, "web")) == 3, "others run what it ran", a, c)
        b.kill()
        b.start()
        self.assertEqual(b.api("GET", "/v1/status")[1]["state"], "idle")
        self.assertEqual(b.cli("init").code, 0)

    def test_a_reset_cut_short_is_finished(self):
        for attempt in range(50):
            a = self.node(f"n{attempt}").start()
            self.assertEqual(a.cli("init").code, 0)
            cluster = os.path.join(a.data, "cluster.yaml")
            self.kill_when(a, lambda: not os.path.exists(cluster), "/v1/reset", {})
            if os.path.exists(os.path.join(a.data, "state", "db")) and not os.path.exists(cluster):
                break
        else:
            raise AssertionError("it was never killed in between")
        a.start()
        self.assertFalse(os.path.exists(os.path.join(a.data, "state")))
        ran = a.cli("init")
        self.assertEqual(ran.code, 0, ran)


if __name__ == "__main__":
    main()
