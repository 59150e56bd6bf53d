"""The tests of operations.py with short periods, and bad releases whose coordinator or command is killed.

It runs in a world of its own (scripts/lab), on three of the demo's hosts. All servers are busybox's httpd.
"""
import os
import subprocess
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from harness import SHOAL, main
from operations import FRONT, Operations
from wired import Wired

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


class BusyboxOperations(Operations, Wired):
    HOSTS = 3
    BAD_ANSWER = "status 404"

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.boot()
        directory = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        (directory / "app.sh").write_text(APP)
        cls.file = directory / "compose.yaml"
        cls.file.write_text(FILE)

    def page(self, port, version):
        return "front" if port == FRONT else version

    def reaches(self, member, generation, step):
        """Waits until a release after that generation has reached the step, or has failed."""
        def is_there():
            job = self.job(member)
            return job["generation"] > generation and (STEPS[step](job) or "failure" in job["release"])
        self.until(is_there, step)

    def test_a_bad_release_is_rolled_back_without_its_coordinator_or_its_command(self):
        coordinator = self.member(self.members[0].agent.api("GET", "/v1/jobs/shop%2Fweb/explain")[1]["coordinator"])
        other = next(member for member in self.members if member is not coordinator)
        for step in STEPS:
            generation = self.job(other)["generation"]
            with self.subTest(step), self.keeps_v1(step, "bad", self.BAD_ANSWER), ThreadPoolExecutor(1) as pool:
                up = pool.submit(self.release, other, "bad", "late", code=4)
                self.reaches(other, generation, step)
                coordinator.agent.kill()
                coordinator.agent.start()
                self.assertIn("rolled back", up.result().err)

        generation = self.job(other)["generation"]
        environment = {"PATH": os.environ["PATH"], "SHOAL_ADDR": "unix://" + other.agent.socket, "V": "bad",
                       "BAD": "late"}
        with self.keeps_v1("the command is killed", "bad", self.BAD_ANSWER):
            with subprocess.Popen([SHOAL, "up", "-y", str(self.file)], env=environment, stdin=subprocess.DEVNULL,
                                  stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as command:
                try:
                    self.reaches(other, generation, "it is written")
                finally:
                    command.kill()
            self.reaches(other, generation, "it has failed")


if __name__ == "__main__":
    main()
