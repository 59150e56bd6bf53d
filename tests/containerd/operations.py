"""Releases, rollbacks, drains and reboots of the project `shop` on three nodes, while clients count their requests.

The project has three replicas of `web`, one of `front`, and `cache` with a volume. `web` answers with $V. With
BAD=check it never does, and with BAD=late it stops doing so within its monitor period.
"""
import contextlib
import http.client
import sys
import threading
from collections import Counter
from concurrent.futures import ThreadPoolExecutor

from cluster import Cluster

PORTS = WEB, FRONT = 8080, 8081
EVERY = 0.1  # seconds between the requests of a client


def request(address, port):
    """The page, or what went wrong. Each request has a connection of its own."""
    try:
        with contextlib.closing(http.client.HTTPConnection(address, port, timeout=10)) as connection:
            connection.request("GET", "/")
            answer = connection.getresponse()
            return answer.read().decode().strip() if answer.status == 200 else f"status {answer.status}"
    except (OSError, http.client.HTTPException) as error:
        return f"lost at {address}:{port}: {error!r}"


def ask_until(done, address, port):
    answers = Counter([request(address, port)])
    while not done.wait(EVERY):
        answers[request(address, port)] += 1
    return answers


class Operations:
    """Tests for a test case that has three `members` and the project's Compose `file`."""

    BAD_ANSWER = ""  # what a replica answers once it has turned bad

    def page(self, port, version):
        """What the port answers while that version serves."""
        return version

    def setUp(self):
        self.addCleanup(self.members[0].shoal, "down", "-y", "-p", "shop")
        self.release(self.members[0], "v1")
        self.serves("v1")

    def release(self, member, version, bad="", code=0):
        ran = member.agent.cli("up", "-y", str(self.file), env={"V": version, "BAD": bad}, timeout=180)
        self.assertEqual(ran.code, code, ran)
        return ran

    def job(self, member, service="web"):
        return member.agent.api("GET", f"/v1/jobs/shop%2F{service}")[1]

    def member(self, name):
        return next(member for member in self.members if member.name == name)

    def web_containers(self):
        return {(name, pid) for member in self.members for name, pid in member.containers().items() if "web." in name}

    def serves(self, version):
        """Waits until all services are at rest, and every node answers with that version."""
        def is_so(member):
            steady = all(self.job(member, name)["release"]["steady"] for name in ("web", "front", "cache"))
            return steady and all(request(member.host.address, port) == self.page(port, version) for port in PORTS)
        Cluster(self.members).wait(f"{version} serves",
                                   lambda: all(map(is_so, self.members)) and len(self.web_containers()) == 3)

    @contextlib.contextmanager
    def answers_only(self, step, *allowed, at=None):
        """Clients call both published ports of the nodes meanwhile. Their counts are printed."""
        done = threading.Event()
        with ThreadPoolExecutor(len(PORTS) * len(self.members)) as pool:
            clients = [(port, pool.submit(ask_until, done, member.host.address, port))
                       for member in at or self.members for port in PORTS]
            try:
                yield
            finally:
                done.set()
        answers = sum((client.result() for _, client in clients), Counter())
        lost = Counter(answer for port, client in clients for answer in client.result().elements()
                       if answer not in {self.page(port, version) for version in allowed})
        print(f"\n{step}: {answers.total()} requests, {lost.total()} lost: {dict(answers)}", file=sys.stderr)
        self.assertEqual(lost, Counter(), step)

    @contextlib.contextmanager
    def keeps_v1(self, step, *allowed):
        """The containers of the first version serve meanwhile, and are the only ones afterwards."""
        old = self.web_containers()
        with self.answers_only(step, "v1", *allowed):
            yield
            self.serves("v1")
        self.assertEqual(self.web_containers(), old)

    def reboot(self, node):
        cluster = Cluster(self.members)
        others = [member for member in self.members if member is not node]
        with self.answers_only(f"reboot of {node.name}", "v1", at=others):
            node.shut_down()
            node.agent.start()
            cluster.wait(f"{node.name} is back", cluster.all_alive)
            cluster.all_go_by("tunnel")
            self.serves("v1")

    def test_releases_and_a_rollback_lose_no_request(self):
        first = self.members[0]
        with self.answers_only("good release", "v1", "v2"):
            self.release(first, "v2")
            self.serves("v2")
        with self.answers_only("rollback", "v1", "v2"):
            first.shoal("rollback", "-y", "shop")
            self.serves("v1")
        with self.keeps_v1("BAD=check"):
            self.assertIn("rolled back", self.release(first, "bad", "check", code=4).err)
        with self.keeps_v1("BAD=late", "bad", self.BAD_ANSWER):
            self.assertIn("rolled back", self.release(first, "bad", "late", code=4).err)

    def test_a_drain_a_rebalance_and_reboots_lose_no_request(self):
        drained = self.member(self.job(self.members[0], "front")["slots"][0]["node"])
        with self.answers_only("drain", "v1"):
            self.assertIn("shop/front.0 moved to ", drained.shoal("node", "drain", drained.name).out)
            drained.shoal("node", "uncordon", drained.name)
            self.serves("v1")
        with self.answers_only("rebalance", "v1"):
            drained.shoal("rebalance", "-y")
            self.serves("v1")
        self.assertEqual(len({slot["node"] for slot in self.job(drained)["slots"]}), 3)
        for node in self.members:
            self.reboot(node)
