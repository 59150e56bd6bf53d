"""Inside the world: `pulling.py SAMPLES MIB NODES`. An image out of Debian's registry, until a container of it runs
on one node and on many; beside it as many `ctr images pull` at once, which start nothing. Each into a store of its own.
"""
import os
import shutil
import subprocess
import sys
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import make_image
from containerd_process import Containerd
from debian import Registry
from harness import Node, until
from measure import pick, row, say

NAME = "bench/large"
LAYERS = 4


def make(path: str, mebibytes: int) -> None:
    """Of bytes that no compression makes fewer."""
    def fill(tar):
        make_image.add(tar, f"filler-{os.urandom(4).hex()}", os.urandom((mebibytes << 20) // LAYERS))

    plain = [make_image.layer(make_image.programs), *(make_image.layer(fill) for _ in range(LAYERS))]
    make_image.oci(path, [(NAME, make_image.config(plain, ""))], plain)


def longest_commit(folder: str, done: threading.Event) -> float:
    """Appends and syncs a page every 10 ms, as a database does, and returns the longest time that this took."""
    longest = 0.0
    with tempfile.TemporaryFile(dir=folder, buffering=0) as file:
        while not done.wait(0.01):
            since = time.monotonic()
            file.write(bytes(8192))
            os.fdatasync(file.fileno())
            longest = max(longest, time.monotonic() - since)
    return longest


class Bench:
    def __init__(self, folder: str, mebibytes: int):
        self.folder = folder
        archive = os.path.join(folder, "image.tar")
        make(archive, mebibytes)
        self.registry = Registry(folder)
        self.parts = self.registry.push_archive(archive, NAME, NAME)
        self.name = f"{self.registry.host}/{NAME}:1"
        os.remove(archive)

    @staticmethod
    def stores(count: int) -> list[Containerd]:
        out = [Containerd() for _ in range(count)]
        for store in out:
            store.start()
        return out

    def bare(self, count: int) -> float:
        stores = self.stores(count)
        since = time.monotonic()
        pulls = [subprocess.Popen(["ctr", "-a", store.socket, "-n", store.name_space, "images", "pull", "--plain-http",
                                   self.name], stdout=subprocess.DEVNULL) for store in stores]
        codes = [pull.wait() for pull in pulls]
        took = time.monotonic() - since
        if any(codes):
            raise AssertionError(f"ctr images pull: {codes}")
        for store in stores:
            store.remove()
        return took

    @staticmethod
    def running(node: Node) -> int:
        return sum(slot["state"] == "healthy" for slot in node.api("GET", "/v1/jobs/web")[1]["slots"])

    def shoal(self, count: int) -> tuple[float, float]:
        """Returns the time until the image runs, and the longest commit of a database on the same disk meanwhile."""
        root = tempfile.mkdtemp(dir=self.folder)
        stores = self.stores(count)
        nodes = [Node(root, f"n{i}", flags=[*store.flags(), "--network", "host"]).start()
                 for i, store in enumerate(stores)]
        first = nodes[0]
        token = (first.cli("init"), first.cli("token", "-q"))[1].out.strip()
        for node in nodes[1:]:
            node.cli("join", first.address, "--token-file", "-", stdin=token.encode())
        for node in nodes:
            until(lambda node=node: list(node.standings().values()) == ["alive"] * count, "all see all", node)
            until(lambda node=node: node.api("GET", "/v1/status")[1]["settled"], "all bid", node)
        with ThreadPoolExecutor() as pool:
            done, since = threading.Event(), time.monotonic()
            stall = pool.submit(longest_commit, root, done)
            try:
                ran = first.cli("run", "-d", "--name", "web", "--global", self.name, timeout=600)
                if ran.code != 0:
                    raise AssertionError(ran)
                until(lambda: self.running(first) == count, "it runs on all", *nodes, deadline=600)
                took = time.monotonic() - since
            finally:
                done.set()
        for node in nodes:
            node.kill()
        for store in stores:
            store.remove()
        shutil.rmtree(root)
        return took, stall.result()

    def compare(self, count: int, samples: int) -> None:
        """Who goes first changes, so that neither always finds the caches warm."""
        shoal, bare, stalls = [], [], []
        asked = 0
        for sample in range(samples):
            for ours in (sample % 2 == 0, sample % 2 == 1):
                before = self.registry.gets("/blobs/")
                if ours:
                    took, stall = self.shoal(count)
                    shoal.append(took)
                    stalls.append(stall)
                    asked += self.registry.gets("/blobs/") - before
                else:
                    bare.append(self.bare(count))
        say(row(f"runs on {count}, shoal", shoal, "s"))
        say(row("longest commit of a database meanwhile", stalls, "s"))
        say(row(f"{count} x ctr images pull", bare, "s"))
        ratio = pick(sorted(shoal), 0.5) / pick(sorted(bare), 0.5)
        say(f"{'':38} shoal / ctr {ratio:.2f} (medians); the registry gave each blob "
            f"{asked / samples / (len(self.parts) - 1):.1f} times")


def main() -> None:
    samples, mebibytes, most = map(int, sys.argv[1:])
    bench = Bench(os.environ["TMPDIR"], mebibytes)
    say(f"{os.cpu_count()} cores, all on one machine, an image of {mebibytes} MiB")
    say(f"{'':38} {'p50':>8} {'p90':>8} {'max':>8}")
    for count in (1, most):
        bench.compare(count, samples)
    bench.registry.close()


if __name__ == "__main__":
    try:
        main()
    except (AssertionError, OSError) as wrong:
        sys.exit(f"bench: {wrong}")
