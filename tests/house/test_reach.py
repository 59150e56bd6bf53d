"""Which tests and stages the gate chooses for a change, in a small project with the shape of this one."""
import os
import shutil
import unittest

from checkout import Checkout

# Nothing is compiled: a program is an empty file that depends on its sources.
BUILD = """cmake_minimum_required(VERSION 4.4)
project(small LANGUAGES NONE)
enable_testing()
function(program target file)
    list(TRANSFORM ARGN PREPEND ${PROJECT_SOURCE_DIR}/)
    add_custom_command(OUTPUT ${file} COMMAND touch ${file} DEPENDS ${ARGN})
    add_custom_target(${target} ALL DEPENDS ${file})
endfunction()
function(script name label file)
    add_test(NAME ${name} COMMAND python3 ${PROJECT_SOURCE_DIR}/tests/${file})
    set_tests_properties(${name} PROPERTIES LABELS "${label}" ENVIRONMENT "${ARGN};PYTHONPATH=${PROJECT_SOURCE_DIR}")
endfunction()
file(GLOB_RECURSE cli RELATIVE ${PROJECT_SOURCE_DIR} cli/*.cpp)
file(WRITE ${PROJECT_BINARY_DIR}/unit.cxx "#include \\"${PROJECT_SOURCE_DIR}/store/store.cpp\\"\\n")
file(RELATIVE_PATH store ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR}/unit.cxx)
program(main cli/shoal ${cli} ${store} node/host/host.cpp)
program(store_tests store.out ${store} tests/store/store_test.cpp)
program(package_files package.out ${cli} ${store} node/host/host.cpp docs/testing.md)
foreach(target shoal-sim shoal-mutants shoal-operator shoal_store)
    program(${target} ${target}.out ${store})
endforeach()
add_custom_target(quick_test_programs DEPENDS store_tests)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS docs/licences.md)
add_test(NAME store.unit COMMAND ${PROJECT_BINARY_DIR}/store.out)
set_tests_properties(store.unit PROPERTIES LABELS unit)
script(house.rules "house;tree" house/test_rules.py)
foreach(name kv logs guide)
    script(process.${name} process process/subject/test_${name}.py SHOAL=${PROJECT_BINARY_DIR}/cli/shoal)
endforeach()
# What gtest_discover_tests() writes.
file(WRITE ${PROJECT_BINARY_DIR}/disk_tests_discovery.cmake "TEST_TARGET [==[disk_tests]==]
    TEST_EXECUTABLE [==[${PROJECT_BINARY_DIR}/disk.out]==] TEST_WORKING_DIR [==[]==] TEST_PREFIX [==[disk.]==]")
program(disk_tests disk.out tests/disk/disk_test.cpp)
file(WRITE ${PROJECT_BINARY_DIR}/cases.cmake "add_test(disk.Suite.Case true)")
set_property(DIRECTORY PROPERTY TEST_INCLUDE_FILES ${PROJECT_BINARY_DIR}/cases.cmake)
"""
PROJECT = {
    "CMakeLists.txt": BUILD,
    "store/rows.h": "", "store/store.h": '#include "store/rows.h"\n', "store/store.cpp": '#include "store/store.h"\n',
    "node/host/host.cpp": "",
    "cli/frame/program.cpp": '#include "cli/nodes/words.h"\n', "cli/nodes/words.h": "",
    "cli/data/kv.cpp": '#include "cli/data/keys.h"\nauto& group = program.group("kv", "values");\n',
    "cli/data/keys.h": "int count_keys();\n",
    "cli/data/counting.cpp": '#include "cli/data/keys.h"\n#include "cli/data/sum.h"\nint count_keys() {}\n',
    "cli/data/sum.h": "", "cli/data/unused.cpp": "",
    "cli/jobs/logs.cpp": 'auto command = program.command(\n    program.root(), "logs", "output");\n',
    "tests/store/store_test.cpp": 'auto page = source_tree() / "docs/api.md";\n',
    "tests/disk/disk_test.cpp": "", "tests/fuzz/store_rows_fuzz.cpp": "", "tests/house/test_rules.py": "",
    "tests/process/values.py": 'PUT = "kv put"\n',
    "tests/process/subject/test_kv.py": 'if False:\n    from values import PUT\nDATA = "../../fixtures/values"\n',
    "tests/process/subject/test_logs.py": '"""Not about kv, nor docs/testing.md."""\nWORDS = ["logs"]\n',
    "tests/process/subject/test_guide.py": 'PAGE = "invariants.md"\n',
    "tests/fixtures/values/one.json": "", "tests/fixtures/other/two.json": "", "scripts/demo/demo.py": "UP = 'logs'\n",
    "docs/testing.md": "", "docs/api.md": "", "docs/licences.md": "", "docs/invariants.md": "$ shoal kv ls\n",
    ".ci/test-seconds": "", "cmake/clang.cmake": "",
}
ALWAYS = {"style", "clang-tidy", "ctest", "house.rules"}
PROCESS = {"process.kv", "process.logs", "process.guide"}
PROGRAM = {"release", "package", "demo", "deep", *PROCESS}
PURE = {"sanitized", "sim", "mutants", "fuzz"}
EVERYTHING = {"All", "release", "package", "demo", "deep", *PURE}


