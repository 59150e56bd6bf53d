"""The timeline of real agents, and `shoal events --cluster`."""
import glob
import os

from harness import ProcessTest, main, until


class Timeline(ProcessTest):
    def timeline(self, node, *words):
        ran = node.cli("events", "--cluster", "-o", "json", *words)
        self.assertEqual(ran.code, 0, ran)
        return ran.json()

    def events(self, node):
        return [(event["code"], event["subject"]) for event in self.timeline(node)["events"]]

    def gaps(self, node):
        return [(gap["node"], gap["code"]) for gap in self.timeline(node)["missing"]]

    def test_events_appear_once_and_outlast_their_node_a_reboot_and_a_torn_line(self):
        a, b = self.cluster("a", "b")
        self.apply(b, name="shop/web", image="fake/exit:3", command=["swordfish"], constraints=["node.name == b"])
        self.apply(b, name="blog/web", image="x", constraints=["node.name == a"])
        until(lambda: any(event["code"] == "replica-crashed" for event in a.api("GET", "/v1/timeline")[1]["events"]),
              "a has recorded the crash on b", a)
        self.assertEqual(self.events(a).count(("release-started", "shop")), 1)
        token = a.cli("access", "add", "blog", "--role", "deploy", "--project", "blog").out.strip()

        b.kill()
        until(lambda: ("node-failed", "b") in self.events(a), "the failure is recorded", a)
        self.assertEqual(self.gaps(a), [("b", "absent")])
        ran = a.cli("events", "--cluster", "--since", "12h")
        self.assertEqual(ran.code, 0, ran)
        self.assertIn("shop/web.0 has crashed on b with exit code 3", ran.out)
        self.assertIn("the records of node b are missing", ran.err)
        self.assertEqual(self.timeline(a, "--since", "2099-01-01T00:00:00Z")["events"], [])
        status, answer = a.api("GET", "/v1/timeline?nodes=all", headers={"Authorization": "Bearer " + token})
        self.assertEqual((status, {event["subject"] for event in answer["events"]}), (200, {"blog", "b"}))

        b.start()
        self.all_see([a], b, "alive")
        self.assertEqual([code for code, subject in self.events(a) if subject == "b"], ["node-failed", "node-returned"])

        before = {(event["code"], event["subject"]) for event in a.api("GET", "/v1/timeline")[1]["events"]}
        b.kill()
        a.kill()
        paths = glob.glob(f"{a.data}/timeline/*.jsonl")
        self.assertTrue(paths)
        for path in paths:
            with open(path, "r+", encoding="ascii") as file:
                self.assertNotIn("swordfish", file.read())
                file.write('{"time":"2099-01-01T00:00:00.000Z","code":"to')
        a.start()
        self.assertLessEqual(before | {("node-returned", "a")}, set(self.events(a)))

    def test_bad_requests_are_refused_and_a_reset_deletes_the_timeline(self):
        a = self.node("a").start("--init")
        for words in (["--since", "1h"], ["-f", "--since", "1h"], ["--cluster", "-f"], ["--cluster", "--watch"],
                      ["--cluster", "--node", "a"], ["--cluster", "--since", "soon"], ["--cluster", "--since", "12"]):
            self.assertEqual(a.cli("events", *words).code, 2, words)
        for query in ("since=soon", "since=-1", "nodes=a"):
            self.assertEqual(a.api("GET", f"/v1/timeline?{query}")[0], 400, query)
        self.assertEqual(a.terminate(), 0)
        self.assertEqual(self.events(a.start()), [("node-returned", "a")])
        self.assertEqual(a.cli("reset", "-y").code, 0)
        self.assertNotIn("timeline", os.listdir(a.data))


if __name__ == "__main__":
    main()
