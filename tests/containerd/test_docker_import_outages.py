"""PostgreSQL moves from Docker under write load, and keeps every acknowledged row, whatever is killed."""
import contextlib
import glob
import itertools
import socket
import struct
import threading
import time

import real_images
from docker_project import AFTER_LAST_COPY, AFTER_STOP, DockerProject
from harness import main, until

DATA = "/var/lib/postgresql/data"
# Requests to Docker, or a file that appears in the directory of the node's volumes.
MOMENTS = {"loading the image": ("/get",), "first copy": ".copies/import-shop/copy/volumes/*/*",
           "disabling restarts": ("/update",), "stopping": ("/stop",), "stopped": AFTER_STOP,
           "after the last copy": AFTER_LAST_COPY, "installing": ".copies/" + "[0-9a-f]" * 8 + "*",
           "installed": "shop_*/0", "running": "shop_*/0/postmaster.pid"}


@contextlib.contextmanager
def connect(address, timeout):
    """Yields a function that returns the first column of a query."""
    def exchange(kind, payload):
        link.sendall(kind + struct.pack("!I", len(payload) + 4) + payload)
        rows = []
        while len(head := stream.read(5)) == 5:
            body = stream.read(int.from_bytes(head[1:]) - 4)
            if head[:1] == b"E":
                raise ConnectionError(body)
            if head[:1] == b"D":
                rows.append(int(body[6:]))
            if head[:1] == b"Z":
                return rows
        raise ConnectionError("the server has closed the connection")

    with socket.create_connection((address, 5432), 0.5) as link, link.makefile("rb") as stream:
        link.settimeout(timeout)
        exchange(b"", b"\0\3\0\0user\0postgres\0\0")
        yield lambda sql: exchange(b"Q", sql.encode() + b"\0")


class Writer(threading.Thread):
    def __init__(self, address):
        super().__init__(daemon=True)
        self.address, self.ended = address, threading.Event()
        self.acknowledged = {}  # row -> time

    def run(self):
        rows = itertools.count(time.time_ns())
        while not self.ended.wait(0.05):
            with contextlib.suppress(OSError), connect(self.address, 10) as query:
                while not self.ended.wait(0.005):
                    row = next(rows)
                    query(f"insert into rows values ({row}); update ballast set n = n + 1 "
                          f"where ctid = '({row * 7919 % 64000},1)'")
                    self.acknowledged[row] = time.monotonic()

    def wait_for_rows(self):
        before = len(self.acknowledged)
        until(lambda: len(self.acknowledged) > before + 20, "rows are acknowledged")


class ImportOutages(DockerProject):
    def query(self, sql):
        with connect(self.host.address, 300) as query:
            return query(sql)

    def start_database(self, megabytes, volumes):
        self.docker.load(real_images.place(), "postgres:15")
        trust = "POSTGRES_HOST_AUTH_METHOD=trust"
        self.write(db={"image": "postgres:15", "environment": [trust], "ports": ["5432:5432"], "volumes": volumes})
        mounts = " ".join(f"-v shop_{one}" for one in volumes)
        self.run_service("db", f"--restart always -p 5432:5432 -e {trust} {mounts} postgres:15")
        until(lambda: self.query("select 1"), "PostgreSQL answers", self.docker, deadline=180)
        self.query("create table rows (i bigint primary key); create table ballast as "
                   f"select n, repeat(md5(n::text), 30) from generate_series(1, {megabytes * 1024}) n")
        self.query("checkpoint")

    @contextlib.contextmanager
    def keeping_all_rows(self, title):
        writer = Writer(self.host.address)
        writer.start()
        try:
            writer.wait_for_rows()
            yield
            writer.wait_for_rows()
        finally:
            writer.ended.set()
            writer.join()
        self.assertEqual((self.state("db"), self.is_unfinished()), ("exited no", False), title)
        self.assertEqual(writer.acknowledged.keys() - self.query("select i from rows"), set(), title)
        downtime = max(after - before for before, after in itertools.pairwise(writer.acknowledged.values()))
        print(f"{title}: all {len(writer.acknowledged)} acknowledged rows, downtime {downtime:.1f} s", flush=True)

    def test_a_large_database(self):
        self.start_database(500, [f"data:{DATA}"])
        size, = self.query("select pg_database_size('postgres')")
        with self.keeping_all_rows(f"{size >> 20} MiB"):
            self.take_over(0)
        self.assertEqual(self.query("select count(*) from ballast"), [500 * 1024])

    def kill_at(self, moment, victim):
        def kill():
            (command if victim == "command" else self.agent.process).kill()

        self.proxy.on(moment if isinstance(moment, tuple) else (), kill)
        command = self.begin_takeover()
        if isinstance(moment, str):
            while not glob.glob(f"{self.agent.data}/volumes/*/{moment}"):
                self.assertIn(command.poll(), (None, 0))
                self.assertTrue(command.poll() is None or moment == MOMENTS["running"], "the moment was missed")
                time.sleep(0.001)
            kill()
        if victim == "agent":
            self.agent.process.wait(300)
            self.agent.kill()
            self.agent.start()
        command.communicate()
        self.assertEqual(self.proxy.awaited, [])
        self.assertTrue(self.is_unfinished() or self.agent.api("GET", "/v1/jobs")[1])

    def test_kills_at_each_step(self):
        self.start_database(1, [])  # The data is in the anonymous volume of the image.
        for (name, moment), victim in itertools.product(MOMENTS.items(), ("agent", "command")):
            with self.keeping_all_rows(f"{victim} killed ({name})"):
                self.kill_at(moment, victim)
                output = self.take_over(0, "-d")
            self.go_back(output)
            self.remove_from_shoal()


if __name__ == "__main__":
    main()
