"""Joining with the wrong token, through names, and through addresses that lead nowhere."""
import base64
import hashlib

from harness import ProcessTest, free_port, main, until


def forged(token, change):
    """The token with its body changed and its checksum right again."""
    prefix, text = token.split("-", 1)
    body = bytearray(base64.urlsafe_b64decode(text + "=" * (-len(text) % 4))[:-4])
    change(body)
    whole = bytes(body) + hashlib.blake2b(bytes(body), digest_size=16).digest()[:4]
    return prefix + "-" + base64.urlsafe_b64encode(whole).decode().rstrip("=")


def other_key(body):
    body[20] ^= 0xFF


class Join(ProcessTest):
    def founded(self, name, shared_key=False):
        node = (self.with_shared_key(self.node(name)) if shared_key else self.node(name)).start()
        self.assertEqual(node.cli("init").code, 0)
        return node

    def join(self, node, token, *words):
        return node.cli("join", *words, "--token-file", "-", stdin=token.encode())

    def test_a_node_that_the_seed_cannot_reach_is_refused_unless_forced(self):
        for name in ("shared", "listed"):
            seed = self.founded(name, shared_key=name == "shared")
            token = {"SHOAL_TOKEN": self.token_of(seed)}
            node = self.node(name + "-joiner", flags=["--advertise", "127.0.0.2"]).start()  # It listens elsewhere.
            ran = node.cli("join", seed.address, env=token)
            self.assertEqual(ran.code, 7, ran)
            self.assertIn(f"127.0.0.2:{node.port}", ran.err)
            self.assertEqual(node.api("GET", "/v1/status")[1]["state"], "idle")
            self.assertEqual(seed.standings(), {name: "alive"})
            self.assertEqual(node.cli("join", seed.address, "--force", env=token).code, 0)

    def test_the_wrong_key_is_told_to_both_sides_and_a_reset_mends_it(self):
        a, b = self.founded("a", shared_key=True), self.node("b").start()
        token = self.token_of(a)
        ran = self.join(b, forged(token, other_key), a.address)
        self.assertEqual(ran.code, 1, ran)
        self.assertIn(f"this token's key is not the key of the cluster at {a.address}", ran.err)
        self.assertIn("shoal reset", ran.err)
        self.assertIn(f"not the key of the cluster at {a.address}", b.cli("status").out)
        until(lambda: "a packet that this cluster's key cannot decrypt" in a.read_log(), "a says so", a)
        self.assertEqual(list(a.standings()), ["a"])
        again = self.join(b, token, a.address)
        self.assertEqual(again.code, 6, again)
        self.assertIn("with a different key", again.err)
        self.assertEqual(b.cli("reset", "-y").code, 0)
        self.assertEqual(self.join(b, token, a.address).code, 0)
        self.all_see([a, b], b, "alive")

    def test_the_token_of_another_cluster_is_told(self):
        a, other, b = self.founded("a"), self.founded("other"), self.node("b").start()
        ran = self.join(b, self.token_of(other), a.address)
        self.assertEqual(ran.code, 1, ran)
        self.assertIn(f"{a.address} belongs to a different cluster than this token", ran.err)
        until(lambda: "a node of another cluster" in a.read_log(), "a says so", a)

    def test_a_mistyped_or_cut_token_is_told_before_anything_is_tried(self):
        a, b = self.founded("a"), self.node("b").start()
        token = self.token_of(a)
        wrong = token[:20] + ("A" if token[20] != "A" else "B") + token[21:]
        for text, said in ((wrong, "checksum"), (token[:-5], "truncated"), ("hello", "not a join token")):
            ran = self.join(b, text, a.address)
            self.assertEqual(ran.code, 1, ran)
            self.assertIn(said, ran.err)
            self.assertNotIn(text, ran.err)
            self.assertEqual(b.api("GET", "/v1/status")[1]["state"], "idle")

    def test_a_name_is_a_seed_too(self):
        a, b = self.founded("a"), self.node("b").start()
        ran = self.join(b, self.token_of(a), f"localhost:{a.port}")
        self.assertEqual(ran.code, 0, ran)
        self.all_see([a, b], b, "alive")

    def test_one_good_seed_is_enough_and_the_bad_ones_are_explained(self):
        a, b, c = self.founded("a", shared_key=True), self.node("b").start(), self.node("c").start()
        nobody = f"127.0.0.1:{self.node('nobody').port}"
        ran = self.join(b, self.token_of(a), "no-such-host.invalid", nobody, "--timeout", "1s")
        self.assertEqual(ran.code, 5, ran)
        self.assertIn("no-such-host.invalid: ", ran.err)
        self.assertIn(f"{nobody}: ", ran.err)
        until(lambda: f"seed {nobody}: Connection refused" in b.cli("status").out and
              "seed no-such-host.invalid: cannot be resolved" in b.cli("status").out,
              f"the status says why: {b.cli('status').out}", b)
        ran = self.join(c, self.token_of(a), "no-such-host.invalid", nobody, a.address)
        self.assertEqual(ran.code, 0, ran)
        self.all_see([a, c], c, "alive")

    def test_a_second_address_counts_when_the_first_was_wrong(self):
        nobody = f"127.0.0.1:{self.node('nobody').port}"
        for name, code in (("shared", 5), ("listed", 7)):
            a, b = self.founded(name, shared_key=name == "shared"), self.node(name + "-joiner").start()
            ran = self.join(b, self.token_of(a), nobody, "--timeout", "1s")
            self.assertEqual(ran.code, code, ran)
            self.assertIn(nobody, ran.err)
            ran = self.join(b, self.token_of(a), "no-such-host.invalid", nobody, a.address)
            self.assertEqual(ran.code, 0, ran)
            self.all_see([a, b], b, "alive")

    def test_who_has_a_new_address_like_everybody_is_found_by_one_join(self):
        nodes = self.cluster("a", "b", "c")
        token = self.token_of(nodes[0])
        for node in nodes:
            node.kill()
        for node in nodes:
            node.port = free_port()
            node.start()
        for other in nodes[1:]:
            ran = self.join(nodes[0], token, other.address)
            self.assertEqual(ran.code, 0, ran)
        for node in nodes:
            self.all_see(nodes, node, "alive")

    def test_a_founder_that_finds_nobody_is_a_member_still(self):
        a = self.founded("a")
        ran = self.join(a, self.token_of(a), f"127.0.0.1:{free_port()}", "--timeout", "1s")
        self.assertEqual(ran.code, 5, ran)
        self.assertEqual(a.api("GET", "/v1/status")[1]["state"], "member")
        self.assertEqual(a.terminate(), 0)
        self.assertEqual(a.start().api("GET", "/v1/status")[1]["state"], "member")

    def test_a_join_that_failed_leaves_a_founder_no_seeds(self):
        a = self.founded("a")
        token = self.token_of(a)
        b = self.node("b", port=a.port).start()
        ran = self.join(b, token, a.address)
        self.assertEqual(ran.code, 6, ran)
        self.assertIn(f":{a.port} is in use", ran.err)
        a.kill()
        self.assertEqual(b.cli("init").code, 0)
        self.assertEqual(b.terminate(), 0)
        self.assertEqual(b.start().api("GET", "/v1/status")[1]["state"], "member")


if __name__ == "__main__":
    main()
