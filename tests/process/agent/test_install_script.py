"""Functions of install.sh and steps.sh beside a busy apt, a confined curl, and a systemd without D-Bus.

tests/install runs the whole scripts, but needs root.
"""
import fcntl
import pathlib
import subprocess
import tempfile
import unittest

from harness import DEADLINE, main

SOURCE = pathlib.Path(__file__).resolve().parents[3]
PRELUDE = f"""
shoal_functions_only=yes
. {SOURCE}/cli/install/install.sh
. {SOURCE}/cli/install/steps.sh
cache=$PWD incoming=$PWD/incoming unpacked=$PWD PATH=$PWD/bin:$PATH
export APT_CONFIG=$PWD/apt.conf
"""
# AppArmor's profile allows neither the path nor an inherited descriptor of a file in the cache.
CURL = """
case " $* " in *' -o '*) exit 23 ;; esac
[ -p /dev/stdout ] || exit 23
echo content
case $* in */broken) exit 18 ;; esac
"""
# The package `main` needs one that only updated lists have.
APT_ROOT = """
mkdir -p etc/apt/apt.conf.d etc/apt/preferences.d var/lib/apt/lists/partial var/cache/apt/archives/partial \
    var/lib/dpkg var/log/apt repository files/DEBIAN
touch var/lib/dpkg/status
echo "Dir \"$PWD\"; Dir::Bin::dpkg \"$PWD/bin/dpkg\"; APT::Sandbox::User \"$(id -un)\";" >apt.conf
echo "deb [trusted=yes] copy:$PWD/repository ./" >etc/apt/sources.list
package() { printf '%s\\n' "$@" 'Version: 1' 'Architecture: all' 'Maintainer: none' 'Description: none'; }
package 'Package: main' 'Depends: needed' >files/DEBIAN/control
dpkg-deb --build files incoming/main.deb
package 'Package: needed' | tee repository/Packages >files/DEBIAN/control
dpkg-deb --build files repository/needed.deb
cd repository
printf '%s\\n' 'Filename: ./needed.deb' "Size: $(stat -c %s needed.deb)" "SHA256: $(digest needed.deb)" >>Packages
"""


class InstallScript(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.root / "bin").mkdir()
        (self.root / "incoming").mkdir()

    def program(self, name, text):
        (self.root / "bin" / name).write_text(text)
        (self.root / "bin" / name).chmod(0o755)

    def start(self, script):
        return subprocess.Popen(["sh", "-c", PRELUDE + script], cwd=self.root, text=True, stdin=subprocess.DEVNULL,
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def ends(self, code, process):
        output = process.communicate(timeout=2 * DEADLINE)[0]
        self.assertEqual(process.returncode, code, output)
        return output

    def test_a_confined_curl_downloads_a_file_and_its_failure_is_noticed(self):
        self.program("curl", "#!/bin/sh" + CURL)
        self.ends(0, self.start("fetch https://release.invalid whole"))
        self.assertEqual((self.root / "incoming/whole").read_text(), "content\n")
        self.assertIn("cannot read", self.ends(1, self.start("fetch https://release.invalid broken")))

    def test_an_installation_needs_no_dbus_and_reports_its_result(self):
        self.program("systemd-run", (SOURCE / "tests/install/systemd_stand_in").read_text())
        (self.root / "incoming/install.sh").write_text("echo it is broken; exit 1")
        self.assertIn("it is broken", self.ends(4, self.start("step_install")))
        (self.root / "incoming/install.sh").write_text("echo it is installed")
        self.assertEqual(self.ends(0, self.start("step_install; cat install.log")), "it is installed\n")

    def test_an_installation_waits_for_the_locks_of_the_lists_and_of_the_downloads(self):
        self.program("dpkg", f'#!/bin/sh\necho "$*" >>{self.root}/calls\n')
        self.program("wg", "#!/bin/sh\n")
        self.ends(0, self.start(APT_ROOT))
        self.assertIn("E: ", self.ends(100, self.start("apt_install $incoming/main.deb")))
        for path, script in (("var/lib/apt/lists/lock", "kind=package file=main.deb; install_file"),
                             ("var/cache/apt/archives/lock", "apt_install $incoming/main.deb")):
            (self.root / "calls").write_text("")
            with open(self.root / path, "w", encoding="utf-8") as lock:
                fcntl.lockf(lock, fcntl.LOCK_EX)
                process = self.start(script)
                self.assertIn("waiting for another apt process\n", process.stdout)
            self.ends(0, process)
            self.assertRegex((self.root / "calls").read_text(), "--unpack .*needed")


if __name__ == "__main__":
    main()
