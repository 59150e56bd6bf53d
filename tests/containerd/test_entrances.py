"""A published port answers on every node, and takes nothing that is another's.

In a world of its own (scripts/lab), on three of the demo's hosts. Each has a second network, and IPv6.
"""
import os

import lab
from callers import Caller
from harness import DEADLINE, main
from wired import EXPOSED, OUTSIDE, REFUSED, SERVER, Wired, call, compose, network_of, on_host, server, socket_at


def public(member):
    """Its address on a network that the cluster does not use."""
    return member.host.address.replace("10.99.0.", "192.0.2.")


def ipv6(member):
    return member.host.address.replace("10.99.0.", "fd00:99::")


class Entrances(Wired):
    HOSTS = 3

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        bridge = f"lab-{os.environ['SHOAL_RUN']}"
        lab.ip("address", "add", "192.0.2.254/24", "dev", bridge)
        lab.ip("address", "add", "fd00:99::254/64", "dev", bridge, "nodad")
        for member in cls.members:
            on_host(member, "ip", "address", "add", f"{public(member)}/24", "dev", "eth0")
            on_host(member, "ip", "address", "add", f"{ipv6(member)}/64", "dev", "eth0", "nodad")
        cls.boot()
        cls.first, cls.second, cls.third = cls.members

    def tells(self, member, port, job, reach):
        """What its status says of the port, once it has this reach."""
        def told():
            return [one for one in network_of(member)["ports"]
                    if (one["port"], one["job"], one["reach"]) == (port, job, reach)]

        self.until(told, f"{member.name} says '{reach}' of {port} of {job}")
        return told()[0]

    def answers(self, member, port, what):
        self.hears(OUTSIDE, member.host.address, port, what)

    def who_answers(self, member, port):
        return {call(OUTSIDE, member.host.address, port, patience=DEADLINE).partition(" saw ")[0] for _ in range(20)}

    def refuses(self, address, port):
        self.assertEqual(call(OUTSIDE, address, port, patience=DEADLINE), REFUSED, f"{address}:{port}")

    def run_job(self, name, *words):
        self.first.shoal("run", "-d", "--name", name, "--constraint", "node.name==n1", *words,
                         "test/busybox:1", "sh", "-c", SERVER)
        self.addCleanup(self.first.shoal, "rm", "-y", name)

    def test_a_port_answers_on_every_node_and_goes_with_its_job(self):
        self.up("every", web=server(self.first, ports=["8080:9000", "5353:53/udp"]))
        self.up("guest", app=server(self.second))
        web, guest = self.replica("every/web"), self.replica("guest/app")
        self.answers(self.first, 8080, f"{web.name} saw {lab.OUTSIDE}")
        for member in self.members:
            self.answers(member, 8080, web.name)
            self.hears(member.host.network, "127.0.0.1", 8080, web.name)
            for place in (member.host.network, guest.place, web.place):
                self.hears(place, member.host.address, 8080, web.name)
            self.tells(member, "5353/udp", "every/web", "all" if member is self.first else "cluster")
            self.datagram_returns(OUTSIDE, (member.host.address, 5353), web, 53)
        self.hears(OUTSIDE, public(self.first), 8080, web.name)
        self.refuses(public(self.second), 8080)
        self.assertIn("8080", self.second.agent.cli("doctor").out)
        self.first.shoal("down", "-y", "-p", "every")
        for member in self.members:
            self.answers(member, 8080, REFUSED)
            with socket_at(member.host.network) as door:
                self.until(lambda door=door: door.bind(("", 8080)) is None, f"the port is free on {member.name}")

    def test_replicas_of_the_node_itself_are_preferred(self):
        self.up("near", web=server(ports=["8081:9000"], deploy={"replicas": 2,
                                                                "placement": {"max_replicas_per_node": 1}}))
        both = [self.replica("near/web", index) for index in range(2)]
        (without,) = set(self.members) - {one.member for one in both}
        self.until(lambda: self.who_answers(without, 8081) == {one.name for one in both}, "both answer elsewhere")
        for one in both:
            self.answers(one.member, 8081, f"{one.name} saw {lab.OUTSIDE}")
            self.assertEqual(self.who_answers(one.member, 8081), {one.name})

    def test_several_replicas_share_the_port_of_one_node(self):
        self.up("many", web=server(self.first, 3, ports=["8082:9000"]))
        self.until(lambda: self.who_answers(self.first, 8082) == {f"many-web-{index}" for index in range(3)},
                   "all three answer")

    def test_an_update_of_the_only_replica_on_its_node_loses_no_request(self):
        web = server(self.first, ports=["80:9000"], healthcheck={
            "test": f"wget -q -O - http://127.0.0.1:{EXPOSED}/cgi-bin/who", "interval": "1s", "start_period": "1m",
            "start_interval": "250ms"})
        self.up("update", web=web)
        old = self.replica("update/web")
        for member in self.members:
            self.answers(member, 80, old.name)
        asking = [Caller.from_outside(member.host.address, 80, 10) for member in (self.first, self.second)]
        for caller in asking:
            self.addCleanup(caller.end)
        self.first.shoal("up", "-y", "-", stdin=compose("update", web={**web, "environment": {"VERSION": "2"}}))
        self.assertNotEqual(self.replica("update/web").pid, old.pid)
        for caller in asking:
            self.assertEqual({one.failure for one in caller.requests()}, {""})

    def test_ports_of_a_host_answer_there_alone(self):
        self.run_job("flag", "-p", "8083:9000", "--publish-on", "host")
        self.run_job("global", "-p", "8084:9000", "--global")
        self.up("host", mode=server(self.first, ports=[{"published": 8085, "target": 9000, "mode": "host"}]),
                bound=server(self.first, ports=["127.0.0.1:8086:9000"]))
        for port in (8083, 8084, 8085, 8086):
            self.until(lambda port=port: " saw " in call(self.first.host.network, "127.0.0.1", port), f"{port} answers")
        # Once this one answers there, the other node has heard of them all.
        self.run_job("last", "-p", "8087:9000")
        self.answers(self.second, 8087, "last-0")
        for port in (8083, 8084, 8085, 8086):
            self.assertEqual(call(self.second.host.network, "127.0.0.1", port), REFUSED, port)
            self.refuses(self.second.host.address, port)
        self.refuses(self.first.host.address, 8086)

    def test_on_all_is_every_address_and_ipv6(self):
        self.run_job("wide", "-p", "8088:9000", "--publish-on", "all")
        for member in self.members:
            for address in (member.host.address, public(member), ipv6(member)):
                self.hears(OUTSIDE, address, 8088, "wide-0")
            self.tells(member, "8088/tcp", "wide", "all")

    def test_a_program_keeps_its_port_until_it_lets_go(self):
        with socket_at(self.second.host.network) as program:
            program.bind(("", 8089))
            program.listen()
            self.up("late", web=server(self.first, ports=["8089:9000"]))
            self.answers(self.third, 8089, "late-web-0")
            self.assertTrue(self.tells(self.second, "8089/tcp", "late/web", "none")["detail"])
            with socket_at(OUTSIDE) as caller:
                caller.connect((self.second.host.address, 8089))
            program.accept()[0].close()
        self.answers(self.second, 8089, "late-web-0")

    def test_a_forge_never_takes_the_ssh_of_other_nodes_even_while_that_is_down(self):
        self.up("forge", git=server(self.first, ports=["22:9000", "3000:9000"]))
        self.answers(self.first, 22, "forge-git-0")
        self.answers(self.second, 3000, "forge-git-0")
        self.refuses(self.second.host.address, 22)
        with socket_at(self.second.host.network) as sshd:
            sshd.bind(("", 22))

    def test_of_two_services_with_one_port_a_node_serves_its_own_or_else_the_first(self):
        zulu, alfa = (server(member, ports=["8090:9000"]) for member in (self.first, self.second))
        self.up("twice", zulu=zulu)
        for member in self.members:
            self.answers(member, 8090, "twice-zulu-0")
        self.up("twice", zulu=zulu, alfa=alfa)
        self.answers(self.second, 8090, "twice-alfa-0")
        self.tells(self.third, "8090/tcp", "twice/alfa", "none")
        self.assertEqual([self.who_answers(member, 8090) for member in self.members],
                         [{"twice-zulu-0"}, {"twice-alfa-0"}, {"twice-zulu-0"}])
        self.first.shoal("rm", "-y", "twice/zulu")
        for member in self.members:
            self.answers(member, 8090, "twice-alfa-0")


if __name__ == "__main__":
    main()
