"""Lifecycle hooks in real containers, which record what they do in one volume."""
import json
import os
import subprocess

from harness import main, until
from one_node import OneNode


def records(text):
    return ["sh", "-c", f"echo {text} >> /data/log"]


def shop(version):
    serves = "trap 'echo signal >> /data/log; exit 0' INT; while :; do sleep 0.1; done"
    web = {"image": "test/busybox:1", "user": "fish", "restart": "always", "command": ["sh", "-c", serves],
           "environment": {"V": version}, "volumes": ["data:/data"],
           "pre_start": [{"user": "root", "command": ["sh", "-c", "touch /data/log; chmod 666 /data/log"]},
                         {"command": records("migrate-$$V-$$(id -u)")}],
           "post_start": [{"user": "root", "working_dir": "/etc", "environment": {"W": "w"},
                           "command": records("started-$$V$$W-$$(id -u)-$$(pwd)")}],
           "pre_stop": [{"command": records("stopping-$$V")}, {"command": "sleep 100", "x-shoal": {"timeout": "1s"}}]}
    return json.dumps({"name": "shop", "services": {"web": web}, "volumes": {"data": {}}}).encode()


class Hooks(OneNode):
    def deploy(self, version):
        ran = self.agent.cli("up", "-y", "-d", "-", stdin=shop(version))
        self.assertEqual(ran.code, 0, ran)

    def has_recorded(self, lines):
        def recorded():
            return self.agent.cli("exec", "shop/web", "cat", "/data/log").out.split()
        until(lambda: recorded() == lines, f"the containers record {lines}", self.agent)
        until(lambda: self.healthy_on(self.agent, "shop%2Fweb") == ["a"], "the replica is healthy", self.agent)

    def test_hooks_run_in_order_at_a_release_and_at_a_shutdown(self):
        self.deploy("1")
        lines = ["migrate-1-1234", "started-1w-0-/etc"]
        self.has_recorded(lines)

        self.assertEqual(self.agent.terminate(), 0)
        self.agent.start()
        self.deploy("2")
        lines += ["migrate-2-1234", "stopping-1", "signal", "started-2w-0-/etc"]
        self.has_recorded(lines)
        self.shows(self.agent, ["events"], "pre_stop hook 2 failed: took longer than 1000 ms")

        self.assertEqual(self.agent.terminate(), 0)
        environment = {k: v for k, v in os.environ.items() if not k.startswith("SHOAL_")}
        subprocess.run(self.agent.command("--end-containers"), stdin=subprocess.DEVNULL, env=environment, check=True)
        self.agent.start()
        self.has_recorded(lines + ["stopping-2", "signal", "started-2w-0-/etc"])

    def test_run_reports_the_output_of_a_failed_hook(self):
        ran = self.agent.cli("run", "-d", "--name", "web", "--restart", "never", "--post-start", "echo cold; false",
                             "test/busybox:1")
        self.assertEqual(ran.code, 0, ran)
        until(lambda: self.job(self.agent, "web")["slots"][0]["state"] == "failed", "the replica fails", self.agent)
        self.assertEqual(self.job(self.agent, "web")["slots"][0]["detail"], "post_start hook 1 failed: cold")


if __name__ == "__main__":
    main()
