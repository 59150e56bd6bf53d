"""An upgrade cuts nothing off: jobs keep their access until their next `up`, and the package stops for a node."""
import glob
import os
import subprocess
from pathlib import Path

import releases
from docker_api import Docker
from gateway_fixture import GatewayTest, bearer
from harness import AGENT, SHOAL, ProcessTest, free_port, main, until

PREINST = Path(__file__).parents[3] / "cmake/package/preinst"


class StoredJobs(GatewayTest):
    NAMES = ("n1",)

    def node(self, name, **options):
        return super().node(name, program=releases.unpack("0.5.0", self.root), **options)

    def deploy(self, *flags, program=SHOAL, labels=(), **hooks):
        web = self.service({"host": "a.test", "auth": {"bearer": "tokens"}}, {"host": "a.test", "path": "/api"},
                           {"host": "a.test", "path": "/hooks", **hooks}, {"host": "shop.example.com", "tls": "auto"},
                           volumes=["/var/run/docker.sock:/var/run/docker.sock:ro"], labels=dict(labels))
        return " ".join(self.up({"web": web}, {"tokens": "secret"}, flags=flags, program=program).err.split())

    def warnings(self, kind):
        return [one for one in self.first.api("GET", "/v1/status")[1]["warning_details"] if one["kind"] == kind]

    def foreign_logs(self):
        path, = glob.glob(os.path.join(self.first.dir, "docker.d", "*"))
        with Docker(path).open("/containers/bank-vault-0/logs?stdout=1") as response:
            return response.status

    def answers(self):
        return [self.status("a.test", "/api"), self.status("a.test", "/hooks"), self.status("shop.example.com"),
                self.foreign_logs()]

    def test_they_keep_their_access_until_an_up_that_says_what_closes(self):
        self.shoal("run", "--name", "bank/vault", "fake/talk")
        self.deploy(program=self.first.program)
        slots = self.job(self.first, "shop%2Fweb")["slots"]
        self.first.terminate()
        self.first.program = AGENT
        self.first.start()
        self.await_replicas()
        self.shoal("scale", "shop/web=1")
        self.assertEqual(self.answers(), [200] * 4)
        self.assertEqual([one["job"] for one in self.warnings("open-access")], ["shop/web"])

        self.assertEqual({(one["kind"], one.get("route")) for one in self.job(self.first, "shop%2Fweb")["open_access"]},
                         {("auth", "a.test/api"), ("auth", "a.test/hooks"), ("http", "shop.example.com"),
                          ("docker-logs", None)})

        plan = self.deploy("--dry-run")
        for text in ("a.test/hooks without the auth of a.test", "'auth: off'", "'tls: off'", "shoal.docker-logs: all"):
            self.assertIn(text, plan)
        plan = self.deploy(auth="off")
        self.assertIn("closes access to a.test/api", plan)
        self.assertNotIn("closes access to a.test/hooks", plan)
        self.assertEqual(self.answers(), [401, 200, 503, 403])
        self.assertEqual(self.status("a.test", "/api", bearer("secret")), 200)
        self.assertEqual(self.warnings("open-access"), [])
        self.assertEqual([one["epoch"] for one in self.job(self.first, "shop%2Fweb")["slots"]], [slots[0]["epoch"]])
        self.assertNotIn("closes", self.deploy(auth="off"))
        self.deploy(auth="off", labels={"shoal.docker-logs": "all"})
        self.until(lambda: len(glob.glob(os.path.join(self.first.dir, "docker.d", "*"))) == 1, "one socket is left")
        self.assertEqual(self.foreign_logs(), 200)

        self.shoal("gateway", "set", "trusted=127.0.0.1/32")
        self.everywhere(200, "shop.example.com", headers={"x-forwarded-proto": "https"})
        self.assertEqual(self.status("shop.example.com"), 503)

        self.assertNotIn("defaults:", self.shoal("rollback", "shop", "--dry-run").out)
        self.assertIn("defaults: current -> 0.5.0", self.shoal("rollback", "shop", "--to", "1", "--dry-run").out)

    def test_a_new_client_keeps_a_path_open_at_an_older_node(self):
        self.deploy(auth="off")
        self.assertEqual([self.status("a.test", path) for path in ("/api", "/hooks")], [401, 200])

    def test_a_job_without_a_project_is_told_what_closes(self):
        self.shoal("run", "--name", "alone", "-v", "/var/run/docker.sock:/var/run/docker.sock:ro", "fake/talk")
        self.first.terminate()
        self.first.program = AGENT
        self.first.start()
        self.shows(self.first, ["status"], "shoal job apply", "shoal.docker-logs: all")


