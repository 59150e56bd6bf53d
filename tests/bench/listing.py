"""For how long a list of 10,000 registered instances keeps an agent from answering other requests."""
import http.client
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

from agents import Failed
from registries import Shoal

NODES, INSTANCES_OF_NODE, SERVICES = 10, 1000, 200
LISTS = {"Consul": (8500, "/v1/health/state/any"), "Eureka": (8761, "/eureka/apps"),
         "shoal": (Shoal.port, "/v1/services")}
QUIET_SECONDS = 1.0


class ListingShoal(Shoal):
    faces = {"consul": 8500, "eureka": 8761}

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

    def longest_wait(self, port: int, path: str) -> float:
        """The slowest of the small requests that are sent while the list is read."""
        longest = 0.0
        with ThreadPoolExecutor(1) as pool:
            reading = pool.submit(self.read, port, path)
            while not reading.done():
                since = time.monotonic()
                self.ask(0, "GET", "/v1/version")
                longest = max(longest, time.monotonic() - since)
            reading.result()
        return longest


def longest_waits(folder: str, network: int, rounds: int) -> Iterator[tuple[str, float]]:
    """The API and the seconds of each sample. A change comes first, so that the list has to be made again."""
    with ListingShoal(folder, network, NODES) as shoal:
        with ThreadPoolExecutor(100) as pool:
            list(pool.map(lambda n: shoal.register(n % NODES, n // NODES), range(NODES * INSTANCES_OF_NODE)))
        for _ in range(rounds):
            for api, (port, path) in LISTS.items():
                shoal.ask(0, "DELETE", "/v1/services/i0-0")
                shoal.register(0, 0)
                time.sleep(QUIET_SECONDS)
                yield api, shoal.longest_wait(port, path)
