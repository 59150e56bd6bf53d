"""The settings and alerts of floating addresses. These agents have no container network, so they hold none."""
from harness import ProcessTest, main, until
from webhook_receiver import Receiver


class Addresses(ProcessTest):
    def test_bad_settings_are_refused(self):
        a, = self.cluster("a")
        for name, body, status, why in (
                ("192.0.2.5%2F24", {}, 400, "without a prefix"), ("192.0.2", {"provider": "x"}, 400, "IPv4"),
                ("2001:db8::1", {}, 400, "IPv4"), ("127.0.0.9", {}, 400, "loopback"),
                ("224.0.0.1", {}, 400, "multicast"),
                ("www.example.com", {}, 400, "needs a provider"),
                ("-x.example.com", {"provider": "x"}, 400, "DNS name"),
                ("192.0.2.5", {"provider": "../sh"}, 400, "provider"),
                ("192.0.2.5", {"unwitnessed": True}, 400, "only to"),
                ("192.0.2.5", {"provider": "x", "external": True}, 400, "excludes"),
                ("192.0.2.5", {"constraints": ["node.name == b"]}, 409, "no present node")):
            with self.subTest(name=name, body=body):
                got, answer = a.api("PUT", f"/v1/addresses/{name}", body)
                self.assertEqual(got, status, answer)
                self.assertIn(why, answer["error"]["message"])
        self.assertEqual(a.cli("address", "add", "192.0.2.5").code, 2)
        ran = a.cli("address", "add", "192.0.2.5", "-y")
        self.assertEqual((ran.code, "a has no container network" in ran.err), (6, True), ran)
        self.assertEqual(a.api("GET", "/v1/addresses"), (200, []))
        self.assertEqual([a.api("PUT", f"/v1/addresses/192.0.2.{last}", {})[0] for last in range(1, 18)],
                         [200] * 16 + [409])
        self.assertEqual(a.api("PUT", "/v1/addresses/192.0.2.1", {"provider": "x"})[0], 409)

    def test_an_address_without_a_holder_is_reported(self):
        a, b = self.cluster("a", "b")
        receiver = Receiver(self)
        self.assertEqual(a.api("PUT", "/v1/notify/ops", {"url": receiver.url})[0], 200)
        self.assertEqual(a.api("PUT", "/v1/addresses/192.0.2.5", {})[0], 200)
        self.shows(b, ["status"], "address 192.0.2.5: no node holds it")
        until(lambda: receiver.alerts("address.down"), "the alert is sent", a, b)
        self.assertEqual(receiver.alerts("address.down")[0]["subject"], "192.0.2.5")


if __name__ == "__main__":
    main()