class Downgrade(GatewayTest):
    NAMES = ("n1",)

    def test_an_up_with_the_released_program_keeps_the_routes(self):
        released = releases.unpack("0.5.0", self.root)
        services = {"web": self.service({"host": "a.test"}, volumes=["/anonymous"])}
        self.up(services)
        services["web"]["labels"] = {"downgrade": "1"}
        self.up(services, program=released)
        self.first.terminate()
        self.first.program = released
        self.first.start()
        self.await_replicas()
        self.shows(self.first, ["route", "ls"], "a.test")
        self.everywhere(200, "a.test")


class Nodes(ProcessTest):
    def setUp(self):
        super().setUp()
        self.released = releases.unpack("0.5.0", self.root)

    def preinst(self, node, settings):
        """Runs the package's script with the node's program as the installed one, and these settings."""
        config, installed = Path(node.dir, "agent.yaml"), Path(node.dir, "bin/shoal")
        config.write_text(f"socket: {node.socket}\n{settings}\n")
        installed.parent.mkdir(exist_ok=True)
        installed.write_text(f'#!/bin/sh\n[ "$1" != agent ] || set -- "$@" --config {config}\n'
                             f'exec {node.program} "$@"\n')
        installed.chmod(0o700)
        script = PREINST.read_text().replace("/etc/shoal/agent.yaml", str(config))
        ran = subprocess.run(["sh", "-c", script, "preinst", "upgrade"], capture_output=True, text=True, check=False,
                             env={"PATH": f"{installed.parent}:{os.defpath}"})
        self.assertEqual(ran.returncode != 0, ran.stderr != "", ran)
        return " ".join(ran.stderr.split())

    def test_the_package_names_the_step_for_an_api_that_would_close(self):
        a, = self.joined(self.node("a", program=self.released))
        self.assertEqual(self.preinst(a, "face: ['consul=10.0.0.1', 'dns=10.0.0.1', 'eureka=0.0.0.0']"), "")
        a.cli("kv", "put", "a", "1")
        for face, step in (("consul=10.0.0.1", ",kv=config/"), ("nacos=[::]:8848,write", ",kv=nacos/"),
                           ("spring-config=10.0.0.1", ",token"), ("dns=192.0.2.1", "restrict-dns-forwarding: false")):
            self.assertIn(step, self.preinst(a, f"face: ['{face}']"))
        self.assertEqual(self.preinst(a, "face: ['consul=10.0.0.1,kv=*', 'nacos=10.0.0.1,token', 'dns=192.0.2.1']\n"
                                         "restrict-dns-forwarding: false"), "")

    def test_two_projects_keep_their_port_and_an_endless_token_is_reported(self):
        a = self.node("a", program=self.released).start("--init", "--secure")
        b = self.node("b").start()
        endless, port = self.token_of(a), f"{free_port()}:80"
        for name in ("shop/web", "blog/web"):
            self.apply(a, name=name, image="example/web", ports=[port])
        a.terminate()
        a.program = AGENT
        a.start()
        self.shows(a, ["status"], "never expires", "blog/web: shop/web publishes port")
        self.apply(a, name="blog/web", image="example/web", ports=[port], replicas=2)
        self.assertNotEqual(self.token_of(a), endless)
        self.assertEqual(b.cli("join", a.address, "--token-file", "-", stdin=endless.encode()).code, 0)
        self.assertEqual(a.cli("token", "rm", "default").code, 0)
        until(lambda: "never expires" not in a.cli("status").out, "the warning ends", a)


if __name__ == "__main__":
    main()
