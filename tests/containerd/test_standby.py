"""Pauses and moves of real containers."""
import contextlib
import os
import signal

from harness import main
from standby_fixture import StandbyTest, rows


class Pauses(StandbyTest):
    def test_a_move_under_writes_loses_no_acknowledged_row(self):
        self.boot(2)
        self.sync()
        for target in (self.standby, self.holder):
            target.shoal("volume", "mv", "data", target.name)
            self.writes_on(target)
            self.assertEqual(set(rows(self.acks)) - set(rows(self.data(target))), set())

    def test_checks_and_commands_wait_for_a_pause_which_the_agent_ends(self):
        self.boot(2)
        before = self.holder.containers()
        self.stop_sender_in_pause()
        self.assertEqual(self.holder.shoal("exec", "db", "--", "echo", "thawed").out, "thawed\n")
        self.sync()
        self.assertIn("exceeded max_pause", self.holder.agent.read_log())
        self.assertNotIn("check failed", self.holder.shoal("events").out)
        self.assertEqual(self.holder.containers(), before)

    def test_nothing_stays_frozen(self):
        self.boot(2, max_pause_ms=60_000)
        agent, before = self.holder.agent, self.holder.containers()
        os.kill(self.stop_sender_in_pause(), signal.SIGKILL)
        self.writes_on(self.holder)

        sender = self.stop_sender_in_pause()
        agent.kill()
        with contextlib.suppress(ProcessLookupError):
            os.kill(sender, signal.SIGCONT)
        self.writes_on(self.holder)
        agent.start()

        sender = self.stop_sender_in_pause()
        agent.signal(signal.SIGSTOP)
        os.kill(sender, signal.SIGKILL)
        agent.kill()
        self.assertTrue(self.is_frozen())
        self.standby.agent.kill()  # Another round would thaw the container too.
        agent.start()
        self.writes_on(self.holder)
        self.assertEqual(self.holder.containers(), before)


if __name__ == "__main__":
    main()
