"""Containers reach one another at their own addresses on any node, whatever happens to the tunnel between.

In a world of its own (scripts/lab), on two of the demo's hosts.
"""
import contextlib
import os
import signal
import socket

from harness import DEADLINE, main
from wired import EXPOSED, HIDDEN, OUTSIDE, SERVER, SILENCE, Wired, call, compose, network_of, on_host, server

ALL_PROTOCOLS = 3  # ETH_P_ALL
SO_RCVBUFFORCE = 33
CLOSED = """add table inet closed
add chain inet closed input { type filter hook input priority 0; }
add rule inet closed input udp dport 7374 drop"""
DOCKER = """-P FORWARD DROP
-N DOCKER-USER
-A DOCKER-USER -j RETURN
-I FORWARD -j DOCKER-USER
-A FORWARD -o docker0 -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
-A FORWARD -i docker0 -j ACCEPT
-t nat -N DOCKER
-t nat -A PREROUTING -m addrtype --dst-type LOCAL -j DOCKER
-t nat -A POSTROUTING -s 172.17.0.0/16 ! -o docker0 -j MASQUERADE"""
# After `ufw allow 7373`, `ufw allow 7374/udp` and `ufw enable`.
UFW = """-N ufw-before-input
-A ufw-before-input -i lo -j ACCEPT
-A ufw-before-input -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
-A ufw-before-input -m conntrack --ctstate INVALID -j DROP
-A ufw-before-input -p icmp --icmp-type echo-request -j ACCEPT
-A ufw-before-input -p tcp --dport 7373 -j ACCEPT
-A ufw-before-input -p udp --dport 7373:7374 -j ACCEPT
-A INPUT -j ufw-before-input
-N ufw-before-forward
-A ufw-before-forward -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
-A FORWARD -j ufw-before-forward
-P INPUT DROP
-P FORWARD DROP"""
# With the same ports open, and the node's links in the zone `trusted`.
FIREWALLD = """table inet firewalld {
    chain filter_INPUT {
        type filter hook input priority 10
        ct state { established, related } accept
        ct status dnat accept
        iifname "lo" accept
        iifname "LINKS" accept
        tcp dport 7373 accept
        udp dport { 7373, 7374 } accept
        meta l4proto icmp accept
        reject with icmpx admin-prohibited
    }
    chain filter_FORWARD {
        type filter hook forward priority 10
        ct state { established, related } accept
        ct status dnat accept
        iifname "LINKS" accept
        reject with icmpx admin-prohibited
    }
}"""


@contextlib.contextmanager
def tapped(member):
    """What passed its cable meanwhile, complete at the end."""
    seen = bytearray()
    with socket.socket(socket.AF_PACKET, socket.SOCK_RAW) as tap:
        tap.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 64 << 20)
        tap.bind((member.host.cable, ALL_PROTOCOLS))
        yield seen
        with contextlib.suppress(BlockingIOError):
            while True:
                seen += tap.recv(1 << 16, socket.MSG_DONTWAIT)


