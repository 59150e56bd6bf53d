"""Containers with networks of their own, as a caller sees them.

In a world of its own (scripts/lab): the machine's bridges and rules stay as they are.
"""
import json
import os
import re
import shutil
import socket
import subprocess

from containerd_process import Containerd
from harness import ProcessTest, free_port, main, until

IMAGE = os.environ["SHOAL_TEST_IMAGE"]
# Says its own name to whoever connects.
SERVER = ["sh", "-c", "while :; do hostname | nc -l -p 8000; done"]


def said_at(port):
    with socket.create_connection(("127.0.0.1", port), timeout=5) as door:
        return door.makefile().read().strip()


def links():
    return subprocess.run(["ip", "-br", "link"], check=True, stdout=subprocess.PIPE, text=True).stdout


class Bridge(ProcessTest):
    def setUp(self):
        super().setUp()
        self.containerd = Containerd()
        self.addCleanup(self.containerd.remove)
        self.containerd.start()
        self.agent = self.node("a", flags=self.containerd.flags())

    def begin(self):
        self.agent.start()
        self.assertEqual(self.agent.cli("init").code, 0)
        self.containerd.ctr("images", "import", IMAGE)

    def ports(self, name, count):
        until(lambda: len(self.healthy_on(self.agent, name)) == count, f"{name} has {count} replicas", self.agent)
        return [slot["ports"][0] for slot in self.job(self.agent, name)["slots"]]

    def answer(self, port, what):
        until(lambda: said_at(port) == what, f"{what} answers at {port}", self.agent)

    def test_replicas_listen_on_one_port_side_by_side_and_outlive_the_agent(self):
        self.begin()
        self.apply(self.agent, name="web", image="test/busybox:1", command=SERVER, replicas=3, ports=["8000"],
                   stop_grace_ms=300)
        ports = self.ports("web", 3)
        self.assertEqual(len(set(ports)), 3)
        for index, port in enumerate(ports):
            self.answer(port, f"web-{index}")
        self.agent.kill()
        for index, port in enumerate(ports):
            self.answer(port, f"web-{index}")
        self.agent.start()
        self.assertEqual(self.ports("web", 3), ports)
        for index, port in enumerate(ports):
            self.answer(port, f"web-{index}")
        self.assertEqual(self.agent.cli("job", "rm", "web", "-y").code, 0)
        until(lambda: self.containerd.ctr("containers", "list", "-q").split() == [], "nothing is left", self.agent)
        mine = "v" + self.agent.api("GET", "/v1/status")[1]["id"][:8]
        until(lambda: mine not in links(), "no container's link is left", self.agent)

    def test_without_nft_the_agent_minds_what_runs_and_starts_more_once_it_is_there(self):
        self.begin()
        self.apply(self.agent, name="web", image="test/busybox:1", command=SERVER, ports=["8000"])
        port, = self.ports("web", 1)
        pids = self.containerd.pids()
        self.agent.kill()
        nft = shutil.which("nft", path="/usr/sbin:/sbin:/usr/bin:/bin")
        subprocess.run(["mount", "--bind", "/dev/null", nft], check=True)  # This world's own mount.
        hidden = True
        try:
            self.agent.start()
            self.shows(self.agent, ["status"], "no container can be started here", "'nft' is not installed")
            self.shows(self.agent, ["doctor"], "no container can be started here", "apt install nftables")
            self.apply(self.agent, name="more", image="test/busybox:1", command=SERVER, ports=["8000"])
            self.shows(self.agent, ["explain", "more"], "no container can be started here")
            self.answer(port, "web-0")
            subprocess.run(["umount", nft], check=True)
            hidden = False
            self.answer(self.ports("more", 1)[0], "more-0")
            self.assertEqual(self.ports("web", 1), [port])
            self.answer(port, "web-0")
            self.assertEqual(pids.items() - self.containerd.pids().items(), set(), "it ran on")
            until(lambda: self.agent.api("GET", "/v1/status")[1]["warnings"] == [], "no warning is left", self.agent)
        finally:
            if hidden:
                subprocess.run(["umount", nft], check=True)

    def test_one_that_may_has_its_nodes_network_and_devices(self):
        self.agent.flags += ["--allow-privileged"]
        self.begin()
        says = ["sh", "-c", "test -c /dev/dice && while :; do cat /proc/net/dev | nc -l -p 8000; done"]
        self.apply(self.agent, name="web", image="test/busybox:1", command=says, ports=["8000:8000"],
                   process={"network": "host", "devices": ["/dev/urandom:/dev/dice:r"]})
        self.assertEqual(self.ports("web", 1), [8000])
        with open("/proc/net/dev", encoding="utf-8") as file:
            here = {line.partition(":")[0].strip() for line in file if ":" in line}
        until(lambda: {line.partition(":")[0].strip() for line in said_at(8000).splitlines() if ":" in line} == here,
              "it sees the links of its node", self.agent)

    def test_a_gpu_brings_along_what_its_vendor_says(self):
        self.begin()
        touched = os.path.join(self.agent.dir, "touched")
        about = {"cdiVersion": "0.6.0", "kind": "test.example/gpu",
                 "containerEdits": {"env": ["GPU=yes"],
                                    "mounts": [{"hostPath": "/etc", "containerPath": "/usr/lib/gpu",
                                                "options": ["ro", "nosuid", "nodev", "bind"]}],
                                    "hooks": [{"hookName": "createContainer", "path": "/bin/touch",
                                               "args": ["touch", touched]}]},
                 "devices": [{"name": "0", "containerEdits": {"deviceNodes": [
                     {"path": "/dev/gpu0", "hostPath": "/dev/urandom"}]}}]}
        os.makedirs("/run/cdi", exist_ok=True)  # of this world alone
        with open("/run/cdi/test.json", "w", encoding="utf-8") as file:
            json.dump(about, file)
        script = "head -c 1 /dev/gpu0 >/dev/null && test -e /usr/lib/gpu/passwd && echo $GPU"
        ran = self.agent.cli("run", "-d", "--name", "web", "--device", "test.example/gpu=0",
                             "test/busybox:1", "sh", "-c", script)
        self.assertEqual(ran.code, 0, ran)
        until(lambda: "yes" in self.agent.cli("logs", "web").out, "it has all of it", self.agent)
        self.assertTrue(os.path.exists(touched))
        self.apply(self.agent, name="other", image="test/busybox:1", command=SERVER,
                   process={"devices": ["test.example/gpu=1"]})
        until(lambda: "lacks test.example/gpu=1" in self.agent.cli("explain", "other").out, "explain names it",
              self.agent)

    def test_the_restrictions_of_the_agent_reach_its_containers(self):
        self.agent.flags += ["--drop-net-raw"]
        self.begin()
        ran = self.agent.cli("run", "-d", "--name", "web", "test/busybox:1", "sh", "-c",
                             "grep CapBnd /proc/self/status; sleep 1000")
        self.assertEqual(ran.code, 0, ran)
        until(lambda: "CapBnd" in self.agent.cli("logs", "web").out, "it prints its capabilities", self.agent)
        self.assertIn("a80405fb", self.agent.cli("logs", "web").out, "the default set, without bit 13")

    def test_only_an_allowed_job_is_exempt_from_the_rule_against_cloud_metadata(self):
        self.begin()
        for name in ("web", "uploader"):
            self.apply(self.agent, name=name, image="test/busybox:1", command=SERVER)
            until(lambda: self.healthy_on(self.agent, name), f"{name} runs", self.agent)

        def readers():
            table = f"shoal_{self.agent.api('GET', '/v1/status')[1]['id'][:8]}_services"
            rules = subprocess.check_output(["nft", "list", "table", "ip", table], text=True)
            self.assertRegex(rules, r"169\.254\.0\.0/16 .* ip saddr != @metadata_readers goto refuse")
            return re.findall(r"\d+\.[\d.]+", re.search(r"set metadata_readers {[^}]*", rules)[0])

        self.assertEqual(readers(), [])
        self.assertEqual(self.agent.cli("isolation", "allow", "--metadata", "uploader").code, 0)
        until(lambda: readers() == [self.job(self.agent, "uploader")["slots"][0]["address"]],
              "it is exempt", self.agent)
        self.assertRegex(self.agent.cli("isolation", "ls").out, "uploader +metadata")
        self.assertEqual(self.agent.cli("isolation", "rm", "--metadata", "uploader").code, 0)
        until(lambda: readers() == [], "it is blocked again", self.agent)

    def test_containers_find_the_faces_of_their_node(self):
        self.agent.flags += ["--face", "consul=0.0.0.0:8500", "--face", "dns=0.0.0.0:53"]
        self.begin()
        script = ("wget -qO- http://$CONSUL_HTTP_ADDR/v1/catalog/services; "
                  "until nslookup 0.asks.shoal.internal host.shoal.internal; do sleep 1; done; sleep 1000")
        ran = self.agent.cli("run", "-d", "--name", "asks", "test/busybox:1", "sh", "-c", script)
        self.assertEqual(ran.code, 0, ran)

        def said():
            return self.agent.cli("logs", "asks").out
        until(lambda: "| {}" in said(), "it reads the catalog", self.agent)
        until(lambda: "Name:" in said() and "0.asks.shoal.internal" in said(), "it asks for names", self.agent)

    def test_a_replica_registers_under_the_name_of_its_job_but_no_check_of_loopback(self):
        self.agent.flags += ["--face", "consul=0.0.0.0:8500,write", "--face", "eureka=0.0.0.0:8761,write"]
        self.begin()
        script = """
            put() { printf 'PUT /v1/agent/service/register HTTP/1.0\\r\\nContent-Length: %d\\r\\n\\r\\n%s' ${#1} "$1" |
                nc host.shoal.internal 8500; }
            put '{"Name": "other", "Check": {"TCP": "localhost:8500"}}'
            until put '{"Name": "billing", "ID": "b1", "Port": 8080}' | grep 200; do sleep 1; done
            wget -qO- http://$CONSUL_HTTP_ADDR/v1/catalog/service/billing; echo; sleep 1000"""
        self.apply(self.agent, name="billing", image="test/busybox:1", command=["sh", "-c", script])
        self.shows(self.agent, ("logs", "billing"), "own host connects to loopback", '"ServiceID":"b1"')
        self.apply(self.agent, name="env", image="test/busybox:1", command=["busybox", "env"])
        self.shows(self.agent, ("logs", "env"), "eureka.client.serviceUrl.defaultZone=http://host.shoal.internal:8761/")

    def test_variables_name_each_api_and_override_no_setting(self):
        for face in ("consul=0.0.0.0:8501", "eureka=0.0.0.0:8761", "nacos=0.0.0.0:8848", "spring-config=0.0.0.0:8888"):
            self.agent.flags += ["--face", face]
        self.begin()
        ran = self.agent.cli("run", "-d", "--name", "env", "-e", "CONSUL_HTTP_ADDR=own:1", "test/busybox:1",
                             "sh", "-c", "env; echo complete; sleep 1000")
        self.assertEqual(ran.code, 0, ran)
        self.shows(self.agent, ("logs", "env"), "complete", "CONSUL_HTTP_ADDR=own:1", "EUREKA_CLIENT_DISABLEDELTA=true",
                   "SHOAL_CONSUL_HOST=host.shoal.internal ", "SHOAL_CONSUL_PORT=8501",
                   "SHOAL_NACOS_ADDR=host.shoal.internal:8848",
                   "SHOAL_SPRING_CONFIG_URI=http://host.shoal.internal:8888")
        # Such variables would take precedence over an image's application.yml.
        self.assertNotRegex(self.agent.cli("logs", "env").out, r"\b(SPRING|DUBBO|NACOS)_")

    def test_a_device_that_no_node_has_is_named(self):
        self.agent.flags += ["--allow-privileged"]
        self.begin()
        self.apply(self.agent, name="web", image="test/busybox:1", command=SERVER,
                   process={"devices": ["/dev/ttyNONE0"]})
        until(lambda: "lacks /dev/ttyNONE0" in self.agent.cli("explain", "web").out, "explain names it", self.agent)

    def test_what_a_replica_uses_is_told(self):
        self.begin()
        self.apply(self.agent, name="web", image="test/busybox:1", command=SERVER, ports=["8000"])
        self.ports("web", 1)
        ran = self.agent.cli("stats", "web", "-o", "json")
        self.assertEqual(ran.code, 0, ran)
        (one,) = json.loads(ran.out)
        self.assertGreater(one["memory_bytes"], 0, one)
        self.assertGreaterEqual(one["processes"], 1, one)

    def test_its_hosts_and_name_servers_are_those_of_the_job(self):
        self.begin()
        port = free_port()
        show = ["sh", "-c",
                "while :; do cat /etc/hosts /etc/resolv.conf /proc/sys/net/core/somaxconn | nc -l -p 8000; done"]
        self.apply(self.agent, name="web", image="test/busybox:1", command=show, ports=[f"{port}:8000"], process={
            "hostname": "pond", "domainname": "sea.example", "extra_hosts": ["db=10.9.9.9", "here=host-gateway"],
            "dns": ["10.9.9.53"], "dns_search": ["sea.example"], "dns_opt": ["ndots:3"],
            "sysctls": {"net.core.somaxconn": "321"}})
        self.ports("web", 1)
        lines = []

        def told():
            # Between two answers nobody listens for a moment.
            try:
                lines[:] = said_at(port).splitlines()
            except OSError:
                return False
            return "options ndots:3" in lines

        until(told, "its files are told", self.agent)
        gateway = next(line.split()[0] for line in lines if line.endswith("\there"))
        self.assertRegex(gateway, r"^10\..*\.1$")
        for line in ("10.9.9.9\tdb", "nameserver 127.0.0.11", "search sea.example", "options ndots:3", "321"):
            self.assertIn(line, lines)
        self.assertTrue(any(line.endswith("\tpond.sea.example pond") for line in lines), lines)
        self.assertEqual(sum(line.startswith("nameserver") for line in lines), 1)

    def test_a_port_of_its_own_wish_and_flushed_rules_come_back(self):
        self.begin()
        port = free_port()
        self.apply(self.agent, name="web", image="test/busybox:1", command=SERVER, ports=[f"127.0.0.1:{port}:8000"])
        self.ports("web", 1)
        self.answer(port, "web-0")
        subprocess.run(["nft", "flush", "ruleset"], check=True)
        self.answer(port, "web-0")
        until(lambda: "restored" in self.agent.read_log(), "it is said", self.agent)

    def test_the_host_forwards_for_others_only_where_that_is_allowed(self):
        with open("/proc/sys/net/ipv4/ip_forward", "w", encoding="ascii") as switch:
            switch.write("0")

        def policy():
            return subprocess.run(["iptables", "-S", "FORWARD"], check=True, stdout=subprocess.PIPE,
                                  text=True).stdout.split("\n")[0]

        self.begin()
        self.assertEqual(policy(), "-P FORWARD DROP")
        self.assertIn("net.ipv4.ip_forward was 0; it is 1 now", self.agent.read_log())
        self.agent.kill()
        self.agent.start("--allow-forwarding")
        self.assertEqual(policy(), "-P FORWARD ACCEPT")

    def test_rules_that_iptables_has_restored_are_still_known_as_ours(self):
        def shell(script, *words):
            return subprocess.run(["sh", "-ec", script, "sh", *words], check=True, stdout=subprocess.PIPE,
                                  text=True).stdout

        def rules():
            return shell("iptables -S FORWARD").splitlines()[1:]

        shell("iptables -P FORWARD DROP")
        self.begin()
        ours = rules()
        self.assertEqual(len(ours), 3, ours)
        links, tag = ours[0].split()[3], ours[0].split()[-3]
        theirs = f"-A FORWARD -i {links} -m comment --comment own -j ACCEPT"
        shell("iptables " + theirs)
        # The second time they are there twice, as an older agent left them.
        for duplicates in ([], ours):
            self.agent.kill()
            shell("iptables-save -t filter | iptables-restore")
            for rule in duplicates:
                shell("iptables " + rule)
            self.agent.start()
            self.assertEqual(rules(), [*ours, theirs])
        self.agent.kill()
        shell("iptables-save -t filter | iptables-restore")
        shell('. "$SHOAL_SOURCE_DIR/cmake/package/prerm"; end_rules FORWARD "$2"', "upgrade", tag)
        self.assertEqual(rules(), [theirs])

    def test_a_port_that_a_stranger_has_is_named_and_taken_once_it_is_free(self):
        self.begin()
        with socket.create_server(("127.0.0.1", 0)) as stranger:
            port = stranger.getsockname()[1]
            self.apply(self.agent, name="web", image="test/busybox:1", command=SERVER, ports=[f"{port}:8000"])
            taken = f"port {port}/tcp on every address is in use on this host"
            until(lambda: taken in " ".join(self.agent.cli("ps", "web").out.split()), "ps names the port", self.agent)
        self.assertEqual(self.agent.cli("rm", "web", "-y").code, 0)
        until(lambda: self.job(self.agent, "web") is None, "the job is gone", self.agent)
        self.apply(self.agent, name="web", image="test/busybox:1", command=SERVER, ports=[f"{port}:8000"])
        self.ports("web", 1)
        self.answer(port, "web-0")

    def test_without_a_network_no_cluster_is_entered_and_the_way_out_is_named(self):
        self.agent.start("--bridge-subnet", "10.1.0.0/99")
        ran = self.agent.cli("init")
        self.assertNotEqual(ran.code, 0, ran)
        for word in ("10.1.0.0/99", "--network host"):
            self.assertIn(word, ran.err)
        self.assertEqual(self.agent.api("GET", "/v1/status")[1]["state"], "idle")
        self.agent.kill()
        self.agent.start()
        self.assertEqual(self.agent.cli("init").code, 0)
        status = self.agent.api("GET", "/v1/status")[1]
        self.assertEqual((status["state"], status["runtime"]), ("member", "containerd"))


if __name__ == "__main__":
    main()
