"""An agent that stalls while its host still accepts connections."""
import signal

from harness import ProcessTest, main


class Stalls(ProcessTest):
    def test_a_stalled_agent_is_only_suspect(self):
        self.agent_flags = ["--stall-grace", "10m"]
        a, b, c = self.cluster("a", "b", "c")
        b.signal(signal.SIGSTOP)
        self.all_see([a, c], b, "suspect")
        self.shows(a, ["node", "inspect", "b"], "its host accepts connections, but its agent does not respond")
        b.signal(signal.SIGCONT)
        self.all_see([a, c], b, "alive")
        self.assertNotRegex(a.read_log() + c.read_log(), "b is (dead|agent-down|unreachable)")

    def test_a_hung_host_is_agent_down_before_it_is_dead(self):
        self.agent_flags = ["--stall-grace", "1500ms"]
        a, b, c = self.cluster("a", "b", "c")
        b.signal(signal.SIGSTOP)
        self.all_see([a, c], b, "dead")
        self.assertIn("b is agent-down", a.read_log() + c.read_log())

    def test_the_setting_is_checked_and_printed(self):
        a = self.node("a")
        self.assertIn("stall-grace: 10s\n", a.cli("agent", "--print-config").out)
        self.assertIn("stall-grace: 0s\n", a.cli("agent", "--print-config", env={"SHOAL_STALL_GRACE": "0"}).out)
        for wrong in ("soon", "11m"):
            ran = a.cli("agent", "--print-config", "--stall-grace", wrong)
            self.assertEqual(ran.code, 2, ran)
            self.assertIn(f"stall-grace: '{wrong}' is not valid", ran.err)


if __name__ == "__main__":
    main()
