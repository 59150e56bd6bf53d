"""`./dev lint` finds a violation planted for each of its tools, and only in what changed."""
import os
import shutil
import unittest

from checkout import Checkout

# A project of one folder, which CMake is soon done with.
PROJECT = {
    "CMakeLists.txt": "cmake_minimum_required(VERSION 4.4)\nproject(planted LANGUAGES CXX)\n"
                      "set(CMAKE_CXX_STANDARD 23)\nset(CMAKE_CXX_SCAN_FOR_MODULES OFF)\n"
                      "set(CMAKE_EXPORT_COMPILE_COMMANDS ON)\n"
                      "include_directories(${PROJECT_SOURCE_DIR})\n"
                      "file(GLOB sources CONFIGURE_DEPENDS node/*.cpp)\nadd_library(node STATIC ${sources})\n"
                      "set_source_files_properties(node/bugs.cpp PROPERTIES COMPILE_DEFINITIONS SHOAL_MUTANTS)\n"
                      "add_custom_target(shoal_containerd_api_generated)\n",
    ".clang-format": "DisableFormat: true\n",
    "node/one.h": "#pragma once\ninline int one() { return 1; }\n",
    "node/one.cpp": '#include "node/one.h"\nstatic int same() { return one(); }\nint first() { return same(); }\n',
    # Its helper has the name of another's: the two cannot be read as one.
    "node/two.cpp": "static int same() { return 2; }\nint second() { return same(); }\n",
    # Fits no others: it is compiled with a macro of its own.
    "node/bugs.cpp": "#ifndef SHOAL_MUTANTS\n#error no planted bugs\n#endif\n",
    "node/old.cpp": "int Old() { return 0; }\n",
    "scripts/lab/good.py": "def good() -> int:\n    return 1\n",
}
ANALYSED = """int read(bool there) {
    int* at = nullptr;
    if (there) {
        return 1;
    }
    return *at;
}
"""


