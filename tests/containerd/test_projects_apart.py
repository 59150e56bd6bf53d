"""Every path into a replica applies one rule, and an upgrade cuts nobody off.

In a world of its own (scripts/lab), on two hosts for each case.
"""
import contextlib
import re
import socket
import tempfile
from concurrent.futures import ThreadPoolExecutor

import releases
from cluster import Cluster
from harness import AGENT, DEADLINE, main
from wired import ECHO, EXPOSED, HIDDEN, IMAGE, OUTSIDE, SERVER, Wired, call, compose, on_host, server, socket_at

DATAGRAMS = 5000
SECOND_ADDRESSES = ("10.99.0.201", "10.99.0.202")


def target(member, **more):
    return server(member, expose=[EXPOSED, ECHO, f"{DATAGRAMS}/udp"], **more)


def fallback(replica, port=EXPOSED):
    """The address and the port of its node that lead to this port of the replica."""
    rules = on_host(replica.member, "nft", "list", "map", "ip", "shoal_" + replica.member.link_prefix()[1:9], "exposed")
    return replica.member.host.address, int(re.search(rf"(\d+) : {replica.address} \. {port}\b", rules).group(1))


class ProjectsApart(Wired):
    HOSTS = 6

    def setUp(self):
        self.members = self.first, self.second = ProjectsApart.members.pop(), ProjectsApart.members.pop()
        for member in self.members:
            self.addCleanup(member.kill_tree)

    def deploy(self, project, networks=None, **services):
        agent = self.first.agent
        ran = agent.cli("up", "-y", "-d", "-", stdin=compose(project, networks, **services), program=agent.program)
        self.assertEqual(ran.code, 0, ran)
        return [self.replica(f"{project}/{name}") for name in services]

    def begin(self, way):
        Cluster(self.members).boot()
        self.first.load(IMAGE)
        self.x, self.idle = self.deploy("shop", x=server(self.first), idle=server(self.first))
        # These flows are older than the replicas that get the ports.
        self.early = self.enterContext(socket_at(self.x.place, socket.SOCK_DGRAM))
        for port in range(20000, 20004):
            self.early.sendto(b"early", (self.second.host.address, port))
        self.db, self.web = self.deploy("blog", db=target(self.second), web=target(self.first, ports=[str(HIDDEN)]))
        self.all_go_by(way)
        # From now on, the rules of the first node know the replica on the second.
        self.hears(self.web.place, self.web.finds("db"), EXPOSED, self.db.name)

    def assert_closed(self, caller, *ends):
        with ThreadPoolExecutor(len(ends)) as pool:
            answers = pool.map(lambda end: call(caller.place, *end, patience=0.5), ends)
        self.assertEqual([(end, text) for end, text in zip(ends, answers) if " saw " in text], [])

    def assert_ends(self, line):
        with contextlib.suppress(ConnectionError):
            self.assertEqual(line.recv(1), b"")

    def assert_only_siblings_send_datagrams(self, called):
        end = fallback(called, DATAGRAMS)
        with socket_at(called.place, socket.SOCK_DGRAM) as there:
            there.bind(("", DATAGRAMS))
            self.early.sendto(b"early", end)
            for caller in (self.x, self.web):
                with socket_at(caller.place, socket.SOCK_DGRAM) as here:
                    here.sendto(caller.name.encode(), end)
            self.assertEqual(there.recv(64).decode(), self.web.name)

    def check_every_path(self):
        ends = []
        for called, other_address in zip((self.web, self.db), SECOND_ADDRESSES):
            on_host(called.member, "ip", "address", "add", other_address + "/24", "dev", "eth0")
            self.addCleanup(on_host, called.member, "ip", "address", "del", other_address + "/24", "dev", "eth0")
            address, port = fallback(called)
            for place in (self.web.place, self.db.place, self.first.host.network, self.second.host.network):
                self.hears(place, address, port, called.name)
            gateway = called.address.rpartition(".")[0] + ".1"
            ends += [(address, port), (other_address, port), (gateway, port), (called.address, EXPOSED)]
        self.assert_closed(self.x, *ends, (self.web.finds("db"), EXPOSED))
        for called in (self.web, self.db):
            self.assert_only_siblings_send_datagrams(called)

    def test_with_the_tunnel_only_siblings_nodes_and_allowed_projects_reach_a_replica(self):
        self.begin("tunnel")
        self.check_every_path()

        self.second.shoal("isolation", "allow", "shop")
        lines = []
        for called in (self.web, self.db):
            self.hears(self.x.place, *fallback(called), called.name)
            self.reaches(self.x, called)
            lines += [self.line(self.x.place, *fallback(called, ECHO)), self.line(self.x.place, called.address)]
        self.assert_closed(self.db, fallback(self.x), (self.x.address, EXPOSED))
        own = [self.line(self.x.place, address) for address in (self.idle.address, self.x.finds("idle"))]
        self.second.shoal("isolation", "rm", "shop")
        for line in lines:
            self.assert_ends(line)
        for line in own:
            self.holds(line)

        ends = fallback(self.web), fallback(self.db)
        self.first.agent.kill()
        self.assert_closed(self.x, *ends)
        self.first.agent.start()
        self.assert_closed(self.x, *ends)

    def test_without_the_tunnel_the_same_rule_holds(self):
        self.first.agent.flags += ["--tunnel-only=false"]
        self.second.agent.flags += ["--tunnel-port", "0"]
        self.begin("host-ports")
        self.check_every_path()

        self.first.shoal("run", "-d", "--name", "lone", "--expose", str(EXPOSED), "--constraint",
                         f"node.name=={self.second.name}", "test/busybox:1", "sh", "-c", SERVER)
        shared = {"blog_default": {"external": True}}
        proxy, = self.deploy("edge", shared, proxy=server(self.second, networks=list(shared), ports=[f"8080:{HIDDEN}"]))
        lone = self.replica("lone")
        self.hears(proxy.place, *fallback(self.web), self.web.name)
        self.hears(self.x.place, self.first.host.address, 8080, proxy.name)
        published = self.first.ask("ps", "blog/web")[0]["ports"][0]
        for place in (self.x.place, lone.place, OUTSIDE):
            self.hears(place, self.first.host.address, published, self.web.name)
        self.assert_closed(lone, fallback(self.web), fallback(self.db))
        self.assert_closed(self.x, fallback(lone), fallback(proxy))

    def test_an_upgrade_is_refused_while_a_job_uses_its_legacy_access(self):
        folder = self.enterContext(tempfile.TemporaryDirectory())
        last = releases.unpack("0.5.0", folder)
        for member in self.members:
            member.agent.program = releases.unpack("0.3.0", folder)
        self.begin("tunnel")
        line = self.line(self.x.place, *fallback(self.db, ECHO))
        containers = [member.containers() for member in self.members]

        def restart(program):
            for member in self.members:
                member.agent.terminate()
                member.agent.program = program
                member.agent.start()

        restart(last)
        agent = self.first.agent
        self.until(lambda: "legacy access" in str(self.first.ask("status")["warnings"]), "its use is noticed")
        agent.terminate()
        agent.program = AGENT
        self.assertEqual(agent.start(wait=False).process.wait(DEADLINE), 1)
        self.assertIn("shoal isolation allow --job shop/x", agent.read_log())
        agent.kill()
        agent.program = last
        agent.start()
        self.first.shoal("isolation", "allow", "--job", "shop/x")
        restart(AGENT)
        self.holds(line)
        self.hears(self.x.place, *fallback(self.db), self.db.name)
        self.assert_closed(self.idle, fallback(self.web), fallback(self.db))
        self.assertEqual([member.containers() for member in self.members], containers)


if __name__ == "__main__":
    main()
