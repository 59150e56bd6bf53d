"""Three nodes with the compatible APIs and a Java example. Calls go from `gateway` to `orders` to `billing`."""
import contextlib
import fcntl
import http.client
import json
import os
import shutil
import subprocess
import tempfile
import threading
import time
import unittest
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import java_images
import lab
from cluster import Cluster, Member
from containerd_process import Containerd
from harness import SHOAL, until

FACES = ("consul=0.0.0.0:8500,write,kv=config/", "eureka=0.0.0.0:8761,write", "nacos=0.0.0.0:8848,write,kv=nacos/",
         "spring-config=0.0.0.0:8888,kv=config/")
LOGS = Path(os.environ["SHOAL_TEST_LOGS"])
CASE = LOGS.name
DEADLINE = 300


def report(text):
    print(f"{time.strftime('%T')} {CASE}: {text}", flush=True)


def get(member, port, path):
    with contextlib.closing(http.client.HTTPConnection(member.host.address, port, timeout=30)) as connection:
        connection.request("GET", path, headers={"Accept": "application/json"})
        response = connection.getresponse()
        return response.status, response.read().decode().strip()


def eureka_instances(member, service):
    status, body = get(member, 8761, f"/eureka/apps/{service}")
    return [] if status == 404 else [one["status"] == "UP" for one in json.loads(body)["application"]["instance"]]


def consul_instances(member, service):
    entries = json.loads(get(member, 8500, f"/v1/health/service/{service}")[1])
    return [all(check["Status"] == "passing" for check in entry["Checks"]) for entry in entries]


def nacos_instances(member, service):
    hosts = json.loads(get(member, 8848, f"/nacos/v1/ns/instance/list?serviceName={service}")[1])["hosts"]
    return [host["healthy"] for host in hosts]


def dubbo_instances(member, service):
    return nacos_instances(member, f"providers:example.{service.title()}::")


@contextlib.contextmanager
def starting_many():
    """Cases run beside one another, but take turns to start several JVMs at once."""
    with open(LOGS.with_name("lock"), "w", encoding="ascii") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


class Nodes(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        containerd = Containerd()
        cls.addClassCleanup(containerd.remove)
        containerd.start()
        folder, run = tempfile.mkdtemp(prefix="s-"), os.environ["SHOAL_RUN"]
        cls.members = [Member(host, containerd, folder, run) for host in lab.make(run, ("n1", "n2", "n3"))]
        cls.first = cls.members[0]
        for member in cls.members:
            member.agent.flags += [word for face in FACES for word in ("--face", face)]
            cls.addClassCleanup(shutil.copy, member.agent.log_path, LOGS / member.name)
            cls.addClassCleanup(member.agent.kill)
        cls.cluster = Cluster(cls.members)
        cls.cluster.boot()


class Shop(Nodes):
    replicas = 1  # of billing
    instances = None  # returns the health of each instance that a node lists
    edition = 1

    @classmethod
    def setUpClass(cls):
        with starting_many():
            super().setUpClass()
            cls.first.load(str(java_images.place(CASE)))
            cls.cluster.all_go_by("tunnel")
            cls.addClassCleanup(cls.record_state)
            cls.up("--detach")
            with open(LOGS / "containers", "wb") as log:
                follower = subprocess.Popen([SHOAL, "logs", "-f", "shop"], stdout=log, stderr=log,
                                            env={"SHOAL_ADDR": f"unix://{cls.first.agent.socket}"})
            cls.addClassCleanup(follower.wait)
            cls.addClassCleanup(follower.kill)
            report(f"all replicas registered after {cls.wait('all have registered', cls.all_are_listed):.0f} s")

    @classmethod
    def record_state(cls):
        for words in (("ps", "shop"), ("service", "ls"), ("status",), ("logs", "shop")):
            (LOGS / words[0]).write_text(str(cls.first.agent.cli(*words)))

    @classmethod
    def shoal(cls, *words):
        variables = {"COMBINATION": CASE, "REPLICAS": str(cls.replicas), "EDITION": str(cls.edition)}
        began = time.strftime("%T")
        ran = cls.first.agent.cli(*words, env=variables, timeout=3 * DEADLINE)
        with open(LOGS / "commands", "a", encoding="utf-8") as log:
            print(began, "to", time.strftime("%T"), *words, ran, file=log)
        assert ran.code == 0, ran
        return ran

    @classmethod
    def up(cls, *flags):
        example = java_images.EXAMPLES / java_images.COMBINATIONS[CASE][0]
        cls.shoal("up", "-y", *flags, "-f", example / "compose.yaml", "-f", Path(__file__).with_name("override.yaml"))

    @staticmethod
    def wait(what, condition, pause=0.5):
        """Returns how many seconds it took. The pause between attempts leaves the processor to the JVMs."""
        began = time.monotonic()
        until(lambda: condition() or time.sleep(pause), what, deadline=DEADLINE)
        return time.monotonic() - began

    @classmethod
    def is_complete(cls, member):
        return cls.instances(member, "orders") == [True] and cls.instances(member, "billing") == [True] * cls.replicas

    @classmethod
    def all_are_listed(cls):
        return all(cls.is_complete(member) for member in cls.members if member.agent.process)

    def call(self):
        """The response, or a text that starts with "lost"."""
        try:
            status, body = get(self.first, 8080, "/order")
            return body if status == 200 else f"lost: status {status}"
        except (OSError, http.client.HTTPException) as error:
            return f"lost: {error!r}"

    def all_answer(self, *texts):
        """Whether a series of calls, which reaches every replica, has these texts in each response."""
        return all(all(text in answer for text in texts) for answer in (self.call() for _ in range(12)))

    def serves(self):
        return self.all_answer(f"orders {self.edition}", f"billing {self.edition}")

    def settle(self):
        self.wait("all are listed, and serve", lambda: self.all_are_listed() and self.serves(), pause=2)
        self.wait("the old replicas have stopped",
                  lambda: sum(len(member.containers()) for member in self.members) == 2 + self.replicas, pause=3)

    def node_of(self, service):
        name = self.first.agent.api("GET", f"/v1/jobs/shop%2F{service}")[1]["slots"][0]["node"]
        return next(member for member in self.members if member.name == name)

    @contextlib.contextmanager
    def load(self, step, may_lose=False):
        """Starts ten calls a second, however long each takes."""
        done, calls = threading.Event(), []

        def generate():
            while not done.wait(0.1):
                calls.append((time.strftime("%T"), pool.submit(self.call)))

        with ThreadPoolExecutor(100) as pool:
            generator = pool.submit(generate)
            try:
                yield
                # A caller that still lists a stopped replica fails within these calls.
                count = len(calls) + 50
                self.wait("further calls were made", lambda: len(calls) >= count)
            finally:
                done.set()
                generator.result()
        lost = Counter((second, call.result()) for second, call in calls if call.result().startswith("lost"))
        report(f"{step} lost {lost.total()} of {len(calls)} calls")
        self.assertTrue(may_lose or not lost, sorted(lost.items()))
