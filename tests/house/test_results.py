"""`./dev test` counts the cases of real test programs, and fails if any of them does."""
import sys
import unittest

from checkout import Checkout

CASES = """import os, unittest
class Cases(unittest.TestCase):
    def test_good(self): pass
    @unittest.skip("why")
    def test_skipped(self): pass
    def test_planted(self):
        for number in range(3):
            with self.subTest(number): self.assertFalse(os.environ["PLANTED"])
unittest.main()
"""
UNITS = """echo '[==========] 40 tests from 3 test suites ran.'
[ "$PLANTED" ] || exec echo '[  PASSED  ] 40 tests.'
printf '[  FAILED  ] %s\\n' 'A.B (0 ms)' 'In/A.C/0, where GetParam() = 1' '2 tests, listed below:' A.B
exit 1
"""
TESTS = f"""add_test(store.unit sh ../../units)
add_test(process.work {sys.executable} ../../cases.py)
add_test(house.crash sh -c "test -z \\"$PLANTED\\"")
add_test(sim.seeds printf "seed 1: ok\\\\nseed 2: ok\\\\n")
add_test(house.lint false)
set_tests_properties(store.unit PROPERTIES LABELS unit)
set_tests_properties(house.crash PROPERTIES LABELS house)
set_tests_properties(house.lint PROPERTIES LABELS gate)
set_tests_properties(process.work sim.seeds PROPERTIES LABELS quick)
"""


class Results(Checkout):
    def closing_lines(self, planted, code):
        self.replace("need() { :; }; compile() { :; }")
        for path, text in (("cases.py", CASES), ("units", UNITS), ("build/dev/CTestTestfile.cmake", TESTS),
                           (".ci/test-seconds", "30 process.work\n")):
            self.write(path, text)
        lines = self.dev("test", PLANTED=planted, code=code).splitlines()
        self.assertIn("./dev ci adds", lines[-1])
        return [" ".join(line.split()) for line in lines[-6:-1]]

    def test_a_good_run(self):
        self.assertEqual(self.closing_lines("", 0), [
            "unit tests: 40 passed, 0 failed", "house tests: 0 passed, 0 failed", "simulator seeds: 2 passed, 0 failed",
            "process tests: 2 passed, 0 failed, 1 skipped", "total: 44 passed, 0 failed, 1 skipped"])

    def test_a_case_that_fails_counts_once_and_so_does_a_crash(self):
        self.assertEqual(self.closing_lines("yes", 1), [
            "unit tests: 38 passed, 2 failed", "house tests: 0 passed, 1 failed", "simulator seeds: 2 passed, 0 failed",
            "process tests: 1 passed, 1 failed, 1 skipped", "total: 41 passed, 4 failed, 1 skipped"])

    def test_the_gate_ends_with_the_failed_cases(self):
        self.skip_tool_checks()
        self.replace("become_root() { :; }; need() { :; }; ci_stages=(ctest)\n"
                     "stage_ctest() { run_and_record release 1; }")
        for path, text in (("cases.py", CASES), ("units", UNITS), ("build/release/CTestTestfile.cmake", TESTS),
                           (".ci/test-seconds", "")):
            self.write(path, text)
        end = self.dev("ci", PLANTED="yes", code=1).partition("The following tests FAILED")[2]
        self.assertRegex(end,
                         r"== process.work has failed\nFAIL: test_planted (.*\n)+AssertionError: 'yes' is not false")
        self.assertRegex(end, r"== store.unit has failed\n.* 40 tests")
        self.assertNotIn("sim.seeds", end)

    def test_the_recorded_times_order_the_first_run(self):
        self.closing_lines("", 0)
        self.assertIn("process.work 2 ", self.command("cat", "build/dev/Testing/Temporary/CTestCostData.txt"))


if __name__ == "__main__":
    unittest.main()
