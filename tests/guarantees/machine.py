"""A node with one disk for its data directory and another for its volumes."""
import contextlib
import os
import pathlib
import signal

from cluster import Failed, Member
from disk import Disk, empty_image
from harness import DEADLINE, until


class Machine(Member):
    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.data = pathlib.Path(self.agent.data)
        self.system_disk, self.volume_disk = self.disks = Disk(self.data), Disk(self.data / "volumes")
        self.mount()

    def attempt(self, *words, stdin=b""):
        """Runs a command with the version of shoal that this machine has."""
        return self.agent.cli(*words, stdin=stdin, timeout=DEADLINE, program=self.agent.program)

    def shoal(self, *words, stdin=b""):
        ran = self.attempt(*words, stdin=stdin)
        if ran.code != 0:
            raise Failed(f"shoal {' '.join(words)} on {self.name}: {ran}")
        return ran

    def tree(self):
        """Includes the agent's children, such as copiers and restic."""
        pids = set(super().tree())
        for process in pathlib.Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                if (process / "ns/net").samefile(self.host.network):
                    pids.add(int(process.name))
        return sorted(pids)

    def cut_power(self):
        self.host.cut()
        for pid in self.tree():  # No process may react to the end of another.
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGSTOP)
        super().cut_power()
        until(lambda: not self.kill_tree(), f"the processes of {self.name} have ended")
        for disk in reversed(self.disks):
            disk.cut_power()

    def mount(self):
        for disk in self.disks:
            if not disk.path.is_mount():
                disk.mount()

    def power_on(self):
        self.mount()
        self.host.heal()
        self.agent.start()

    def snapshot(self):
        return [disk.snapshot() for disk in self.disks]

    def replace_disks(self, images=None):
        """Switches the machine off, and gives it the disks of a snapshot, or empty ones."""
        self.cut_power()
        for disk, image in zip(self.disks, images or [empty_image() for _ in self.disks]):
            disk.replace(image)
        self.mount()
