"""What a container ended of, or lacks, is what a person reads of it: in `ps`, in `logs` and in `explain`."""
import os
import shutil
import subprocess
from pathlib import Path

from harness import main, until
from one_node import OneNode

# Keeps a book, and ends when it cannot write in it.
DATABASE = """
name: shop
services:
  db:
    image: test/busybox:1
    restart: always
    command: sh -c 'echo open >> /data/book || exit 1; while sleep 0.1; do
      dd if=/dev/zero of=/data/page bs=64k count=1 && cat /data/page >> /data/book || exit 1; done'
    volumes: ["data:/data"]
volumes: {data: {}}
"""
EATER = "x=aaaaaaaa; while :; do x=$x$x; done"


class Causes(OneNode):
    def run_job(self, name, **more):
        self.apply(self.agent, name=name, image="test/busybox:1", **more)

    def test_an_entrypoint_lacks_a_folder(self):
        self.run_job("web", entrypoint=["sh", "-c", "echo $$ > /srv/app/pid && exec sleep 1000"], restart="never")
        lacks = "/srv/app/pid: nonexistent directory"
        self.shows(self.agent, ["ps", "web"], "failed", "exited with status 1")
        self.shows(self.agent, ["logs", "web"], lacks)
        self.shows(self.agent, ["explain", "web"], "web.0 failed on a: exited with status 1; last output:", lacks)

    def test_a_process_that_takes_too_much_memory_is_named_also_when_it_was_a_child(self):
        killed = "out of memory"
        limit = "its limit is 16 MiB"
        self.run_job("alone", memory="16MiB", command=["sh", "-c", EATER])
        self.run_job("parent", memory="16MiB", command=["sh", "-c", f"({EATER}); echo lost one; exec sleep 1000"])
        self.run_job("both", memory="16MiB", command=["sh", "-c", f"({EATER}); echo lost one; exit 5"])
        self.shows(self.agent, ["ps", "alone"], killed, "killed by signal 9", limit)
        self.shows(self.agent, ["explain", "alone"], "alone.0", killed, limit)
        self.shows(self.agent, ["ps", "parent"], "healthy", "one of its processes was killed", killed, limit)
        self.shows(self.agent, ["explain", "parent.0"], "one of its processes was killed", killed, limit)
        self.shows(self.agent, ["logs", "parent"], "lost one")
        self.shows(self.agent, ["ps", "both"], "exited with status 5", killed, limit)

    def test_a_process_that_is_killed_before_the_start_has_returned_is_named_too(self):
        runc, real = Path(self.root, "runc"), shutil.which("runc")
        runc.write_text(f"""#!/bin/bash
[ "${{@: -2:1}}" = start ] || exec {real} "$@"
{real} "$@" || exit
until [ -e "/proc/$(cat init.pid)/root/dev/shm/lost" ]; do sleep 0.05; done
""")
        runc.chmod(0o755)
        self.containerd.kill()
        self.containerd.start(inside=["env", f"PATH={self.root}:{os.environ['PATH']}"])
        self.run_job("early", memory="16MiB", command=["sh", "-c", f"({EATER}); touch /dev/shm/lost; exec sleep 1000"])
        self.shows(self.agent, ["ps", "early"], "healthy", "one of its processes was killed", "its limit is 16 MiB")

    def test_a_disk_is_full_while_a_database_writes(self):
        self.agent.kill()
        disk = os.path.join(self.containerd.root, "small")  # unmounted with all that is below it
        os.mkdir(disk)
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=256m", "shoal-test", disk], check=True)
        self.agent.data = os.path.join(disk, "data")
        self.agent.start()
        self.assertEqual(self.agent.cli("init").code, 0)
        ran = self.agent.cli("up", "-y", "-", stdin=DATABASE.encode())
        self.assertEqual(ran.code, 0, ran)
        filler = os.path.join(disk, "filler")
        with open(filler, "wb", buffering=0) as file:
            try:
                while file.write(b"x" * (1 << 20)):
                    pass
            except OSError:
                pass
        full = "No space left on device"
        self.shows(self.agent, ["ps", "shop/db"], "exited with status 1")
        self.shows(self.agent, ["status"], "less than 5 % free at " + self.agent.data)
        self.shows(self.agent, ["logs", "shop/db"], full)
        self.shows(self.agent, ["explain", "shop/db"], "exited with status 1; last output:", full)
        os.remove(filler)
        until(lambda: self.healthy_on(self.agent, "shop%2Fdb") == ["a"], "it runs again", self.agent)


if __name__ == "__main__":
    main()
