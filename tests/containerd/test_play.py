"""./dev play: what its shell can do to nodes, what a command gets and gives, and that nothing is left of it,
whenever and however it ends.

Outside of any world: it looks at what the playground could have changed.
"""
import os
import pty
import select
import signal
import subprocess
import time
import unittest

import run
from harness import DEADLINE, until
from test_demo import machine

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
DEV = os.path.join(ROOT, "dev")
PROJECT = os.path.join(ROOT, "scripts/play/compose.yaml")
PAGE = os.path.join(ROOT, "docs/start/playground.md")
# Fails with what it saw last if a node never stands as it should.
ACTS = """
stands() {
    for _ in $(seq 600); do
        shoal --node n1 node ls | grep -Eq "^$1\\*? +($2) " && return
        sleep 0.1
    done
    echo "$1 is not $2:"; shoal node ls; exit 9
}
set -e
if shoal gateway set acme-dns=shop.example:rfc2136 2>&1 | grep provider; then exit 9; fi
shoal run -q --name web --publish 8080:8000 --constraint node.name==n2 test/busybox:1 httpd -f -p 8000 -h /etc
busybox wget -q -O - http://n2:8080/group | grep fish
kill-node n2; stands n2 agent-down
busybox wget -q -O - http://n2:8080/group | grep shoal
! kill-node n2
start-node n2; stands n2 alive
on-node n2 shoal node ls -o name | sort | tr '\\n' ' '
cut-node n2; stands n2 'unreachable|dead'
heal-node n2; stands n2 alive
power-off n2; stands n2 'unreachable|dead'
! timeout 2 busybox wget -q -O - http://n2:8080/group
start-node n2 --zone west; stands n2 alive
on-node n2 shoal node ls | grep west
stop-node n2
"""


class Played:
    """`./dev play` on a terminal of its own."""

    def __init__(self, *words):
        self.id = run.new_id()
        self.said = ""
        self.pid, self.terminal = pty.fork()
        if self.pid == 0:
            os.execve(DEV, [DEV, "play", *words], {**os.environ, "SHOAL_PLAY_RUN": self.id, "TERM": "dumb"})

    def read(self):
        """Whether there may be more."""
        try:
            data = os.read(self.terminal, 65536)
        except OSError:  # Nobody has the other end any more.
            return False
        self.said += data.decode(errors="replace")
        return bool(data)

    def says(self, text):
        """Reads on until it says this, and forgets what was before."""
        end = time.monotonic() + DEADLINE
        while text not in self.said:
            if not select.select([self.terminal], [], [], max(0, end - time.monotonic()))[0] or not self.read():
                raise AssertionError(f"it never said {text!r}:\n{self.said}")
        self.said = self.said.partition(text)[2]

    def types(self, text):
        os.write(self.terminal, text.encode())

    def ends(self):
        while self.read():
            pass
        return os.waitstatus_to_exitcode(os.waitpid(self.pid, 0)[1])


def play(*words, **options):
    return subprocess.run([DEV, "play", *words], stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True,
                          check=False, **options)


class Play(unittest.TestCase):
    def setUp(self):
        self.assertEqual(os.geteuid(), 0, "the playground needs root")
        self.before = machine()

    def is_as_before(self, run_id):
        self.assertEqual(run.left(run_id), {})
        self.assertEqual(machine(), self.before)

    def test_a_command_gets_its_input_and_gives_its_output_and_status(self):
        ran = play("--", "sh", "-c", "cat; shoal node ls -o name; exit 7", input="typed\n")
        self.assertEqual((ran.returncode, ran.stdout), (7, "typed\nn1\nn2\nn3\n"), ran)
        ran = play("1", "--", "no-such-program")
        self.assertEqual((ran.returncode, ran.stderr), (127, "play: no-such-program: No such file or directory\n"))

    def test_the_project_that_the_manual_shows_comes_up(self):
        with open(PROJECT, encoding="utf-8") as file, open(PAGE, encoding="utf-8") as page:
            self.assertIn(f"```yaml\n{file.read()}```", page.read())
        ran = play("--", "sh", "-ec", f"""
            shoal up -y {PROJECT}
            until shoal logs -q shop/visitor | grep -x 'shop-web-[012]'; do sleep 0.1; done
            shoal down -y -p shop""")
        self.assertEqual(ran.returncode, 0, ran)

    def test_nodes_are_killed_cut_powered_off_and_started_again(self):
        ran = play("2", "--", "bash", "-c", ACTS)
        self.assertEqual(ran.returncode, 0, ran)
        self.assertIn("n1 n2 ", ran.stdout)
        self.assertIn("kill-node: the agent of n2 is not running; start-node n2 starts it", ran.stderr)

    def test_images_of_real_servers_are_loaded_when_wished(self):
        ran = play("--servers", "1", "--", "shoal", "image", "ls", "-o", "name")
        self.assertEqual(ran.returncode, 0, ran)
        self.assertIn("nginx:1\n", ran.stdout)

    def test_the_shell_has_a_terminal_and_leaving_it_leaves_nothing(self):
        played = Played("1")
        played.says("'exit' removes everything")
        played.says("# ")
        played.types("help\n")
        played.says("kill-node n2")
        nap = f"sleep 1000.{os.getpid()}"  # nobody else's
        played.types(nap + "\n")
        until(lambda: subprocess.run(["pgrep", "-fx", nap], check=False, stdout=subprocess.DEVNULL).returncode == 0,
              "it sleeps")
        played.types("\x03")
        played.types("echo status $?\n")
        played.says("status 130")
        played.types("load-servers x; kill-node n9; exit 5\n")
        played.says("'n9' is not a node; the nodes are n1")
        self.assertEqual(played.ends(), 5, played.said)
        self.is_as_before(played.id)

    def ended(self, stage, end, code):
        with self.subTest(stage=stage, code=code):
            played = Played("2")
            played.says(stage)
            until(lambda: run.left(played.id), "there is something to leave")
            end(played)
            self.assertEqual(played.ends(), code, played.said)
            self.is_as_before(played.id)

    def test_stopped_at_any_stage_it_leaves_nothing(self):
        self.ended("starting 2 nodes", lambda played: played.types("\x03"), 128 + signal.SIGINT)
        self.ended("# ", lambda played: os.kill(played.pid, signal.SIGTERM), 128 + signal.SIGTERM)
        self.ended("# ", lambda played: os.close(played.terminal), 128 + signal.SIGHUP)

    def test_help_prints_the_usage(self):
        ran = play("--help")
        self.assertEqual((ran.returncode, ran.stderr), (0, ""), ran)
        self.assertIn("usage: ./dev play", ran.stdout)

    def test_what_it_cannot_do_is_refused_at_once(self):
        for words, what in ((("0",), "'0' is not a valid number of nodes; expected 1 to 10"),
                            (("11",), "'11' is not a valid number"), (("many",), "'many' is not a valid number"),
                            (("3", "ls"), "put a command after --: ./dev play 3 -- ls"),
                            (("3", "--"), "expected a command after --")):
            ran = play(*words)
            self.assertEqual((ran.returncode, ran.stdout), (2, ""), ran)
            self.assertIn(what, ran.stderr)


if __name__ == "__main__":
    unittest.main(verbosity=2)
