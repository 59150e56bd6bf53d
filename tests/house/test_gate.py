"""How the gate runs its stages, how `./dev` builds, what a build calls itself, and `./dev setup`."""
import os
import re
import shutil
import signal
import subprocess
import unittest

from checkout import Checkout

PASSING_STAGES = """become_root() { :; }; need() { :; }
for name in "${ci_stages[@]}"; do eval "stage_$name() { :; }"; done
stage_clang-tidy() { echo "for $tidy_seconds_max seconds" >$tidy_summary; }"""


class Stages(Checkout):
    def setUp(self):
        super().setUp()
        self.skip_tool_checks()
        self.replace(PASSING_STAGES)

    def test_the_summary_names_what_was_skipped_and_what_failed(self):
        self.replace("stage_ctest() { false; }; trace_change() { printf 'stage\\t%s\\trun\\tx\\n' release demo; }")
        self.land()
        summary = self.dev("ci", code=1)
        for row in (r"release +\d+ s", "sim +skipped +nothing that it covers has changed", "ctest +FAILED",
                    "demo +not run", "to rerun: ./dev ci ctest"):
            self.assertRegex(summary, row)

    def test_a_failure_in_the_background_fails_the_gate_and_is_shown(self):
        self.replace("stage_mutants() { echo a bug was missed; false; }")
        summary = self.dev("ci", code=1)
        for row in ("a bug was missed", "mutants +FAILED", "package +not run", "demo +not run", "./dev ci mutants"):
            self.assertRegex(summary, row)
        self.assertRegex(self.dev("ci", code=1, DEV_KEEP_GOING="1"), r"demo +\d+ s")

    def test_the_background_runs_beside_ctest_at_idle_priority_and_ends_before_the_fuzzers(self):
        # Neither stage can pass the pipe without the other one.
        self.command("mkfifo", "pipe")
        self.replace("stage_sim() { chrt --pid $$ >pipe; }; stage_ctest() { cat pipe; }\n"
                     "stage_package() { touch packaged; }; stage_fuzz() { test -e packaged; }")
        self.assertIn("SCHED_IDLE", self.dev("ci", DEV_STAGE_SECONDS="300"))

    def test_an_interrupted_gate_ends_its_background(self):
        self.command("mkfifo", "pipe")
        self.replace("stage_sim() { sh -c 'echo begun; exec sleep 1000' >pipe; :; }")
        with subprocess.Popen(["./dev", "ci"], cwd=self.tree, env=self.environment, stdin=subprocess.DEVNULL,
                              stdout=subprocess.DEVNULL) as gate, open(f"{self.tree}/pipe", "rb") as pipe:
            self.assertEqual(pipe.readline(), b"begun\n")
            gate.send_signal(signal.SIGTERM)
            self.assertEqual((gate.wait(), pipe.read()), (143, b""))

    def gate(self, release, code=1, clock=0, **limits):
        """Runs a gate whose stages pass, except that `release` is the command of that stage. The gate's clock starts
        at `clock` seconds."""
        self.replace(f"ci_stages=(release ctest); stage_release() {{ {release}; }}; need() {{ SECONDS={clock}; }}")
        return self.dev("ci", code=code, **limits)

    def test_the_whole_gate_has_no_limit_of_its_own(self):
        self.assertRegex(self.gate(":", code=0, clock=100_000), r"ctest +\d+ s")

    def test_the_summary_names_the_limit_that_has_ended_a_stage(self):
        self.assertRegex(self.gate("sleep infinity", DEV_STAGE_SECONDS="1"),
                         r"release +FAILED +after \d+ s; ended by the limit of 1 s for one stage")
        self.assertRegex(self.gate("sleep infinity", clock=598, DEV_TOTAL_SECONDS="600"),
                         r"release +FAILED +after \d+ s; ended by the limit of 600 s for all stages")
        self.assertRegex(self.gate(":", clock=600, DEV_TOTAL_SECONDS="600"),
                         r"release +FAILED +after \d+ s; ended by the limit of 600 s for all stages")

    def test_clang_tidy_gets_only_the_time_that_the_other_stages_have_left(self):
        self.replace("ci_stages=(clang-tidy); need() { SECONDS=1000; }")
        for total, seconds in (("9000", "480"), ("1360", r"(300|2\d\d)"), ("1060", "0")):
            self.assertRegex(self.dev("ci", DEV_TOTAL_SECONDS=total), rf"clang-tidy +\d+ s  for {seconds} seconds")

    def test_a_stage_that_fails_by_itself_is_not_attributed_to_a_limit(self):
        self.assertNotIn("limit", self.gate("exit 124", DEV_TOTAL_SECONDS="600"))

    def test_a_limit_must_be_a_number(self):
        self.assertIn("must be positive numbers", self.gate(":", code=2, DEV_TOTAL_SECONDS="1h"))


