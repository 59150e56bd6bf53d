"""Nodes with all faces, and the ways in which tests speak to them."""
import http.client
import json
import re
import subprocess

from clients import NodeProgram, Scraper
from harness import ProcessTest, free_port, until

WEB = {"name": "shop/web", "image": "example/web", "replicas": 2, "max_replicas_per_node": 1, "ports": ["80"],
       "labels": {"prometheus.scrape": "true", "traefik.enable": "true"}}


class FacesTest(ProcessTest):
    def with_faces(self, *names):
        nodes = [self.node(name) for name in names]
        for node in nodes:
            node.consul, node.prometheus, node.eureka, node.dns = (free_port() for _ in range(4))
            node.flags += ["--face", f"eureka=127.0.0.1:{node.eureka},write", "--face", f"dns=127.0.0.1:{node.dns}",
                           "--face", f"consul=127.0.0.1:{node.consul},write,kv=*",
                           "--face", f"prometheus=127.0.0.1:{node.prometheus}"]
        return self.joined(*nodes)

    def begin(self):
        """Two nodes with faces, and a service with a replica on each."""
        nodes = self.with_faces("a", "b")
        self.apply(nodes[0], **WEB)
        until(lambda: all(len(self.healthy_on(node, "shop%2Fweb")) == 2 for node in nodes), "it runs on both", *nodes)
        return nodes

    def register(self, node, name, **more):
        status, answer = node.api("PUT", f"/v1/services/{name}", {"name": name, "port": 9000, **more})
        self.assertEqual(status, 200, answer)

    def follower(self, face, *ports):
        """A client that keeps saying at which ports it finds the service 'users'."""
        out = NodeProgram(self.root, "follow.js", face, *map(str, ports))
        self.addCleanup(out.close)
        return out

    def ask(self, port, method, path, body=None, headers=None):
        connection = http.client.HTTPConnection("127.0.0.1", port, timeout=90)
        try:
            connection.request(method, path, body, headers or {})
            answer = connection.getresponse()
            return answer.status, answer.read().decode(), answer.headers
        finally:
            connection.close()

    def send(self, port, method, path, body=None, status=200):
        """What a request that must have this status answers: as JSON, if it is that."""
        text = body if body is None or isinstance(body, str) else json.dumps(body)
        got, answer, headers = self.ask(port, method, path, text, {"Accept": "application/json"})
        self.assertEqual(got, status, (method, path, body, answer))
        return json.loads(answer) if answer and headers["Content-Type"] == "application/json" else answer

    def logged_writes(self, node, face):
        """The verb and the object of each write through that API, from the node's log."""
        return re.findall(rf" info (\S+ \S+) by 127\.0\.0\.1:\d+ through {face}$", node.read_log(), re.M)

    def scraper(self, program, jobs):
        out = Scraper(program, self.root, jobs)
        self.addCleanup(out.close)
        return out

    def services(self, node):
        """{(name, id): state} of what was registered, as the node knows it."""
        _, known = node.api("GET", "/v1/services")
        return {(service["name"], one["replica"]): one["state"] for service in known["services"]
                for one in service["instances"] if service["registered"]}

    def dig(self, node, *question):
        ran = subprocess.run(["dig", "@127.0.0.1", "-p", str(node.dns), "+short", "+tries=1", *question],
                             stdout=subprocess.PIPE, check=True)
        return sorted(ran.stdout.decode().splitlines())
