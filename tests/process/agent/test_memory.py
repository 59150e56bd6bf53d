"""A node that is short of real memory, and a stated OOM score of 0."""
from pathlib import Path

from harness import ProcessTest, main, until

COMPOSE = "name: shop\nservices:\n  web:\n    image: example/web\n"


class Memory(ProcessTest):
    def set_available(self, mib):
        """Replaces the file at once, so that the agent never reads a part of it."""
        draft = Path(self.root, "draft")
        draft.write_text(f"MemTotal:       1024000 kB\nMemAvailable:   {mib * 1024} kB\n")
        draft.replace(Path(self.root, "meminfo"))

    def test_new_work_avoids_a_node_that_is_short_of_memory(self):
        a, b = self.cluster("a", "b")
        self.set_available(50)
        b.terminate()
        b.start(env={"SHOAL_TEST_MEMINFO": f"{self.root}/meminfo"})
        for node in (a, b):
            self.shows(node, ("status",), "node b is short of memory")
        until(lambda: b.api("GET", "/v1/status")[1]["settled"], "b bids", b)
        self.assertRegex(a.cli("node", "ls").out, r"\nb .*short of memory")
        self.assertIn("node b is short of memory", " ".join(b.cli("doctor").out.split()))
        self.assertEqual(a.cli("status").code, 0)

        for name, constraints, node in (("one", [], "a"), ("two", [], "a"), ("three", [], "a"),
                                        ("pinned", ["node.name==b"], "b")):
            self.apply(a, name=name, image=f"example/{name}", constraints=constraints)
            until(lambda: self.healthy_on(a, name), f"{name} runs", a, b)
            self.assertEqual(self.healthy_on(a, name), [node])

        self.set_available(200)
        until(lambda: not any(one["short_of_memory"] for one in a.api("GET", "/v1/nodes")[1]), "it ends", a, b)

    def test_stating_a_score_of_zero_replaces_no_container(self):
        (a,) = self.cluster("a")
        file = Path(self.root, "compose.yaml")

        def up(text):
            file.write_text(text)
            ran = a.cli("up", "-f", str(file))
            self.assertEqual(ran.code, 0, ran)
            return self.job(a, "shop%2Fweb")

        before = up(COMPOSE)
        after = up(COMPOSE + "    oom_score_adj: 0\n")
        self.assertEqual((before["process"], after["process"]), ({}, {"oom_score_adj": 0}))
        self.assertEqual([slot["epoch"] for slot in after["slots"]], [slot["epoch"] for slot in before["slots"]])
        self.assertEqual(up(file.read_text())["generation"], after["generation"])


if __name__ == "__main__":
    main()
