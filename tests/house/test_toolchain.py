"""`./dev` names the tools that are missing or too old before it builds anything, and finds a versioned Python."""
import os
import sys
import unittest

from checkout import Checkout

OLD_PYTHON = '[ "$1" = --version ] && echo Python 3.11.2'


class Toolchain(Checkout):
    def setUp(self):
        super().setUp()
        self.replace("need() { touch began; }; build() { need; python3 -c 'import sys; print(sys.version)'; }")

    def refusal(self, **programs):
        output = self.dev("build", PATH=self.programs(**programs), CMAKE_VERSION="3.25.1", code=1)
        self.assertFalse(os.path.exists(os.path.join(self.tree, "began")))
        return output

    def test_every_old_tool_is_named_with_its_path_and_both_versions(self):
        output = self.refusal(cmake="", node="echo v20.19.1", python3=OLD_PYTHON,
                              **{"g++": "echo 12.2.0", "python3.15": "exit 127"})
        for wanted, program, found in (("GCC 16", "g++", "12.2.0"), ("CMake 4.4", "cmake", "3.25.1"),
                                       ("Python 3.15", "python3", "3.11.2"), ("Node.js 26", "node", "20.19.1")):
            self.assertIn(f"this needs {wanted} or later, and {self.tree}/bin/{program} is version {found}.", output)
        self.assertIn("scripts/install-toolchain", output)

    def test_a_tool_that_does_not_start_is_named_alone(self):
        output = self.refusal(node="exit 127")
        self.assertIn("this needs Node.js 26 or later, and there is no working node in PATH.", output)
        self.assertEqual(output.count("this needs"), 1)

    def test_later_versions_are_compared_as_numbers(self):
        self.dev("build", PATH=self.programs(cmake="", node="echo v100.0.0"), CMAKE_VERSION="4.10.0-rc1")

    def test_python_is_found_under_its_versioned_name(self):
        path = self.programs(python3=OLD_PYTHON, **{"python3.15": f'exec {sys.executable} "$@"'})
        self.assertEqual(self.dev("build", PATH=path), sys.version)

    def test_the_help_needs_no_tool(self):
        self.assertIn("./dev VERB", self.dev("help", PATH=self.programs(node="exit 127")))


class Installation(Checkout):
    def install(self, prefix, micromamba, code):
        return self.command("scripts/install-toolchain", prefix, PATH=self.programs(micromamba=micromamba), code=code)

    def test_a_failed_update_gives_the_reason_and_keeps_the_tools(self):
        self.install("tools", 'mkdir -p "$4/conda-meta" "$4/bin" && echo installed >"$4/bin/cmake"', code=0)
        self.assertIn("no network", self.install("tools", "echo no network; exit 1", code=1))
        self.assertEqual(self.command("cat", "tools/bin/cmake"), "installed")
        self.install("tools", '[ "$1" = install ]', code=0)

    def test_other_programs_in_the_prefix_are_not_replaced(self):
        self.write("tools/bin/node", "mine")
        self.assertIn("tools/bin/node exists already", self.install("tools", "", code=1))
        self.assertEqual(self.command("cat", "tools/bin/node"), "mine")

    def test_an_unusable_prefix_is_refused(self):
        self.assertIn("cannot write to", self.install("dev/tools", "", code=1))
        self.assertIn("colon", self.install("a:b", "", code=1))


if __name__ == "__main__":
    unittest.main()
