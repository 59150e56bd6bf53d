"""Ten nodes with a thousand registered instances each."""
import json

from faces import FacesTest
from harness import UnixConnection, main, until


class ManyInstances(FacesTest):
    def register_a_thousand(self, node, network):
        """Fifty at a time: what comes together is signed and checked together."""
        connections = [UnixConnection(node.socket, 60) for _ in range(50)]
        waiting, retries = list(range(1000)), 0
        while waiting:
            batch, waiting = list(zip(waiting, connections)), waiting[len(connections):]
            for number, connection in batch:
                body = {"name": "many", "address": f"127.{network}.{number // 250}.{number % 250 + 1}", "port": 80}
                connection.request("PUT", f"/v1/services/{node.name}-{number}", json.dumps(body),
                                   {"Content-Type": "application/json"})
            for number, connection in batch:
                answer = connection.getresponse()
                text = answer.read()
                # A slow disk is not a fault: the agent then asks the client to retry.
                if answer.status == 503 and b"retry the request" in text and retries < 1000:
                    waiting.append(number)
                    retries += 1
                else:
                    self.assertEqual(answer.status, 200, text)
        for connection in connections:
            connection.close()

    def test_ten_thousand_instances_are_answered_for_at_every_face(self):
        a, = self.with_faces("a")
        others = [self.node(f"n{number}").start() for number in range(9)]
        for node in others:
            ran = node.cli("join", a.address, "--token-file", "-", stdin=self.token_of(a).encode())
            self.assertEqual(ran.code, 0, ran)
        for network, node in enumerate((a, *others), 1):
            self.register_a_thousand(node, network)

        def read(port, path):
            return json.loads(self.ask(port, "GET", path, headers={"Accept": "application/json"})[1])
        until(lambda: len(self.services(a)) == 10_000, "one node knows all", a)
        until(lambda: len(read(a.consul, "/v1/health/service/many?passing")) == 10_000, "Consul's clients do", a)
        self.assertEqual(len(read(a.consul, "/v1/agent/checks")), 1000)
        self.assertEqual(len(read(a.eureka, "/eureka/apps/MANY")["application"]["instance"]), 10_000)
        until(lambda: len(read(a.prometheus, "/targets/all")) == 10_000, "Prometheus does", a)
        until(lambda: self.dig(a, "n8-999.many.shoal.internal") == ["127.10.3.250"], "the last has a name", a)
        self.assertGreater(len(self.dig(a, "+tcp", "many.shoal.internal")), 3000, "about what 64 KiB hold")


if __name__ == "__main__":
    main()
