"""The agent's optional restrictions, and its warnings about listeners that are open to the network."""
from harness import ProcessTest, free_port, main, until

SWITCHES = ("tunnel-only", "block-metadata", "drop-net-raw", "deny-relayed-leave", "restrict-dns-forwarding")


class Restrictions(ProcessTest):
    def test_each_is_off_unless_it_is_set(self):
        a = self.node("a")
        plain = a.cli("agent", "--config", "/dev/null", "--print-config").out
        strict = a.cli("agent", "--config", "/dev/null", "--print-config", *(f"--{name}" for name in SWITCHES)).out
        self.assertEqual(set(strict.splitlines()) - set(plain.splitlines()), {f"{name}: true" for name in SWITCHES})

    def test_one_that_cannot_take_effect_is_refused(self):
        for flags, says in ((("--tunnel-only", "--tunnel-port", "0"), "--tunnel-only needs the tunnel"),
                            (("--tunnel-only", "--network", "host"), "--tunnel-only needs --network bridge"),
                            (("--block-metadata", "--network", "host"), "--block-metadata needs --network bridge")):
            self.assertIn(says, self.refuses(self.node("a"), *flags))

    def test_a_relayed_leave_can_be_denied(self):
        a, b, c = self.joined(self.node("a"), self.node("b", flags=["--deny-relayed-leave"]), self.node("c"))
        status, answer = a.api("POST", "/v1/leave?node=b", {})
        self.assertEqual(status, 403, answer)
        self.assertIn("--deny-relayed-leave", answer["error"]["message"])
        self.assertEqual(b.api("GET", "/v1/status")[1]["state"], "member")
        self.assertEqual(a.api("POST", "/v1/leave?node=c", {})[0], 202)
        self.assertEqual(c.process.wait(60), 0)
        self.assertEqual(b.api("POST", "/v1/leave", {})[0], 202)

    def test_listeners_beyond_loopback_get_a_warning(self):
        http, dns = "cross the network unencrypted", "forwards queries for any client"
        for name, address, flags, expected in (("a", "127.0.0.1", [], []), ("b", "0.0.0.0", [], [http, dns]),
                                               ("c", "0.0.0.0", ["--restrict-dns-forwarding"], [http])):
            node = self.node(name, flags=["--http", f"{address}:{free_port()}",
                                          "--face", f"dns={address}:{free_port()}", *flags]).start()
            until(lambda: "answers at unix://" in node.read_log(), "it has started", node)
            self.assertEqual([text for text in (http, dns) if text in node.read_log()], expected)
            node.kill()


if __name__ == "__main__":
    main()
