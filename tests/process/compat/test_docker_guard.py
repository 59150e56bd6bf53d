"""The guard against Docker's containers, with a mock. tests/containerd/test_docker_guard.py uses the real daemon."""
import json
import os
import pathlib

from harness import ProcessTest, main, until
from mock_docker import CONTAINERS, MockDocker, container, response

UNCHECKED = "warning: Docker's containers were not fully checked: "


class DockerGuard(ProcessTest):
    def setUp(self):
        super().setUp()
        self.docker = MockDocker(self)
        self.shop = self.root + "/shop"
        self.db = self.shop + "/db"
        os.makedirs(self.db)
        self.face = self.root + "/face"
        self.a = self.node("a", flags=["--face", "docker=" + self.face, "--allow-bind", self.root + "/open"])
        self.a.start("--init", env=self.docker.environment)
        self.docker.answers[CONTAINERS] = [container("old", self.db)]

    def shoal(self, code, *words, **options):
        ran = self.a.cli(*words, **options)
        self.assertEqual(ran.code, code, ran)
        return ran

    def up(self, code, *flags, **service):
        file = pathlib.Path(self.shop, "compose.yaml")
        file.write_text(json.dumps({"services": {"db": {"image": "example/db", "volumes": ["./db:/db"], **service}}}))
        return self.shoal(code, "up", "-d", "-y", "-f", str(file), *flags).err

    def run_job(self, code, mount, *flags, **options):
        return self.shoal(code, "run", "-d", "-v", mount, *flags, "example/db", **options).err

    def check(self, **query):
        status, report = self.a.api("POST", "/v1/docker/check", {"paths": [self.db], **query})
        self.assertEqual(status, 200, report)
        return report

    def test_a_job_is_checked_whenever_it_begins_to_use_a_directory(self):
        self.assertIn("'up' would be refused: Docker's container old writes to " + self.db, self.up(0, "--dry-run"))
        self.assertIn("docker update --restart no old && docker stop old", self.up(6))
        self.run_job(6, self.db + ":/db")
        self.assertEqual([self.a.api("GET", path)[1] for path in ("/v1/jobs", "/v1/volumes")], [[], []])
        before = self.docker.connections
        self.up(0, "--ignore-docker")
        until(lambda: self.healthy_on(self.a, "shop/db"), "it runs", self.a)
        self.up(0, image="example/db:2")
        self.run_job(0, self.db + ":/db:ro")
        self.run_job(0, self.db + ":/db", "--ignore-docker")
        self.assertEqual(self.docker.connections, before)
        for words in (("stop", "shop/db"), ("rm", "-y", "shop/db")):
            self.shoal(0, *words)
            self.up(6)
        self.assertNotIn("/v1/docker", self.shoal(0, "audit").out)

    def test_an_allowed_directory_and_a_swarm_task(self):
        path = self.root + "/open/db"
        self.docker.answers[CONTAINERS] = [container("task", path, labels={"com.docker.swarm.service.name": "shop_db"})]
        for flags in ((), ("--global",)):
            self.assertIn("docker service scale shop_db=0", self.run_job(6, path + ":/db", *flags))

    def test_which_containers_block(self):
        link = self.root + "/link"
        os.symlink(self.shop, link)
        self.docker.answers[CONTAINERS] = [
            container("linked", link + "/db"), container("inside", self.db + "/wal"),
            container("paused", self.db, "paused"), container("restarting", self.db, "restarting"),
            container("project", self.shop, labels={"com.docker.compose.project": "shop"}),
            container("stack", self.shop, labels={"com.docker.stack.namespace": "shop"}),
            container("directory", self.shop, labels={"com.docker.compose.project.working_dir": link}),
            container("above", self.shop), container("sibling", self.db + "2"), container("tmpfs", ""),
            container("reader", self.db, RW=False), container("removed", self.db, "exited"),
            container("created", self.db, "created"), container("socket", self.face)]
        report = self.check(paths=[self.db, self.face], project="shop", directory=self.shop)
        blocking = dict.fromkeys(("linked", "inside", "paused", "restarting", "project", "stack", "directory"), True)
        self.assertEqual({one["container"]: one["blocks"] for one in report["writers"]}, {**blocking, "above": False})
        self.assertEqual(report["problem"], "")
        self.docker.answers[CONTAINERS] = [container("old", self.shop, labels={"com.docker.compose.project": "shop"})]
        self.up(6)
        self.assertIn(f"warning: Docker's container old writes to {self.shop}, which overlaps {self.db}",
                      self.up(0, "-p", "blog"))

    def test_bad_responses_are_reported(self):
        for answer, problem in (
                (b"", "the response"), (b"SSH-2.0\r\n\r\n", "the response"), (response(b"[1, 2]")[:-2], "the response"),
                (response(b"[]", 500), "status 500"), (response(b"[\xff"), "expected a JSON array"),
                ({}, "expected a JSON array"), ([1], "expected an object"), ([{}], "Id: it is missing"),
                ([{"Id": "x", "Mounts": 1}], "Mounts: expected a list"),
                ([container("x", 7)], "Source: expected a string"),
                (response(b"[" * 10_000 + b"]" * 10_000), "expected an object"),
                (response(b"[" * 300_000), "too many lists and objects"),
                (response(b"[]" + b" " * (9 << 20)), "the response"),
                (b"HTTP/1.1 200 OK\r\n\r\n[]" + b" " * (9 << 20), "the response")):
            with self.subTest(answer=str(answer)[:60]):
                self.docker.answers[CONTAINERS] = answer
                self.assertIn(problem, self.check()["problem"])
        self.assertIn(UNCHECKED + f"GET {CONTAINERS}", self.up(0))

    def test_a_timeout_does_not_hide_a_writer_that_was_found(self):
        self.docker.answers["/volumes"] = None
        self.assertRegex(self.up(6), UNCHECKED + "GET /volumes .* did not answer in time")

    def test_the_socket_of_a_stopped_daemon_is_never_activated(self):
        for path in ("containers/old", "volumes/shop_files/_data/uploads", "volumes/empty/_data"):
            os.makedirs(self.docker.dir / "root" / path)
        for pid in ("", "self", str(os.getpid())):
            (self.docker.dir / "pid").write_text(pid)
            report = self.check(volumes=["shop_files", "empty", "missing"])
            self.assertIn("dockerd is not running", report["problem"])
            self.assertEqual(list(report["idle_volumes"]), ["shop_files"])
        os.rmdir(self.docker.dir / "root/containers/old")
        self.assertNotIn("Docker", self.up(0))
        self.assertEqual(self.docker.connections, 0)

    def test_the_docker_api_of_shoal_is_not_taken_for_docker(self):
        path = self.root + "/open/db"
        self.run_job(0, path + ":/db", "--name", "own")
        until(lambda: self.healthy_on(self.a, "own"), "it runs", self.a)
        self.docker.configure(self.face)
        self.assertIn("is served by shoal", self.run_job(0, path + ":/db"))
        os.unlink(self.docker.dir / "pid")
        self.assertFalse(self.check()["found"])
        self.assertNotIn("docker", [row["check"] for row in self.a.cli("doctor", "-o", "json").json()])

    def test_bad_requests_and_settings(self):
        for body in ({"paths": ["db"]}, {"paths": self.db}, {"volumes": ["../x"]}, {"replicas": 1}, {"path": "/x"}):
            status, answer = self.a.api("POST", "/v1/docker/check", body)
            self.assertEqual(status, 400, answer)
            self.assertIn(next(iter(body)), answer["error"]["message"])
        self.docker.config.write_text("{")
        self.assertIn("daemon.json: expected a JSON object", self.check()["problem"])
        self.docker.config.unlink()
        self.assertIn("daemon.json: No such file", self.check()["problem"])

    def test_a_check_that_is_not_possible_is_reported(self):
        self.assertIn(UNCHECKED + "that needs", self.run_job(0, self.root + "/open/db:/db", "--node", "a"))


if __name__ == "__main__":
    main()
