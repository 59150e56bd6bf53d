"""A node with its own containerd, and a disk each for its data directory, its volumes and its images."""
import contextlib
import os
import pathlib
import shutil
import signal
import subprocess

import kernel
import lab
import run
from cluster import Failed, Member
from containerd_process import Containerd
from disk import Disk, empty_image
from harness import DEADLINE, until


class Machine(Member):
    def __init__(self, host, folder, run_id):
        super().__init__(host, Containerd(), folder, run_id)
        self.data = pathlib.Path(self.agent.data)
        self.system_disk, self.volume_disk = self.disks = Disk(self.data), Disk(self.data / "volumes")
        self.image_disk = Disk(pathlib.Path(self.containerd.root, "root"), size=8 << 30, files=100_000)
        self.host_disks = list  # It returns the disks of the host directories that this machine writes now.
        self.mount()

    def attempt(self, *words, stdin=b"", token=""):
        """Runs a command with the version of shoal that this machine has."""
        return self.agent.cli(*words, stdin=stdin, timeout=DEADLINE, program=self.agent.program,
                              env={"SHOAL_API_TOKEN": token} if token else {})

    def shoal(self, *words, stdin=b""):
        ran = self.attempt(*words, stdin=stdin)
        if ran.code != 0:
            raise Failed(f"shoal {' '.join(words)} on {self.name}: {ran}")
        return ran

    def tree(self):
        """Includes the agent's children, such as copiers and restic, and runc."""
        pids = set(super().tree())
        for process in pathlib.Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                is_runc = f"{self.agent.dir}/runc/".encode() in (process / "cmdline").read_bytes()
                if is_runc or (process / "ns/net").samefile(self.host.network):
                    pids.add(int(process.name))
        return sorted(pids)

    def cut_power(self):
        self.host.cut()
        for pid in self.tree():  # No process may react to the end of another.
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGSTOP)
        self.containerd.kill()
        super().cut_power()
        until(lambda: not self.kill_tree(), f"the processes of {self.name} have ended")
        for disk in (self.image_disk, *reversed(self.disks)):
            disk.cut_power()
        for disk in self.host_disks():
            disk.cut_power()
            disk.mount()  # The other machines see it too.
        self._clear_runtime_state()

    def sync(self):
        for disk in (*self.disks, self.image_disk, *self.host_disks()):
            disk.sync()

    def _clear_runtime_state(self):
        """A real machine boots without firewall rules and cgroups, and has these directories in /run."""
        subprocess.run([*self.host.inside, "nft", "flush", "ruleset"], check=True)
        until(self._remove_cgroups, f"the cgroups of {self.name} are empty")
        directories = [*pathlib.Path(self.containerd.root).glob("state"),
                       *(path for path in self.data.parent.iterdir() if path.is_dir() and path != self.data)]
        for directory in directories:
            for path in run.mounts(os.environ["SHOAL_RUN"]):
                if pathlib.Path(path).is_relative_to(directory):
                    kernel.unmount(path)
            shutil.rmtree(directory)

    def _remove_cgroups(self):
        for path in run.cgroups(os.environ["SHOAL_RUN"]):
            if f"/{self.name_space}/" in path:
                os.rmdir(path)
        return True

    def mount(self):
        for disk in (*self.disks, self.image_disk):
            if not disk.path.is_mount():
                disk.mount()

    def power_on(self):
        self.mount()
        self.boot()

    def boot(self):
        self.host.heal()
        self.containerd.start()
        self.agent.start()

    def snapshot(self):
        return [disk.snapshot() for disk in self.disks]

    def replace_disks(self, images=None):
        """Switches the machine off, and gives it the disks of a snapshot, or empty ones."""
        self.cut_power()
        for disk, image in zip(self.disks, images or [empty_image() for _ in self.disks]):
            disk.replace(image)
        self.mount()

    def replace(self):
        """Gives it empty disks, and removes the old links, whose routes would occupy the other nodes' subnets."""
        self.replace_disks()
        for link in set(self.host.links()) - {"lo", "eth0"}:
            with contextlib.suppress(subprocess.CalledProcessError):  # A container's link can end by itself.
                lab.ip("-netns", self.host.namespace, "link", "delete", link)
