"""The network of a cluster that changes: another address, a disputed subnet, an upgrade from the released shoal.

In a world of its own (scripts/lab). Each test has two of the demo's hosts that nobody had before.
"""
import ipaddress
import subprocess

import lab
import releases
from cluster import Cluster
from harness import DEADLINE, SHOAL, main
from wired import ECHO, EXPOSED, IMAGE, OUTSIDE, REFUSED, SILENCE, Wired, call, compose, network_of, on_host, server

SUBNET = "10.200.7.0/24"


class Changes(Wired):
    HOSTS = 26

    def setUp(self):
        self.members = self.first, self.second = Changes.members.pop(), Changes.members.pop()
        for member in self.members:
            self.addCleanup(member.kill_tree)

    def begin(self, program=SHOAL, **more):
        """A project with a service on each node, brought up by this program."""
        Cluster(self.members).boot()
        text = compose("shop", web=server(self.first), far=server(self.second, expose=[EXPOSED, ECHO]), **more)
        for words, given in ((["image", "load", IMAGE], b""), (["up", "-y", "-d", "-"], text)):
            subprocess.run([program, *words], input=given, env={"SHOAL_ADDR": "unix://" + self.first.agent.socket},
                           stdout=subprocess.DEVNULL, check=True)
        return self.replica("shop/web"), self.replica("shop/far")

    def by_host_ports(self, web, far):
        self.hears(web.place, web.finds("far"), EXPOSED, f"{far.name} saw {self.first.host.address}")
        self.hears(far.place, far.finds("web"), EXPOSED, f"{web.name} saw {self.second.host.address}")

    def by_tunnel(self, web, far):
        self.all_go_by("tunnel")
        for caller, called, name in ((web, far, "far"), (far, web, "web")):
            self.reaches(caller, called)
            self.reaches(caller, called, name)

    def test_a_node_gets_another_address(self):
        web, far = self.begin()
        self.by_tunnel(web, far)
        line = self.line(web.place, far.address)
        self.second.agent.terminate()
        moved = "10.99.0.200"
        on_host(self.second, "ip", "-4", "address", "flush", "dev", "eth0")
        on_host(self.second, "ip", "address", "add", f"{moved}/24", "dev", "eth0")
        on_host(self.second, "ip", "route", "add", "default", "via", lab.OUTSIDE)
        self.second.agent.start("--bind", moved, "--advertise", moved)
        self.by_tunnel(web, far)
        self.holds(line)

    def test_a_running_agent_follows_the_address_of_its_host(self):
        agent = self.second.agent
        usual, configured = agent.command, ("--bind", "--advertise", "127.0.0.1", self.second.host.address)
        agent.command = lambda *extra: [word for word in usual(*extra) if word not in configured]
        web, far = self.begin()
        self.by_tunnel(web, far)
        before = self.second.containers()
        moved = "10.99.0.202"
        on_host(self.second, "sh", "-ec", f"ip -4 address flush dev eth0; ip address add {moved}/24 dev eth0; "
                                          f"ip route add default via {lab.OUTSIDE}")
        self.until(lambda: any(node["address"].startswith(moved) and node["standing"] == "alive"
                               for node in self.first.agent.api("GET", "/v1/nodes")[1]), "the new address is known")
        self.by_tunnel(web, far)
        self.assertEqual(self.second.containers(), before)
        self.first.shoal("restart", "shop/far")
        self.by_tunnel(web, self.replica("shop/far"))

    def test_with_plain_text_a_node_without_a_tunnel_is_reached_by_host_ports(self):
        self.first.agent.flags += ["--tunnel-only=false"]
        self.second.agent.flags += ["--tunnel-port", "0"]
        web, far = self.begin()
        self.all_go_by("host-ports")
        self.by_host_ports(web, far)
        self.assertEqual(network_of(self.second)["tunnel"], "off")
        self.assertNotIn(self.second.link_prefix() + "wg", self.second.host.links())
        self.second.agent.terminate()
        self.second.agent.start("--tunnel-port", "7400")
        self.by_tunnel(web, far)

    def listed(self, job):
        """The address and the port of each instance that discovery on the first node lists."""
        services = self.first.agent.api("GET", "/v1/services")[1]["services"]
        return [(one["address"], port["at"]) for service in services if service["name"] == job
                for one in service["instances"] for port in one["ports"] if port["port"] == EXPOSED]

    def test_behind_a_closed_port_nothing_flows_in_plain_text(self):
        web, far = self.begin(site=server(self.second, ports=[f"8080:{EXPOSED}"]))
        self.by_tunnel(web, far)
        self.until(lambda: self.listed("shop/far"), "it is listed")
        (address, port), = self.listed("shop/far")
        gateway = ipaddress.ip_network(network_of(self.first)["subnet"])[1]
        self.hears(web.place, address, port, f"{far.name} saw {gateway}")

        on_host(self.second, "nft", "add table ip test; add chain ip test in { type filter hook input priority 0; }; "
                                    "add rule ip test in udp dport 7374 drop")
        self.all_go_by("none")
        self.assertEqual(call(web.place, web.finds("far"), EXPOSED, patience=1), SILENCE)
        self.assertEqual(call(web.place, address, port), REFUSED)
        self.until(lambda: not self.listed("shop/far"), "it is no longer listed")
        self.hears(OUTSIDE, self.first.host.address, 8080, "shop-site-0")
        for words in (["status"], ["doctor"], ["node", "reachability"]):
            self.assertIn("open port 7374/udp", " ".join(self.first.agent.cli(*words).out.split()), words)
        self.assertEqual(self.first.agent.cli("node", "reachability").code, 1)

        on_host(self.second, "nft", "flush chain ip test in; add rule ip test in icmp type echo-request drop")
        self.until(lambda: "no pings" in self.first.agent.cli("status").out.replace("\n", " "), "the pings are named")
        on_host(self.second, "nft", "delete table ip test")
        self.by_tunnel(web, far)
        self.until(lambda: self.listed("shop/far"), "it is listed again")

    def test_join_says_that_the_tunnel_is_missing(self):
        self.first.agent.flags += ["--tunnel-port", "0"]
        for member in self.members:
            member.agent.start()
        self.first.shoal("init")
        token = self.first.agent.cli("token", "-q").out.encode()
        ran = self.second.agent.cli("join", self.first.host.address, "--token-file", "-", stdin=token)
        self.assertEqual(ran.code, 0, ran)
        self.assertIn("its tunnel is switched off", " ".join(ran.err.split()))

    def test_the_loser_of_a_subnet_stops_nobody_and_takes_another_once_it_is_empty(self):
        for member in self.members:
            member.agent.flags += ["--tunnel-only=false", "--bridge-subnet", SUBNET]
        web, far = self.begin()
        self.all_go_by("host-ports")
        self.assertIn(SUBNET, self.first.ways()[0]["way_detail"])
        self.by_host_ports(web, far)
        self.second.agent.terminate()
        del self.second.agent.flags[-2:]
        self.second.agent.start()
        self.all_go_by("host-ports")
        self.by_host_ports(web, far)
        self.assertEqual(self.replica("shop/far"), far)
        self.first.shoal("scale", "shop/far=0")
        self.until(lambda: network_of(self.second)["subnet"] not in ("", SUBNET), "the later one gives way")
        self.first.shoal("scale", "-d", "shop/far=1")
        far = self.replica("shop/far")
        self.assertIn(ipaddress.ip_address(far.address), ipaddress.ip_network(network_of(self.second)["subnet"]))
        self.by_tunnel(web, far)
        self.assertEqual(network_of(self.first)["subnet"], SUBNET)

    def test_a_node_that_leaves_removes_its_rules_and_interfaces(self):
        self.begin(site=server(self.first, ports=[f"8080:{EXPOSED}"]))
        self.all_go_by("tunnel")
        self.hears(OUTSIDE, self.second.host.address, 8080, "shop-site-0")
        self.second.shoal("leave", "-y")
        self.until(lambda: not any(link.endswith("-wg") for member in self.members for link in member.host.links()),
                   "both tunnels end")
        self.hears(OUTSIDE, self.second.host.address, 8080, REFUSED)
        self.second.agent.process.wait(DEADLINE)
        self.assertNotIn("shoal", on_host(self.second, "nft", "list", "ruleset") + str(self.second.host.links()))
        self.first.shoal("down", "-y", "-p", "shop")
        self.until(lambda: self.first.agent.cli("reset", "-y").code == 0, "the last node is reset")
        self.assertNotIn("shoal", on_host(self.first, "nft", "list", "ruleset") + str(self.first.host.links()))

    def test_join_tells_of_a_nat(self):
        seen = "10.99.0.201"
        on_host(self.second, "ip", "address", "add", f"{seen}/24", "dev", "eth0")
        on_host(self.second, "iptables", "-t", "nat", "-A", "POSTROUTING", "-o", "eth0", "-j", "SNAT", "--to", seen)
        Cluster([self.first]).boot()
        self.second.agent.start()
        token = self.first.shoal("token", "-q").out.encode()
        self.assertIn(f"come from {seen}",
                      self.second.shoal("join", self.first.host.address, "--token-file", "-", stdin=token).err)

    def upgrade(self, *members):
        """Stops the agents of these members, and then starts the new program on each."""
        before = [member.containers() for member in members]
        for member in members:
            member.agent.terminate()
        for member in members:
            member.agent.program = SHOAL
            member.agent.start()
        for member in members:
            self.until(lambda: " master " not in on_host(member, "ip", "link"), "its containers hang on routes")
        self.assertEqual([member.containers() for member in members], before)

    def test_a_cluster_of_the_released_shoal_is_upgraded_under_open_connections(self):
        released = releases.unpack("0.1.0", self.first.agent.dir)
        for number, member in enumerate(self.members):
            member.agent.program = released
            member.agent.flags += ["--bridge-subnet", f"10.210.{number}.0/24"]
        web, far = self.begin(released, near=server(self.first, ports=[f"7007:{ECHO}", f"8080:{EXPOSED}"]))
        near = self.replica("shop/near")
        self.by_host_ports(web, far)
        self.hears(web.place, web.finds("near"), EXPOSED, near.name)
        lines = {"by address": self.line(web.place, near.address),
                 "to a service here": self.line(web.place, web.finds("near")),
                 "to a service there": self.line(web.place, web.finds("far")),
                 "from outside": self.line(OUTSIDE, self.first.host.address, 7007)}

        for member in self.members:
            self.assertIn(" master ", on_host(member, "ip", "link"))
        self.upgrade(*self.members)
        self.by_tunnel(web, far)
        self.reaches(web, near, "near")
        for name, line in lines.items():
            with self.subTest(name):
                self.holds(line)
        # What the released one published stays a port of its host.
        self.hears(OUTSIDE, self.first.host.address, 8080, near.name)
        self.assertEqual(call(OUTSIDE, self.second.host.address, 8080), REFUSED)

    def test_a_cluster_of_the_second_release_keeps_its_containers_and_connections_in_an_upgrade(self):
        self.upgrade_keeps_containers_and_connections("0.2.0", self.members)

    def test_a_cluster_of_the_third_release_keeps_its_containers_and_connections_in_an_upgrade(self):
        self.upgrade_keeps_containers_and_connections("0.3.0", self.members)

    def test_a_cluster_of_the_fourth_release_keeps_its_containers_and_connections_in_an_upgrade(self):
        self.upgrade_keeps_containers_and_connections("0.4.0", self.members)

    def test_a_cluster_of_the_fifth_release_keeps_its_containers_and_connections_in_an_upgrade(self):
        self.upgrade_keeps_containers_and_connections("0.5.0", [self.first], [self.second])

    def upgrade_keeps_containers_and_connections(self, version, *steps):
        released = releases.unpack(version, self.first.agent.dir)
        for member in self.members:
            member.agent.program = released
        web, far = self.begin(released)
        self.by_tunnel(web, far)
        line = self.line(web.place, web.finds("far"))
        for members in steps:
            self.upgrade(*members)
            self.by_tunnel(web, far)
            self.holds(line)


if __name__ == "__main__":
    main()
