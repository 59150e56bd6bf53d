"""`sudo ./dev` leaves a clone and its caches to their owner. This needs root; `nobody` is the caller of sudo."""
import os
import shutil
import unittest

from checkout import Checkout

NOBODY = 65534


class Sudo(Checkout):
    def setUp(self):
        self.assertEqual(os.geteuid(), 0, "this test needs root")
        super().setUp()
        self.kept = os.path.join(self.root, "cache/shoal")
        shutil.rmtree(self.kept)
        self.replace('missing_of() { :; }; page_packages() { mkdir -p "$kept"; id -u >"$kept/unpacked-by"; }')
        self.path = self.programs(cmake="""[ "$1" != --list-presets ] || exec echo '"release"'
id -u >>build/built-by""")
        self.command("chown", "-R", f"{NOBODY}:{NOBODY}", self.root)

    def sudo(self, *words, user=NOBODY, **more):
        return self.dev(*words, PATH=self.path, SUDO_UID=str(user), SUDO_GID=str(user), SUDO_USER="nobody", **more)

    def files_of_root(self):
        return self.command("find", self.root, "-uid", "0", "-printf", "%P\n").split()

    def test_it_downloads_and_builds_as_the_owner(self):
        self.sudo("build")
        self.assertEqual(self.command("cat", f"{self.kept}/unpacked-by", "build/built-by").split(), [str(NOBODY)] * 3)
        self.assertEqual(self.files_of_root(), [])

    def test_it_builds_as_root_in_a_clone_of_somebody_else(self):
        self.sudo("build", user=1)
        self.assertEqual(self.command("cat", "build/built-by").split(), ["0", "0"])

    def test_the_owner_gets_the_files_that_a_failed_command_has_written_but_no_debian_system(self):
        self.replace('demo() { mkdir -p build/{logs,fresh} "$kept"/{images,machine-12/root}; false; }')
        self.sudo("demo", code=1)
        self.assertEqual(set(self.files_of_root()), {"tree/build/fresh", "cache/shoal/machine-12/root"})

    def test_it_finds_the_tools_in_the_path_that_sudo_has_replaced(self):
        # Like the real one, this process is called sudo, and starts the command with another PATH.
        self.programs(sudo=f"PATH={os.environ['PATH']} \"$@\"; exit")
        self.command("chown", "-R", f"{NOBODY}:{NOBODY}", self.root)
        self.command("bin/sudo", "./dev", "build", PATH=self.path, SUDO_UID=str(NOBODY), SUDO_GID=str(NOBODY))
        self.assertEqual(self.command("cat", "build/built-by").split(), [str(NOBODY)] * 2)

    def test_it_repairs_a_build_directory_that_belongs_to_root(self):
        self.command("chown", "-R", "0:0", "build")
        self.sudo("build")

    def test_the_gate_runs_only_the_stages_with_containers_as_root(self):
        self.replace('tidy_summary=/dev/null\n'
                     'for name in "${ci_stages[@]}"; do\n'
                     '    eval "stage_$name() { echo $name by \\$UID\\${SUDO_USER:-}; }"; done\n'
                     'need() { :; }')
        said = self.sudo("ci").splitlines()
        self.assertEqual([line.split()[0] for line in said if line.endswith(" by 0")], ["ctest", "demo", "deep"])
        self.assertIn(f"sim by {NOBODY}", said)


if __name__ == "__main__":
    unittest.main()
