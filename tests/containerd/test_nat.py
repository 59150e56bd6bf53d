"""Nodes behind real NAT: their join is refused, and if it is forced, the others still place jobs."""
from harness import main, until
from internet import InternetTest


class Nat(InternetTest):
    def seed(self, *flags, **options):
        node = self.agent_on(self.public_host(), "seed", **options)
        self.assertEqual(node.cli("init", *flags).code, 0)
        return node

    def join(self, node, seed, token, *flags):
        return node.cli("join", seed.address, *flags, env={"SHOAL_TOKEN": token})

    def is_refused(self, node, seed, token):
        ran = self.join(node, seed, token)
        self.assertEqual(ran.code, 7, ran)
        self.assertIn(node.address, ran.err)
        self.assertEqual(node.api("GET", "/v1/status")[1]["state"], "idle")
        self.assertEqual(seed.standings(), {"seed": "alive"})

    def test_a_refusal_does_not_use_the_token(self):
        seed = self.seed("--secure")
        token = seed.api("POST", "/v1/tokens", {"uses": 1})[1]["token"]
        home = self.agent_on(self.home_host(), "home")
        self.is_refused(home, seed, token)
        ran = self.join(self.agent_on(self.public_host(), "cloud"), seed, token)
        self.assertEqual(ran.code, 0, ran)
        # The holder of an invalid token is not called back, so it hears about the token.
        self.assertIn("no uses left", self.join(home, seed, token).err)

    def test_a_shared_key_works_once_the_firewall_is_open(self):
        seed, host = self.seed(), self.public_host()
        host.close_firewall()
        node = self.agent_on(host, "walled")
        self.is_refused(node, seed, self.token_of(seed))
        host.open_firewall()
        self.assertEqual(self.join(node, seed, self.token_of(seed)).code, 0)

    def test_forced_members_do_not_stall_placement(self):
        seed = self.seed()
        for name in ("a", "b", "c"):
            ran = self.join(self.agent_on(self.home_host(), name), seed, self.token_of(seed), "--force")
            self.assertEqual(ran.code, 0, ran)
        until(lambda: sum(one in ("alive", "suspect") for one in seed.standings().values()) == 1, "all absent", seed)
        for name in (f"job{number}" for number in range(8)):
            self.apply(seed, name=name, image="example/web")
            until(lambda: self.healthy_on(seed, name) == ["seed"], f"{name} runs", seed)


if __name__ == "__main__":
    main()
