"""Release directories around a given program, with the real scripts and units, but without CPack."""
import functools
import os
import tempfile
from pathlib import Path

from harness import SHOAL
from hosts import SOURCE, shell

COMMITS = {"0.4.0": "8398092", "0.5.0": "92ac4fa"}
FILES = """
parts=$1/cmake/package
mkdir -p usr/{bin,share/{lintian,doc/shoal,zsh/vendor-completions}}
install -D -t DEBIAN "$parts"/{preinst,postinst,prerm,postrm}
install -D -t usr/lib/shoal/providers "$parts/providers/rfc2136"
install -D -m 644 -t usr/lib/systemd/system "$parts"/*.service
install -D -m 644 -t etc/shoal "$parts/agent.yaml"
install -D -m 644 "$parts/needrestart.conf" etc/needrestart/conf.d/shoal.conf
case $2 in *.xz) xz -dc "$2" >usr/bin/shoal ;; *) strip -o usr/bin/shoal "$2" ;; esac
chmod 755 usr/bin/shoal
usr/bin/shoal --version | cut -d ' ' -f 2 | tee ../version.txt
echo /etc/shoal/agent.yaml >DEBIAN/conffiles
printf '%s\\n' 'Package: shoal' "Version: $(cat ../version.txt)-1" 'Architecture: amd64' 'Maintainer: none' \\
    'Depends: containerd, test-dependency' 'Description: a package for tests' >DEBIAN/control
"""
RELEASE = """
root=$PWD folder=$1
. scripts/dev/tarball.sh
. scripts/dev/release.sh
package_folder() { echo "$folder"; }
target_arch() { echo amd64; }
[ -z "$2" ] || make_tarball "$folder"/*.deb
write_release "$folder/release" "$folder"/shoal*
"""


@functools.cache
def release(change=":", program=SHOAL, tarball=False):
    """`change` is a command that edits the files of the package."""
    folder = Path(tempfile.mkdtemp(prefix="release"))
    (folder / "files").mkdir()
    version = shell(FILES + change, SOURCE, program, cwd=folder / "files").strip()
    shell('dpkg-deb -Znone --build files "$1"; rm -r files', f"shoal_{version}-1_amd64.deb", cwd=folder)
    shell(RELEASE, folder, "yes" * tarball, cwd=SOURCE)
    return folder / "release"


def old_release(version="0.5.0"):
    """The release's own package if SHOAL_RELEASED_PACKAGE names that, or else a package around its program."""
    package, commit = os.environ.get("SHOAL_RELEASED_PACKAGE"), COMMITS[version]
    if not package or commit not in shell('dpkg-deb -f "$1" Version', package):
        return release("echo '# older' >>etc/shoal/agent.yaml", SOURCE / f"tests/fixtures/released/shoal-{commit}.xz")
    folder = Path(tempfile.mkdtemp(prefix="release"))
    shell('cp "$1" "$2/shoal_$(dpkg-deb -f "$1" Version)_amd64.deb"', package, folder)
    shell(RELEASE, folder, "", cwd=SOURCE)
    return folder / "release"


def other_build(change=":", tarball=False):
    """Another program with the same version."""
    return release(f"echo other >>usr/bin/shoal; {change}", tarball=tarball)