class Tunnel(Wired):
    HOSTS = 2

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.boot()
        cls.first, cls.second = cls.members
        cls.first.shoal("up", "-y", "-d", "-", stdin=compose(
            "shop", web=server(cls.first), near=server(cls.first), far=server(cls.second, ports=["8080:9000"])))

    def setUp(self):
        self.web, self.near, self.far = (self.replica(f"shop/{name}") for name in ("web", "near", "far"))
        self.all_is_reached()

    def all_is_reached(self):
        self.all_go_by("tunnel")
        for caller, called, name in ((self.web, self.near, "near"), (self.web, self.far, "far"),
                                     (self.far, self.web, "web")):
            self.reaches(caller, called)
            self.reaches(caller, called, name)
        for member in self.members:
            self.hears(OUTSIDE, member.host.address, 8080, self.far.name)

    def flush(self):
        for member in self.members:
            on_host(member, "nft", "flush", "ruleset")

    def test_addresses_are_told_and_hang_on_routes(self):
        (slot,) = self.first.agent.api("GET", "/v1/jobs/shop%2Ffar")[1]["slots"]
        self.assertEqual(slot["address"], self.far.address)
        there = network_of(self.second)
        self.assertEqual(there["tunnel"], "wireguard-go" if self.second.tunnel_programs() else "kernel")
        self.assertEqual(there["tunnel_port"], 7374)
        routes = on_host(self.first, "ip", "route")
        self.assertIn(f"{there['subnet']} dev {self.first.link_prefix()}wg ", routes)
        self.assertRegex(routes, f"unreachable {there['subnet']} proto 115 .*metric 4096")
        self.assertIn(f"{self.web.address} dev {self.first.link_prefix()}", routes)
        self.assertNotIn(" master ", on_host(self.first, "ip", "link"))

    def test_nothing_passes_in_clear(self):
        with tapped(self.first) as wire:
            self.reaches(self.web, self.far)
            self.reaches(self.web, self.far, "far", EXPOSED)
        self.assertTrue(wire)
        self.assertFalse(socket.inet_aton(self.web.address) + socket.inet_aton(self.far.address) in wire)
        self.assertFalse(b"shop-far-0 saw" in wire)

    def test_datagrams_and_large_answers_arrive(self):
        text = os.urandom(2 << 20).hex()
        with open(f"/proc/{self.far.pid}/root/tmp/large", "w", encoding="ascii") as file:
            file.write(text)
        for address in (self.far.address, self.web.finds("far")):
            self.assertEqual(self.datagram_returns(self.web.place, (address, 5000), self.far, 5000), self.web.address)
            self.assertTrue(call(self.web.place, address, HIDDEN, "large", DEADLINE) == text, address)
        self.assertTrue(call(OUTSIDE, self.first.host.address, 8080, "large", DEADLINE) == text)

    def test_projects_are_kept_apart(self):
        self.up("other", here=server(self.first), there=server(self.second))
        here, there = self.replica("other/here"), self.replica("other/there")
        self.reaches(here, there)
        for called in (self.near, self.far):
            self.is_kept_from(here, called)
            self.is_kept_from(called, here)

    def test_jobs_without_a_project_reach_one_another_on_one_node_only(self):
        for name, member in (("one", self.first), ("two", self.first), ("three", self.second)):
            self.first.shoal("run", "-d", "--name", name, "--constraint", f"node.name=={member.name}",
                             "test/busybox:1", "sh", "-c", SERVER)
            self.addCleanup(self.first.shoal, "rm", "-y", name)
        one, two, three = map(self.replica, ("one", "two", "three"))
        self.reaches(one, two)
        self.is_kept_from(one, three)
        self.is_kept_from(one, self.near)

    def test_behind_a_closed_firewall_only_published_ports_answer_until_it_opens(self):
        on_host(self.second, "nft", CLOSED)
        try:
            self.all_go_by("none")
            self.assertIn("7374", self.first.ways()[0]["way_detail"])
            with tapped(self.first) as wire:
                self.assertEqual(call(self.web.place, self.web.finds("far"), EXPOSED, patience=1), SILENCE)
            self.assertNotIn(b"cgi-bin", wire)
            with tapped(self.first) as wire:
                self.hears(OUTSIDE, self.first.host.address, 8080, self.far.name)
            self.assertTrue(b"shop-far-0 saw" in wire, "what passes in clear is seen")
        finally:
            on_host(self.second, "nft", "delete table inet closed")
        self.all_is_reached()

    def end_tunnel(self, link):
        """Its program is killed. The kernel's has none, and loses its link."""
        programs = self.first.tunnel_programs()
        for pid in programs:
            os.kill(pid, signal.SIGKILL)
        if not programs:
            on_host(self.first, "ip", "link", "delete", link)
        self.until(lambda: not set(programs) & set(self.first.tunnel_programs()), "its program has ended")

    def test_a_tunnel_that_dies_is_made_anew_and_connections_go_on(self):
        line = self.line(self.web.place, self.far.address)
        self.end_tunnel(self.first.link_prefix() + "wg")
        self.all_is_reached()
        self.holds(line)

    def test_the_tunnel_outlives_the_agent_and_without_both_nothing_leaves(self):
        link, programs = self.first.link_prefix() + "wg", self.first.tunnel_programs()
        line = self.line(self.web.place, self.web.finds("far"))
        self.first.agent.kill()
        try:
            self.holds(line)
            self.reaches(self.web, self.far)
        finally:
            self.first.agent.start()
        self.all_is_reached()
        self.holds(line)
        self.assertEqual(self.first.tunnel_programs(), programs)
        self.first.agent.kill()
        try:
            self.end_tunnel(link)
            self.until(lambda: link not in self.first.host.links(), "its link is gone")
            with tapped(self.first) as wire:
                self.assertNotIn(" saw ", call(self.web.place, self.far.address, HIDDEN))
            self.assertFalse(socket.inet_aton(self.far.address) in wire, "a packet for it is on the wire")
        finally:
            self.first.agent.start()
        self.all_is_reached()

    def test_flushed_rules_come_back(self):
        line = self.line(self.web.place, self.far.address)
        self.flush()
        self.all_is_reached()
        self.holds(line)

    def beside(self, write_rules):
        """The agents begin anew, so that the way is chosen under these rules."""
        self.addCleanup(self.flush)
        for member in self.members:
            write_rules(member)
        self.all_is_reached()
        for member in self.members:
            member.agent.kill()
            member.agent.start()
        self.all_is_reached()

    def beside_iptables(self, rules):
        self.beside(lambda member: [on_host(member, "iptables", *rule.split()) for rule in rules.splitlines()])

    def test_beside_the_rules_of_docker(self):
        self.beside_iptables(DOCKER)

    def test_beside_the_rules_of_ufw(self):
        self.beside_iptables(UFW)

    def test_beside_the_rules_of_firewalld(self):
        self.beside(lambda member: on_host(member, "nft", FIREWALLD.replace("LINKS", member.link_prefix() + "*")))


if __name__ == "__main__":
    main()
