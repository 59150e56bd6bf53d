"""The provider `rfc2136` against Knot."""
import shutil
import unittest

from dns01_fixture import PRIMARY, ZONE, leave_network
from harness import main
from knot_fixture import RFC2136, Knot
from provider_contract import WWW, Contract

setUpModule = leave_network
IDN_ZONE = "xn--bcher-kva.example"
# The options of Knot 3.6, for the kdig of this machine.
NEW_KDIG = """#!/bin/bash
case " $* " in
    ' -h ') echo '+[no]idnin +[no]idnout' ;;
    *' +noidn '*) echo ';; ERROR: ambiguous option: +noidn' >&2 && exit 1 ;;
    *) words=("${@/+noidnin/+noidn}") && exec KDIG "${words[@]/+noidnout/+noidn}" ;;
esac
"""


class Rfc2136(Contract, unittest.TestCase):
    script, wrong_key = RFC2136, "BADSIG"

    def make_server(self):
        return Knot(PRIMARY, {ZONE: "www A 192.0.2.8\nwww A 192.0.2.9\nlink CNAME www\n*.apps CNAME other.example.",
                              IDN_ZONE: ""})

    def test_an_internationalized_zone_with_the_options_of_either_version(self):
        self.call("set", "www." + IDN_ZONE, "192.0.2.1")
        (self.tools / "kdig").write_text(NEW_KDIG.replace("KDIG", shutil.which("kdig")))
        self.call("set", "www." + IDN_ZONE, "192.0.2.2")
        self.assertEqual(self.call("get", "www." + IDN_ZONE), "192.0.2.2")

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
