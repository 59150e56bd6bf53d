"""The docker command, docker-compose and Prometheus themselves, at the Docker API.

The first two come from the folder that SHOAL_TEST_PROGRAMS names. Debian lacks current versions of them, so this
runs when asked for: `./dev test deep docker`.
"""
import json
import os
import subprocess

from clients import Scraper
from docker_api import DockerTest, WEB
from harness import main, until

PROGRAMS = os.environ["SHOAL_TEST_PROGRAMS"]


class Programs(DockerTest):
    def setUp(self):
        super().setUp()
        self.a, self.b = self.with_sockets("a", "b")
        self.start(**WEB)
        self.host = "unix://" + self.a.docker.path
        self.environment = {"HOME": self.root, "DOCKER_HOST": self.host}

    def command(self, line):
        program, *words = line.split()
        return [os.path.join(PROGRAMS, program), *(["-H", self.host] if program == "docker" else []), *words]

    def output(self, line, code=0):
        ran = subprocess.run(self.command(line), stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                             timeout=60, check=False, env=self.environment, cwd=self.root)
        self.assertEqual(ran.returncode, code, (line, ran.stdout))
        return " ".join(ran.stdout.split())

    def follow(self, line):
        out = subprocess.Popen(self.command(line), stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True,
                               env=self.environment)
        self.addCleanup(out.communicate)
        self.addCleanup(out.kill)
        return out

    def test_the_commands_read_and_are_told_what_writes(self):
        for line, pattern in (
                ("docker version", "Server: shoal"), ("docker info", "Running: 2 .* Swarm: active"),
                ("docker ps", r"Up \d+ \w+ 0\.0\.0\.0:\d+->80/tcp shop-web-0"),
                ("docker ps --format json", '"Names":"shop-web-1"'),
                ("docker inspect front", '"Name": "/shop-web-0"'), ("docker port front", "80/tcp -> "),
                ("docker logs -t shop-web-1", r"\dZ shop/web.1 is up"),
                ("docker stats --no-stream", r"shop-web-1 0\.00% 0B / 2GiB"),
                ("docker network ls", "shop_default overlay swarm"), ("docker node ls", r"\* a Ready Active Reachable"),
                ("docker node inspect --pretty b", "Hostname: b"), ("docker node ps", r"shop_web\.\d fake/talk\S* a"),
                ("docker service ls", "shop_web replicated 2/2"), ("docker stack ls", "shop 1"),
                ("docker service ps shop_web", r"shop_web\.2 fake/talk\S* \w Running Running"),
                ("docker service inspect --pretty shop_web", "Replicas: 2"), ("docker stack ps shop", r"shop_web\.1"),
                ("docker service logs -t shop_web", r"shop_web\.1\.\w+@\w \| shop/web.0 is up"),
                ("docker-compose -p shop ps", "shop-web-0 .* shop-web-1"),
                ("docker-compose -p shop logs", r"web-1 \| shop/web.1 is up")):
            with self.subTest(line):
                self.assertRegex(self.output(line), pattern)
        for line, pattern in (("docker stop front", "use shoal stop"), ("docker exec front ls", "use shoal exec"),
                              ("docker service scale shop_web=3", "use shoal scale"),
                              ("docker inspect nosuch", "(?i)no such object")):
            with self.subTest(line):
                self.assertRegex(self.output(line, 1), pattern)

    def test_the_commands_follow_logs_stats_and_events(self):
        logs = self.follow("docker logs -f " + self.replica_on(self.b, "shop/web")[0])
        self.assertIn("says hello", logs.stdout.readline())
        stats = self.follow("docker stats --format {{.Name}}:{{.MemUsage}}")
        self.assertTrue(any("shop-web-1:0B / 2GiB" in line for line in stats.stdout))
        events = self.follow("docker events --filter event=start --format json")
        # The command does not say when it listens, so a container keeps starting.
        self.apply(self.a, name="again", image="fake/exit:1")
        self.assertEqual(json.loads(events.stdout.readline())["Actor"]["Attributes"]["name"], "again-0")
        self.assertEqual(self.a.api("DELETE", "/v1/jobs/shop%2Fweb")[0], 200)
        self.assertIn("says goodbye", logs.stdout.read())
        self.assertEqual(logs.wait(), 0)

    def test_prometheus_finds_containers_and_tasks(self):
        def job(kind, label, **more):
            # It scrapes only a server of this test.
            relabel = [{"source_labels": [f"__meta_{kind}_{label}"], "target_label": "node"},
                       {"target_label": "__address__", "replacement": self.a.address}]
            return {"job_name": kind, "relabel_configs": relabel,
                    f"{kind}_sd_configs": [{"host": self.host, "refresh_interval": "1s", **more}]}
        scraper = Scraper("prometheus", self.root, [job("docker", "container_label_shoal_node"),
                                                    job("dockerswarm", "node_hostname", role="tasks")])
        self.addCleanup(scraper.close)
        wanted = {(kind, node) for kind in ("docker", "dockerswarm") for node in "ab"}
        until(lambda: scraper.targets().keys() == wanted, "it finds all", self.a)


if __name__ == "__main__":
    main()
