"""The names that jobs list in `services`, in real containers on two nodes."""
import os
import subprocess
import tempfile

import host_resolver
from harness import main
from test_tunnel import CLOSED
from wired import ECHO, EXPOSED, HIDDEN, OUTSIDE, REFUSED, SERVER, Wired, call, on_host, server

LONG = ".prod.svc.cluster.local"
# Runs a program of this machine with the network and the name files of a container.
AS_INSIDE = 'mount --bind "$0/resolv.conf" /etc/resolv.conf && mount --bind "$0/hosts" /etc/hosts && exec "$@"'
READINESS = [{"type": "readiness", "test": ["CMD", "test", "-e", "/tmp/ready"], "interval_ms": 200, "retries": 1,
              "timeout_ms": 30000}]


def mapped(name, *pairs):
    return {"name": name, "ports": [{"port": port, "target": target} for port, target in pairs]}


class Services(Wired):
    HOSTS = 2

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        host_resolver.serve("nas.prod", "absent" + LONG, "db-1.db")
        for member in cls.members:
            member.agent.flags += ["--tunnel-only=false"]
        cls.boot()
        cls.first, cls.second = cls.members

    def put(self, name, on=None, **more):
        spec = {"image": "test/busybox:1", "command": ["sh", "-c", SERVER], "namespace": "prod", "stop_grace_ms": 1000,
                "constraints": [f"node.name=={on.name}"] if on else [], **more}
        status, answer = self.first.agent.api("PUT", "/v1/jobs/" + name.replace("/", "%2F"), {"name": name, **spec})
        self.assertLess(status, 300, answer)

    def output(self, replica, *program):
        folder = tempfile.mkdtemp(prefix="n-")
        for name in ("hosts", "resolv.conf"):
            with open(f"/proc/{replica.pid}/root/etc/{name}", "rb") as old, open(f"{folder}/{name}", "wb") as new:
                new.write(old.read())
        return subprocess.run(["nsenter", f"--net={replica.place}", "unshare", "--mount", "sh", "-c", AS_INSIDE, folder,
                               *program], stdout=subprocess.PIPE, text=True, check=False, timeout=60).stdout

    def dig(self, replica, name, kind="A"):
        return sorted(self.output(replica, "dig", "+short", name, kind).splitlines())

    def resolves(self, replica, name, *addresses):
        self.until(lambda: self.dig(replica, name) == sorted(addresses), f"{name} resolves to {addresses}")

    def set_ready(self, replica, is_ready):
        (os.mknod if is_ready else os.remove)(f"/proc/{replica.pid}/root/tmp/ready")

    def test_ports_lead_to_the_targets_of_each_job_by_every_route(self):
        front = mapped("web", (80, HIDDEN), (70, ECHO))
        front["ports"].append({"port": 53, "target": 5353, "protocol": "udp"})
        self.put("shop/web", self.first, services=[front, mapped("both", (80, EXPOSED))])
        far_services = [mapped("both", (80, HIDDEN)), {**front, "name": "far"}]
        self.put("shop/other", self.second, services=far_services)
        web, other = self.replica("shop/web"), self.replica("shop/other")
        address = web.finds("web" + LONG)
        for name in ("web", "web.prod", "web.prod.svc", "web" + LONG):
            self.assertEqual((web.knows(name), self.dig(web, name)), (address, [address]))
        self.hears(web.place, address, 80, web.name)  # It reaches itself.
        self.reaches(other, web, "web", 80)
        self.reaches(other, web, "web", EXPOSED)
        self.datagram_returns(other.place, (other.finds("web"), 53), web, 5353)
        for replica in (web, other):
            self.hears(web.place, web.finds("both"), 80, replica.name)
        self.assertEqual(self.dig(web, "nas.prod"), [host_resolver.ADDRESS])
        self.assertIn("NXDOMAIN", self.output(web, "dig", "absent" + LONG))

        self.put("shop/other", self.second, services=[*far_services, {"name": "all", "headless": True}])
        self.resolves(web, "all", other.address)
        self.assertEqual(self.replica("shop/other"), other, "it was not restarted")

        on_host(self.second, "nft", CLOSED)
        try:
            self.all_go_by("host-ports")
            self.hears(web.place, web.finds("far"), 80, f"{other.name} saw {self.first.host.address}")
            self.datagram_returns(web.place, (web.finds("far"), 53), other, 5353)
            self.resolves(web, "all", web.finds("0.other.shop"))
            self.hears(web.place, web.finds("shop-other-0.all"), HIDDEN, other.name)
        finally:
            on_host(self.second, "nft", "delete table inet closed")
        self.all_go_by("tunnel")
        self.resolves(web, "all", other.address)

    def test_headless_names_and_all_other_routes_follow_readiness(self):
        self.put("data/client", self.first)
        self.put("data/db", replicas=2, max_replicas_per_node=1, templates=True, probes=READINESS, ports=["8081:81"],
                 process={"hostname": "db-{{.Task.Slot}}", "domainname": "db" + LONG},
                 services=[{"name": "db", "ports": [{"name": "peer", "port": ECHO, "target": ECHO}], "headless": True},
                           {"name": "sql", "ports": [{"name": "http", "port": 80, "target": HIDDEN}]},
                           {"name": "peers", "headless": True, "publish_not_ready": True}])
        client, one, two = self.replica("data/client"), self.replica("data/db"), self.replica("data/db", 1)
        self.resolves(client, "peers" + LONG, one.address, two.address)
        self.resolves(one, "db-2.peers.prod", two.address)
        self.resolves(one, "db-1.db", one.address)
        full_name = subprocess.run(["nsenter", "--target", str(one.pid), "--mount", "--net", "--uts", "--root",
                                    "/bin/hostname", "-f"], stdout=subprocess.PIPE, text=True, check=True).stdout
        self.assertEqual(full_name.strip(), "db-1.db" + LONG)
        for name in ("db", "db" + LONG, "db-1.db"):
            self.assertIn("NXDOMAIN", self.output(client, "dig", name))
        routes = [(client.place, client.finds("sql"), 80), (client.place, client.finds("data_db"), HIDDEN),
                  *[(OUTSIDE, member.host.address, 8081) for member in self.members]]
        for route in routes:
            self.assertEqual(call(*route), REFUSED, route)

        self.set_ready(two, True)
        self.resolves(client, "db", two.address)
        self.assertEqual(self.dig(client, "db.prod.svc", "SRV"), [f"0 1 {ECHO} db-2.db{LONG}."])
        self.assertEqual(self.dig(client, "_peer._tcp.db" + LONG, "SRV"), [f"0 1 {ECHO} db-2.db{LONG}."])
        self.assertEqual(self.dig(client, "_http._tcp.sql", "SRV"), [f"0 1 80 sql{LONG}."])
        musl = os.path.join(tempfile.mkdtemp(prefix="n-"), "resolve")
        source = os.path.join(os.path.dirname(os.path.abspath(__file__)), "resolve.c")
        subprocess.run(["musl-gcc", "-static", "-o", musl, source], check=True)
        for name in ("db.prod", "db-2.db" + LONG):
            self.assertEqual(self.output(client, musl, name).split(), [two.address])
            self.assertEqual(self.output(client, "getent", "ahostsv4", name).split()[0], two.address)
        for route in routes:
            self.hears(*route, "db-2")

        line = self.line(client.place, client.finds("sql"))
        self.set_ready(two, False)
        for route in routes:
            self.hears(*route, REFUSED)
        self.resolves(client, "db")
        self.holds(line)

    def test_the_first_container_has_variables_for_all_services_of_its_file(self):
        later = {f"z{number}": server(replicas=0) for number in range(20)}
        self.up("many", a=server(self.first, labels={"shoal.service-variables": "true"}), **later)
        with open(f"/proc/{self.replica('many/a').pid}/environ", encoding="utf-8") as file:
            variables = set(file.read().split("\0"))
        self.assertLessEqual({f"{name.upper()}_SERVICE_HOST={name}" for name in later}, variables)


if __name__ == "__main__":
    main()
