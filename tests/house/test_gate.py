"""What the gate runs for a change, what a build calls itself, and `./dev setup` on other distributions."""
import os
import re
import shutil
import unittest

from checkout import Checkout

PURE_STAGES = ["sanitized", "sim", "mutants"]


class Plan(Checkout):
    def setUp(self):
        super().setUp()
        self.write("store/store.cpp", "// A pure source.\n")
        self.land()

    def plan(self, **more):
        """stage -> (action, remark)"""
        rows = [line.split(None, 2) + [""] for line in self.dev("test", "plan", **more).splitlines()[1:]]
        return {row[0]: (row[1], row[2]) for row in rows}

    def skipped(self, **more):
        return [stage for stage, (action, _) in self.plan(**more).items() if action == "skip"]

    def part(self):
        return self.plan()["rotation"][1]

    def test_the_deep_part_changes_with_a_landing_and_with_nothing_else(self):
        part = self.part()
        for _ in range(5):
            self.commit()
            self.assertEqual(self.part(), part)
        self.assertIn("already recorded", self.dev("landed", "HEAD~6"))
        self.assertEqual(self.part(), part)
        self.dev("landed")
        self.assertNotEqual(self.part(), part)

    def test_every_deep_part_has_its_turn(self):
        listed = self.dev("test", "deep", "none", code=2).partition("there are: ")[2].split()
        met = set()
        for counter in range(len(listed)):
            self.write(".ci/landing", f"counter {counter}\n")
            met.add(self.part().split()[-1])
        self.assertEqual(set(listed) - met,
                         {"released", "tidy", "consul", "docker", "compose", "openapi", "s3", "java", "arm64"})

    def test_stages_are_skipped_if_nothing_that_they_cover_has_changed(self):
        for path in ("docs/reference/api.md", "store/README.md", "cli/deploy/up.cpp", "tests/process/test_api.py"):
            self.write(path, "changed\n")
        self.assertEqual(self.skipped(), PURE_STAGES)
        self.assertIn("nothing that it covers has changed since", self.plan()["sim"][1])
        self.assertNotIn("daemon", self.plan())

    def test_their_time_goes_to_the_sanitized_daemon_if_the_host_has_changed(self):
        self.write("node/host/faces/consul/consul.cpp", "changed\n")
        self.assertEqual(self.plan()["daemon"][0], "run")

    def test_the_halves_of_the_sanitized_daemon_take_turns(self):
        halves = set()
        for _ in range(2):
            self.write("node/host/faces/consul/consul.cpp", f"changed {len(halves)}\n")
            halves.add(self.plan()["daemon"][1].split()[2])
            self.commit()
            self.dev("landed")
        self.assertEqual(halves, {"daemon1,", "daemon2,"})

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
        self.assertIn("no base to compare with", self.dev("test", "plan"))

    def test_the_summary_names_what_was_skipped_and_what_failed(self):
        with open(os.path.join(self.tree, "scripts/dev/play.sh"), "a", encoding="utf-8") as last_script:
            last_script.write("stage_style() { echo none >$tidy_summary; }\nstage_release() { :; }\n"
                              "stage_package() { false; }\n")
        self.land()
        summary = self.dev("test", code=1)
        for row in (r"release +\d+ s", "sim +skipped +nothing that it covers has changed", "package +FAILED",
                    "ctest +not run", "to rerun: ./dev test package"):
            self.assertRegex(summary, row)


class Limits(Checkout):
    def gate(self, release, code=1, clock=0, **limits):
        """Runs a gate whose stages pass, except that `release` is the command of that stage. The gate's clock starts
        at `clock` seconds."""
        with open(os.path.join(self.tree, "scripts/dev/play.sh"), "a", encoding="utf-8") as last_script:
            last_script.write("test_stages=(release ctest)\nstage_ctest() { :; }\n"
                              f"stage_release() {{ {release}; }}\nneed() {{ SECONDS={clock}; }}\n")
        return self.dev("test", code=code, **limits)

    def test_the_whole_gate_has_no_limit_of_its_own(self):
        self.assertRegex(self.gate(":", code=0, clock=100_000), r"ctest +\d+ s")

    def test_the_summary_names_the_limit_that_has_ended_a_stage(self):
        self.assertRegex(self.gate("sleep infinity", DEV_STAGE_SECONDS="1"),
                         r"release +FAILED +after \d+ s; ended by the limit of 1 s for one stage")
        self.assertRegex(self.gate("sleep infinity", clock=598, DEV_TOTAL_SECONDS="600"),
                         r"release +FAILED +after \d+ s; ended by the limit of 600 s for all stages")
        self.assertRegex(self.gate(":", clock=600, DEV_TOTAL_SECONDS="600"),
                         r"release +FAILED +after \d+ s; ended by the limit of 600 s for all stages")

    def test_a_stage_that_fails_by_itself_is_not_attributed_to_a_limit(self):
        self.assertNotIn("limit", self.gate("exit 124", DEV_TOTAL_SECONDS="600"))

    def test_a_limit_must_be_a_number(self):
        self.assertIn("must be positive numbers", self.gate(":", code=2, DEV_TOTAL_SECONDS="1h"))


class Build(Checkout):
    def test_no_other_command_can_use_a_build_directory_while_cmake_runs(self):
        self.write("bin/cmake", """#!/bin/sh
[ "$1" != --list-presets ] || exec echo '"release"'
flock --nonblock build/release.lock true || echo "$1" >>locked
""")
        os.chmod(os.path.join(self.tree, "bin/cmake"), 0o755)
        self.dev("build", "release", "shoal-sim", PATH=f"{self.tree}/bin:{os.environ['PATH']}")
        self.assertEqual(self.command("cat", "locked").split(), ["--preset", "--build"])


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
        for program in ("cmake", "ctest"):
            self.write(f"bin/{program}", '#!/bin/sh\necho "$*" >>commands\n')
            os.chmod(os.path.join(self.tree, "bin", program), 0o755)
        self.assertIn("these have: store", self.dev("check", "stor", code=2))
        self.dev("check", "store", PATH=f"{self.tree}/bin:{os.environ['PATH']}")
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
        for words in ("warning: this is ubuntu 26.04", "librocksdb-dev", "nothing is missing"):
            self.assertIn(words, said)

    def test_the_demo_needs_no_package_that_only_tests_use(self):
        self.write("os-release", 'ID=ubuntu\nVERSION_ID="26.04"\n')
        listed = self.dev("setup", "run", DEV_OS_RELEASE=os.path.join(self.tree, "os-release")).split()
        self.assertIn("containerd", listed)
        self.assertFalse({"chromium-headless-shell", "valgrind", "clang-tidy", "libgtest-dev"} & set(listed))

    def test_without_apt_it_lists_and_installs_nothing(self):
        tools = os.path.join(self.root, "tools")
        os.mkdir(tools)
        for name in ("bash", "dirname", "uname", "xargs", "echo", "fold", "sed"):
            os.symlink(shutil.which(name), os.path.join(tools, name))
        said = self.setup("ID=fedora\nVERSION_ID=44\n", PATH=tools)
        for words in ("warning: this is fedora 44", "librocksdb-dev", "nothing was installed"):
            self.assertIn(words, said)


if __name__ == "__main__":
    unittest.main()
