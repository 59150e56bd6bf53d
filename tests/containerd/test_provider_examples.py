"""The example providers against stand-ins for their APIs."""
import unittest

import cloud_apis
from dns01_fixture import CHALLENGE, ZONE, leave_network
from harness import main
from knot_fixture import SOURCE
from provider_contract import WWW, Contract

setUpModule = leave_network


class CloudContract(Contract):
    def test_a_rate_limit_or_an_outage_is_retried_and_never_looks_like_a_missing_record(self):
        self.server.failures = [self.server.limited(), (502, b"<html>")]
        self.call("set", ZONE, "192.0.2.1")
        for failure in (self.server.limited(), (503, b"<html>")):
            self.server.failures = [None] + [failure] * 4
            self.call("get", ZONE, error=f"HTTP {failure[0]}")
        self.server.failures = [None, (200, b"<html>")]
        self.call("get", ZONE, error="")


class Cloudflare(CloudContract, unittest.TestCase):
    script, wrong_key = SOURCE / "docs/examples/providers/cloudflare", "Invalid access token"
    make_server = cloud_apis.Cloudflare

    def test_several_addresses_become_one_that_stays_proxied(self):
        for number in range(3):
            self.server.create(name=WWW, type="A", content=f"192.0.2.{number}", proxied=True)
        self.call("set", WWW, "192.0.2.9")
        record, = self.server.records.values()
        self.assertEqual((record["content"], record["proxied"]), ("192.0.2.9", True))

    def test_a_long_pause_is_reported(self):
        self.server.limit_header, self.server.failures = ("Retry-After", "300"), [self.server.limited()]
        self.call("get", WWW, error="300 seconds")


class Hetzner(CloudContract, unittest.TestCase):
    script, wrong_key = SOURCE / "docs/examples/providers/hetzner", "unable to authenticate"
    make_server = cloud_apis.Hetzner

    def test_a_floating_ip_on_the_second_page_moves(self):
        self.assertEqual(self.call("get", "203.0.113.2"), "")
        for server in ("41", "42"):
            self.server.failures = [None, None, self.server.error(423, "locked", "an action is running")]
            self.call("set", "203.0.113.2", server)
            self.assertEqual(self.call("get", "203.0.113.2"), server)
        self.call("get", "203.0.113.9", error="no floating IP")
        self.call("set", "203.0.113.1", "10.0.0.1", error="address.target")
        self.server.failures = [None, None, (200, self.server.action("error", {"message": "the server is gone"}))]
        self.call("set", "203.0.113.1", "43", error="the server is gone")

    def test_a_value_joins_records_with_another_ttl(self):
        self.server.records["_acme-challenge", "TXT"] = {"ttl": 3600, "records": [{"value": '"a"'}]}
        self.call("txt-add", CHALLENGE, "b")
        self.assertEqual(self.server.lookup(CHALLENGE, "TXT"), ["a", "b"])


if __name__ == "__main__":
    main()
