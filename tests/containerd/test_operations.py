"""Releases, rollbacks, drains and reboots of a small project, while clients count their requests.

It runs in a world of its own (scripts/lab), on three of the demo's hosts. All servers are busybox's httpd.
"""
import contextlib
import http.client
import os
import subprocess
import tempfile
import threading
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from cluster import Cluster
from harness import SHOAL, main
from wired import Wired

WEB, FRONT = 8080, 8081
EVERY = 0.1  # seconds between the requests of a client
BAD_ANSWER = "status 404"
# It answers $V. With BAD=check it never does, and with BAD=late it stops after the default trial of 5 seconds.
APP = """trap exit INT TERM
[ "$BAD" = check ] || echo $V > /tmp/index.html
[ "$BAD" = late ] && sleep 7 && busybox rm /tmp/index.html &
httpd -f -p 9000 -h /tmp & wait
"""
FILE = """name: shop
services:
  web:
    image: test/busybox:1
    command: sh /app.sh
    volumes: ["./app.sh:/app.sh:ro"]
    environment: {V: "${V}", BAD: "${BAD:-}"}
    restart: always
    ports: ["8080:9000"]
    healthcheck:
      test: [CMD, wget, -q, -O, "-", "http://127.0.0.1:9000/"]
      interval: 1s
      retries: 2
      start_period: 3s
      start_interval: 250ms
    deploy:
      replicas: 3
      update_config: {parallelism: 1, delay: 1s, monitor: 14s, failure_action: rollback, order: start-first}
  front:
    image: test/busybox:1
    command: sh /app.sh
    volumes: ["./app.sh:/app.sh:ro"]
    environment: {V: front}
    restart: always
    ports: ["8081:9000"]
  cache: {image: "test/busybox:1", command: sh /app.sh, restart: always, volumes: ["data:/data", "./app.sh:/app.sh:ro"]}
volumes: {data: {}}
"""
# The steps of a bad release, as tests of the job.
STEPS = {
    "it is written": lambda job: True,
    "its replica is placed": lambda job: job["release"]["updated"] > 0,
    "its replica is healthy": lambda job: job["release"]["healthy"] > 0,
    "it has failed": lambda job: "failure" in job["release"],
}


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


class Operations(Wired):
    HOSTS = 3

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.boot()
        directory = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        (directory / "app.sh").write_text(APP)
        cls.file = directory / "compose.yaml"
        cls.file.write_text(FILE)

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
            return steady and [request(member.host.address, port) for port in (WEB, FRONT)] == [version, "front"]
        self.until(lambda: all(map(is_so, self.members)) and len(self.web_containers()) == 3, f"{version} serves")

    @contextlib.contextmanager
    def answers_only(self, *allowed, at=None):
        """Clients call both published ports of the nodes meanwhile."""
        done = threading.Event()
        with ThreadPoolExecutor(2 * self.HOSTS) as pool:
            clients = [pool.submit(ask_until, done, member.host.address, port)
                       for member in at or self.members for port in (WEB, FRONT)]
            try:
                yield
            finally:
                done.set()
        answers = sum((client.result() for client in clients), Counter())
        self.assertLessEqual(set(answers), {"front", *allowed}, answers)

    @contextlib.contextmanager
    def keeps_v1(self, *allowed):
        """The containers of the first version serve meanwhile, and are the only ones afterwards."""
        old = self.web_containers()
        with self.answers_only("v1", *allowed):
            yield
            self.serves("v1")
        self.assertEqual(self.web_containers(), old)

    def reaches(self, member, generation, step):
        """Waits until a release after that generation has reached the step, or has failed."""
        def is_there():
            job = self.job(member)
            return job["generation"] > generation and (STEPS[step](job) or "failure" in job["release"])
        self.until(is_there, step)

    def test_releases_and_a_rollback_lose_no_request(self):
        first = self.members[0]
        with self.answers_only("v1", "v2"):
            self.release(first, "v2")
            self.serves("v2")
            first.shoal("rollback", "-y", "shop")
            self.serves("v1")
        with self.keeps_v1():
            self.assertIn("rolled back", self.release(first, "bad", "check", code=4).err)
        with self.keeps_v1("bad", BAD_ANSWER):
            self.assertIn("rolled back", self.release(first, "bad", "late", code=4).err)

    def test_a_bad_release_is_rolled_back_without_its_coordinator_or_its_command(self):
        coordinator = self.member(self.members[0].agent.api("GET", "/v1/jobs/shop%2Fweb/explain")[1]["coordinator"])
        other = next(member for member in self.members if member is not coordinator)
        for step in STEPS:
            generation = self.job(other)["generation"]
            with self.subTest(step), self.keeps_v1("bad", BAD_ANSWER), ThreadPoolExecutor(1) as pool:
                up = pool.submit(self.release, other, "bad", "late", code=4)
                self.reaches(other, generation, step)
                coordinator.agent.kill()
                coordinator.agent.start()
                self.assertIn("rolled back", up.result().err)

        generation = self.job(other)["generation"]
        environment = {"PATH": os.environ["PATH"], "SHOAL_ADDR": "unix://" + other.agent.socket, "V": "bad",
                       "BAD": "late"}
        with self.keeps_v1("bad", BAD_ANSWER):
            with subprocess.Popen([SHOAL, "up", "-y", str(self.file)], env=environment, stdin=subprocess.DEVNULL,
                                  stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as command:
                try:
                    self.reaches(other, generation, "it is written")
                finally:
                    command.kill()
            self.reaches(other, generation, "it has failed")

    def test_a_drain_a_rebalance_and_reboots_lose_no_request(self):
        drained = self.member(self.job(self.members[0], "front")["slots"][0]["node"])
        with self.answers_only("v1"):
            self.assertIn("shop/front.0 moved to ", drained.shoal("node", "drain", drained.name).out)
            drained.shoal("node", "uncordon", drained.name)
            self.serves("v1")
            drained.shoal("rebalance", "-y")
            self.serves("v1")
        self.assertEqual(len({slot["node"] for slot in self.job(drained)["slots"]}), 3)

        for node in self.members:
            with self.answers_only("v1", at=[member for member in self.members if member is not node]):
                node.shut_down()
                node.agent.start()
                self.until(Cluster(self.members).all_alive, f"{node.name} is back")
                self.all_go_by("tunnel")
                self.serves("v1")


if __name__ == "__main__":
    main()
