"""For how long 10,000 registered instances keep an agent from answering other requests."""
import http.client
import os
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from functools import partial

from agents import Failed
from registries import Shoal

NODES, INSTANCES_OF_NODE, SERVICES = 10, 1000, 200
LISTS = {"Consul": (8500, "/v1/health/state/any"), "Eureka": (8761, "/eureka/apps"),
         "shoal": (Shoal.port, "/v1/services")}
SECONDS_AFTER_CHANGE = 3.5  # The agent plans takeovers every 3 s.


class ListingShoal(Shoal):
    faces = {"consul": 8500, "eureka": 8761, "dns": 5353}

    def register(self, node: int, number: int) -> None:
        body = {"name": f"s{number % SERVICES}", "address": f"192.0.2.{node + 1}", "port": 1000 + number}
        status, response = self.ask(node, "PUT", f"/v1/services/i{node}-{number}", body, timeout=30)
        if status != 200:
            raise Failed(f"a registration was refused: {response}")

    def read(self, port: int, path: str) -> None:
        connection = http.client.HTTPConnection(self.addresses[0], port, timeout=60)
        connection.request("GET", path, headers=self.headers)
        response = connection.getresponse()
        if response.status != 200 or len(response.read()) < 100 * NODES * INSTANCES_OF_NODE:
            raise Failed(f"{path} does not list the instances")
        connection.close()

    def favor_first_node(self) -> None:
        """Lowers the priority of the other agents, which would have their own cores in a real cluster."""
        for process in list(self.processes.values())[1:]:
            for thread in os.listdir(f"/proc/{process.pid}/task"):
                with suppress(ProcessLookupError):
                    os.setpriority(os.PRIO_PROCESS, int(thread), 19)

    def change(self) -> None:
        self.ask(0, "DELETE", "/v1/services/i0-0")
        self.register(0, 0)
        time.sleep(SECONDS_AFTER_CHANGE)

    def longest_wait(self, work: Callable[[], None]) -> float:
        """The slowest of the small requests that are sent during the work."""
        longest = 0.0
        with ThreadPoolExecutor(1) as pool:
            working = pool.submit(work)
            while not working.done():
                since = time.monotonic()
                self.ask(0, "GET", "/v1/version")
                longest = max(longest, time.monotonic() - since)
            working.result()
        return longest


def longest_waits(folder: str, network: int, rounds: int) -> Iterator[tuple[str, float]]:
    """The occasion and the seconds of each sample. A change comes first, so that the list has to be made again."""
    with ListingShoal(folder, network, NODES) as shoal:
        with ThreadPoolExecutor(100) as pool:
            list(pool.map(lambda n: shoal.register(n % NODES, n // NODES), range(NODES * INSTANCES_OF_NODE)))
        shoal.favor_first_node()
        for _ in range(rounds):
            for api, (port, path) in LISTS.items():
                yield "after a change", shoal.longest_wait(shoal.change)
                yield f"beside a {api} list", shoal.longest_wait(partial(shoal.read, port, path))
