"""`./dev lint` finds a violation planted for each of its tools, and only in what changed."""
import os
import shutil
import subprocess
import sys
import tempfile
import unittest

ROOT = os.environ["SHOAL_SOURCE_DIR"]
sys.path.insert(0, os.path.join(ROOT, "scripts/dev/tidy"))
import changed  # noqa: E402
ITSELF = ("dev", "scripts/dev", ".clang-tidy", "setup.cfg", "CMakePresets.json", "tests/process/npm")
KEPT = os.path.join(os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache"), "shoal")
# A project of one folder, which CMake is soon done with.
PROJECT = {
    "CMakeLists.txt": "cmake_minimum_required(VERSION 3.25)\nproject(planted LANGUAGES CXX)\n"
                      "set(CMAKE_CXX_STANDARD 20)\nset(CMAKE_EXPORT_COMPILE_COMMANDS ON)\n"
                      "include_directories(${PROJECT_SOURCE_DIR})\n"
                      "file(GLOB sources CONFIGURE_DEPENDS node/*.cpp)\nadd_library(node STATIC ${sources})\n"
                      "set_source_files_properties(node/bugs.cpp PROPERTIES COMPILE_DEFINITIONS SHOAL_MUTANTS)\n"
                      "add_custom_target(shoal_containerd_api_generated)\n",
    ".gitignore": "/build/\n",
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


class Lint(unittest.TestCase):
    def setUp(self):
        self.root = tempfile.mkdtemp(prefix="shoal-lint-")
        self.addCleanup(shutil.rmtree, self.root)
        self.tree = os.path.join(self.root, "tree")
        for part in ITSELF:
            copy = shutil.copytree if os.path.isdir(os.path.join(ROOT, part)) else shutil.copy
            os.makedirs(os.path.dirname(os.path.join(self.tree, part)), exist_ok=True)
            copy(os.path.join(ROOT, part), os.path.join(self.tree, part))
        # Unpacked once for all clones; nothing here needs them, so any will do for "they are there".
        protos = os.path.join(self.tree, "build/protos/usr/share/gocode/src/github.com/containerd")
        for path in ("containerd/api/services/tasks/v1/tasks.proto", "cgroups/stats/v1/metrics.proto"):
            self.write(os.path.join(protos, path), "")
        # `./dev` would fetch these tools of other tests anew for each case.
        os.makedirs(os.path.join(self.root, "cache/shoal"))
        for name in ("registry", "buildah", "clients", "npm"):
            os.symlink(os.path.join(KEPT, name), os.path.join(self.root, "cache/shoal", name))
        for path, text in PROJECT.items():
            self.write(path, text)
        self.environment = {**os.environ, "XDG_CACHE_HOME": os.path.join(self.root, "cache"),
                            "GIT_CONFIG_GLOBAL": os.devnull, "GIT_CONFIG_SYSTEM": os.devnull}
        self.environment.pop("LINT_SINCE", None)
        self.git("init", "-q", "-b", "main")
        self.commit("2026-01-01T12:00:00Z")
        self.write("README.md", "# A landing without code\n")
        self.commit("2026-01-02T12:00:00Z")

    def write(self, path, text):
        path = os.path.join(self.tree, path)
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with open(path, "w", encoding="utf-8") as file:
            file.write(text)

    def git(self, *words, **more):
        subprocess.run(["git", "-c", "user.name=a", "-c", "user.email=a@b.invalid", *words], cwd=self.tree,
                       env={**self.environment, **more}, check=True)

    def commit(self, when):
        self.git("add", "-A")
        self.git("commit", "-q", "-m", "a landing", GIT_COMMITTER_DATE=when, GIT_AUTHOR_DATE=when)

    def lint(self, code, **more):
        ran = subprocess.run(["./dev", "lint"], cwd=self.tree, env={**self.environment, **more}, text=True,
                             stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
        self.assertEqual(ran.returncode, code, ran.stdout)
        return ran.stdout

    def test_each_tool_finds_what_is_planted_and_says_how_to_ask_again(self):
        self.write("node/two.cpp", PROJECT["node/two.cpp"] + "int Wrong() { return 3; }\n")
        self.write("node/one.cpp", PROJECT["node/one.cpp"] + ANALYSED)
        self.write("node/one.h", PROJECT["node/one.h"] + "inline int Wrong_Too() { return 4; }\n")
        self.write("node/bugs.cpp", PROJECT["node/bugs.cpp"] + "int Bug() { return 5; }\n")
        self.write("scripts/planted", "#!/bin/sh\nrm $1\n")
        self.write("tests/planted.py", "import os\n")
        self.write("scripts/lab/planted.py", "def wrong(a):\n    return a\n")
        said = self.lint(1)
        for line in ("node/two.cpp:3:5: error: invalid case style for function 'Wrong'",
                     "node/one.cpp:9:12: error: Dereference of null pointer (loaded from variable 'at')",
                     "node/one.h:3:12: error: invalid case style for function 'Wrong_Too'",
                     "node/bugs.cpp:4:5: error: invalid case style for function 'Bug'",
                     "scripts/planted:2:4: note: Double quote", "tests/planted.py:1:1: F401",
                     "scripts/lab/planted.py:1: error: Function is missing a type annotation",
                     "again: ./dev lint"):
            self.assertIn(line, said)
        self.assertNotIn("Old", said)
        self.assertNotIn("clang-diagnostic-error", said)

    def test_only_what_changed_counts_and_is_looked_at_once(self):
        self.write("node/two.cpp", PROJECT["node/two.cpp"] + "int third() { return 3; }\n")
        self.commit("2026-01-03T12:00:00Z")
        self.assertIn("1 files changed, 0 known to be clean, 1 looked at", self.lint(0))
        shutil.rmtree(os.path.join(self.tree, "build/release"))  # as in another clone
        self.assertIn("1 files changed, 1 known to be clean, 0 looked at", self.lint(0))
        self.assertIn("node/old.cpp:1:5: error: invalid case style for function 'Old'",
                      self.lint(1, LINT_SINCE=self.empty_commit()))

    def test_old_faults_in_a_changed_file_do_not_count(self):
        self.write("node/old.cpp", PROJECT["node/old.cpp"] + "int fine() { return 0; }\n")
        self.lint(0)
        # Remembered as clean for the lines that counted, not for all.
        self.assertIn("function 'Old'", self.lint(1, LINT_SINCE=self.empty_commit()))

    def empty_commit(self):
        tree = subprocess.run(["git", "hash-object", "-w", "-t", "tree", "/dev/null"], cwd=self.tree, check=True,
                              env=self.environment, stdout=subprocess.PIPE, text=True).stdout.strip()
        return subprocess.run(["git", "-c", "user.name=a", "-c", "user.email=a@b.invalid", "commit-tree", "-m", "empty",
                               tree], cwd=self.tree, check=True, env=self.environment, stdout=subprocess.PIPE,
                              text=True).stdout.strip()

    def test_an_exported_tree_has_its_scripts_looked_at_and_says_what_is_not(self):
        shutil.rmtree(os.path.join(self.tree, ".git"))
        self.write("tests/planted.py", "import os\n")
        said = self.lint(1)
        self.assertIn("no git repository here", said)
        self.assertIn("tests/planted.py:1:1: F401", said)

    def test_a_commit_that_is_none_is_refused(self):
        self.assertIn("'nowhere' is none", self.lint(2, LINT_SINCE="nowhere"))

    def test_more_than_fits_into_a_gate_is_left_and_told_of(self):
        for number in range(changed.FILES_MAX + 1):
            self.write(f"node/many{number}.h", "#pragma once\nint Wrong();\n")
        self.assertIn("clang-tidy: NOT RUN: 121 C++ files changed", self.lint(0))


if __name__ == "__main__":
    unittest.main()
