"""Services of one project reach one another by name, on one node and across two.

In a world of its own (scripts/lab), with the demo's hosts: a network namespace each, on one bridge.
"""
import os
import socket
import subprocess

import make_image
from callers import address_of
from harness import main, until
from two_nodes import TwoNodes, service
from wired import socket_at

# Answers with the name it has for whoever asks.
GREETER = ("mkdir /tmp/cgi-bin; cd /tmp/cgi-bin; echo '#!/bin/sh' > who; echo 'echo; a=$${REMOTE_ADDR##*:}; "
           "grep -w ^$${a%]} /etc/hosts' >> who; chmod +x who; exec httpd -f -p 9000 -h /tmp")


class Names(TwoNodes):
    def test_a_page_of_another_node_is_fetched_by_name(self):
        self.up("one", service("web", "==n1", command="sleep 1000", more="    links: ['Api:database']\n"),
                service("Api", "==n2", more="    expose: [9000]\n    container_name: backend\n"))
        web = self.pid(self.first, "one", "web")
        for name in ("api", "Api", "backend", "database"):
            self.answers(web, f"{name}:9000", "one-api-0")
        # It listens there, and nobody has said so.
        self.answers(web, "api:81", "one-api-0")
        # A service calls itself, too.
        self.answers(self.pid(self.second, "one", "api"), "api:9000", "one-api-0")

    def test_any_port_is_reached_on_the_same_node(self):
        self.up("two", service("web", "==n2", command="sleep 1000"), service("api", "==n2"))
        web = self.pid(self.second, "two", "web")
        self.answers(web, "api:9000", "two-api-0")
        self.answers(web, "api:81", "two-api-0")

    def test_names_behave_as_under_docker(self):
        check = "    healthcheck: {test: 'wget -qO- http://twins:9000/', interval: 1s, retries: 60}\n"
        alias = "    networks: {default: {aliases: [either]}}\n"
        # `up` waits until the twins are healthy, whose check goes through their own name.
        self.up("nine", service("web", "==n1", command="sleep 1000"), service("twins", replicas=2, more=check),
                service("one", "==n2", more=alias), service("two", "==n2", more=alias))
        web = self.pid(self.first, "nine", "web")
        for name in ("one", "nine_one", "nine-one-1", "nine_one_1"):
            self.answers(web, f"{name}:9000", "nine-one-0")
        self.assertIn("1 packets received", self.inside(web, "/bin/busybox", "ping", "-c1", "one").stdout)
        seen = set()
        until(lambda: seen.add(self.fetch(web, "either:9000")) or {"nine-one-0", "nine-two-0"} <= seen,
              "an alias of two services leads to both")
        # The only replica can listen at its own name.
        far = self.second.agent.api("GET", "/v1/jobs/nine%2Fone")[1]["slots"][0]["address"]
        self.assertEqual(address_of(self.pid(self.second, "nine", "one"), "one"), far)
        # The first large datagram is split by its sender, and not lost at the tunnel.
        one = self.pid(self.second, "nine", "one")
        with socket_at(f"/proc/{one}/ns/net", socket.SOCK_DGRAM) as there, \
                socket_at(f"/proc/{web}/ns/net", socket.SOCK_DGRAM) as here:
            there.bind(("", 7))
            here.connect((address_of(web, "one"), 7))
            for _ in range(3):
                here.send(b"x" * 1432)
                there.sendto(*there.recvfrom(2048))
                self.assertEqual(len(here.recv(2048)), 1432)
        for target in (far, address_of(web, "two")):
            sent = self.inside(web, "/bin/busybox", "ping", "-c1", "-s1432", target).stdout
            self.assertIn("1 packets received", sent)

    def test_a_replica_that_goes_gets_nothing_more_and_without_any_one_is_refused(self):
        self.up("three", service("web", "==n1", command="sleep 1000"),
                service("api", replicas=2, more="    expose: [9000]\n"))
        web = self.pid(self.first, "three", "web")
        both = set()

        def seen():
            both.add(self.fetch(web, "api:9000"))
            return {"three-api-0", "three-api-1"} <= both

        until(seen, "both replicas answer", self.first.agent, self.second.agent)
        address = address_of(web, "api")
        self.first.shoal("scale", "three/api=1")
        until(lambda: {self.fetch(web, "api:9000") for _ in range(20)} == {"three-api-0"},
              "only one replica answers", self.first.agent)
        # One that crashes is back, and found under the same address.
        (at,) = [member for member in self.members if any("three-api.0" in one for one in member.containers())]
        os.kill(self.pid(at, "three", "api.0"), 9)
        self.answers(web, "api:9000", "three-api-0")
        self.first.shoal("scale", "three/api=0")
        until(lambda: "refused" in self.fetch(web, "api:9000"), "who asks is refused", self.first.agent)
        self.assertEqual(address_of(web, "api"), address)

    def test_names_that_come_and_go_are_known_to_what_runs(self):
        web = service("web", "==n1", command="sleep 1000")
        self.up("four", web)
        pid = self.pid(self.first, "four", "web")
        self.assertNotIn("late", self.inside(pid, "/bin/cat", "/etc/hosts").stdout)
        # Nothing is exposed but by its image.
        self.up("four", web, service("late", "==n2"))
        self.answers(pid, "late:9000", "four-late-0")
        self.assertIn("localhost", self.inside(pid, "/bin/cat", "/etc/hosts").stdout)
        # The agent forgets nothing that programs may have kept.
        hosts = self.inside(pid, "/bin/cat", "/etc/hosts").stdout
        self.first.agent.kill()
        self.first.agent.start()
        self.answers(pid, "late:9000", "four-late-0")
        self.up("four", web)
        until(lambda: "late" not in self.inside(pid, "/bin/cat", "/etc/hosts").stdout, "the name is gone",
              self.first.agent)
        self.assertTrue(hosts.startswith(self.inside(pid, "/bin/cat", "/etc/hosts").stdout.split("#", maxsplit=1)[0]))
        self.assertEqual(self.pid(self.first, "four", "web"), pid, "it was not restarted")

    def test_whoever_calls_has_a_name_and_no_name_server_is_asked_for_it(self):
        # Callers with the server's own image are in DNS: see test_stable_addresses.py.
        archive = os.path.join(self.first.agent.dir, "server.tar")
        make_image.save_oci(archive, "test/server:1")
        self.first.load(archive)
        self.up("seven", service("far", "==n2", command="sleep 1000"), service("near", "==n1", command="sleep 1000"),
                service("api", "==n1", command=GREETER, more="    ports: ['9007:9000']\n")
                .replace("busybox:1", "server:1"))
        for member, name in ((self.second, "far"), (self.first, "near")):
            own = member.agent.api("GET", f"/v1/jobs/seven%2F{name}")[1]["slots"][0]["address"]
            self.answers(self.pid(member, "seven", name), "api:9000/cgi-bin/who",
                         f"{own}\tcontainer-{own.replace('.', '-')}.shoal.internal")

        def told(member):
            asks = ["busybox", "wget", "-q", "-O", "-", f"http://{member.host.address}:9007/cgi-bin/who"]
            return subprocess.run([*member.host.inside, *asks], stdout=subprocess.PIPE, text=True, check=True,
                                  timeout=60).stdout.strip()

        # The node itself, at the address that others call, too.
        here = self.first.host.address
        self.assertEqual(told(self.first), f"{here}\tnode-{here.replace('.', '-')}.shoal.internal")
        # Who enters at another node comes from the gateway there.
        gateway = address_of(self.pid(self.second, "seven", "far"), "host.shoal.internal")
        self.assertRegex(told(self.second), rf"^{gateway}\t\S+\.shoal\.internal$")

    def test_other_projects_are_kept_out(self):
        self.up("five", service("web", "==n1", command="sleep 1000"), service("api", "==n1"))
        self.up("six", service("web", "==n1", command="sleep 1000"))
        web = self.pid(self.first, "five", "web")
        self.answers(web, "api:9000", "five-api-0")
        address = address_of(web, "api")
        stranger = self.pid(self.first, "six", "web")
        self.assertNotIn("api", self.inside(stranger, "/bin/cat", "/etc/hosts").stdout)
        self.assertIn("refused", self.fetch(stranger, f"{address}:9000"))


if __name__ == "__main__":
    main()
