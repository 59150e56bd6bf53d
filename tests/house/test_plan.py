"""Which deep part the gate runs for a change."""
import os
import re
import unittest

from checkout import ROOT, Checkout

ON_REQUEST = {"tidy", "consul", "docker", "compose", "openapi", "s3", "java", "hadoop", "monitoring", "arm64"}


class Plan(Checkout):
    def setUp(self):
        super().setUp()
        self.skip_tool_checks()
        self.replace("trace_change() { printf 'all\\tall\\trun\\tof this test'; }")
        self.land()

    def plan(self, **more):
        """stage -> (action, remark)"""
        rows = [line.split(None, 2) + [""] for line in self.dev("ci", "plan", **more).splitlines()[1:] if line]
        return {row[0]: (row[1], row[2]) for row in rows}

    def part(self):
        return self.plan()["deep"][1].split()[1].rstrip(",")

    def parts_in(self, landings):
        """The parts that the gate chooses for today's change, by the first counters."""
        met = set()
        base = self.git("rev-parse", "HEAD")
        for counter in range(landings):
            self.write(".ci/landing", f"commit {base}\ncounter {counter}\n")
            met.add(self.part())
        return met

    def rotating_parts(self):
        return set(self.dev("test", "deep", "none", code=2).partition("there are: ")[2].split()) - ON_REQUEST

    def test_the_deep_part_changes_with_a_landing_and_not_with_further_commits(self):
        part = self.part()
        for _ in range(5):
            self.commit()
            self.assertEqual(self.part(), part)
        self.assertIn("already recorded", self.dev("landed", "HEAD~6"))
        self.assertEqual(self.part(), part)
        self.dev("landed")
        self.assertNotEqual(self.part(), part)

    def test_every_deep_part_has_its_turn_if_none_covers_the_change(self):
        self.write("cli/install/README.md", "changed\n")
        parts = self.rotating_parts()
        self.assertEqual(self.parts_in(len(parts)), parts)

    def test_a_change_gets_the_part_that_covers_it(self):
        self.write("tests/install/cases.py", "changed\n")
        self.assertEqual(self.parts_in(3), {"install"})

    def test_the_three_parts_that_cover_most_of_a_change_take_turns_with_those_that_tie(self):
        for folder, count in (("soak", 4), ("install", 3), ("chaos", 2), ("guarantees", 2), ("host", 1)):
            for number in range(count):
                self.write(f"tests/{folder}/{number}.py", "changed\n")
        self.assertEqual(self.parts_in(6), {"soak", "install", "simulator", "chaos", "features"})

    def test_every_part_names_paths_that_exist(self):
        with open(os.path.join(ROOT, "scripts/dev/deep_paths"), encoding="utf-8") as table:
            rows = [line.split() for line in table if not line.startswith("#")]
        self.assertEqual({row[0] for row in rows}, self.rotating_parts())
        files = self.command("find", ROOT, "(", "-name", ".git", "-o", "-path", ROOT + "/build", ")", "-prune", "-o",
                             "-printf", "%P\n")
        unmatched = [path for row in rows for path in row[1:]
                     if not re.search("^" + path.replace("*", ".*"), files, re.MULTILINE)]
        self.assertEqual(unmatched, [], "correct scripts/dev/deep_paths")


if __name__ == "__main__":
    unittest.main()