class Lint(Checkout):
    def setUp(self):
        super().setUp()
        for path, text in PROJECT.items():
            self.write(path, text)
        # These read whole folders, which would take most of each case's time.
        self.replace('[ -n "${ALL_TOOLS:-}" ] || { run_mypy() { :; }; run_tsc() { :; }; run_biome() { :; }; }')
        self.land()

    def lint(self, code, **more):
        return self.dev("lint", code=code, **more)

    def test_each_tool_finds_what_is_planted_and_says_how_to_ask_again(self):
        self.lint(0, ALL_TOOLS="1")
        self.write("node/two.cpp", PROJECT["node/two.cpp"] + "int Wrong() { return 3; }\n")
        self.write("node/one.cpp", PROJECT["node/one.cpp"] + ANALYSED)
        self.write("node/one.h", PROJECT["node/one.h"] + "inline int Wrong_Too() { return 4; }\n")
        self.write("node/bugs.cpp", PROJECT["node/bugs.cpp"] + "int Bug() { return 5; }\n")
        self.write("scripts/planted", "#!/bin/sh\nrm $1\n")
        self.write("tests/planted.py", "import os\n")
        self.write("scripts/lab/planted.py", "def wrong(a):\n    return a\n")
        self.write("ui/src/planted.ts", 'export const count: number = "";\ndebugger;\n')
        said = self.lint(1, ALL_TOOLS="1")
        for line in ("node/two.cpp:3:5: error: invalid case style for function 'Wrong'",
                     "node/one.cpp:9:12: error: Dereference of null pointer (loaded from variable 'at')",
                     "node/one.h:3:12: error: invalid case style for function 'Wrong_Too'",
                     "node/bugs.cpp:4:5: error: invalid case style for function 'Bug'",
                     "scripts/planted:2:4: note: Double quote", "tests/planted.py:1:8: unused-import",
                     "scripts/lab/planted.py:1: error: Function is missing a type annotation",
                     "src/planted.ts(1,14): error TS2322", "noDebugger", "to rerun: ./dev lint"):
            self.assertIn(line, said)
        self.assertNotIn("Old", said)
        self.assertNotIn("clang-diagnostic-error", said)

    def test_a_source_must_not_borrow_declarations_from_another_of_its_unit(self):
        for name, body in (("a", "1"), ("b", "in_a()"), ("c", "3"), ("d", "4")):
            self.write(f"node/{name}.cpp", f"int in_{name}() {{ return {body}; }}\n")
        self.assertIn("node/b.cpp does not compile by itself", self.lint(1))

    def test_only_what_changed_counts_and_is_looked_at_once(self):
        self.write("node/two.cpp", PROJECT["node/two.cpp"] + "int third() { return 3; }\n")
        self.commit()
        self.assertIn("1 files changed, 0 known to be clean, 1 looked at", self.lint(0))
        shutil.rmtree(os.path.join(self.tree, "build/release"))  # as in another clone
        self.assertIn("1 files changed, 1 known to be clean, 0 looked at", self.lint(0))
        self.assertIn("node/old.cpp:1:5: error: invalid case style for function 'Old'",
                      self.lint(1, DEV_BASE=self.empty_commit()))

    def test_a_header_that_no_listed_source_includes_is_read_as_cpp(self):
        self.write("node/alone.h", "#pragma once\n#include <cstddef>\ninline std::size_t none() { return 0; }\n")
        self.lint(0)

    def test_an_error_in_a_template_of_the_library_is_found_each_time(self):
        self.write("node/two.cpp", "#include <utility>\nvoid second(const int& one) { std::exchange(one, 2); }\n")
        for _ in range(2):
            self.assertIn("clang-diagnostic-error", self.lint(1))

    def test_old_faults_in_a_changed_file_do_not_count(self):
        self.write("node/old.cpp", PROJECT["node/old.cpp"] + "int fine() { return 0; }\n")
        self.lint(0)
        # Remembered as clean for the lines that counted, not for all.
        self.assertIn("function 'Old'", self.lint(1, DEV_BASE=self.empty_commit()))

    def empty_commit(self):
        return self.git("commit-tree", "-m", "empty", self.git("hash-object", "-w", "-t", "tree", os.devnull))

    def test_an_exported_tree_has_its_scripts_looked_at_and_says_what_is_not(self):
        shutil.rmtree(os.path.join(self.tree, ".git"))
        self.write("tests/planted.py", "import os\n")
        said = self.lint(1, ALL_TOOLS="1")
        self.assertIn("clang-tidy: NOT RUN", said)
        self.assertIn("tests/planted.py:1:8: unused-import", said)

    def test_a_commit_that_is_none_is_refused(self):
        self.assertIn("not 'nowhere'", self.lint(2, DEV_BASE="nowhere"))

    def test_many_files_that_cannot_be_read_as_one_are_no_finding(self):
        for number in range(8):
            self.write(f"node/target{number}.cpp", "int entry(int one) { return one; }\nint leave() { return 0; }\n")
        self.assertIn("8 looked at", self.lint(0))

    def test_a_large_change_is_read(self):
        for number in range(121):
            self.write(f"node/many{number}.h", f"#pragma once\nint {'Wrong' if number == 77 else 'right'}{number}();\n")
        self.assertIn("node/many77.h:2:5: error: invalid case style", self.lint(1))

    def test_what_the_time_does_not_suffice_for_is_listed_new_files_first(self):
        self.write("node/old.cpp", PROJECT["node/old.cpp"] + "int fine() { return 0; }\n")
        self.write("node/young.cpp", "int Wrong() { return 0; }\n")
        said = self.dev("ci", "clang-tidy", DEV_TIDY_SECONDS="0")
        self.assertIn("no time was left for node/young.cpp\nclang-tidy: no time was left for node/old.cpp", said)
        self.assertIn("2 LEFT", said)
        self.assertIn("function 'Wrong'", self.dev("ci", "clang-tidy", code=1))

    def test_a_file_that_landed_unread_is_read_later_even_after_a_move_and_on_another_machine(self):
        self.write("node/old.cpp", PROJECT["node/old.cpp"] + "int Wrong();\n")
        self.land()
        self.git("mv", "node/old.cpp", "node/moved.cpp")
        self.land()
        self.write("node/young.cpp", "int fine() { return 0; }\n")
        self.assertIn("left for node/moved.cpp\nclang-tidy: no time was left for node/young.cpp",
                      self.dev("ci", "clang-tidy", DEV_TIDY_SECONDS="0"))
        shutil.rmtree(os.path.join(self.root, "cache/shoal/tidy"))
        said = self.dev("ci", "clang-tidy", code=1)
        self.assertIn("node/moved.cpp:2:5: error: invalid case style for function 'Wrong'", said)
        self.assertNotIn("'Old'", said)

    def test_a_landing_forgets_the_files_that_have_been_read(self):
        self.write("node/young.cpp", "int fine() { return 0; }\n")
        self.land()
        self.assertIn("1 looked at", self.lint(0))
        self.land()
        self.assertNotIn("unlinted", self.command("cat", ".ci/landing"))

    def test_moved_files_and_changed_includes_are_not_read(self):
        self.git("mv", "node/old.cpp", "node/moved.cpp")
        self.write("node/two.cpp", '#include "node/one.h"\n\n' + PROJECT["node/two.cpp"])
        self.assertIn("clang-tidy: 0 files changed", self.lint(0))

    def test_only_changed_lines_and_new_files_are_formatted(self):
        self.write(".clang-format", "BasedOnStyle: Google\n")
        old = "int  first() { return 1; }\n\n"
        self.write("node/old.cpp", old)
        self.land()
        self.write("node/old.cpp", old + "int  second() { return 2; }\n")
        self.write("node/young.h", "int  third();\n")
        said = self.dev("ci", "style", code=1)
        for line in ("node/old.cpp:3:4: error", "node/young.h:1:4: error", "run: ./dev fmt"):
            self.assertIn(line, said)
        self.dev("fmt")
        self.assertEqual(self.command("cat", "node/old.cpp", "node/young.h"),
                         old + "int second() { return 2; }\nint third();")
        self.git("rm", "-f", "node/two.cpp")
        self.dev("ci", "style")

    def test_clang_tidy_reads_the_library_of_the_compiler(self):
        self.write("node/two.cpp", "#include <flat_set>\nint second() { return *std::flat_set{2}.begin(); }\n")
        self.lint(0)

    def test_a_fault_counts_until_it_has_landed(self):
        self.write("node/two.cpp", PROJECT["node/two.cpp"] + "int Wrong() { return 3; }\n")
        self.commit()
        self.write("notes.txt", "A later commit\n")
        self.commit(GIT_COMMITTER_DATE="2099-01-01T12:00:00Z")
        self.assertIn("function 'Wrong'", self.lint(1))


if __name__ == "__main__":
    unittest.main()
