"""`./dev bench nacos`: what 1,000 idle gRPC connections cost an agent, and how fast a configuration reaches them.

Each connection has an instance, a subscription and a listener, and sends a health check every 5 seconds, as Java's do.
"""
import gc
import os
import resource
import statistics
import time

from harness import DEADLINE, main
from nacos_client import NacosClient
from compat.test_nacos import APP
from compat.test_nacos_grpc import NOTICE, GrpcTest, registration
from usage import Meter, memory_mib

CONNECTIONS, ROUNDS = 1000, 6


def idle(clients: list[NacosClient]) -> None:
    began = time.monotonic()
    for number, client in enumerate(clients):
        time.sleep(max(0, began + 5 * number / len(clients) - time.monotonic()))
        client.ok("HealthCheckRequest")


def seconds_until_all_hear(clients: list[NacosClient], writer: NacosClient, number: int) -> float:
    began = time.monotonic()
    writer.ok("ConfigPublishRequest", content=str(number), **APP)
    for client in clients:
        with client.lock:
            assert client.lock.wait_for(lambda: len(client.pushed(NOTICE)) > number, DEADLINE)
    return time.monotonic() - began


class NacosRounds(GrpcTest):
    def test_connections(self) -> None:
        resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
        a, b = self.cluster("a", "b")
        pid = a.process.pid
        memory, threads = memory_mib(pid, "Rss"), len(os.listdir(f"/proc/{pid}/task"))
        clients = [self.client(a.nacos) for _ in range(CONNECTIONS)]
        for number, client in enumerate(clients):
            client.ok("InstanceRequest", **registration(number + 1, f"s{number % 100}"))
        for number, client in enumerate(clients):
            client.ok("SubscribeServiceRequest", subscribe=True, serviceName=f"s{number % 100}")
            client.listen(APP)
        idle(clients)
        began, meter = time.monotonic(), Meter([pid])
        for _ in range(ROUNDS):
            idle(clients)
        percent = 100 * meter.read()["own"] / (time.monotonic() - began)
        memory = memory_mib(pid, "Rss") - memory
        print(f"\n{CONNECTIONS} idle connections: {memory:.0f} MiB more, {percent:.1f} % of a core in all, "
              f"{len(os.listdir(f'/proc/{pid}/task'))} threads ({threads} before)")
        gc.disable()  # Its pauses would count as delays of the agent.
        writer = self.client(b.nacos)
        seconds = [seconds_until_all_hear(clients, writer, number) for number in range(ROUNDS)]
        print(f"a change at another node reaches all in {statistics.median(seconds):.2f} s, at most {max(seconds):.2f}")
        self.assertLessEqual(memory, 150)
        self.assertLessEqual(percent, 5)
        self.assertLessEqual(max(seconds), 1)


if __name__ == "__main__":
    main()
