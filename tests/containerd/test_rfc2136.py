"""The provider `rfc2136` against Knot."""
import unittest

from dns01_fixture import PRIMARY, ZONE, leave_network
from harness import main
from knot_fixture import RFC2136, Knot
from provider_contract import WWW, Contract

setUpModule = leave_network


class Rfc2136(Contract, unittest.TestCase):
    script, wrong_key = RFC2136, "BADSIG"

    def make_server(self):
        return Knot(PRIMARY, {ZONE: "www A 192.0.2.8\nwww A 192.0.2.9\nlink CNAME www\n*.apps CNAME other.example."})

    def test_existing_records(self):
        self.assertEqual(self.call("get", WWW), "192.0.2.8,192.0.2.9")
        self.call("set", "link." + ZONE, "192.0.2.1", error="is a CNAME")
        self.call("txt-add", "_acme-challenge.apps." + ZONE, "a")
        self.assertEqual(self.server.lookup("_acme-challenge.apps." + ZONE, "TXT"), ["a"])
        self.call("set", WWW, "192.0.2.999", error="failed")
        self.assertEqual(len(self.server.lookup(WWW, "A")), 2)
        self.server.stop()
        self.call("get", WWW, error="failed")


if __name__ == "__main__":
    main()
