"""What a command writes arrives exactly and in order, or the command line fails."""
import glob
import hashlib
import os
import subprocess

from harness import SHOAL, main, until
from one_node import OneNode

IMAGE = "test/busybox:1"
MIB = 1 << 20


class Output(OneNode):
    """One test, because all cases can share a node."""

    def start(self, *words, stdout=subprocess.PIPE):
        process = subprocess.Popen([SHOAL, *words], env=dict(os.environ, SHOAL_ADDR="unix://" + self.agent.socket),
                                   stdin=subprocess.DEVNULL, stdout=stdout, stderr=subprocess.PIPE)
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        return process

    def ran(self, *words, **more):
        process = self.start(*words, **more)
        out, err = process.communicate(timeout=120)
        return process.returncode, out, err

    def test_all(self):
        for case in (self.binary_output_is_exact, self.a_slow_reader_misses_nothing, self.a_full_disk_here_is_a_failure,
                     self.logs_keep_the_order_of_the_streams, self.a_missing_program_is_reported_once):
            with self.subTest(case.__name__):
                case()

    def binary_output_is_exact(self):
        code, out, _ = self.ran("run", "--rm", "--name", "once", IMAGE, "busybox", "gzip", "-c", "/etc/passwd")
        self.assertEqual(code, 0)
        subprocess.run(["gzip", "-t"], input=out, check=True)
        # The logs of the first run are still there.
        script = r"printf 'a\r\n\0\377no end'; printf '\376' >&2"
        self.assertEqual(self.ran("run", "--rm", "-q", "--name", "once", IMAGE, "sh", "-c", script),
                         (0, b"a\r\n\0\377no end", b"\376"))
        self.assertIn(b"\0\377no end", self.ran("logs", "once")[1])

    def a_slow_reader_misses_nothing(self):
        with open("/bin/busybox", "rb") as file:
            block = file.read()
        count = 72 * MIB // len(block)  # more than two full log files
        process = self.start("run", "--rm", "--name", "dump", IMAGE, "sh", "-c",
                             f"for i in $(busybox seq {count}); do echo $i; cat /bin/busybox; done")

        def sizes():
            return [os.path.getsize(path) for pattern in ("stdout", "stdout.*[0-9]")
                    for path in glob.glob(f"{self.agent.data}/logs/dump/*/{pattern}")]
        until(lambda: len(sizes()) == 2 and sizes()[0] >= 32 * MIB, "both log files are full", self.agent)
        self.assertLess(max(sizes()), 33 * MIB, "the command is held back")
        self.agent.kill()
        self.agent.start()
        out, err = process.communicate(timeout=240)
        self.assertEqual(process.returncode, 0, err)
        expected = b"".join(b"%d\n" % number + block for number in range(1, count + 1))
        self.assertEqual((len(out), hashlib.sha1(out).digest()), (len(expected), hashlib.sha1(expected).digest()))

    def a_full_disk_here_is_a_failure(self):
        self.apply(self.agent, name="web", image=IMAGE, command=["sleep", "1000"], stop_grace_ms=300)
        until(lambda: self.healthy_on(self.agent, "web"), "web runs", self.agent)
        for words in (("run", "--rm", "--name", "full", IMAGE, "echo", "x"), ("exec", "web", "echo", "x"), ("ls",)):
            with open("/dev/full", "wb") as full:
                code, _, err = self.ran(*words, stdout=full)
            self.assertEqual(code, 1, words)
            self.assertIn(b"cannot write", err)
        self.assertEqual(self.agent.api("GET", "/v1/jobs/full")[0], 404)
        self.assertEqual(self.agent.cli("exec", "-T", "web", "cat", stdin=b"piped").out, "piped")

    def logs_keep_the_order_of_the_streams(self):
        # Each line is written after the one before has reached its file.
        pid = next(iter(self.containerd.pids().values()))
        lines = [f"{stream}{number}" for number in range(1, 5) for stream in "oe"]
        for line in lines:
            descriptor, name = (1, "stdout") if line[0] == "o" else (2, "stderr")
            log, = glob.glob(f"{self.agent.data}/logs/web/*/{name}")
            size = os.path.getsize(log)
            with open(f"/proc/{pid}/fd/{descriptor}", "w", encoding="utf-8") as stream:
                stream.write(line + "\n")
            until(lambda: os.path.getsize(log) > size, "it is written", self.agent)
            until(lambda: self.file_clock() > os.path.getmtime(log) + 0.001, "the clock of files ticks", self.agent)
        self.assertEqual(self.agent.cli("logs", "-q", "web").out.split(), lines)

    def a_missing_program_is_reported_once(self):
        code, _, err = self.ran("run", "--rm", IMAGE, "no-such-program")
        self.assertEqual((code, err.count(b"no-such-program")), (4, 1), err)
        code, _, err = self.ran("run", "--rm", IMAGE, "sh", "-c", "echo 'runc create failed: nested' >&2")
        self.assertEqual(code, 0)
        self.assertIn(b"runc create failed: nested\n", err, "what the command itself writes arrives")

    def file_clock(self):
        with open(self.root + "/clock", "wb") as file:
            return os.fstat(file.fileno()).st_mtime


if __name__ == "__main__":
    main()
