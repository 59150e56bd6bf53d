"""The runner of the released tests fails for everything that its list of exceptions does not cover."""
import os
import re
import runpy
import shutil
import sys
import unittest

from checkout import ROOT, Checkout

TESTS = """
import os, unittest

class Greeting(unittest.TestCase):
    def test_words(self):
        self.assertEqual(os.environ["WORDS"], "hello")
        self.assertEqual(os.environ["CODE"], "0")

    def test_other(self):
        self.assertEqual(os.environ["OTHER"], "same")

    def test_race(self):
        if os.environ["RACE"] and not os.path.exists("attempted"):
            os.mkdir("attempted")
            self.fail()

if __name__ == "__main__":
    unittest.main(verbosity=2)
"""
WORDS = "test_greeting.Greeting.test_words"
REWORDED = [WORDS, "hello", "welcome"]


class Released(Checkout):
    def setUp(self):
        super().setUp()
        self.write("tests/process/test_greeting.py", TESTS)
        self.commit()
        self.write("tests/process/releases.py", f"COMMITS = {{'1.0': '{self.git('rev-parse', 'HEAD')}'}}\n")
        self.write("tests/process/test_greeting.py", "raise SystemExit('this is not the released test')\n")
        self.commit()

    def check(self, code, *cases, kind="text", **changed):
        """`changed`: how today's program differs from the release."""
        entry = f"[[exception]]\nkind = '{kind}'\nreason = 'Why.'\nreleases = ['1.0']\ncases = {list(cases)}\n"
        self.write("tests/fixtures/released/exceptions.toml", entry if cases else "")
        return self.command(sys.executable, "-B", "scripts/dev/released/run.py", "1.0", code=code,
                            **{"WORDS": "hello", "CODE": "0", "OTHER": "same", "RACE": "", **changed})

    def test_an_unlisted_failure_fails(self):
        self.assertIn("3 cases unchanged, 0 amended, 0 left out", self.check(0))
        self.assertIn("test_greeting failed: Greeting.test_words", self.check(1, WORDS="welcome"))
        self.assertIn("failed: Greeting.test_other", self.check(1, REWORDED, WORDS="welcome", OTHER="changed"))

    def test_an_amended_case_keeps_its_other_assertions(self):
        self.assertIn("2 cases unchanged, 1 amended, 0 left out", self.check(0, REWORDED, WORDS="welcome"))
        self.assertIn(f"{WORDS} failed", self.check(1, REWORDED, WORDS="welcome", CODE="1"))

    def test_a_whole_case_can_be_left_out(self):
        self.assertIn("0 amended, 1 left out", self.check(0, [WORDS], CODE="1"))

    def test_a_case_with_a_race_may_pass_unchanged(self):
        self.assertIn("1 amended, 0 left out", self.check(0, [WORDS, "import os", "import os, sys"], kind="race"))

    def test_an_exception_that_is_not_needed_fails(self):
        self.assertIn(f"{WORDS} passes unchanged", self.check(1, [WORDS]))
        for name in (WORDS + "_gone", "test_gone.Greeting.test_words"):
            self.assertIn(f"{name} names no test", self.check(1, [name]))
        self.assertIn("'absent', which is not in", self.check(1, REWORDED, [WORDS, "absent", ""], WORDS="welcome"))

    def test_a_malformed_exception_is_refused(self):
        self.assertIn("the kind must be one of", self.check(2, REWORDED, kind="inconvenient"))
        self.assertIn("is neither", self.check(2, [WORDS, "hello"]))

    def test_a_case_that_passes_at_the_second_attempt_is_named(self):
        self.assertIn("only at the second attempt: Greeting.test_race", self.check(0, RACE="yes"))

    def test_a_tree_without_the_history_fails(self):
        shallow = os.path.join(self.root, "shallow")
        self.git("clone", "-q", "--depth=1", "file://" + self.tree, shallow)
        self.tree = shallow
        self.assertIn("git fetch --unshallow", self.check(2))
        shutil.rmtree(os.path.join(shallow, ".git"))
        self.assertIn("Use a full clone", self.check(2))

    def test_every_release_has_a_deep_part(self):
        releases = runpy.run_path(os.path.join(ROOT, "tests/process/releases.py"))["COMMITS"]
        script = self.command("cat", "scripts/dev/deep.sh")
        parts = dict(re.findall(r"^deep_(released\d+)\(\) \{ released_tests (\S+); \}$", script, re.MULTILINE))
        self.assertEqual(list(parts.values()), list(releases))
        self.assertLessEqual(set(parts), set(self.dev("test", "deep", "none", code=2).split()))


if __name__ == "__main__":
    unittest.main()
