"""Blank Debian machines with sshd and containerd, each with its own root, processes and network.

The user ann has sudo on all of them. Only she has a key, which logs in as ann and as root.
"""
import os
import subprocess
import tempfile
from pathlib import Path

import lab
from harness import Ran, until

SOURCE = Path(__file__).resolve().parents[2]
BOOT = """
hostname "$1"
echo "127.0.0.1 localhost $1" >/etc/hosts
echo "$2" >/etc/test-namespace
rm -rf /usr/sbin/policy-rc.d /var/lib/apt/lists/* /etc/apt/sources.list.d/*
truncate --size=0 /etc/resolv.conf /var/log/dpkg.log
echo 'deb [trusted=yes] copy:/srv/apt ./' >/etc/apt/sources.list
for name in systemctl systemd-run journalctl; do install /srv/systemd_stand_in /usr/bin/$name; done
mkdir -p /run/systemd/system /run/sshd /var/lib/containerd /root/.ssh
echo 0 >/run/shoal.pid
useradd --create-home --shell /bin/bash --password '*' ann
printf 'Defaults logfile=/var/log/sudo.log\\nann ALL=(ALL) NOPASSWD: ALL\\n' >/etc/sudoers.d/ann
cp -a /srv/ssh ~ann/.ssh
chown -R ann: ~ann
cp /srv/ssh/authorized_keys /root/.ssh
mount -t tmpfs containerd /var/lib/containerd
printf 'version = 2\\ndisabled_plugins = ["io.containerd.grpc.v1.cri"]\\n' >/etc/containerd/config.toml
containerd &
/usr/sbin/sshd -E /var/log/sshd.log
exec sleep infinity
"""


def shell(script, *arguments, cwd=None):
    return subprocess.run(["bash", "-euc", script, "bash", *arguments], cwd=cwd, check=True, text=True,
                          stdout=subprocess.PIPE).stdout


class Machine:
    def __init__(self, host, shared):
        self.host, self.name, self.address, self.shared = host, host.name, host.address, shared
        home = Path(tempfile.mkdtemp(prefix=host.name))
        self.root = home / "root"
        shell('mkdir upper work root; mount -t overlay -o "lowerdir=$1:$2,upperdir=upper,workdir=work" overlay root',
              shared, os.environ["SHOAL_HOST_ROOT"], cwd=home)
        with open(home / "log", "wb") as log:
            self.process = subprocess.Popen(
                [*host.inside, SOURCE / "scripts/machine/enter", self.root, "sh", "-ec", BOOT, "boot", self.name,
                 host.namespace], stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self.read_log = (home / "log").read_text

    def command(self, line):
        return ["ssh", "-F", self.shared / "ssh_config", self.name, line]

    def run(self, line):
        """Runs a command line as ann."""
        return Ran(subprocess.run(self.command(line), stdin=subprocess.DEVNULL, capture_output=True, timeout=600))

    def ok(self, line):
        ran = self.run(line)
        assert ran.code == 0, f"{self.name}$ {line}\n{ran}"
        return ran

    def ask(self, words):
        return self.ok(f"sudo shoal {words} -o json").json()

    def put(self, source, name):
        """Copies a file or a directory into ann's home."""
        shell('cp -rT "$1" "$2"; chmod -R a+rX "$2"', source, self.root / "home/ann" / name)

    def stop(self):
        self.process.kill()
        self.process.wait()
        lab.ip("link", "delete", self.host.cable)
        lab.ip("netns", "delete", self.host.namespace)
        shell('umount --lazy "$1"', self.root)


def shared_files(hosts):
    """A layer with the keys, and with an apt repository that has stand-ins for dependencies and for a kernel."""
    shared = Path(tempfile.mkdtemp(prefix="shared"))
    shell("""
        mkdir -p ssh apt/files/DEBIAN
        cp "$1" .
        ssh-keygen -q -t ed25519 -N '' -f ssh/id_ed25519
        cp ssh/id_ed25519.pub ssh/authorized_keys
        echo "10.99.0.* $(cat "$SHOAL_HOST_ROOT/etc/ssh/ssh_host_ed25519_key.pub")" >ssh/known_hosts
        mkdir srv && mv ssh apt systemd_stand_in srv && cd srv/apt
        publish() {
            printf '%s\\n' "Package: $1" 'Version: 1' 'Architecture: all' 'Maintainer: none' 'Description: none' \\
                "${@:2}" | tee -a Packages >files/DEBIAN/control
            dpkg-deb --build files "$1.deb"
            printf '%s\\n' "Filename: ./$1.deb" "Size: $(stat -c %s "$1.deb")" \\
                "SHA256: $(sha256sum "$1.deb" | head -c 64)" '' >>Packages
        }
        publish test-dependency
        publish wireguard-tools 'Recommends: wireguard-modules'
        publish test-kernel 'Provides: wireguard-modules'
        """, SOURCE / "tests/install/systemd_stand_in", cwd=shared)
    (shared / "ssh_config").write_text(
        f"User ann\nIdentityAgent none\nIdentityFile {shared}/srv/ssh/id_ed25519\n"
        f"UserKnownHostsFile {shared}/srv/ssh/known_hosts\n"
        + "".join(f"Host {host.name}\nHostName {host.address}\n" for host in hosts))
    return shared


def start_machines():
    os.umask(0o022)
    hosts = lab.make(os.environ["SHOAL_RUN"], ("n1", "n2", "n3"))
    shared = shared_files(hosts)
    machines = [Machine(host, shared) for host in hosts]
    for machine in machines:
        until(lambda: machine.run("sudo ctr version").code == 0, "sshd and containerd answer", machine)
    return machines


def stop_machines(machines):
    for machine in machines:
        machine.stop()
    lab.ip("link", "delete", f"lab-{os.environ['SHOAL_RUN']}")
