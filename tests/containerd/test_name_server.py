"""Programs in containers that look names up themselves, without /etc/hosts: C libraries, HAProxy, Prometheus."""
import json
import os
import subprocess
import tempfile

import host_resolver
from callers import address_of
from clients import FOLDER
from harness import main, until
from two_nodes import TwoNodes, service

# A program of this machine as if the container had it: with its network and name servers.
AS_INSIDE = 'mount --bind "$0" /etc/resolv.conf && mount --bind /dev/null /etc/hosts && exec "$@"'
BALANCER = """
global
    stats socket {socket}
defaults
    mode http
    timeout connect 2s
    timeout client 5s
    timeout server 5s
resolvers own
    parse-resolv-conf
    hold valid 1s
frontend front
    bind 127.0.0.1:8080
    default_backend back
backend back
    server-template api 4 _9000._tcp.api.eight.shoal.internal resolvers own init-addr none check inter 1s
"""


class NameServer(TwoNodes):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        host_resolver.serve("nas", "nas.lan", "vault.service.consul")

    def setUp(self):
        self.folder = tempfile.mkdtemp(prefix="n-")
        self.up("eight", service("web", "==n1", command="sleep 1000"),
                service("api", replicas=2, more="    expose: [9000]\n"))
        self.web = self.pid(self.first, "eight", "web")
        self.answers(self.web, "api:9000", "eight-api-0")
        with open(f"/proc/{self.web}/root/etc/hosts", encoding="utf-8") as file:
            self.address, = {line.split()[0] for line in file if "api" in line.split()}

    def words(self, *program):
        with open(f"/proc/{self.web}/root/etc/resolv.conf", encoding="utf-8") as file:
            text = file.read()
        path = os.path.join(self.folder, "resolv.conf")
        with open(path, "w", encoding="utf-8") as file:
            file.write(text)
        return ["nsenter", f"--net=/proc/{self.web}/ns/net", "unshare", "--mount", "sh", "-c", AS_INSIDE, path,
                *program]

    def says(self, *program):
        ran = subprocess.run(self.words(*program), stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                             check=False, timeout=60)
        return ran.stdout.strip()

    def begin(self, *program):
        started = subprocess.Popen(self.words(*program))
        self.addCleanup(started.wait)
        self.addCleanup(started.kill)

    def test_c_libraries_find_what_the_project_calls_it_and_go_on_without_the_agent(self):
        musl = os.path.join(self.folder, "resolve")
        source = os.path.join(os.path.dirname(os.path.abspath(__file__)), "resolve.c")
        subprocess.run(["musl-gcc", "-static", "-o", musl, source], check=True)
        for name in ("api", "api.eight.shoal.internal"):
            self.assertEqual(self.says("getent", "ahostsv4", name).split()[0], self.address, name)
            self.assertEqual(self.says(musl, name), self.address, name)
        # As written in the settings of nginx: "resolver 127.0.0.11;".
        self.assertEqual(self.says("dig", "@127.0.0.11", "+short", "api"), self.address)
        self.assertEqual(self.says("dig", "@127.0.0.11", "+short", "+tcp", "-x", self.address), "api.")
        self.first.agent.kill()
        self.assertIn("refused", self.says("dig", "@127.0.0.11", "+tries=1", "api"), "nobody waits for it")
        self.first.agent.start()
        until(lambda: self.says("dig", "@127.0.0.11", "+short", "+tries=1", "api") == self.address, "it is back",
              self.first.agent)

    def test_a_container_has_one_server_that_knows_what_its_host_knows(self):
        def servers():
            return self.inside(self.web, "/bin/cat", "/etc/resolv.conf").stdout.split()[1::2]

        def found(name):
            return self.says("getent", "ahostsv4", name).split()[:1]

        self.assertEqual(servers(), ["127.0.0.11"])
        for name in ("nas", "nas.lan", "vault.service.consul"):
            self.assertEqual(found(name), [host_resolver.ADDRESS], name)
        self.assertEqual(found("host.shoal.internal"), [address_of(self.web, "host.shoal.internal")])
        self.assertEqual(found("0.api.eight.shoal.internal"), [address_of(self.web, "0.api.eight")])
        replicas = self.first.agent.api("GET", "/v1/jobs/eight%2Fapi")[1]["slots"]
        until(lambda: sorted(self.says("dig", "+short", "tasks.api").split()) ==
              sorted(one["address"] for one in replicas), "tasks.api has both replicas")
        # As during an upgrade.
        self.first.agent.terminate()
        self.assertEqual(found("nas.lan"), [host_resolver.ADDRESS])
        self.first.agent.start()
        until(lambda: servers() == ["127.0.0.11"], "the host's server is taken out again", self.first.agent)
        self.assertEqual(found("nas.lan"), [host_resolver.ADDRESS])

    def test_haproxy_and_prometheus_find_all_replicas(self):
        balancer = os.path.join(self.folder, "haproxy.cfg")
        with open(balancer, "w", encoding="utf-8") as file:
            file.write(BALANCER.format(socket=os.path.join(self.folder, "stats")))
        self.begin("env", f"LD_LIBRARY_PATH={FOLDER}/usr/lib/x86_64-linux-gnu", f"{FOLDER}/usr/sbin/haproxy",
                   "-db", "-f", balancer)
        both = {"eight-api-0", "eight-api-1"}
        until(lambda: {self.fetch(self.web, "127.0.0.1:8080") for _ in range(8)} == both, "HAProxy has both",
              self.first.agent)
        scraper = os.path.join(self.folder, "prometheus.yml")
        found = {"names": ["_9000._tcp.api.eight.shoal.internal"], "refresh_interval": "1s"}
        with open(scraper, "w", encoding="utf-8") as file:
            json.dump({"scrape_configs": [{"job_name": "api", "dns_sd_configs": [found]}]}, file)
        self.begin(f"{FOLDER}/usr/bin/prometheus", f"--config.file={scraper}",
                   f"--storage.tsdb.path={self.folder}/data", "--web.listen-address=127.0.0.1:9090")

        def targets():
            text = self.fetch(self.web, "127.0.0.1:9090/api/v1/targets")
            found = json.loads(text)["data"]["activeTargets"] if text.startswith("{") else []
            return {one["labels"]["instance"].split(":")[0] for one in found}
        until(lambda: targets() == {"0.api.eight.shoal.internal", "1.api.eight.shoal.internal"},
              "and so has Prometheus")


if __name__ == "__main__":
    main()
