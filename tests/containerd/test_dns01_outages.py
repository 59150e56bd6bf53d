"""Orders by DNS-01 while nodes, providers and name servers fail."""
import os
import subprocess

from dns01_fixture import SECONDARY, WILDCARD, ZONE, Dns01Test, leave_network
from harness import main
from knot_fixture import Knot

setUpModule = leave_network


class TwoNodes(Dns01Test):
    def test_a_successor_gets_the_certificate_and_removes_the_value_of_a_killed_node(self):
        self.start_servers(slow_secondary=True)
        self.put_credentials("--constraint", "node.name == n2")
        self.secure_route()
        self.until(self.own_values, "n2 adds its value")
        abandoned = self.own_values()
        self.nodes[1].kill()
        self.nodes.pop().kill_gateway()
        self.reports("limited to other nodes")
        self.put_credentials("--all-nodes")
        self.until(lambda: self.own_values() - abandoned, "n1 adds its value")
        self.secondary.refresh()
        self.serves()
        self.await_removal()

    def test_the_node_with_the_credentials_orders_and_its_error_is_shown(self):
        self.start_servers()
        serials = set()
        self.secure_route()
        for failures, name in enumerate(self.NAMES):
            serials.add(self.serves())
            self.put_credentials("--constraint", f"node.name == {name}", key="d3Jvbmc=")
            self.shoal("cert", "renew", WILDCARD)
            self.until(lambda: self.logs().count("the next attempt") > failures, "both nodes have tried")
            self.reports("BADSIG", f"(on node {name})")
            self.put_credentials()
            self.until(lambda: self.serves() not in serials, "the certificate is renewed")


class OneNode(Dns01Test):
    NAMES = ("n1",)

    def shorten_waits(self):
        self.first.kill()
        self.first.start(env={"SHOAL_TEST_LIMIT_DIVISOR": "30"})

    def test_a_provider_that_hangs_is_killed_with_its_children_and_delays_no_other_order(self):
        def hangs():
            return subprocess.run(["pgrep", "-fx", "sleep 987"], capture_output=True, check=False).returncode == 0

        self.start_servers()
        self.use_script("hangs", 'trap "" TERM; [ "$1" = txt-rm ] || sleep 987')
        self.shoal("gateway", "set", f"acme-dns={ZONE}:hangs,www.{ZONE}:rfc2136")
        self.route(*({"host": f"{name}.{ZONE}", "tls": "auto"} for name in ("a", "www")))
        self.until(hangs, "the provider hangs")
        self.serves("www." + ZONE)
        self.reports("did not finish within 30 seconds")
        self.assertLess(self.logs().index("is valid until"), self.logs().index("did not finish"))
        self.until(lambda: not hangs(), "its child is killed")

        self.shoal("cert", "renew", "a." + ZONE)
        self.until(hangs, "the provider hangs again")
        self.shoal("gateway", "set", f"acme-dns={ZONE}:rfc2136")
        self.serves()
        self.assertEqual(self.logs().count("did not finish"), 1)
        self.assertFalse(hangs())

    def test_a_program_that_is_missing_or_that_others_can_change_does_not_run(self):
        self.start_servers()
        self.shoal("gateway", "set", f"acme-dns={ZONE}:missing")
        self.secure_route()
        self.reports("'missing' is not installed")
        self.use_script("plain", "", 0o700)
        self.reports("plain is not executable")
        self.use_script("open", "", 0o775)
        self.reports(f"can write to {self.providers}/open")
        self.use_script("loud", "seq 1000")
        self.reports("printed over 1 KiB")
        os.chown(self.providers, 1234, 0)
        self.shoal("gateway", "set", f"acme-dns={ZONE}:rfc2136")
        self.reports(f"can write to {self.providers} ")

    def test_a_restarted_node_removes_its_value_and_names_a_secondary_that_never_follows(self):
        self.start_servers(slow_secondary=True)
        self.secure_route()
        self.until(self.own_values, "the value is added")
        self.shorten_waits()
        self.reports(f"has not reached these name servers: {SECONDARY} ")
        self.await_removal()

    def test_a_dead_secondary_is_ignored_and_new_replica_hosts_get_a_new_certificate(self):
        self.start_servers(f"@ NS ns2\nns2 A {SECONDARY}")
        self.secure_route(ZONE)
        self.serves(ZONE)
        self.secure_route(ZONE, replica_hosts=True)
        self.serves("0." + ZONE)

    def use_public_server(self):
        self.knot = self.enterContext(Knot(SECONDARY, {ZONE: ""}))
        self.put_credentials()

    def test_the_resolver_has_its_own_view_of_the_zone(self):
        parent = "127.0.1.0"
        self.enterContext(Knot(parent, {"example": f"shop NS ns1.shop\nns1.shop A {SECONDARY}"}))
        self.start_servers(zones={"example": f"@ NS ns0\nns0 A {parent}"}, ca_asks=SECONDARY)
        self.use_public_server()
        self.secure_route()
        self.serves()

    def test_an_order_continues_if_no_name_server_can_be_asked(self):
        self.start_servers(ca_asks=SECONDARY)
        self.knot.stop()
        self.use_public_server()
        self.shorten_waits()
        self.secure_route()
        self.serves()


if __name__ == "__main__":
    main()
