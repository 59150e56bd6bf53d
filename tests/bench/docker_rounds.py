"""`./dev bench docker`: a list of 500 containers and 100 followed logs, at the Docker API and at shoal's own.

Two real agents with the fake runtime. The followed containers run on b, and write nothing meanwhile.
"""
import contextlib
import os
import statistics
import time

from docker_api import Docker, DockerTest, read_frame
from harness import Node, UnixConnection, main
from usage import idle_percent

JOBS, REPLICAS, ROUNDS, SECONDS = 5, 100, 9, 10
JOB = {"image": "fake/talk", "cpu_reservation": "1m", "memory_reservation": "1MiB", "replicas": REPLICAS,
       "expose": ["80"], "labels": {f"traefik.http.routers.r{n}.rule": "Host(`a.test`)" for n in range(5)}}


def milliseconds(socket: str, target: str) -> float:
    began = time.monotonic()
    with Docker(socket).open(target) as response:
        response.read()
    assert response.status == 200, (target, response.status)
    return (time.monotonic() - began) * 1000


def print_cpu(what: str, nodes: list[Node]) -> None:
    time.sleep(2)  # The first pages of the logs are not measured.
    shares = idle_percent([node.process.pid for node in nodes if node.process], SECONDS)
    print(f"{what}: " + ", ".join(f"{node.name} {share:.1f} %" for node, share in zip(nodes, shares)) + " of a core")


class DockerRounds(DockerTest):
    def measure_list(self, node: Node, socket: str, target: str) -> None:
        changed, repeated = [], []
        for number in range(ROUNDS):
            self.apply(node, name="change", image="fake/talk", replicas=0, labels={target: str(number)})
            changed.append(milliseconds(socket, target))
            repeated.append(milliseconds(socket, target))
        print(f"GET {target}: {statistics.median(changed):.1f} ms after a change, "
              f"{statistics.median(repeated):.1f} ms repeated")

    def measure_own_logs(self, node: Node) -> None:
        """The baseline is one waiting request for each container."""
        epochs = {slot["index"]: slot["epoch"] for slot in self.job(node, "shop/web0")["slots"]}
        with contextlib.ExitStack() as stack:
            for index in range(REPLICAS):
                target = f"/v1/logs/shop/web0?slot={index}&epoch={epochs[index]}"
                cursor = node.api("GET", target)[1]["cursor"]
                connection = stack.enter_context(contextlib.closing(UnixConnection(node.socket)))
                connection.request("GET", f"{target}&cursor={cursor}&wait_ms=30000")
            print_cpu(f"{REPLICAS} logs followed through /v1/logs of {node.name}", self.nodes)

    def measure_docker_logs(self, node: Node) -> None:
        docker = Docker(os.path.join(node.dir, "docker.sock"))
        with contextlib.ExitStack() as stack:
            for index in range(REPLICAS):
                target = f"/containers/shop-web0-{index}/logs?stdout=1&follow=1"
                self.assertIsNotNone(read_frame(stack.enter_context(docker.open(target))))
            print_cpu(f"{REPLICAS} logs followed through the Docker API of {node.name}", self.nodes)

    def test_lists_and_logs(self) -> None:
        a, b = self.with_sockets("a", "b")
        for number in range(JOBS):
            self.start(name=f"shop/web{number}", constraints=[] if number else ["node.name == b"], **JOB)
        print(f"\n{len(a.docker.names())} containers, medians of {ROUNDS}")
        self.measure_list(a, a.docker.path, "/containers/json")
        self.measure_list(a, a.socket, "/v1/slots")
        print_cpu("idle", self.nodes)
        # A request for new lines outlasts its client by up to 15 seconds, and must not count for the next row.
        for measure, node in ((self.measure_docker_logs, b), (self.measure_docker_logs, a), (self.measure_own_logs, b)):
            measure(node)
            time.sleep(15)


if __name__ == "__main__":
    main()
