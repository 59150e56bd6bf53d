"""A config that does not fit into its job reaches a real container."""
import hashlib
import os

from harness import main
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


if __name__ == "__main__":
    main()
