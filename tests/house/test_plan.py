"""Which stages and which deep part the gate runs for a change."""
import os
import re
import shutil
import unittest

from checkout import ROOT, Checkout

PURE_STAGES = ["sanitized", "sim", "mutants", "fuzz"]
ON_REQUEST = {"tidy", "consul", "docker", "compose", "openapi", "s3", "java", "hadoop", "monitoring", "arm64"}


class Plan(Checkout):
    def setUp(self):
        super().setUp()
        self.write("store/store.cpp", "// A pure source.\n")
        self.land()

    def plan(self, **more):
        """stage -> (action, remark)"""
        rows = [line.split(None, 2) + [""] for line in self.dev("ci", "plan", **more).splitlines()[1:]]
        return {row[0]: (row[1], row[2]) for row in rows}

    def skipped(self, **more):
        return [stage for stage, (action, _) in self.plan(**more).items() if action == "skip"]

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
        self.assertEqual(self.parts_in(6), {"soak", "install", "simulator", "chaos"})

    def test_every_part_names_paths_that_exist(self):
        with open(os.path.join(ROOT, "scripts/dev/deep_paths"), encoding="utf-8") as table:
            rows = [line.split() for line in table if not line.startswith("#")]
        self.assertEqual({row[0] for row in rows}, self.rotating_parts())
        files = self.command("find", ROOT, "(", "-name", ".git", "-o", "-path", ROOT + "/build", ")", "-prune", "-o",
                             "-printf", "%P\n")
        unmatched = [path for row in rows for path in row[1:]
                     if not re.search("^" + path.replace("*", ".*"), files, re.MULTILINE)]
        self.assertEqual(unmatched, [], "correct scripts/dev/deep_paths")

    def test_stages_are_skipped_if_nothing_that_they_cover_has_changed(self):
        for path in ("docs/reference/api.md", "store/README.md", "cli/deploy/up.cpp", "tests/process/api/test_api.py"):
            self.write(path, "changed\n")
        self.assertEqual(self.skipped(), PURE_STAGES)
        self.assertIn("nothing that it covers has changed since", self.plan()["sim"][1])

    def test_nothing_is_skipped_after_a_change_that_may_concern_them(self):
        for path in ("store/store.cpp", "node/catalog/new.h", "chaos/world.cpp", "tests/support/arbitrary.h",
                     "tests/fuzz/store_rows_fuzz.cpp", "cmake/flags.cmake", "CMakeLists.txt", "trust/new.cpp"):
            with self.subTest(path):
                self.write(path, "changed\n")
                self.assertEqual(self.skipped(), [])
                self.commit()
                self.commit()
                self.assertEqual(self.skipped(), [])
                self.git("reset", "-q", "--hard", "HEAD~2")

    def test_a_source_that_moves_out_of_a_pure_folder_is_a_change_of_it(self):
        os.mkdir(os.path.join(self.tree, "cli"))
        self.git("mv", "store/store.cpp", "cli/store.cpp")
        self.assertEqual(self.skipped(), [])

    def test_without_a_base_every_stage_runs(self):
        self.assertEqual(self.skipped(), PURE_STAGES)
        self.assertEqual(self.skipped(DEV_BASE="none"), [])
        self.write(".ci/landing", f"commit {'1' * 40}\ncounter 1\n")  # As in a shallow clone.
        self.assertEqual(self.skipped(), [])
        shutil.rmtree(os.path.join(self.tree, ".git"))
        self.assertEqual(self.skipped(), [])
        self.assertIn("no base to compare with", self.dev("ci", "plan"))


if __name__ == "__main__":
    unittest.main()
