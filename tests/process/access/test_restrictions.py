"""The agent's restrictions, and its warnings about listeners that are open to the network."""
from harness import ProcessTest, free_port, main, until

SETTINGS = ("tunnel-only=true", "tunnel-only=false", "block-metadata=true", "block-metadata=false",
            "drop-net-raw=true", "deny-relayed-leave=true", "restrict-dns-forwarding=false")


class Restrictions(ProcessTest):
    def test_the_configuration_shows_each_that_is_set(self):
        a = self.node("a")
        plain = set(a.cli("agent", "--config", "/dev/null", "--print-config").out.splitlines())
        for setting in SETTINGS:
            printed = a.cli("agent", "--config", "/dev/null", "--print-config", f"--{setting}").out
            self.assertEqual(set(printed.splitlines()) - plain, {setting.replace("=", ": ")})

    def test_one_that_cannot_take_effect_is_refused(self):
        for flags, says in ((("--tunnel-only", "--tunnel-port", "0"), "--tunnel-only needs the tunnel"),
                            (("--tunnel-only", "--network", "host"), "--tunnel-only needs --network bridge"),
                            (("--block-metadata", "--network", "host"), "--block-metadata needs --network bridge")):
            self.assertIn(says, self.refuses(self.node("a"), *flags))

    def test_a_relayed_leave_can_be_denied(self):
        a, b, c = self.joined(self.with_shared_key(self.node("a")), self.node("b", flags=["--deny-relayed-leave"]),
                              self.node("c"))
        status, answer = a.api("POST", "/v1/leave?node=b", {})
        self.assertEqual(status, 403, answer)
        self.assertIn("--deny-relayed-leave", answer["error"]["message"])
        self.assertEqual(b.api("GET", "/v1/status")[1]["state"], "member")
        self.assertEqual(a.api("POST", "/v1/leave?node=c", {})[0], 202)
        self.assertEqual(c.process.wait(60), 0)
        self.assertEqual(b.api("POST", "/v1/leave", {})[0], 202)

    def test_listeners_beyond_loopback_get_a_warning(self):
        for name, address in (("a", "127.0.0.1"), ("b", "0.0.0.0")):
            node = self.node(name, flags=["--http", f"{address}:{free_port()}"]).start()
            until(lambda: "answers at unix://" in node.read_log(), "it has started", node)
            self.assertEqual("cross the network unencrypted" in node.read_log(), name == "b")
            node.kill()


if __name__ == "__main__":
    main()