class Root(Checkout):
    def test_the_gate_asks_for_root_before_it_does_anything(self):
        self.replace("need() { exit 3; }")
        path = self.programs(id="echo 1000", sudo='echo "asked: $*"')
        self.assertRegex(self.dev("ci", PATH=path), r"^sudo, because the gate.*\nasked: --preserve-env .*/dev ci$")
        self.assertNotIn("asked", self.dev("ci", "plan", PATH=path))
        self.assertNotIn("asked", self.dev("ci", "sim", PATH=path, code=3))


class DiskSpace(Checkout):
    def run_tests(self, used, free, code):
        """Runs the stage `ctest` on a disk with these sizes in GiB."""
        self.replace('become_root() { :; }; need() { :; }; run_and_record() { echo tested; }\n'
                     'stage_ctest() { run_waiting_tests; }')
        path = self.programs(df=f"echo Used Avail; echo {used * 1024} {free * 1024}")
        return self.dev("ci", "ctest", PATH=path, code=code)

    def test_no_test_runs_on_a_disk_that_the_agents_would_warn_about(self):
        output = self.run_tests(used=200, free=9, code=1)
        self.assertIn("/tmp has 9216 MiB free, and these tests need 12288 MiB", output)
        self.assertNotIn("tested", output)

    def test_the_needed_space_grows_with_the_disk_up_to_a_limit(self):
        self.run_tests(used=26, free=4, code=1)
        self.assertIn("tested", self.run_tests(used=25, free=5, code=0))
        self.assertIn("tested", self.run_tests(used=1000, free=12, code=0))


class Build(Checkout):
    def test_no_other_command_can_use_a_build_directory_while_cmake_runs(self):
        path = self.programs(cmake="""[ "$1" != --list-presets ] || exec echo '"release"'
flock --nonblock build/release.lock true || echo "$1" >>locked""")
        self.dev("build", "release", "shoal-sim", PATH=path)
        self.assertEqual(self.command("cat", "locked").split(), ["--preset", "--build"])

    def test_cmake_configures_again_only_after_a_failure_or_a_change_of_the_presets(self):
        path = self.programs(cmake="""[ "$1" != --list-presets ] || exec echo '"release"'
[ "$1" != --preset ] || { touch build/release/CMakeCache.txt; echo >>configured; exit "${STATUS:-0}"; }""")
        self.command("touch", "-d", "1 minute ago", "CMakePresets.json")
        self.dev("build", PATH=path, STATUS="1", code=1)
        for _ in range(2):
            self.dev("build", PATH=path)
        self.command("touch", "CMakePresets.json")
        self.dev("build", PATH=path)
        self.assertEqual(self.command("wc", "-l", "configured"), "3 configured")


