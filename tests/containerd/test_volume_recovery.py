"""Renamed and removed services with real containers: their data can be restored, and has one writer."""
import itertools
import os
from pathlib import Path

from containerd_process import Containerd
from harness import BRIEF_WATCH, ProcessTest, free_port, main, until

# The program ignores its stop signal, and so keeps writing during the grace period.
SHOP = """
name: shop
volumes: {data: }
services:
  NAME:
    image: test/keeping:1
    restart: always
    stop_grace_period: 2s
    deploy: {update_config: {monitor: 500ms, delay: 500ms}}
    command: sh -c 'while :; do echo NAME >>/data/lines; sleep 0.05; done'
"""
NAMED = '    volumes: ["data:/data"]\n'


class VolumeRecovery(ProcessTest):
    cli_environment = BRIEF_WATCH

    def setUp(self):
        super().setUp()
        containerd = Containerd()
        self.addCleanup(containerd.remove)
        containerd.start()
        self.address = f"127.0.0.1:{free_port()}"
        self.agent = self.node("a", flags=[*containerd.flags(), "--network", "host", "--http", self.address])
        self.agent.start()
        self.shoal("init")
        self.shoal("image", "load", os.environ["SHOAL_TEST_IMAGE"])

    def shoal(self, *words, code=0, **more):
        ran = self.agent.cli(*words, timeout=120, **more)
        self.assertEqual(ran.code, code, ran)
        return ran

    def up(self, name, more="", *flags, code=0):
        return self.shoal("up", "-y", "-", *flags, stdin=(SHOP + more).replace("NAME", name).encode(), code=code).err

    def has_writers(self, service, *names):
        def writers():
            lines = self.agent.cli("exec", f"shop/{service}", "cat", "/data/lines").out.split()
            return [name for name, _ in itertools.groupby(lines)]
        until(lambda: writers()[-1:] == [service], f"{service} writes", self.agent)
        self.assertEqual(writers(), list(names))

    def volumes(self, *flags):
        return self.shoal("volume", "ls", "-q", *flags).out.split()

    def test_the_anonymous_volume_of_a_renamed_service_is_restored_and_then_gets_a_name(self):
        self.up("w")
        self.has_writers("w", "w")
        old, = self.volumes()
        self.assertEqual(self.agent.api("GET", "/v1/volumes")[1][0]["target"], "/data")
        self.assertIn(f"deletes its anonymous volume {old} on a", self.up("db"))
        until(lambda: not self.agent.api("GET", "/v1/slots?ending=true")[1], "it has stopped", self.agent)
        self.assertIn(old, self.volumes(), "a rollback would need it")
        new, = set(self.volumes()) - {old}
        self.shoal("volume", "restore", old, "--as", new, "-y")
        self.has_writers("db", "w", "db")
        self.assertIn("is in use", self.shoal("volume", "restore", new, "--as", "other", code=6).err)
        self.assertIn(f"shoal volume restore {new} --as", self.up("db", NAMED))
        self.shows(self.agent, ["status"], f"volume {new}: its job no longer mounts this data")
        self.shoal("volume", "restore", new, "--as", "shop_data", "-y")
        self.has_writers("db", "w", "db")
        self.assertIn("takes the place of shop_data.0", self.shoal("rollback", "shop/db", "--dry-run").err)

    def test_only_a_purge_deletes_at_once(self):
        for flags in ([], ["-v", "--purge"]):
            self.up("w")
            self.has_writers("w", "w")
            name, = self.volumes()
            self.assertIn(f"volume {name} on a", self.shoal("down", "-y", "-p", "shop", *flags).err)
            if not flags:
                until(lambda: self.volumes("--deleted") == [name], "it is in the trash", self.agent)
                self.shoal("volume", "restore", name)
                self.assertEqual(len(list(Path(self.agent.data).glob("volumes/*/shop_w*/0/lines"))), 1)
                self.shoal("volume", "rm", "-y", "--purge", name)
            self.assertEqual(list(Path(self.agent.data).glob("volumes/*/.trash/*")), [])

    def token_of(self, project):
        token = self.shoal("access", "add", project, "--role", "deploy", "--project", project).out.strip()
        return {"SHOAL_ADDR": "http://" + self.address, "SHOAL_API_TOKEN": token}

    def test_what_a_token_deletes_returns_with_its_job_or_is_purged(self):
        shop, blog = self.token_of("shop"), self.token_of("blog")
        self.up("w", "", "-d")
        self.has_writers("w", "w")
        self.shoal("exec", "shop/w", "touch", "/data/first")
        name, = self.volumes()
        self.shoal("backup", "init", self.root + "/target")
        # The cluster state is saved with another volume, so the job has a backup and its volume has none.
        self.shoal("run", "--rm", "-v", "other:/other", "test/busybox:1", "true")
        self.shoal("backup", "now", "other")
        self.shoal("down", "-y", "-p", "shop", env=shop)
        until(lambda: self.volumes("--deleted") == [name], "it is in the trash", self.agent)
        for token, expected in ((shop, [name]), (blog, [])):
            self.assertEqual(self.shoal("volume", "ls", "-q", "--deleted", env=token).out.split(), expected)
        claim = ("run", "-d", "--name", "blog/w", "-v", name.removesuffix(".0") + ":/d", "test/busybox:1")
        self.assertIn("volume", self.shoal(*claim, env=blog, code=1).err)
        advice = " ".join(self.shoal("backup", "restore", "--job", "shop", code=1).err.split())
        self.assertIn(f"shoal volume restore {name}", advice)
        self.assertNotIn("--allow-empty", advice)
        self.shoal("volume", "restore", name)
        self.shoal("backup", "restore", "--job", "shop")
        self.has_writers("w", "w")
        self.shoal("exec", "shop/w", "cat", "/data/first")
        self.shoal("down", "-v", "-y", "-p", "shop", env=shop)
        until(lambda: self.volumes("--deleted") == [name], "it is in the trash again", self.agent)
        self.shoal("volume", "rm", "-y", "--purge", name)
        self.assertEqual(list(Path(self.agent.data).glob("volumes/**/first")), [])

    def test_a_renamed_service_starts_after_the_former_one_has_stopped(self):
        self.up("w", NAMED)
        self.up("db", NAMED)
        self.has_writers("db", "w", "db")
        sick = '    healthcheck: {test: ["CMD", "false"], interval: 1s, retries: 1}\n'
        self.up("bad", NAMED + sick, "--rollback", "--deadline", "15s", code=4)
        self.has_writers("db", "w", "db", "bad", "db")

    def test_a_rollback_brings_back_a_removed_service_with_its_anonymous_volume(self):
        self.up("w")
        self.shoal("exec", "shop/w", "touch", "/data/first")
        self.up("db")
        self.shoal("rollback", "-y", "shop")
        self.shoal("exec", "shop/w", "cat", "/data/first")


if __name__ == "__main__":
    main()
