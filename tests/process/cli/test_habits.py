"""What users of Docker Compose expect of `run`, `scale` and mounted directories, with the fake runtime."""
import contextlib
import json
from pathlib import Path

import releases
from harness import AGENT, SHOAL, ProcessTest, main, until


class Habits(ProcessTest):
    def setUp(self):
        super().setUp()
        self.agent, = self.cluster("a")
        self.enterContext(contextlib.chdir(self.root))
        self.write()

    def write(self, **keys):
        web = {"image": "example/web", "restart": "always", "volumes": ["data:/data"], **keys}
        Path("compose.yaml").write_text(json.dumps({"name": "shop", "services": {"web": web}, "volumes": {"data": {}}}))

    def shoal(self, line, code=0, **options):
        ran = self.agent.cli(*line.split(), **options)
        self.assertEqual(ran.code, code, ran)
        return ran

    def test_only_down_touches_a_one_off_job(self):
        self.write(ports=["80"], container_name="site", labels={"traefik.enable": "true"}, mem_limit="256m")
        self.shoal("up -d")
        name = self.shoal("run-service -d -q web -p 1").out.strip()
        job = self.job(self.agent, name)
        self.assertEqual((job["command"], job["ports"], job["aliases"]), (["-p", "1"], [], []))
        self.assertEqual((job["memory"], job["memory_reservation"]), (256 << 20, 64 << 20))
        self.assertNotIn("traefik.enable", job["labels"])
        self.write(image="example/web:2")
        for line in ("up -d -y", "rollback -d -y shop", "restart -d shop", "stop shop", "history shop"):
            ran = self.shoal(line)
            self.assertNotIn(name, ran.out + ran.err, line)
        self.assertEqual(self.job(self.agent, name)["generation"], job["generation"])
        self.shoal("down -v -y")
        self.assertIsNone(self.job(self.agent, name))

    def test_mistakes_get_advice(self):
        self.assertIn("shoal run-service web", self.shoal("run -d web").err)
        self.assertNotIn("run-service", self.shoal("run -d other").err)
        self.assertIn("run-service", self.shoal("compose run web", 2).err)
        self.assertIn("exec -it", self.shoal("run-service -it web sh", 2).err)
        self.assertIn("did you mean 'web'", self.shoal("run-service wep", 1).err)
        self.assertIn("standard input", self.shoal("run-service -d web", stdin=b"rows").err)
        self.write(deploy={"mode": "global"})
        self.assertIn("separate volumes", self.shoal("run-service web", 1).err)

    def test_the_name_of_a_container_leads_to_a_command(self):
        services = {"web": {"image": "web", "container_name": "my_site"},
                    "side": {"image": "side", "network_mode": "service:web", "container_name": "proxy"}}
        Path("compose.yaml").write_text(json.dumps({"name": "shop", "services": services}))
        self.shoal("up -d")
        for name, target in (("side", "-c side shop/web"), ("proxy", "-c side shop/web"), ("my_site", "shop/web")):
            self.assertIn(f"shoal logs {target}", self.shoal(f"logs {name}", 1).err)
            self.assertIn(f"shoal exec {target} CMD", self.shoal(f"exec {name} true", 1).err)
            self.shoal(f"logs {target}")
            for verb in ("stop", "restart"):
                self.assertIn("that is a container of shop/web", self.shoal(f"{verb} {name}", 1).err)
        self.assertIn("shoal exec -c side shop/web CMD", self.shoal("run-service side true", 1).err)

    def test_a_privileged_one_off_command_names_its_node(self):
        n1, self.agent = self.cluster("n1", "n2")
        self.write(pid="host")
        self.shoal("up -y -d")
        self.shows(n1, ["ps"], "healthy")
        self.agent = n1
        self.assertIn("on n2 itself", self.shoal("--node n2 run-service web true", 1).err)
        self.assertIn("on n2 itself", self.shoal("run-service web true", 3).err)

    def test_names_and_owners_replace_no_container_of_a_release(self):
        released = releases.unpack("0.4.0", self.root)
        a, = self.joined(self.node("x", program=released))

        def up(project, program=SHOAL, **keys):
            web = {"image": "web", "restart": "always", "container_name": "site", "user": "fish",
                   "secrets": [{"source": "key", "mode": "0400"}], **keys}
            file = {"name": project, "services": {"web": web}, "secrets": {"key": {"environment": "KEY"}}}
            ran = a.cli("up", "-y", "-d", "-", stdin=json.dumps(file).encode(), env={"KEY": "k"}, program=program)
            self.assertEqual(ran.code, 0, ran)
            job = self.job(a, project + "%2Fweb")
            name = job["labels"].get("shoal.container-name")
            return ran.err, job["generation"], name, "user_owned" in job["files"][0]

        _, *old = up("old", released)
        a.kill()
        a.program = AGENT
        a.start()
        err, *same = up("old")
        self.assertEqual(same, old)
        self.assertIn("belong to root until a change", err)
        self.assertEqual(up("old", image="web:2")[2:], (None, True))
        self.assertEqual(up("old", image="web:2", container_name="other")[2:], ("other", True))

    def test_empty_directories_alone_replace_no_container_of_a_release(self):
        Path("conf/empty").mkdir(parents=True)
        Path("conf/file").write_text("one")
        self.write(volumes=["./conf:/conf:ro"])
        self.shoal("up -d", program=releases.unpack("0.3.0", self.root))
        until(lambda: self.healthy_on(self.agent, "shop/web"), "the service runs", self.agent)
        generation = self.job(self.agent, "shop/web")["generation"]
        self.assertIn("next change", self.shoal("up -d").err)
        self.assertEqual(self.job(self.agent, "shop/web")["generation"], generation)
        Path("conf/file").write_text("two")
        self.shoal("up -d -y")
        self.assertIn("/conf/empty", [mount["target"] for mount in self.job(self.agent, "shop/web")["mounts"]])
        self.assertNotIn("next change", self.shoal("up -d").err)


if __name__ == "__main__":
    main()
