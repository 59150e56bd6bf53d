"""Floating addresses on two hosts with real kernels. `./dev chaos --address` has the faults.

It runs in a world of its own (scripts/lab).
"""
import contextlib
import json
import os
import signal

import lab
from harness import DEADLINE, main
from knot_fixture import Knot, provider_directory
from lab import FLOATING
from wired import EXPOSED, OUTSIDE, REFUSED, Wired, call, compose, on_host, server

PORT = 8080
FIREWALL = "flush ruleset; table inet own { chain forward { type filter hook forward priority 0; policy drop; }; }"


class Addresses(Wired):
    HOSTS = 2

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.providers = cls.enterClassContext(provider_directory())
        cls.first, cls.second = cls.members
        for member in cls.members:
            member.agent.flags += ["--provider-dir", str(cls.providers)]
        cls.boot()
        route = {"x-shoal": {"routes": [{"host": "*", "port": EXPOSED, "tls": "off"}]}}
        web = server(on=cls.first, ports=[f"{PORT}:{EXPOSED}"], **route)
        cls.first.shoal("up", "-y", "-", stdin=compose("shop", web=web))

    def address(self, *words, code=0):
        ran = self.first.agent.cli("address", *words, "-y", "--timeout", f"{int(DEADLINE)}s", timeout=2 * DEADLINE)
        self.assertEqual(ran.code, code, ran)
        return ran

    def shown(self, member=None):
        address, = (member or self.first).ask("address", "ls")
        return address

    def all_are_fit(self):
        self.until(lambda: all(node["state"] == "fit" for one in self.members for node in self.shown(one)["nodes"]),
                   "both nodes are fit")

    @contextlib.contextmanager
    def added(self, name, *flags):
        ran = self.address("add", name, *flags)
        try:
            self.all_are_fit()
            yield ran
        finally:
            self.address("rm", name)

    def is_on(self, *members, address=FLOATING):
        self.until(lambda: tuple(one for one in self.members if one.host.has(address)) == members,
                   f"{address} is on {[one.name for one in members]}")

    def answers(self, address=FLOATING):
        for port in (80, PORT):
            self.hears(OUTSIDE, address, port, "shop-web-0")

    def test_it_moves_on_request_for_a_drain_and_for_a_constraint(self):
        with self.added(FLOATING):
            self.assertEqual(self.address("mv", FLOATING, "n2").out, f"{FLOATING} is on n2\n")
            self.assertIn(f"n2 holds the address {FLOATING}", self.first.shoal("events").out)
            self.is_on(self.second)
            self.answers()

            self.assertEqual(self.second.agent.terminate(), 0)
            link, = json.loads(on_host(self.second, "ip", "-j", "address", "show", "to", FLOATING))
            self.assertGreater(max(one.get("valid_life_time", 0) for one in link["addr_info"]), 10)
            self.second.agent.start()
            self.all_are_fit()

            self.first.shoal("node", "drain", "n2")
            self.assertEqual(self.shown()["node"], "n1")
            self.is_on(self.first)
            self.until(lambda: self.shown()["nodes"][1]["state"] == "unfit", "n2 is unfit")
            self.assertIn("n2 is drained", self.address("mv", FLOATING, "n2", code=6).err)
            self.first.shoal("node", "uncordon", "n2")

            self.assertIn("is on n2", self.address("add", FLOATING, "--constraint", "node.name == n2").out)
            self.is_on(self.second)
            self.answers()
        self.is_on()

    def is_unfit(self, member, why):
        other, = (one for one in self.members if one is not member)
        self.until(lambda: f"{member.name} {why}" in other.shoal("address", "ls").out, "the other node knows why")
        self.until(lambda: f"address {FLOATING}: {member.name} {why}" in member.shoal("status").out, "status warns")
        self.until(lambda: f"this node {why}" in member.agent.read_log(), "the log says why")

    def test_it_leaves_a_node_that_does_not_serve(self):
        with self.added(FLOATING):
            self.address("mv", FLOATING, "n1")
            hung = self.first.gateway_workers()
            for pid in hung:
                os.kill(pid, signal.SIGSTOP)
            self.is_unfit(self.first, "has a gateway that does not respond")
            self.assertIn("HAProxy does not respond", self.first.shoal("route", "ls").out)
            self.is_on(self.second)

            on_host(self.second, "nft", FIREWALL)
            try:
                self.is_unfit(self.second, f"has a firewall that blocks the TCP port {PORT}")
                self.is_on(self.first)
                self.answers()
                self.assertFalse([pid for pid in hung if pid in self.first.gateway_workers()])
            finally:
                on_host(self.second, "nft", "delete table inet own")
            self.all_are_fit()
        self.until(lambda: "shoal-probe" not in on_host(self.first, "ip", "link"), "the probes have ended")

    def test_an_address_that_cannot_work_is_not_kept(self):
        on_host(self.second, "ip", "address", "add", "10.99.0.77/24", "dev", "eth0")
        for address, why in ((lab.OUTSIDE, "it is used by the host "), ("10.99.0.77", "n2 has it as"),
                             ("10.99.0.255", "has no Ethernet link"), ("10.99.0.2", "the address of node n2")):
            self.assertIn(why, self.address("add", address, code=6).err)
            self.assertEqual(self.first.ask("address", "ls"), [])
        self.assertIn("forever", on_host(self.second, "ip", "address", "show", "to", "10.99.0.77"))

    def test_shared_ports_answer_at_the_addresses_of_another_program(self):
        on_host(self.second, "ip", "address", "add", "10.99.0.78/32", "dev", "eth0")
        self.answers("10.99.0.78")
        far = "192.0.2.8"
        on_host(self.second, "ip", "address", "add", f"{far}/32", "dev", "eth0")
        lab.ip("route", "add", far, "via", self.second.host.address)
        self.assertEqual(call(OUTSIDE, far, PORT, patience=DEADLINE), REFUSED)
        with self.added(far, "--external") as ran:
            self.assertIn("is on n2", ran.out)
            self.answers(far)
            self.address("mv", far, "n1", code=6)
        self.hears(OUTSIDE, far, PORT, REFUSED)
        self.is_on(self.second, address=far)

    def test_a_provider_moves_a_dns_record(self):
        name = "www.shop.example"
        knot = self.enterContext(Knot(lab.OUTSIDE, {"shop.example": "www A 192.0.2.1"}))
        self.assertIn("not installed", self.address("add", "api.shop.example", "--provider", "none", code=6).err)
        self.first.shoal("secret", "put", "provider:rfc2136", stdin=knot.credentials().encode())
        with self.added(name, "--provider", "rfc2136") as ran:
            self.assertRegex(ran.err, r"(?s)192\.0\.2\.1.*--unwitnessed")
            self.address("mv", name, "n2")
            self.assertEqual(knot.lookup(name, "A"), [self.second.host.address])
            self.address("add", name, "--provider", "rfc2136", "--unwitnessed")
            self.second.agent.kill()
            self.until(lambda: knot.lookup(name, "A") == [self.first.host.address], "the record names n1")
            self.second.agent.start()
            self.until(lambda: (self.shown(self.second)["state"], self.shown(self.second)["node"]) == ("up", "n1"),
                       "n2 knows that")

    def test_every_candidate_answers_at_the_floating_ip_of_a_provider(self):
        public, pointer, program = "203.0.113.7", self.providers / "pointer", self.providers / "cloud"
        program.write_text("#!/bin/sh\n")
        program.chmod(0o755)
        self.assertIn("after 'set'", self.address("add", public, "--provider", "cloud", code=6).err)
        program.write_text(f'#!/bin/sh\nif [ $1 = set ]; then echo $3 >>{pointer}; else tail -n 1 {pointer}; fi\n')
        pointer.touch()
        pointer.chmod(0o666)
        self.first.shoal("node", "label", "n2", "address.target=4711")
        self.addCleanup(self.first.shoal, "node", "label", "n2", "address.target-")
        with self.added(public, "--provider", "cloud"):
            self.address("mv", public, "n2")
            self.assertEqual(pointer.read_text().split()[-1], "4711")
            self.is_on(*self.members, address=public)
            lab.ip("route", "add", public, "via", self.second.host.address)
            self.answers(public)
        self.is_on(address=public)


if __name__ == "__main__":
    main()
