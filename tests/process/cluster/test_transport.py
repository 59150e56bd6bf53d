"""The protocol that real agents choose, as seen by a proxy between a joining node and its seed."""
import select
import socket

from harness import DEADLINE, ProcessTest, free_port, main, until

GREETING, NOISE_MESSAGE = 68, 48
KIND, PROTO_MIN, REJECT_CODE = 4, 5, 7  # offsets in a greeting
INTRO_HEAD = (163).to_bytes(4, "big")


class Proxy:
    """Forwards to the seed only what the test asks for."""

    def __init__(self, seed):
        self.seed = ("127.0.0.1", seed.port)
        port = free_port()
        self.address = f"127.0.0.1:{port}"
        self.tcp = socket.create_server(("127.0.0.1", port))
        self.udp = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.udp.bind(("127.0.0.1", port))
        for listener in (self.tcp, self.udp):
            listener.settimeout(DEADLINE)

    def close(self):
        self.tcp.close()
        self.udp.close()

    def forward_connection(self, change_greeting):
        """Returns what the caller sent and what the seed sent."""
        with self.tcp.accept()[0] as caller, socket.create_connection(self.seed, DEADLINE) as seed:
            sent = {caller: change_greeting(caller.recv(GREETING, socket.MSG_WAITALL)), seed: b""}
            seed.sendall(sent[caller])
            while ready := select.select([caller, seed], [], [], DEADLINE)[0]:
                if not (data := ready[0].recv(4096)):
                    break
                sent[ready[0]] += data
                (seed if ready[0] is caller else caller).sendall(data)
            return sent[caller], sent[seed]

    def conversation(self, is_complete, change_greeting=bytes):
        """The caller gives up a connection that has waited too long, and opens another."""
        seen = []

        def forwarded():
            seen[:] = self.forward_connection(change_greeting)
            return is_complete(seen[1])

        until(forwarded, "the seed answers through the proxy")
        return seen

    def forward_datagram(self):
        """Returns the joining node's first datagram and the seed's reply."""
        request = self.udp.recv(2048)
        self.udp.sendto(request, self.seed)
        while True:
            reply, source = self.udp.recvfrom(2048)
            if source == self.seed:
                return request, reply


class Transport(ProcessTest):
    def join_through_proxy(self):
        seed = self.with_shared_key(self.node("seed")).start()
        joiner = self.node("joiner").start()
        self.assertEqual(seed.cli("init").code, 0)
        proxy = Proxy(seed)
        self.addCleanup(proxy.close)
        joiner.cli("join", proxy.address, "--token-file", "-", "--timeout", "100ms", stdin=self.token_of(seed).encode())
        return seed, joiner, proxy

    def test_two_nodes_use_noise_and_a_pair_key(self):
        seed, joiner, proxy = self.join_through_proxy()
        intro = GREETING + NOISE_MESSAGE
        for sent in proxy.conversation(lambda answer: len(answer) > GREETING + NOISE_MESSAGE):
            self.assertEqual(sent[intro:intro + len(INTRO_HEAD)], INTRO_HEAD)
        request, reply = proxy.forward_datagram()
        self.assertEqual(request[:4], b"shd\x01", "the seed's identity is not known yet")
        self.assertEqual(reply[:4], b"shd\x02")
        for node in (seed, joiner):
            self.all_see([seed, joiner], node, "alive")
        for writer, reader in ((seed, joiner), (joiner, seed)):
            self.assertEqual(writer.api("PUT", f"/v1/kv/{writer.name}", {"value": "sent"})[0], 200)
            until(lambda: reader.api("GET", f"/v1/kv/{writer.name}")[1].get("value") == "sent", "it arrives", reader)
        for node in (seed, joiner):
            self.assertNotIn("not shoal's protocol", node.read_log())

    def test_a_greeting_that_was_changed_to_protocol_1_is_rejected_and_logged(self):
        seed, _, proxy = self.join_through_proxy()
        _, answer = proxy.conversation(bool, lambda call: call[:PROTO_MIN] + b"\x01\x01" + call[PROTO_MIN + 2:])
        self.assertEqual((len(answer), answer[KIND], answer[REJECT_CODE]), (GREETING, 2, 2), "rejected: wrong key")
        until(lambda: "this cluster's key cannot decrypt" in seed.read_log(), "the seed logs it", seed)


if __name__ == "__main__":
    main()
