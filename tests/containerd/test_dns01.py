"""Certificates by DNS-01. The cases that take longer are in test_dns01_outages.py."""
import base64
from pathlib import Path

from dns01_fixture import WILDCARD, ZONE, Dns01Test, leave_network
from harness import main
from knot_fixture import KEY

setUpModule = leave_network


class Orders(Dns01Test):
    NAMES = ("n1",)

    def test_a_wildcard_waits_for_every_name_server_and_outlasts_a_failed_renewal(self):
        self.start_servers(slow_secondary=True)
        self.secure_route()
        self.until(lambda: self.secondary.txt_queries() >= 2 or "no certificate" in self.logs(), "the node polls")
        self.assertNotIn("POST /chalZ", Path(self.root, "pebble.log").read_text())
        self.secondary.refresh()
        serial = self.serves()
        self.assertIn("POST /chalZ", Path(self.root, "pebble.log").read_text())
        self.await_removal()

        self.use_script("talkative", 'echo "user $(id -u) $* $(env | grep -c KEY) $(cat)" > /dev/stderr; exit 3')
        self.shoal("cert", "renew", WILDCARD)
        self.reports("cannot be renewed", "status 3: user 65533 txt-add _acme-challenge.shop.example", " 0 SERVER=")
        self.assertEqual(self.serves(), serial)
        paths = ("certificates", "routes", "status", "secrets", "gateway")
        texts = self.logs() + str([self.first.api("GET", "/v1/" + path) for path in paths])
        self.assertIn("KEY_SECRET=***", texts)
        self.assertNotIn(KEY[:20], texts)

    def test_a_corrected_key_is_used_at_once_and_an_alias_gets_the_values(self):
        alias = "_alias." + ZONE  # Pebble leaves a CNAME to Knot, which follows it only within a zone.
        self.start_servers(f"_acme-challenge.db CNAME {alias}.")
        self.put_credentials(key=base64.b64encode(b"wrong" * 6).decode())
        self.shoal("gateway", "set", f"acme-dns={ZONE}:missing,db.{ZONE}:rfc2136:{alias}")
        self.secure_route("db." + ZONE, replica_hosts=True)
        self.reports("BADSIG")
        self.put_credentials()
        self.assertEqual(self.serves("db." + ZONE), self.serves("0.db." + ZONE))
        self.until(lambda: not self.knot.lookup(alias, "TXT"), "the values of both orders are removed")


if __name__ == "__main__":
    main()
