"""Losing members as people see it: node ls, inspect, events, status and reachability."""
import glob
import os
import signal
import socket

from harness import ProcessTest, main, until


class Members(ProcessTest):
    def events(self, node, subject):
        return [e["text"] for e in node.cli("events", "-o", "json").json()["events"]
                if e["kind"] == "member" and e["subject"] == subject]

    def row(self, node, name):
        """The line of `node ls` about one node."""
        lines = node.cli("node", "ls").out.splitlines()
        return next(line for line in lines if line.split()[0].rstrip("*") == name)

    def all_reached(self, node, links):
        until(lambda: node.cli("node", "reachability").out == f"all {links} links work in both directions\n",
              f"{node.name} finds all links well", *self.nodes)

    def test_a_killed_agent_is_told_once_with_the_reason_and_again_when_it_is_back(self):
        a, b, c = self.cluster("a", "b", "c")
        self.assertEqual(self.events(a, "b")[0], f"b has joined, at {b.address}")
        self.assertEqual(self.events(c, "a")[0], f"a is a member, at {a.address}")
        self.assertIn("a* ", self.row(a, "a"))
        until(lambda: "ms " in self.row(a, "b"), "a round trip is measured", a, b)
        b.kill()
        self.all_see([a, c], b, "agent-down")
        self.assertIn("agent-down ", self.row(a, "b"))
        self.assertIn("refuse", a.cli("node", "inspect", "b").out)
        self.assertIn("1 agent-down (b ", a.cli("status").out)
        down = [text for text in self.events(a, "b") if text.startswith("b is agent-down: ")]
        self.assertEqual(len(down), 1, self.events(a, "b"))
        b.start()
        self.all_see([a, c], b, "alive")
        told = self.events(a, "b")
        self.assertIn("b is alive again", told[told.index(down[0]):])

    def test_an_agent_that_is_still_starting_refuses_connections(self):
        """Peers would take a port that accepts connections and does not respond for a dead host."""
        a, = self.cluster("a")
        a.terminate()
        pipe = os.path.join(self.root, "recording")
        os.mkfifo(pipe)  # The agent blocks when it opens the pipe, after its database.
        a.start("--record", pipe, wait=False)
        until(lambda: any(os.readlink(path).endswith("/db/LOCK") for path in glob.glob(f"/proc/{a.process.pid}/fd/*")),
              "it has opened its database", a)
        with self.assertRaises(ConnectionRefusedError):
            socket.create_connection(("127.0.0.1", a.port)).close()

    def test_a_frozen_agent_is_named_with_who_reaches_it(self):
        self.without_stall_grace()
        a, b, _ = self.cluster("a", "b", "c")
        self.all_reached(a, 3)
        b.signal(signal.SIGSTOP)
        until(lambda: a.standings()["b"] in ("dead", "unreachable"), "b is gone", a)
        ran = a.cli("node", "reachability")
        self.assertEqual(ran.code, 1, ran)
        self.assertIn("b cannot be queried: it is ", ran.out)
        self.assertIn("no response to ", a.cli("node", "inspect", "b").out)
        b.signal(signal.SIGCONT)
        self.all_see(self.nodes, b, "alive")
        self.all_reached(a, 3)

    def test_a_node_given_up_has_left_until_it_comes_back_above(self):
        a, b, c = self.cluster("a", "b", "c")
        refused = a.cli("node", "forget", "b", "-y")
        self.assertEqual(refused.code, 6, refused)
        self.assertIn("shoal leave", refused.err)
        b.kill()
        self.all_see([a, c], b, "agent-down")
        ran = a.cli("node", "forget", "b", "-y")
        self.assertEqual(ran.code, 0, ran)
        until(lambda: "left" in c.standings().values() and "b" not in c.standings(),
              "the other hears of it, and what b had said of itself is gone", a, c)
        self.readmit(b.start(), a)
        self.all_see(self.nodes, b, "alive")


if __name__ == "__main__":
    main()
