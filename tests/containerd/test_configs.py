"""A config that does not fit into its job reaches a real container, and changed files are reloaded in it."""
import hashlib
import os

from harness import main, until
from one_node import OneNode

PROJECT = b"""
name: shop
services:
  web:
    image: test/busybox:1
    restart: always
    stop_grace_period: 300ms
    command: sleep 1000
    configs: [{source: dashboards, target: /etc/dashboards, uid: "1234", mode: 0440}]
configs: {dashboards: {file: ./dashboards}}
"""

RELOADING = b"""
name: shop
services:
  web:
    image: test/busybox:1
    restart: always
    stop_grace_period: 300ms
    command: [sh, -c, "trap 'cat /etc/site/a >> /run/loaded' HUP; : > /run/loaded; while :; do sleep 1 & wait; done"]
    volumes: ["./site:/etc/site:ro"]
    x-shoal: {on_change: {signal: SIGHUP, check: busybox grep ok /etc/site/a}}
    deploy: {update_config: {delay: 100ms, monitor: 100ms}}
"""


class Configs(OneNode):
    def up(self, config):
        """Returns the epoch of the replica, which has exactly that config."""
        for name, data in (("compose.yaml", PROJECT), ("dashboards", config)):
            with open(os.path.join(self.root, name), "wb") as file:
                file.write(data)
        ran = self.agent.cli("up", "-y", "-f", os.path.join(self.root, "compose.yaml"))
        self.assertEqual(ran.code, 0, ran)
        ran = self.agent.cli("exec", "shop/web", "sh", "-c",
                             "busybox sha256sum < /etc/dashboards; busybox stat -c %u:%a /etc/dashboards")
        self.assertEqual(ran.out.split(), [hashlib.sha256(config).hexdigest(), "-", "1234:440"], ran)
        return self.job(self.agent, "shop/web")["slots"][0]["epoch"]

    def test_one_mebibyte_arrives_and_only_a_change_replaces_the_container(self):
        config = hashlib.shake_128(b"dashboards").digest(1 << 20)
        first = self.up(config)
        self.assertEqual(self.up(config), first)
        self.assertNotEqual(self.up(config[::-1]), first)

    def test_a_stored_secret_is_read_into_memory_at_each_start(self):
        def put(value, *flags):
            ran = self.agent.cli("secret", "put", "db-password", *flags, stdin=value)
            self.assertEqual(ran.code, 0, ran)

        def inside(line):
            return self.agent.cli("exec", "db", "sh", "-c", line).out

        put(b"first")
        ran = self.agent.cli("run", "-d", "--name", "db", "--stop-timeout", "300ms", "--secret",
                             "db-password,uid=70,mode=0400", "test/busybox:1", "sleep", "1000")
        self.assertEqual(ran.code, 0, ran)
        until(lambda: inside("cat /run/secrets/db-password") == "first", "the container has it", self.agent)
        self.assertEqual(inside("busybox stat -c %u:%a /run/secrets/db-password").strip(), "70:400")
        self.assertEqual(inside("busybox grep /run/secrets/db-password /proc/mounts").split()[2], "tmpfs")
        put(b"second", "--constraint", "node.name")
        self.assertEqual(inside("cat /run/secrets/db-password"), "first")
        ran = self.agent.cli("restart", "db")
        self.assertEqual(ran.code, 0, ran)
        until(lambda: inside("cat /run/secrets/db-password") == "second", "the new one has the new value", self.agent)

    def test_a_changed_file_is_checked_and_signalled_in_the_same_container(self):
        os.mkdir(os.path.join(self.root, "site"))

        def up(content):
            for name, data in (("compose.yaml", RELOADING), ("site/a", content)):
                with open(os.path.join(self.root, name), "wb") as file:
                    file.write(data)
            return self.agent.cli("up", "-y", "-f", os.path.join(self.root, "compose.yaml"))

        def reads(path, text):
            until(lambda: self.agent.cli("exec", "shop/web", "cat", path).out == text, f"{path} is {text}", self.agent)

        for content in (b"ok, and longer than the next", b"ok 2"):
            ran = up(content)
            self.assertEqual(ran.code, 0, ran)
        self.assertIn("its containers are reloaded", ran.out + ran.err)
        reads("/run/loaded", "ok 2")
        ran = up(b"wrong")
        self.assertEqual(ran.code, 4, ran)
        reads("/etc/site/a", "ok 2")
        ran = up(b"ok 3")
        self.assertEqual(ran.code, 0, ran)
        reads("/run/loaded", "ok 2ok 3")


if __name__ == "__main__":
    main()
