"""A client that writes to PostgreSQL on whichever node it runs, and records each acknowledgement.

The nodes share one containerd, so their containers in the host's network all listen on this process's loopback.
"""
import contextlib
import itertools
import random
import socket
import struct
import threading
import time

RATE = 200  # transactions a second, at most
ACCOUNTS_PER_SCALE = 100_000


class Connection:
    """As much of PostgreSQL's protocol as statements without results need."""

    def __init__(self):
        self.socket = socket.create_connection(("127.0.0.1", 5432), timeout=120)
        self.input = self.socket.makefile("rb")

    def close(self):
        self.input.close()
        self.socket.close()

    def log_in(self):
        self._exchange(b"", b"\0\3\0\0user\0postgres\0\0")

    def execute(self, sql):
        self._exchange(b"Q", sql.encode() + b"\0")

    def _exchange(self, tag, body):
        self.socket.sendall(tag + struct.pack("!I", len(body) + 4) + body)
        while len(head := self.input.read(5)) == 5:
            tag, length = struct.unpack("!cI", head)
            body = self.input.read(length - 4)
            if tag == b"E":
                raise ConnectionError(body)
            if tag == b"Z":
                return
        raise ConnectionError("the server has closed the connection")


class Load:
    """Each transaction updates a random account of pgbench, and inserts its own number into `writes`."""

    def __init__(self, scale):
        self.acknowledged = []  # of (number, time, serial number of the connection)
        self._numbers = itertools.count()
        self._accounts = scale * ACCOUNTS_PER_SCALE
        self._stop = threading.Event()
        self._thread = threading.Thread(target=self._run, daemon=True)
        self._thread.start()

    def close(self):
        self._stop.set()
        self._thread.join()

    def outage(self, since):
        """The times of the acknowledgements around the first reconnection after `since`, if there is one yet."""
        for (_, last, old), (_, first, new) in itertools.pairwise(self.acknowledged):
            if old != new and first > since:
                return last, first
        return None

    def _run(self):
        for serial in itertools.count():
            if self._stop.wait(0.02):
                return
            with contextlib.suppress(OSError), contextlib.closing(Connection()) as connection:
                connection.log_in()
                self._write(connection, serial)

    def _write(self, connection, serial):
        due = 0
        while not self._stop.wait(max(0, due - time.monotonic())):
            due, number = time.monotonic() + 1 / RATE, next(self._numbers)
            connection.execute(f"insert into writes values ({number}); update pgbench_accounts "
                               f"set abalance = abalance + 1 where aid = {random.randint(1, self._accounts)}")
            self.acknowledged.append((number, time.monotonic(), serial))
