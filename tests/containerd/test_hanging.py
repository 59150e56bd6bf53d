"""Disks and containerds that do not answer: their node stays a member, takes no work, and says why."""
import os
import signal
import subprocess
from contextlib import contextmanager

from containerd_process import Containerd
from harness import ProcessTest, main, until


class Disk:
    """A file system of its own at `folder`, in a file beside it; the loop device goes with the mount."""

    def __init__(self, folder):
        self.folder = folder
        image = folder + ".ext4"
        with open(image, "wb") as file:
            file.truncate(128 << 20)
        os.mkdir(folder)
        subprocess.run(["mkfs.ext4", "-q", image], check=True)
        subprocess.run(["mount", "-o", "loop", image, folder], check=True)
        os.rmdir(os.path.join(folder, "lost+found"))
        os.chmod(folder, 0o700)

    @contextmanager
    def frozen(self):
        """Whoever writes there waits, and cannot even be killed: nothing may come between this and its end."""
        subprocess.run(["fsfreeze", "-f", self.folder], check=True)
        try:
            yield
        finally:
            subprocess.run(["fsfreeze", "-u", self.folder], check=True)

    def remove(self):
        subprocess.run(["umount", self.folder], check=True)


@contextmanager
def stopped(containerd):
    containerd.process.send_signal(signal.SIGSTOP)
    try:
        yield
    finally:
        containerd.process.send_signal(signal.SIGCONT)


class Hanging(ProcessTest):
    def joins(self, node, first):
        ran = node.cli("join", first.address, "--token-file", "-", stdin=self.token_of(first).encode())
        self.assertEqual(ran.code, 0, ran)
        for one in (node, first):
            until(lambda: one.api("GET", "/v1/status")[1]["settled"], f"{one.name} bids", one)

    def seen(self, node, name):
        """All that `node` has told of `name` as a member."""
        events = node.api("GET", "/v1/events?since=0&wait_ms=0")[1]["events"]
        return [event["text"] for event in events if event["kind"] == "member" and event["subject"] == name]

    def hangs_and_comes_back(self, node, other, hanging, why):
        """`node` has something that hangs within `hanging`, and says so with `why`."""
        self.all_see([other], node, "alive")
        before = self.seen(other, node.name)
        self.apply(node, name="late", image="test/busybox:1", replicas=0, constraints=[f"node.name == {node.name}"])
        with hanging:
            self.shows(node, ["status"], why)
            self.assertEqual(other.api("POST", "/v1/jobs/late/scale", {"replicas": 1})[0], 200)
            self.shows(other, ["explain", "late"], why)
            self.assertEqual(node.api("GET", "/v1/volumes")[0], 200)
            self.all_see([other], node, "alive")
            self.assertEqual(self.seen(other, node.name), before)
            self.assertEqual(self.healthy_on(other, "late"), [])
        until(lambda: self.healthy_on(other, "late") == [node.name], "it bids again", node, other)
        until(lambda: node.api("GET", "/v1/status")[1]["warnings"] == [], "no warning is left", node)
        self.assertEqual(self.seen(other, node.name), before)

    def test_a_disk(self):
        first = self.node("b").start()
        self.assertEqual(first.cli("init").code, 0)
        node = self.node("a")
        disk = Disk(node.data)
        self.addCleanup(disk.remove)
        node.start()
        self.joins(node, first)
        self.hangs_and_comes_back(node, first, disk.frozen(), "waits for")

    def test_containerd(self):
        first = self.node("b").start()
        self.assertEqual(first.cli("init").code, 0)
        containerd = Containerd()
        self.addCleanup(containerd.remove)
        containerd.start()
        containerd.ctr("images", "import", "--no-unpack", os.environ["SHOAL_TEST_IMAGE"])
        node = self.node("a", flags=[*containerd.flags(), "--network", "host"]).start()
        self.joins(node, first)
        self.hangs_and_comes_back(node, first, stopped(containerd), "does not answer")
        with stopped(containerd):
            self.shows(node, ["status"], "does not answer")
            self.assertEqual(node.terminate(), 0, "an agent ends all the same")
            node.start()
            self.shows(node, ["status"], "does not answer")
        until(lambda: self.healthy_on(node, "late") == [node.name], "what runs is known again", node)


if __name__ == "__main__":
    main()
