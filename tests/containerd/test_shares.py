"""What a kernel without NFS can show of shares. `./dev vm shares` mounts real ones."""
import os
import pathlib
import socket
import subprocess

from containerd_process import Containerd
from harness import ProcessTest, main, until


class Shares(ProcessTest):
    def setUp(self):
        super().setUp()
        self.containerd = Containerd()
        self.addCleanup(self.containerd.remove)
        self.containerd.start()
        self.agent, = self.joined(self.node("a", flags=[*self.containerd.flags(), "--network", "host"]))
        self.assertEqual(self.agent.cli("image", "load", os.environ["SHOAL_TEST_IMAGE"]).code, 0)
        self.pins = pathlib.Path(self.agent.dir, "pins")

    def test_a_failed_mount_fails_the_start_with_the_kernels_error(self):
        with socket.socket() as refusing:
            refusing.bind(("127.0.0.1", 0))
            share = ("dst=/data,volume-opt=type=cifs,volume-opt=device=//127.0.0.1/x,"
                     f'"volume-opt=o=port={refusing.getsockname()[1]},username=ann,password=sesame"')
            ran = self.agent.cli("run", "--rm", "--mount", share, "test/busybox:1", "true")
        self.assertNotEqual(ran.code, 0, ran)
        self.assertRegex(ran.err, "mounting //127.0.0.1/x on /data: (No such device|Connection refused)")
        self.assertNotIn("sesame", ran.out + ran.err + self.agent.read_log())
        until(lambda: not list(self.pins.iterdir()), "nothing stays mounted", self.agent)

    def test_a_mount_that_a_crash_left_is_detached_with_its_files_intact(self):
        self.apply(self.agent, name="web", image="test/busybox:1", command=["sleep", "1000"], stop_grace_ms=0)
        until(lambda: self.healthy_on(self.agent, "web"), "the job runs", self.agent)
        self.agent.kill()
        kept = pathlib.Path(self.root, "export", "kept")
        kept.parent.mkdir()
        kept.write_text("data", encoding="ascii")
        container, = self.containerd.pids()
        pin = self.pins / container / "0"
        subprocess.run(["mount", "--mkdir", "-t", "tmpfs", "shoal", pin], check=True)
        subprocess.run(["mount", "--mkdir", "--bind", kept.parent, pin / "share"], check=True)
        self.agent.start()
        self.assertEqual(self.agent.cli("rm", "-y", "web").code, 0)
        until(lambda: not list(self.pins.iterdir()), "nothing stays mounted", self.agent)
        self.assertEqual(kept.read_text(encoding="ascii"), "data")


if __name__ == "__main__":
    main()
