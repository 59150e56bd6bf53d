"""A project moves from a real Docker to shoal, and no directory gets two writers unnoticed."""
import json
import os
import pathlib
import re

from docker_process import Dockerd
from harness import main, until
from make_image import NAME
from one_node import IMAGE, OneNode


class BesideDocker(OneNode):
    def setUp(self):
        super().setUp()
        self.docker = Dockerd(self.containerd)
        self.addCleanup(self.docker.kill)
        self.docker.start()
        self.docker.shell(f"docker load -i {os.environ['SHOAL_TEST_SAVED_IMAGE']}")
        self.agent.terminate()
        self.agent.start(env={"SHOAL_DOCKER_CONFIG": str(self.docker.config)})
        self.shoal(0, "image", "load", IMAGE)
        self.db = pathlib.Path(self.root, "shop/db")
        self.db.mkdir(parents=True)

    def shoal(self, code, *words):
        ran = self.agent.cli(*words)
        self.assertEqual(ran.code, code, ran)
        return ran

    def docker_run(self, name, flags):
        self.docker.shell(f"docker run -d --pull never --network host --stop-signal KILL --name {name} {flags} "
                          "test/saved:1 sleep 1000")

    def doctor(self):
        row, = (row for row in self.agent.cli("doctor", "-o", "json").json() if row["check"] == "docker")
        return f"{row['state']}: {row['finding']}"

    def test_a_project_moves_in(self):
        file = self.db.with_name("compose.yaml")
        file.write_text(json.dumps({"volumes": {"files": {}}, "services": {"db": {
            "image": NAME, "command": ["sleep", "1000"], "volumes": ["./db:/db", "files:/files"]}}}))
        up = ("up", "-y", "-d", "-f", str(file))
        self.docker_run("reader", f"-v {self.db}:/db:ro")
        self.docker_run("shop-db-1", f"--restart always -v {self.db}:/db -v shop_files:/files")
        self.docker.shell("docker exec shop-db-1 sh -c 'echo 1 >/db/row; echo 2 >/files/row'")
        refusal = self.shoal(6, *up).err
        self.assertIn(f"Docker's container shop-db-1 writes to {self.db}\n", refusal)
        self.assertIn("shop-db-1 writes to Docker's volume shop_files", refusal)
        self.assertEqual(self.agent.api("GET", "/v1/jobs")[1], [])

        self.docker.shell("docker stop shop-db-1")
        until(lambda: "'restart: always'" in self.shoal(6, *up).err, "the stopped container is refused")
        self.docker.shell(re.search(r"try: add --from-docker .*?; or (.*); or", refusal)[1])
        source = re.search(r"warning: Docker's volume shop_files .* stays in (.*)", self.shoal(0, *up, "--dry-run").err)

        self.shoal(0, "volume", "import", "shop_files", source[1])
        self.assertNotIn("Docker", self.shoal(0, *up).err)
        until(lambda: self.healthy_on(self.agent, "shop/db"), "the service runs", self.agent)
        self.assertEqual(self.shoal(0, "exec", "shop/db", "cat", "/db/row", "/files/row").out, "1\n2\n")

        self.assertRegex(self.doctor(), "^ok")
        self.docker.shell("docker start shop-db-1")
        self.assertIn(f"warning: Docker's container shop-db-1 writes to {self.db}", self.doctor())

    def test_a_volume_that_is_a_host_directory_and_a_killed_daemon(self):
        self.docker.shell(f"docker volume create -o type=none -o o=bind -o device={self.db} bound")
        self.docker_run("old", "-v bound:/db -v files:/files")
        self.docker.shell("docker exec old sh -c 'echo 1 >/files/row'")
        self.assertIn(f"old writes to {self.db}", self.shoal(6, "run", "-v", f"{self.db}:/db", NAME, "true").err)
        self.docker.kill()
        warnings = self.shoal(0, "run", "--rm", "-v", "files:/files", NAME, "true").err
        self.assertIn("not fully checked: dockerd is not running", warnings)
        self.assertIn("Docker's volume files has data", warnings)


if __name__ == "__main__":
    main()