class Reach(Checkout):
    def setUp(self):
        super().setUp()
        for path, text in PROJECT.items():
            self.write(path, text)
        self.write("scripts/dev/deep_paths", "")
        self.skip_tool_checks()
        self.replace("pure_libraries=(store); unpacked_for() { :; }; need() { :; }; become_root() { :; }\n"
                     "require_disk_space() { :; }; every_folder_is_registered() { :; }")
        self.land()

    def chosen(self, **more):
        """Returns the stages and tests of the plan, without those that always run. `All` stands for all tests."""
        stages, _, tests = self.dev("ci", "plan", **more).partition("\n\n")
        self.assertNotIn("Traceback", stages)
        names = {line.split()[0] for line in stages.splitlines()[1:] if line.split()[1] == "run"}
        names |= {line.split()[0] for line in tests.splitlines()} - {"The"}
        self.assertLessEqual(ALWAYS - ({"house.rules"} if "All" in names else set()), names)
        return names - ALWAYS

    def expect(self, chosen_by_path):
        for path, chosen in chosen_by_path.items():
            with self.subTest(path):
                self.write(path, PROJECT.get(path, "") + "\n")
                self.assertEqual(self.chosen(), chosen)
            self.git("reset", "-q", "--hard")
            self.git("clean", "-q", "-f")

    def test_a_page_reaches_only_the_tests_that_name_it(self):
        self.expect({"docs/testing.md": set(), "docs/invariants.md": {"release", "process.guide"},
                     "docs/api.md": {"release", "store.unit"}})

    def test_a_module_or_a_fixture_reaches_the_tests_that_use_it(self):
        self.expect({"tests/process/values.py": {"release", "process.kv"},
                     "tests/fixtures/values/one.json": {"release", "process.kv"},
                     "tests/house/test_rules.py": set()})

    def test_a_source_reaches_the_programs_that_are_made_of_it(self):
        self.expect({"store/rows.h": PROGRAM | PURE | {"store.unit"}, "node/host/host.cpp": PROGRAM,
                     "tests/disk/disk_test.cpp": {"release", "disk.*.*"},
                     "tests/fuzz/store_rows_fuzz.cpp": {"sanitized", "fuzz"}})

    def test_a_command_reaches_the_tests_that_name_it(self):
        kv = {"release", "package", "process.kv", "process.guide"}
        self.expect({"cli/jobs/logs.cpp": {"release", "package", "demo", "process.logs"}, "cli/data/sum.h": kv})

    def test_a_file_of_the_cli_that_is_not_only_a_commands_reaches_all_users_of_the_program(self):
        self.expect({"cli/nodes/words.h": PROGRAM, "cli/data/unused.cpp": PROGRAM})

    def test_an_unknown_path_runs_everything(self):
        self.expect(dict.fromkeys(("tests/fixtures/other/two.json", "store/new.h", "docs/licences.md", "new.toml",
                                   "cmake/flags.cmake", "scripts/dev/linters.txt", "tests/CMakeLists.txt"), EVERYTHING))
        self.git("mv", "docs/testing.md", "docs/README.md")
        self.assertEqual(self.chosen(), EVERYTHING)

    def test_everything_runs_without_a_base_or_if_the_choice_fails(self):
        self.assertEqual(self.chosen(DEV_BASE="none"), EVERYTHING)
        self.write("tests/process/values.py", "not Python at all(\n")
        self.assertIn("All tests run, because the dependencies could not be read", self.dev("ci", "plan"))
        self.write(".ci/landing", f"commit {'1' * 40}\ncounter 1\n")  # As in a shallow clone.
        self.assertEqual(self.chosen(), EVERYTHING)
        shutil.rmtree(os.path.join(self.tree, ".git"))
        self.assertEqual(self.chosen(), EVERYTHING)

    def test_a_deep_part_that_covers_the_change_gets_the_release_build(self):
        self.write("scripts/dev/deep_paths", "vpn docs/testing.md\n")
        self.land()
        self.expect({"docs/testing.md": {"release", "deep"}})

    def test_for_a_page_the_gate_builds_nothing_and_runs_one_test(self):
        self.write("docs/testing.md", "changed\n")
        for words in (("test", "changed"), ("ci", "ctest")):
            self.assertRegex(self.dev(*words), r"(?s)house\.rules \.+ +Passed.* out of 1\n")
        self.assertEqual(self.command("find", "build", "-name", "*.out"), "")

    def test_plain_test_and_ci_all_leave_nothing_out(self):
        self.replace('run_and_record() { echo "ctest: ${*:3}."; echo "<none/>" >"build/$1/results.xml"; }\n'
                     'compile() { mkdir -p "build/$1"; echo "built $*"; }\n'
                     'ci_stages=(ctest demo); stage_demo() { echo demonstrated; }')
        self.land()
        self.assertIn("built dev quick_test_programs\nctest: -L ^(unit|house|quick)$.", self.dev("test"))
        self.assertRegex(self.dev("ci", "all"), r"(?s)built release\nctest: -LE deep\..*demonstrated")


if __name__ == "__main__":
    unittest.main()
