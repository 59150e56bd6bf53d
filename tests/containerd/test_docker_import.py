"""`up --from-docker` with a real Docker: what moves, what is refused, and the ways back."""
import os
import signal
import urllib.request

from debian import Registry
from docker_project import AFTER_LAST_COPY, AFTER_STOP, DockerProject
from harness import main, until
from make_image import NAME

KEEPING = "test/keeping:1"  # It declares the volume /data.
SERVER = "trap 'echo last >>/named/rows; exit' INT; httpd -p 80 -h /named; sleep 1000 & wait"


class DockerImport(DockerProject):
    def setUp(self):
        super().setUp()
        self.docker.load(os.environ["SHOAL_TEST_IMAGE"], NAME, KEEPING)
        self.db = {"image": KEEPING, "command": ["sh", "-c", SERVER], "ports": ["8080:80"],
                   "volumes": ["data:/named", "./host:/host", "/listed"]}
        self.write(db=self.db)
        self.run_service("db", f"--restart always -p 8080:80 -v shop_data:/named -v {self.file.parent}/host:/host "
                               f'-v /listed {KEEPING} sh -c "{SERVER}"')
        self.docker.shell("docker exec shop-db-1 sh -c 'for d in named host listed data; do echo $d >/$d/rows; done'")
        self.serves("named")

    def serves(self, *rows):
        def has_rows():
            with urllib.request.urlopen(f"http://{self.host.address}:8080/rows", timeout=2) as response:
                return tuple(response.read().decode().split()) == rows
        until(has_rows, f"the published port serves {rows}", self.agent)

    def assert_undone(self):
        self.assertEqual((self.state("db"), self.is_unfinished()), ("running always", False))
        self.assertNotIn("shop_data.0", self.volumes())

    def test_a_project_moves_in_and_back(self):
        self.docker.shell(f"docker tag {NAME} {KEEPING}")  # as after a `docker pull`
        self.run_service("web", f"--restart on-failure:3 --stop-signal KILL {KEEPING}")
        self.write(web={"image": KEEPING, "depends_on": ["db"], "stop_grace_period": "0s"}, db=self.db)
        self.assertIn("volume shop_data.0", self.take_over(0, "--dry-run"))
        self.assert_undone()
        output = self.take_over(0)
        self.assertIn("web: other jobs run another version", output)
        self.serves("named", "last")
        self.assertEqual([self.state("db"), self.state("web")], ["exited no"] * 2)
        ended = self.docker.shell("docker inspect -f {{.State.FinishedAt}} shop-web-1 shop-db-1").split()
        self.assertEqual(ended, sorted(ended))
        self.assertEqual(self.shoal(0, "exec", "-q", "shop/db", "cat", "/host/rows", "/listed/rows", "/data/rows"),
                         "host\nlisted\ndata\n")
        self.assertFalse(self.is_unfinished())
        self.take_over(0)
        self.shoal(0, *self.up, "db")
        self.serves("named", "last")  # A restart would have added a row.
        self.shoal(6, "volume", "import", "--cancel", "shop")

        self.go_back(output)
        self.serves("named", "last")
        self.assertEqual([self.state("db"), self.state("web")], ["running always", "running on-failure"])
        self.assertIn("never replaces a volume", self.take_over(6))

    def test_a_hangup_is_ignored_and_later_writes_of_docker_are_reported(self):
        self.write(db={**self.db, "environment": {"PASSWORD": "dev"}, "ports": ["8081:80"]})
        self.assertIn("another value of PASSWORD than in Docker; shop/db no longer publishes port 8080",
                      self.take_over(0, "--dry-run"))
        self.write(db=self.db)
        self.proxy.on(AFTER_STOP, lambda: command.send_signal(signal.SIGHUP))
        command = self.begin_takeover()
        self.assertNotIn("check the file's variables", command.communicate()[0])
        self.assertEqual(command.returncode, 0)
        self.shoal(0, "down", "-y", "-p", "shop")
        self.assertNotIn("shop_data has data", self.shoal(0, *self.up, "--dry-run"))
        self.shoal(0, "volume", "import", "--cancel", "shop")
        self.assertEqual(self.state("db"), "running always")
        self.serves("named", "last")
        self.docker.shell("docker stop shop-db-1 && docker rm shop-db-1")
        self.assertIn("shop_data has data", self.shoal(0, *self.up, "--dry-run"))

    def test_an_imported_image_is_compared_with_its_registry(self):
        registry = Registry(self.file.parent, inside=self.host.inside)
        self.addCleanup(registry.close)
        image = f"{registry.host}/web:1"
        self.docker.shell(f"docker tag {NAME} {image} && docker push {image}")
        self.run_service("web", f"--stop-signal KILL {image}")
        self.write(web={"image": image, "stop_grace_period": "0s"}, db=self.db)
        self.take_over(0, "-d")
        self.assertIn("1 current", self.shoal(0, "image", "outdated"))
        self.docker.shell(f"docker tag {KEEPING} {image} && docker push {image}")
        self.assertIn("shoal up --pull", self.shoal(0, "image", "outdated"))
        self.assertIn("is not pulled", self.shoal(0, "restart", "-d", "--pull", "shop/web"))
        self.shoal(0, *self.up, "-d", "--pull", "web")
        self.assertIn("1 current", self.shoal(0, "image", "outdated"))

    def test_a_companion_keeps_its_data(self):
        self.run_service("Side.car", f"--network container:shop-db-1 --stop-signal KILL -v /listed {NAME}")
        self.docker.shell("docker exec shop-Side.car-1 sh -c 'echo side >/listed/rows'")
        side = {"image": NAME, "network_mode": "service:db", "volumes": ["/listed", "data:/named"],
                "stop_signal": "SIGKILL", "command": ["sh", "-c", "cat /listed/rows >>/named/rows; sleep 1000"]}
        self.write(db=self.db, **{"Side.car": side})
        self.take_over(0, "-d")
        self.serves("named", "last", "side")

    def test_obstacles_are_found_before_anything_stops(self):
        for change, reason in (({"volumes": ["data:/named", "./host:/host"]}, "does not mount at /listed"),
                               ({"volumes": ["data:/named", "./other:/host", "/listed"]}, "does not mount at /host"),
                               ({"image": "test/keeping:2"}, "but the file names"),
                               ({"mem_reservation": "900g"}, "too little free memory")):
            self.write(db={**self.db, **change})
            self.assertIn(reason, self.take_over(6))
        self.write(db=self.db)
        self.assertIn("no container or volume", self.take_over(6, "-p", "other"))
        self.take_over(2, "--pull")
        self.assertIn("shop-db-1 writes", self.shoal(6, "volume", "import", "x", f"{self.file.parent}/host"))
        self.run_service("orphan", NAME)
        self.docker.shell("docker run -d --rm -l com.docker.compose.project=shop -l com.docker.compose.service=db "
                          f"-v shop_data:/named {NAME} && docker run -d --name other -v shop_data:/x {NAME}")
        refusal = self.take_over(6)
        for reason in ("shop-orphan-1 belongs to", "other mounts a volume", "would delete", "different images",
                       "share Docker's volume shop_data"):
            self.assertIn(reason, refusal)
        self.assert_undone()
        self.serves("named")

    def test_an_error_or_an_interruption_starts_docker_again(self):
        self.proxy.on(AFTER_STOP, lambda: True)
        self.assertIn("the import is undone", self.take_over(1))
        self.assert_undone()

        self.proxy.on(AFTER_LAST_COPY, lambda: self.docker.shell("docker start shop-db-1 && docker kill shop-db-1"))
        self.assertIn("something else has started", self.take_over(1))
        self.assert_undone()

        self.proxy.on(AFTER_STOP, self.agent.process.kill)
        self.take_over(7)
        self.agent.kill()
        self.agent.start()
        self.assertEqual((self.state("db"), self.is_unfinished()), ("exited no", True))
        self.assertIn("import of shop is unfinished", self.shoal(6, *self.up))
        self.shoal(0, "volume", "import", "--cancel", "shop")
        self.assert_undone()

        def interrupt():
            before = self.agent.read_log().count("POST /v1/imports")
            command.send_signal(signal.SIGINT)
            until(lambda: self.agent.read_log().count("POST /v1/imports") > before, "the command cancels")

        self.proxy.on(AFTER_STOP, interrupt)
        command = self.begin_takeover()
        self.assertIn("the import is cancelled", command.communicate()[0])
        self.assertEqual(command.returncode, 130)
        self.assert_undone()

    def test_an_outdated_copy_is_never_deployed(self):
        self.proxy.on(AFTER_STOP, lambda: command.kill())
        command = self.begin_takeover()
        command.communicate()
        until(lambda: "shop_data.0" in self.volumes(), "the volumes are installed", self.agent)
        self.docker.shell("docker start shop-db-1")
        self.serves("named", "last")
        self.docker.shell("docker stop shop-db-1")
        self.assertIn("never replaces a volume", self.take_over(6))

        self.remove_from_shoal()
        self.docker.shell("docker rm -f shop-db-1")
        self.assertIn("only named volumes are copied", self.take_over(0, "-d"))
        self.serves("named", "last", "last")


if __name__ == "__main__":
    main()
