"""`shoal exec` in real containers, asked of the node that runs them and of another one."""
import fcntl
import glob
import os
import pty
import signal
import struct
import subprocess
import termios

from harness import DEADLINE, SHOAL, main, until
from one_node import OneNode

# What `sleep` is told, so that it is found among the processes of this world.
MARK = "4321"


def marked():
    """The processes that were given the mark."""
    found = []
    for path in glob.glob("/proc/[0-9]*/cmdline"):
        try:
            with open(path, "rb") as file:
                words = file.read().split(b"\0")
        except OSError:
            continue
        if words[:1] == [b"sleep"] and MARK.encode() in words:
            found.append(path)
    return found


def set_size(terminal, rows, columns):
    fcntl.ioctl(terminal, termios.TIOCSWINSZ, struct.pack("HHHH", rows, columns, 0, 0))


def take_terminal():
    """In a new session: makes the standard input its terminal, so that a new size is told."""
    fcntl.ioctl(0, termios.TIOCSCTTY, 0)


class Exec(OneNode):
    """A job runs on a; b is asked."""

    def setUp(self):
        super().setUp()
        self.other = self.node("b", flags=[*self.containerd.flags(self.containerd.name_space + "-b"),
                                           "--network", "host"]).start()
        token = self.token_of(self.agent).encode()
        self.assertEqual(self.other.cli("join", self.agent.address, "--token-file", "-", stdin=token).code, 0)
        self.all_see([self.agent, self.other], self.agent, "alive")
        self.begin("web", "a", environment={"FROM_JOB": "yes"})

    def begin(self, name, node, **more):
        self.apply(self.agent, name=name, image="test/busybox:1", command=["sleep", "1000"], stop_grace_ms=1000,
                   constraints=[f"node.name == {node}"], **more)
        for one in (self.agent, self.other):
            until(lambda: self.healthy_on(one, name) == [node], f"{name} runs on {node}", one)

    def start(self, node, *words, variables=(), **popen):
        environment = dict(os.environ, SHOAL_ADDR="unix://" + node.socket, **dict(variables))
        process = subprocess.Popen([SHOAL, "exec", *words], env=environment, **popen)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def ran(self, node, *words, stdin=b""):
        """(status, output, errors), as bytes."""
        process = self.start(node, *words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        out, err = process.communicate(stdin, timeout=120)
        return process.returncode, out, err

    def sleeping(self, node, **popen):
        """A command that sleeps. Its first line shows that the node has answered its caller, too."""
        process = self.start(node, "web", "sh", "-c", f"echo begun; exec sleep {MARK}", stdin=subprocess.DEVNULL,
                             stdout=subprocess.PIPE, **popen)
        self.addCleanup(process.stdout.close)
        self.assertEqual(process.stdout.readline(), b"begun\n")
        until(lambda: len(marked()) == 1, "it sleeps", self.agent)
        return process

    def nothing_is_left(self):
        until(lambda: marked() == [], "no process is left", self.agent)
        until(lambda: glob.glob(self.agent.dir + "/checks/*") == [], "no pipe is left", self.agent)

    def copy(self, *words):
        return self.other.cli("cp", *words)

    def test_files_are_copied_into_a_container_and_out_of_one(self):
        here = os.path.join(self.agent.dir, "here")
        os.makedirs(os.path.join(here, "site", "sub"))
        with open(os.path.join(here, "site", "sub", "a.b&c"), "w", encoding="utf-8") as file:
            file.write("fish\n")
        for source, target, there in ((here + "/site", "/tmp", "/tmp/site/sub/a.b&c"),
                                      (here + "/site", "/tmp/new", "/tmp/new/sub/a.b&c"),
                                      (here + "/site/sub/a.b&c", "/tmp/x&/", None),
                                      (here + "/site/sub/a.b&c", "/tmp/y&", "/tmp/y&")):
            ran = self.copy(source, "web:" + target)
            self.assertEqual(ran.code, 1 if there is None else 0, ran)
            if there:
                self.assertEqual(self.ran(self.agent, "web", "cat", there), (0, b"fish\n", b""))
        self.assertEqual(self.copy("web:/tmp/new", here).code, 0)
        self.assertEqual(self.copy("web.0:/tmp/y&", here + "/file").code, 0)
        self.assertEqual(self.copy("web:/tmp/new", here + "/other").code, 0)
        for path in ("new/sub/a.b&c", "file", "other/sub/a.b&c"):
            with open(os.path.join(here, path), encoding="utf-8") as file:
                self.assertEqual(file.read(), "fish\n")
        self.assertEqual(sorted(os.listdir(here)), ["file", "new", "other", "site"])

        gone = self.copy("web:/gone", here)
        self.assertEqual(gone.code, 1)
        self.assertIn("gone: No such file", gone.err)
        self.assertIn("there is no " + here + "/no on this machine", self.copy(here + "/no", "web:/tmp").err)
        self.assertEqual(self.copy(here, here).code, 2)

    def test_streams_and_status_are_those_of_the_command(self):
        much = os.urandom(5_000_000)
        for node in (self.other, self.agent):
            self.assertEqual(self.ran(node, "-i", "web", "cat", stdin=much), (0, much, b""))
        script = "cat; printf 'o\\0\\377'; printf e >&2; exit 7"
        self.assertEqual(self.ran(self.other, "web", "sh", "-c", script, stdin=b"unread"), (7, b"o\0\377", b"e"))
        self.assertEqual(self.ran(self.other, "-i", "web", "true", stdin=much)[0], 0, "what nobody reads is in no way")
        self.begin("back", "b")
        self.assertEqual(self.ran(self.agent, "back", "echo", "hello"), (0, b"hello\n", b""))
        self.nothing_is_left()

    def test_removing_a_token_ends_its_commands(self):
        token = self.other.cli("access", "add", "dev", "--role", "admin", "-q").out.strip()
        process = self.sleeping(self.other, variables={"SHOAL_API_TOKEN": token})
        self.assertEqual(self.agent.cli("access", "rm", "dev").code, 0)
        self.assertNotEqual(process.wait(DEADLINE), 0)
        self.nothing_is_left()

    def test_it_runs_as_the_container_does_unless_told_otherwise(self):
        def said(*words):
            code, out, err = self.ran(self.other, *words)
            self.assertEqual((code, err), (0, b""))
            return out.decode().split()
        show = ["web", "sh", "-c", "id -u; id -g; busybox pwd; echo $FROM_IMAGE $FROM_JOB $MORE"]
        self.assertEqual(said(*show), ["0", "0", "/tmp", "yes", "yes"])
        self.assertEqual(said("-u", "fish", "-w", "/etc", "-e", "MORE=x", "-e", "FROM_JOB=no", *show),
                         ["1234", "1234", "/etc", "yes", "no", "x"])
        self.assertEqual(said("-u", "7:shoal", *show)[:2], ["7", "4321"])
        limits = "grep -E '^(Cap|Seccomp|NoNewPrivs)' /proc/{}/status"
        self.assertEqual(said("web", "sh", "-c", limits.format("self")), said("web", "sh", "-c", limits.format(1)))

    def test_what_cannot_be_started_is_said_briefly(self):
        for words, status, text in ((("web", "no-such-program"), 127, "has no program 'no-such-program'"),
                                    (("web", "/no/such"), 127, "has no program '/no/such'"),
                                    (("web", "/etc/passwd"), 126, "permission denied"),
                                    (("-w", "/no/such", "web", "true"), 126, "/no/such"),
                                    (("-u", "nobody-here", "web", "true"), 1, "no user 'nobody-here'"),
                                    (("web.7", "true"), 1, "web")):
            with self.subTest(words):
                code, out, err = self.ran(self.other, *words)
                self.assertEqual((code, out), (status, b""), err)
                self.assertIn(text, err.decode())
                self.assertLessEqual(len(err.splitlines()), 3, "what, why, and what to try")
        self.nothing_is_left()

    def test_a_terminal_has_the_size_of_the_one_here_and_passes_keys_on(self):
        ours, theirs = pty.openpty()
        self.addCleanup(os.close, ours)
        set_size(ours, 33, 99)
        script = f"busybox stty size; read line; busybox stty size; echo got $line; exec sleep {MARK}"
        process = self.start(self.other, "-it", "web", "sh", "-c", script, stdin=theirs, stdout=theirs, stderr=theirs,
                             start_new_session=True, preexec_fn=take_terminal)
        os.close(theirs)
        shown = b""

        def shows(text):
            nonlocal shown
            while text not in shown:
                shown += os.read(ours, 4096)
        shows(b"33 99")
        set_size(ours, 44, 111)
        # The new size is on its way; the key comes behind it.
        until(lambda: self.terminal_size() == (44, 111), "the size arrives", self.agent)
        os.write(ours, b"a line\r")
        shows(b"44 111")
        shows(b"got a line")
        until(lambda: len(marked()) == 1, "it sleeps", self.agent)
        os.write(ours, b"\x03")
        self.assertEqual(process.wait(60), 130)
        self.nothing_is_left()

    def terminal_size(self):
        """Of the terminal that a shell in the container has."""
        for path in glob.glob("/proc/[0-9]*/cmdline"):
            with open(path, "rb") as file:
                if not file.read().startswith(b"sh\0-c\0busybox stty"):
                    continue
            with open(os.path.dirname(path) + "/fd/0", "rb", buffering=0) as terminal:
                return struct.unpack("HHHH", fcntl.ioctl(terminal, termios.TIOCGWINSZ, bytes(8)))[:2]
        return None

    def test_a_caller_that_goes_leaves_nothing_behind(self):
        script = f"trap '' HUP; sleep {MARK} & sleep {MARK}; sleep {MARK}"
        callers = [self.start(node, "-i", "web", "sh", "-c", script, stdin=subprocess.PIPE)
                   for node in (self.agent, self.other)]
        until(lambda: len(marked()) == 4, "both sleep", self.agent)
        for process in callers:
            process.kill()
            process.wait()
            process.stdin.close()
        self.nothing_is_left()
        self.assertEqual(self.healthy_on(self.agent, "web"), ["a"], "the container is left alone")

    def test_a_signal_reaches_the_command(self):
        process = self.start(self.other, "web", "sh", "-c", f"sleep {MARK}; exit 1", stdin=subprocess.DEVNULL)
        until(lambda: len(marked()) == 1, "it sleeps", self.agent)
        process.send_signal(signal.SIGTERM)
        self.assertEqual(process.wait(60), 143)
        self.nothing_is_left()

    def test_it_ends_with_its_container(self):
        process = self.sleeping(self.other)
        self.assertEqual(self.agent.cli("rm", "web", "-y").code, 0)
        self.assertEqual(process.wait(60), 137)
        self.nothing_is_left()

    def test_a_slow_reader_holds_the_command_back_and_misses_nothing(self):
        size = 20_000_000
        process = self.start(self.other, "web", "sh", "-c", f"head -c {size} /dev/zero; sleep {MARK}",
                             stdin=subprocess.DEVNULL, stdout=subprocess.PIPE)
        self.assertEqual(process.stdout.read(1), b"\0")
        self.assertEqual(self.ran(self.other, "web", "echo", "meanwhile"), (0, b"meanwhile\n", b""))
        self.assertEqual(marked(), [], "it has not written all")
        self.assertEqual(len(process.stdout.read(size - 1)), size - 1)
        until(lambda: len(marked()) == 1, "it has written all", self.agent)
        process.kill()
        process.stdout.close()
        self.nothing_is_left()

    def test_strict_permits_allow_a_command_in_a_privileged_container_only_on_its_own_node(self):
        self.agent.kill()
        self.agent.flags.append("--strict-permits")
        self.agent.start()
        self.begin("tool", "a", process={"privileged": True})
        self.assertEqual(self.ran(self.agent, "tool", "true")[0], 0)
        self.assertEqual(self.ran(self.other, "web", "true")[0], 0)
        status, _, errors = self.ran(self.other, "tool", "true")
        self.assertNotEqual(status, 0)
        self.assertIn(b"--strict-permits", errors)

    def test_the_next_agent_ends_what_its_callers_have_lost(self):
        process = self.sleeping(self.agent, stderr=subprocess.PIPE)
        self.agent.kill()
        self.assertEqual(process.wait(60), 7)
        self.assertIn(b"the connection to the node broke", process.stderr.read())
        process.stderr.close()
        self.assertEqual(len(marked()), 1)
        self.agent.start()
        self.nothing_is_left()

    def test_an_agent_that_is_killed_before_it_answers_is_a_broken_connection_too(self):
        self.containerd.process.send_signal(signal.SIGSTOP)  # The agent cannot answer without it.
        self.addCleanup(self.containerd.process.send_signal, signal.SIGCONT)
        callers = [self.start(node, "web", "true", stdin=subprocess.DEVNULL, stderr=subprocess.PIPE)
                   for node in (self.agent, self.other)]
        until(lambda: self.agent.read_log().count("/v1/slots/web.0/exec by") == 2, "it has both requests", self.agent)
        self.agent.kill()
        for process in callers:
            said = process.communicate(timeout=60)[1]
            self.assertEqual(process.returncode, 7, said)
            self.assertIn(b"the connection to the node broke", said)


if __name__ == "__main__":
    main()
