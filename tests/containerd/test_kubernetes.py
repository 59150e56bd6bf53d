"""The manifests of docs/examples/kubernetes on real servers: each workload survives the loss of each node.

It runs in a world of its own (scripts/lab), on three of the demo's hosts.
"""
import contextlib
import http.client
import os
import re

from cluster import Failed
from harness import main, until
from real_nodes import RealNodes

EXAMPLE = os.path.join(os.environ["SHOAL_SOURCE_DIR"], "docs/examples/kubernetes")


def request(member, method="GET", body=None):
    """Returns the page that the member's gateway serves for the Ingress, or None."""
    with contextlib.suppress(OSError, http.client.HTTPException), \
            contextlib.closing(http.client.HTTPConnection(member.host.address, timeout=10)) as connection:
        connection.request(method, "/", body, {"host": "guestbook.example.com"})
        response = connection.getresponse()
        return response.read().decode() if response.status == 200 else None
    return None


class Kubernetes(RealNodes):
    HOSTS = ("n1", "n2", "n3")

    def setUp(self):
        self.alive = list(self.members)
        self.entries = []

    def wait(self, condition, what):
        until(condition, what, deadline=150)

    def healthy(self, job):
        names = [member.name for member in self.alive]
        return [replica for replica in self.alive[0].ask("ps", f"guestbook/{job}")
                if replica["state"] == "healthy" and replica["node"] in names]

    def sql(self, host, query):
        """Runs the query from a database replica that is alive."""
        for replica in self.healthy("db")[:1]:
            target = f"host={host} user=postgres password=change-me connect_timeout=5"
            return self.alive[0].agent.cli("exec", "-q", f"guestbook/db.{replica['index']}", "psql", target, "-Atc",
                                           query).out.strip()
        return None

    def write(self, entry):
        """Adds the entry to the guestbook and to the database, and waits until the copies have it."""
        for job, count in (("redis-leader", 1), ("redis-follower", 2), ("frontend", 2), ("db", 2)):
            self.wait(lambda job=job, count=count: len(self.healthy(job)) == count, f"{job} is healthy")
        self.entries.append(entry)
        self.wait(lambda: request(self.alive[0], "POST", entry) is not None, "the guestbook takes an entry")
        insert = f"create table if not exists t (entry text primary key); insert into t values ('{entry}') " \
                 "on conflict do nothing"
        self.wait(lambda: "INSERT" in (self.sql("db-0.db", insert) or ""), "the primary takes a row")
        self.wait(lambda: self.sql("db-1.db.guestbook.svc.cluster.local", "select count(*) from t")
                  == str(len(self.entries)), "the standby has the row")
        for replica in self.healthy("redis-follower"):
            command = ("exec", "-q", f"guestbook/redis-follower.{replica['index']}", "redis-cli", "lindex", "entries",
                       "-1")
            self.wait(lambda command=command: self.alive[0].agent.cli(*command).out.strip() == entry,
                      "the follower has the entry")

    def check_reads(self):
        self.wait(lambda: len(self.healthy("frontend")) == 2, "both pods of the frontend run")
        for member in self.alive:
            # A request that timed out may have added its entry too.
            self.wait(lambda member=member: set((request(member) or "").split()) == set(self.entries),
                      f"{member.name} serves all entries")
        self.wait(lambda: self.sql("db-read", "select count(*) from t") == str(len(self.entries)),
                  "the database has all rows")

    def check_scheduled_run(self):
        def reports():
            return re.findall(r"\b[1-9]\d* entries", self.alive[0].agent.cli("logs", "guestbook/report").out)

        before = len(reports())
        self.wait(lambda: len(reports()) > before, "the CronJob runs again")

    def scenario(self):
        first = self.members[0]
        first.shoal("up", "-y", "--timeout", "170s", "-f", EXAMPLE)
        self.assertIn("is up to date", first.shoal("up", "-y", "-f", EXAMPLE).out)
        for lost in self.members:
            self.write(f"before-{lost.name}")
            self.alive.remove(lost)
            lost.cut_power()
            self.check_reads()
            if lost is first:
                self.check_scheduled_run()
            lost.host.heal()
            lost.agent.start()
            self.cluster.wait("all nodes are back", self.cluster.all_alive)
            self.alive.append(lost)
        self.write("last")
        self.check_reads()
        first.shoal("down", "-y", "-v", "-f", EXAMPLE)
        self.assertEqual([member.containers() for member in self.members], [{}] * 3)

    def test_the_example_survives_the_loss_of_each_node(self):
        self.cluster.all_go_by("tunnel")
        try:
            self.scenario()
        except (AssertionError, Failed) as error:
            state = [self.alive[0].agent.cli(*words) for words in (["ps"], ["logs", "guestbook", "-n", "15"])]
            raise AssertionError("\n".join([str(error), *(ran.out + ran.err for ran in state)])) from error


if __name__ == "__main__":
    main()
