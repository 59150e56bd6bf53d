"""`shoal service callers` with real connections, with and without the tunnel. In a world of its own (scripts/lab)."""
import pathlib
import socket
import struct
import tempfile

import kernel
from cluster import Cluster
from harness import main
from wired import ECHO, EXPOSED, IMAGE, OUTSIDE, Wired, call, compose, on_host, server, socket_at

PUBLISHED = 8080
PROBED = {"x-shoal": {"probes": {"readiness": {"tcp": EXPOSED, "interval": "1s"}}}}


def send_late_reply(server_replica, client_replica):
    """Sends a segment of a connection that the node's kernel has forgotten, so that it looks like a new flow."""
    ends = socket.inet_aton(server_replica.address) + socket.inet_aton(client_replica.address)
    segment = struct.pack("!HHIIBBH", EXPOSED, 48000, 1, 1, 5 << 4, 0x10, 1000)
    total = sum(struct.unpack("!14H", ends + struct.pack("!HH", socket.IPPROTO_TCP, 20) + segment))
    with kernel.network(server_replica.place), socket.socket(type=socket.SOCK_RAW, proto=socket.IPPROTO_TCP) as raw:
        raw.sendto(segment + struct.pack("!HH", 0xFFFF - total % 0xFFFF, 0), (client_replica.address, 0))


class Callers(Wired):
    HOSTS = 4

    def setUp(self):
        self.members = self.first, self.second = Callers.members.pop(), Callers.members.pop()
        for member in self.members:
            self.addCleanup(member.kill_tree)
        self.file = pathlib.Path(tempfile.mkdtemp(), "compose.yaml")

    def begin(self, way):
        Cluster(self.members).boot()
        self.first.load(IMAGE)
        self.deploy_shop("1")
        self.first.shoal("up", "-y", "-", stdin=compose("blog", feed=server(self.first)))
        self.all_go_by(way)

    def deploy_shop(self, version):
        settings = {"environment": {"VERSION": version}, "expose": [EXPOSED, ECHO, "53/udp"]}
        route = {"x-shoal": {"routes": [{"host": "shop.test", "port": EXPOSED, "tls": "off"}]}}
        self.file.write_bytes(compose(
            "shop", web=server(self.first, **settings), db=server(self.second, **settings, **PROBED),
            api=server(self.second, ports=[f"{PUBLISHED}:{EXPOSED}"], **settings, **route)))
        self.first.shoal("up", "-y", str(self.file))

    def calls(self, *words, token=""):
        ran = self.second.agent.cli("service", "callers", *words, "-o", "json",
                                    env={"SHOAL_API_TOKEN": token} if token else {})
        self.assertIn(ran.code, (0, 7), ran)  # An agent may just have restarted.
        calls = ran.json()["calls"]
        return {(one.get("caller", one["kind"]), one["service"], one["port"], one["open"]) for one in calls}

    def lists(self, *wanted):
        try:
            self.until(lambda: self.calls() == set(wanted), "the list of calls is complete")
        except AssertionError:
            self.assertEqual(self.calls(), set(wanted))

    def check_every_caller(self):
        web, feed = self.replica("shop/web"), self.replica("blog/feed")
        self.lists()
        self.hears(web.place, web.finds("db"), EXPOSED, "shop-db-0")
        with socket_at(web.place, socket.SOCK_DGRAM) as datagrams:
            datagrams.sendto(b"x", (web.finds("db"), 53))
        self.hears(feed.place, self.second.host.address, PUBLISHED, "shop-api-0")
        known = [("shop/web", "shop/db", EXPOSED, False), ("shop/web", "shop/db", 53, False),
                 ("blog/feed", "shop/api", EXPOSED, False)]
        with socket_at(web.place) as held:
            held.connect((web.finds("api"), ECHO))
            self.lists(*known, ("shop/web", "shop/api", ECHO, True))
        known.append(("shop/web", "shop/api", ECHO, False))
        self.hears(OUTSIDE, self.first.host.address, PUBLISHED, "shop-api-0")
        known.append(("outside", "shop/api", EXPOSED, False))
        self.lists(*known)
        return known

    def through_gateway(self):
        with socket_at(OUTSIDE) as line:
            if line.connect_ex((self.first.host.address, 80)) != 0:
                return False
            line.sendall(b"GET /cgi-bin/who HTTP/1.0\r\nHost: shop.test\r\n\r\n")
            return " saw " in line.makefile().read()

    def test_by_the_tunnel(self):
        self.begin("tunnel")
        send_late_reply(self.replica("shop/db"), self.replica("shop/api"))
        known = self.check_every_caller()
        self.until(self.through_gateway, "the gateway answers")
        known.append(("gateway", "shop/api", EXPOSED, False))

        # Nobody asks for the list between this short task and the releases of both sides.
        self.first.shoal("run-service", "-f", str(self.file), "api", "wget", "-O-", f"http://db:{EXPOSED}/cgi-bin/who")
        known.append(("shop/api", "shop/db", EXPOSED, False))
        self.deploy_shop("2")
        self.lists(*known)
        since = self.first.ask("service", "callers")["since"]
        self.first.agent.kill()
        self.first.agent.start()
        self.lists(*known)
        self.assertEqual(self.first.ask("service", "callers")["since"][:16], since[:16])

        token = self.first.shoal("access", "add", "blog", "--role", "read", "--project", "blog").out.strip()
        self.until(lambda: "blog" in self.second.shoal("access", "ls").out, "both nodes know the token")
        self.assertEqual(self.calls(token=token), {("blog/feed", "shop/api", EXPOSED, False)})
        self.assertEqual({called for _, called, _, _ in self.calls("db")}, {"shop/db"})
        self.assertEqual(self.first.agent.cli("service", "callers", "bd").code, 1)
        warning = f"warning: blog/feed calls shop/api on port {EXPOSED}"
        self.assertIn(warning, self.first.agent.cli("rm", "shop/api").err)
        smaller = compose("shop", web=server(self.first))
        self.assertIn(warning, self.first.agent.cli("up", "--dry-run", "-", stdin=smaller).err)
        plan = self.first.agent.cli("down", "-p", "shop").err
        self.assertEqual((warning in plan, "shop/web calls" in plan), (True, False), plan)

    def test_by_the_ports_of_the_hosts(self):
        self.first.agent.flags += ["--tunnel-only=false"]
        self.second.agent.flags += ["--tunnel-port", "0"]
        self.begin("host-ports")
        known = self.check_every_caller()

        since = self.first.ask("service", "callers")["since"]
        table = f"shoal_{self.first.link_prefix()[1:9]}_connections"
        on_host(self.first, "nft", "delete", "table", "ip", table)
        self.until(lambda: table in on_host(self.first, "nft", "list", "tables"), "the table is restored")
        feed = self.replica("blog/feed")
        self.assertIn(" saw ", call(feed.place, self.first.host.address, PUBLISHED))
        self.lists(*known)
        self.assertGreater(self.first.ask("service", "callers")["since"], since)

        self.second.cut_power()
        ran = self.first.agent.cli("service", "callers", "-o", "json")
        self.assertEqual((ran.code, [gap["node"] for gap in ran.json()["missing"]]), (7, [self.second.name]))
        self.assertIn(f"callers on node {self.second.name} are unknown", self.first.agent.cli("rm", "shop/db").err)


if __name__ == "__main__":
    main()
