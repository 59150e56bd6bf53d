"""Standby copies of real databases under write load start, are consistent, and hold every earlier commit.

Caches and logs are tiny, so that the files change all the time. SHOAL_TEST_COPIES is the number of copies in each
of the four tests.
"""
import os
import subprocess
import unittest
from typing import NamedTuple

import lab
from copy_fixtures import copy_directories, volume
from database_cluster import AS_POSTGRES, ONLY_ON_REQUEST, POSTGRES, VOLUMES, database_cluster
from harness import main

COPIES = int(os.environ.get("SHOAL_TEST_COPIES", "2"))
SCHEMA = """create table history (i int); create table accounts (i int primary key, v int, n int, pad char(200));
create index by_value on accounts (v);
insert into accounts with recursive s(i) as (select 0 union all select i + 1 from s where i < 199)
    select a.i * 200 + b.i, 0, 0, '$(printf %0200d 0)' from s a, s b;"""
# Each transaction moves money between two accounts, and leaves a row in the history.
TRANSFERS = """while echo "begin; insert into history values (1); \
update accounts set v = v + 7, n = n + 1 where i = $RANDOM; \
update accounts set v = v - 7, n = n + 1 where i = $RANDOM; commit;"; do :; done"""
COMMITS = "select count(*) from history;"
TOTALS = "select count(*), sum(v), sum(n) from accounts;"
MARIADB = """mariadbd --no-defaults --user=root --datadir=/data --skip-networking --skip-grant-tables \
--innodb-buffer-pool-size=8M --innodb-log-file-size=8M --innodb-flush-method=O_DIRECT"""
# The image has the library, but no shell for it. A rollback journal lets readers in only between transactions.
SQLITE = """python3 -c '
import fcntl, sqlite3, sys
db, turn, pending = sqlite3.connect("/data/db", timeout=60, isolation_level=None), open("/tmp/turn", "w"), ""
for line in sys.stdin:
    *statements, pending = (pending + line).split(";")
    fcntl.flock(turn, fcntl.LOCK_EX)
    for statement in statements:
        for row in db.execute(statement):
            print(*row)
    fcntl.flock(turn, fcntl.LOCK_UN)'"""


class Database(NamedTuple):
    """All but `image` and `settings` are shell commands."""
    image: str
    client: str  # reads SQL from its standard input
    check: str  # succeeds if the database finds no damage
    server: str = "exec sleep infinity"
    start_copy: str = ":"
    stop_copy: str = ":"
    settings: str = ""  # SQL that precedes the load

    def query(self, sql):
        return f'{self.client} <<<"{sql}"'


def sqlite(settings):
    return Database("python:3", SQLITE, f"{SQLITE} <<<'pragma integrity_check;' | diff - <(echo ok)", settings=settings)


class DatabaseCopies(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        hosts = lab.make(os.environ["SHOAL_RUN"], ["n1", "n2"])
        cls.cluster = cls.enterClassContext(database_cluster(hosts, os.environ["TMPDIR"]))

    def start(self, database):
        """Starts the database with its load, and a second container in which copies are examined."""
        cluster = self.cluster
        for name in VOLUMES:
            (cluster.scratch / name).mkdir(exist_ok=True)
        self.addCleanup(self.remove)
        cluster.submit("db", database.image, database.server, standby=ONLY_ON_REQUEST, stop_grace_ms=100)
        cluster.submit("check", database.image, "exec sleep infinity", init=True, stop_grace_ms=100, mounts=[
            {"type": "bind", "source": str(cluster.scratch / name), "target": f"/{name}"} for name in VOLUMES])
        cluster.wait_for_success("db", database.query("select 1;"))
        cluster.wait_for_success("check", "true")
        cluster.execute("db", database.query(SCHEMA))
        cluster.execute("db", f"({{ echo '{database.settings}'; {TRANSFERS}; }} | {database.client}) &>/dev/null &")

    def remove(self):
        members = self.cluster.members
        members[0].shoal("rm", "-y", "db", "check")
        self.cluster.wait("the containers are gone", lambda: not any(
            one.containers() or one.agent.api("GET", "/v1/slots?ending=1")[1] for one in members))
        members[0].shoal("volume", "rm", "-y", *VOLUMES)
        self.cluster.wait("the volumes and their copies are removed", lambda: not any(
            volume(one.agent) or copy_directories(one.agent) for one in members))

    def commits_in_copy(self, database, standby):
        copy, = copy_directories(standby.agent)
        for name in VOLUMES:
            subprocess.run(["rsync", "-aI", "--delete", f"{copy}/volumes/{name}.0/", self.cluster.scratch / name],
                           check=True)
        output = self.cluster.execute("check", "\n".join(
            [database.start_copy, database.check, database.query(COMMITS + TOTALS), database.stop_copy]))
        commits, *totals = map(int, output.split())
        self.assertEqual(totals, [40_000, 0, 2 * commits], "accounts, their balance, and their updates")
        return commits

    def copies_are_sound(self, database):
        def committed():
            return int(self.cluster.execute("db", database.query(COMMITS)))

        self.start(database)
        holder, standby = self.cluster.holder_and_standby()
        copied = 0
        for number in range(COPIES):
            self.cluster.wait("the load continues", lambda copied=copied: committed() > copied)
            before = committed()
            holder.shoal("volume", "sync", "data")
            copied = self.commits_in_copy(database, standby)
            self.assertGreaterEqual(copied, before, f"copy {number} lacks commits")
        print(f"{COPIES} copies are sound; the last has {copied} commits", flush=True)

    def test_postgresql_with_its_log_in_a_second_volume(self):
        control = f"{AS_POSTGRES} pg_ctl -s -D /data/pg"
        self.copies_are_sound(Database(
            "postgres:15", "psql -U postgres -qAt -F ' ' -v ON_ERROR_STOP=1",
            check="pg_amcheck -U postgres --install-missing --heapallindexed --parent-check postgres",
            server=f"{POSTGRES} -c shared_buffers=1MB -c min_wal_size=2MB -c max_wal_size=4MB",
            start_copy=f"{control} -l /tmp/log -o '-c listen_addresses=' start || {{ cat /tmp/log; exit 1; }}",
            stop_copy=f"{control} -m immediate stop"))

    def test_mariadb_with_direct_writes(self):
        client = "mariadb --no-defaults -N bank"
        self.copies_are_sound(Database(
            "mariadb:10", client,
            check=f"{client} -e 'check table accounts, history extended' | cut -f 4 | diff - <(echo OK; echo OK)",
            server=f"mkdir -p /data/bank; exec {MARIADB}",
            start_copy=f"{MARIADB} >&2 & until {client} -e 'do 1' 2>/dev/null; do kill -0 $!; sleep 0.1; done",
            stop_copy="kill -9 $!; wait"))

    def test_sqlite_with_a_write_ahead_log(self):
        self.copies_are_sound(sqlite("pragma journal_mode = wal; pragma wal_autocheckpoint = 50;"))

    def test_sqlite_with_a_rollback_journal(self):
        self.copies_are_sound(sqlite("pragma journal_mode = delete;"))


if __name__ == "__main__":
    main()