class Version(Checkout):
    def version(self, source=None):
        self.command("cmake", "-DRELEASE=0.2.0", f"-DSOURCE={source or self.tree}", f"-DOUTPUT={self.root}", "-P",
                     os.path.join(source or self.tree, "cmake/version.cmake"))
        return self.command("cat", os.path.join(self.root, "version.txt"))

    def test_each_commit_after_a_release_is_higher_for_dpkg_and_is_named(self):
        self.commit()
        self.git("tag", "v0.2.0")
        before = self.version()
        self.assertEqual(before, "0.2.0")
        for _ in range(11):
            self.commit()
            now = self.version()
            self.assertTrue(now.endswith(".g" + self.git("rev-parse", "--short=7", "HEAD")), now)
            self.command("dpkg", "--compare-versions", now + "-1", "gt", before + "-1")
            before = now
        self.command("dpkg", "--compare-versions", "0.2.1-1", "gt", before + "-1")
        self.write("setup.cfg", "")
        self.assertEqual(self.version(), before + ".dirty")

    def test_an_exported_tree_names_its_commit(self):
        # If this tree was itself exported, git has already replaced the placeholders.
        script = self.command("cat", "cmake/version.cmake")
        for name, placeholder in (("commit", "$Format:%H$"), ("references", "$Format:%D$")):
            script = re.sub(rf"set\({name} \[\[.*\]\]\)", f"set({name} [[{placeholder}]])", script)
        self.write("cmake/version.cmake", script)
        self.commit()
        exported = os.path.join(self.tree, "build/exported")  # Below a repository, which is not its own.
        export = f"mkdir -p {exported} && git archive HEAD | tar -x -C {exported}"
        self.command("sh", "-c", export)
        self.assertEqual(self.version(exported), "0.2.0+0.g" + self.git("rev-parse", "--short=7", "HEAD"))
        self.git("tag", "v0.2.0")
        self.command("sh", "-c", export)
        self.assertEqual(self.version(exported), "0.2.0")

    def test_check_builds_and_tests_only_the_named_library(self):
        self.write("tests/store/CMakeLists.txt", "shoal_tests(store DEPENDS shoal::store)\n")
        self.assertIn("these have unit tests: store", self.dev("check", "stor", code=2))
        self.dev("check", "store", PATH=self.programs(cmake='echo "$*" >>commands', ctest='echo "$*" >>commands'))
        self.assertRegex(self.command("cat", "commands"),
                         r"^--preset dev .*\n.* --target store_tests\n.*/build/dev .* -R \^store\\.unit\$$")


class Setup(Checkout):
    def setup(self, release, **more):
        self.write("os-release", release)
        return self.dev("setup", DEV_OS_RELEASE=os.path.join(self.tree, "os-release"), **more)

    def test_both_debians_are_supported(self):
        for version in (12, 13):
            self.assertNotIn("warning", self.setup(f'ID=debian\nVERSION_ID="{version}"\n'))

    def test_another_distribution_gets_a_warning_and_the_list(self):
        said = self.setup('ID=ubuntu\nVERSION_ID="26.04"\n')
        for words in ("warning: this is ubuntu 26.04", "librocksdb-dev", "no package is missing"):
            self.assertIn(words, said)

    def without_apt(self, *wanted):
        tools = os.path.join(self.root, "tools")
        os.makedirs(tools)
        for name in ("bash", "dirname", "uname", "xargs", "echo", "fold", "sed"):
            os.symlink(shutil.which(name), os.path.join(tools, name))
        self.replace("use_toolchain() { :; }")
        self.write("os-release", "ID=fedora\nVERSION_ID=44\n")
        return self.dev("setup", *wanted, DEV_OS_RELEASE=os.path.join(self.tree, "os-release"), PATH=tools)

    def test_the_demo_needs_no_package_that_only_tests_use(self):
        listed = self.without_apt("run").split()
        self.assertIn("runc", listed)
        self.assertFalse({"chromium-headless-shell", "valgrind", "clang-tidy-22", "libgtest-dev"} & set(listed))

    def test_the_daily_tests_need_no_container_runtime_and_no_linter(self):
        listed = self.without_apt("test").split()
        self.assertIn("libgtest-dev", listed)
        self.assertFalse({"chromium-headless-shell", "valgrind", "clang-tidy-22", "runc", "nftables"} & set(listed))

    def test_without_apt_it_lists_and_installs_nothing(self):
        said = self.without_apt()
        for words in ("warning: this is fedora 44", "librocksdb-dev", "nothing was installed"):
            self.assertIn(words, said)


if __name__ == "__main__":
    unittest.main()
