"""What the tests observe without asking shoal: the client's writes, and the servers' sockets."""
import contextlib
import http.client
import itertools
import json
import pathlib
import re
import threading
import time
from concurrent.futures import ThreadPoolExecutor


@contextlib.contextmanager
def repeating(action, pause):
    """Repeats the action in a thread for as long as the block runs."""
    done = threading.Event()

    def repeat():
        while not done.wait(pause):
            action()
    with ThreadPoolExecutor(1) as pool:
        running = pool.submit(repeat)
        try:
            yield
        finally:
            done.set()
    running.result()


def ask_client(node, method, path, timeout=30):
    """The answer of client.py on that node. Every failure is an OSError."""
    try:
        with contextlib.closing(http.client.HTTPConnection(node.host.address, 8080, timeout=timeout)) as connection:
            connection.request(method, f"/{path}")
            response = connection.getresponse()
            result = json.load(response)
    except (http.client.HTTPException, ValueError) as error:
        raise ConnectionError(repr(error)) from error
    if response.status != 200:
        raise ConnectionError(result)
    return result


class Writer:
    """Each attempt has a new key, so that no later write can hide the loss of an earlier one."""

    def __init__(self):
        self.numbers = itertools.count()
        self.acknowledged = {}  # key -> time

    def write(self, node):
        key = f"key{next(self.numbers)}"
        ask_client(node, "PUT", key, timeout=10)
        self.acknowledged[key] = time.monotonic()
        return key

    def summary(self, since):
        times = sorted(at for at in self.acknowledged.values() if at > since)
        gap = max(after - before for before, after in itertools.pairwise([since, *times]))
        return f"{len(times)} writes in {time.monotonic() - since:.0f} s, at most {gap:.1f} s apart"


def listeners(project, ports):
    """service -> inode of the socket that listens on its port. Unlike a probe, this has no timeout to miss."""
    found = {}
    for process in pathlib.Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            named = re.search(rf"/shoal/.*{project}-({'|'.join(ports)})\b", (process / "cgroup").read_text())
            if not named or named[1] in found:
                continue
            for table in ("tcp", "tcp6"):
                for row in map(str.split, (process / "net" / table).read_text().splitlines()):
                    if row[1].endswith(f":{ports[named[1]]:04X}") and row[3] == "0A":
                        found[named[1]] = row[9]
    return found
