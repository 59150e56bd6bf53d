"""Pauses and moves of real containers."""
import contextlib
import os
import pathlib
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

    def test_a_standby_and_the_target_of_a_move_unpack_the_image_in_advance(self):
        def is_unpacked(member):
            return "Committed" in member.containerd.ctr("snapshots", "list", name_space=member.name_space)

        self.boot(3)
        target, = set(self.members) - {self.holder, self.standby}
        self.wait(lambda: is_unpacked(self.standby), "the standby has unpacked the image")
        # Loading has unpacked it on the first node.
        self.assertEqual(is_unpacked(target), target is self.members[0])
        # The first round fails for lack of space, so no container starts on the target.
        pathlib.Path(target.agent.data, "volumes/.filler").write_bytes(bytes(190 << 20))
        self.assertEqual(target.agent.cli("volume", "mv", "data", target.name).code, 1)
        self.assertTrue(is_unpacked(target))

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
        os.waitid(os.P_PID, agent.process.pid, os.WSTOPPED)
        os.kill(sender, signal.SIGKILL)
        agent.signal(signal.SIGKILL)  # kill() continues the agent first, which could then thaw the container.
        agent.kill()
        self.assertTrue(self.is_frozen())
        self.standby.agent.kill()  # Another round would thaw the container too.
        agent.start()
        self.writes_on(self.holder)
        self.assertEqual(self.holder.containers(), before)


if __name__ == "__main__":
    main()
