"""Values are watched, changed as they were read, and given back as they were."""
import os
import subprocess

from harness import SHOAL, ProcessTest, main, until


class Values(ProcessTest):
    def test_a_value_is_changed_as_it_was_read(self):
        a = self.node("a").start()
        self.assertEqual(a.cli("init").code, 0)
        self.assertEqual(a.cli("kv", "put", "x", "1", "--if-version", "0").code, 0)
        self.assertEqual(a.cli("kv", "put", "x", "2", "--if-version", "1").code, 0)
        ran = a.cli("kv", "put", "x", "3", "--if-version", "1")
        self.assertEqual(ran.code, 6, ran)
        self.assertIn("'x' is at generation 2, not 1", ran.err)
        self.assertEqual(a.cli("kv", "get", "x").out, "2")

    def test_a_value_is_given_back_as_it_was(self):
        a, b = self.joined(self.node("a"), self.node("b"))
        for text in ("one", "two", "three", "x" * 60_000, "five"):
            self.assertEqual(a.cli("kv", "put", "x", text).code, 0)
        self.assertEqual(b.cli("kv", "get", "x", "--at-version", "2").out, "two")
        self.shows(b, ("kv", "history", "x"), "GENERATION AUTHOR AGE SIZE VALUE", "1 a", "one", "5 a")
        a.kill()
        a.start()
        until(lambda: a.cli("kv", "get", "x", "--at-version", "4").out == "x" * 60_000, "also after a crash", a)
        ran = a.cli("kv", "get", "x", "--at-version", "9")
        self.assertEqual(ran.code, 1, ran)
        self.assertIn("generation 9 is not in its history", ran.err)
        self.assertEqual(a.cli("kv", "rm", "x").code, 0)
        _, past = a.api("GET", "/v1/history/x")
        self.assertTrue(past[0]["deleted"])
        self.assertFalse([one for one in past if "value" in one], "nothing of a deleted value is kept")

    def test_a_watch_reports_what_was_deleted_while_its_agent_was_stopped(self):
        a, b = self.cluster("a", "b")
        for key in ("z/a", "z/b"):
            self.assertEqual(a.cli("kv", "put", key, "1").code, 0)
        with open(self.root + "/watched", "w+", encoding="utf-8") as out:
            watch = subprocess.Popen([SHOAL, "kv", "watch", "z/"], stdout=out, stderr=subprocess.DEVNULL,
                                     env=dict(os.environ, SHOAL_ADDR="unix://" + b.socket))
        self.addCleanup(watch.wait)
        self.addCleanup(watch.kill)

        def shown():
            with open(out.name, encoding="utf-8") as file:
                return set(file.read().splitlines())
        until(lambda: "z/b = 1" in shown(), "the watch has begun", b)
        b.terminate()
        self.assertEqual(a.cli("kv", "rm", "-y", "z/b").code, 0)
        self.assertEqual(a.cli("kv", "put", "z/a", "11").code, 0)
        b.start()
        until(lambda: {"z/a = 11", "z/b was deleted"} <= shown(), "both changes are shown", b)

    def test_if_absent_takes_every_spelling_of_a_boolean(self):
        a = self.node("a").start("--init", env={"SHOAL_ALLOW_PRIVILEGED": "Yes"})
        self.assertTrue(a.api("GET", "/v1/nodes")[1][0]["privileged"])
        for spelling, status in (("1", 200), ("true", 409), ("maybe", 400), ("false", 200)):
            self.assertEqual(a.api("PUT", f"/v1/kv/x?if_absent={spelling}", {"value": spelling})[0], status, spelling)

    def test_values_are_watched(self):
        a, b = self.cluster("a", "b")
        self.assertEqual(a.cli("kv", "put", "app/a", "1").code, 0)
        status, first = b.api("GET", "/v1/watch?prefix=kv/app/")
        self.assertEqual((status, first["reset"]), (200, True))
        self.assertEqual(a.cli("kv", "put", "app/b", "2").code, 0)
        self.assertEqual(a.cli("kv", "put", "other", "3").code, 0)
        until(lambda: b.api("GET", f"/v1/watch?prefix=kv/app/&since={first['next']}&wait_ms=20000")[1]["changed"] ==
              ["kv/app/b"], "only what is below the prefix", b)
        # The number of one node says nothing to another.
        self.assertTrue(a.api("GET", f"/v1/watch?prefix=kv/app/&since={first['next']}&wait_ms=20000")[1]["reset"])


if __name__ == "__main__":
    main()
