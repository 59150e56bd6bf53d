"""Clustered applications keep serving, with their data. Run each class in a world of its own (scripts/lab)."""
import subprocess

from application import Application
from harness import main


class Etcd(Application):
    PROJECT = ARCHIVE = "etcd"
    IMAGE = "etcd:3.4"
    PORTS = {"etcd": 2379}

    def test_survives_an_upgrade_a_restart_and_power_cuts(self):
        subprocess.run(["./etcd-certificates.sh"], cwd=self.files, check=True)
        self.run_all_steps()


class Sentinel(Application):
    PROJECT = ARCHIVE = "sentinel"
    IMAGE = "redis:7"
    PORTS = {"redis": 6379, "sentinel": 26379}

    def test_survives_an_upgrade_a_restart_and_power_cuts(self):
        self.run_all_steps()


class RabbitMq(Application):
    PROJECT = ARCHIVE = "rabbitmq"
    IMAGE = "rabbitmq:3.10"
    PORTS = {"rabbit": 5672}

    def test_survives_an_upgrade_a_restart_and_power_cuts(self):
        self.run_all_steps()


class ZooKeeper(Application):
    PROJECT = ARCHIVE = "zookeeper"
    IMAGE = "zookeeper:3.8"
    PORTS = {"zoo": 2181}

    def test_survives_an_upgrade_a_restart_and_power_cuts(self):
        self.run_all_steps()


class RedisCluster(Application):
    PROJECT, ARCHIVE = "redis-cluster", "sentinel"
    IMAGE = "redis:7"
    PORTS = {"redis": 6379}

    def slots(self, service):
        """The ID of each master -> its ranges of slots, as this member knows them."""
        rows = map(str.split, self.inside(service, "redis-cli", "cluster", "nodes").splitlines())
        return {row[0]: row[8:] for row in rows}

    def test_keeps_its_slots_through_an_upgrade_and_a_restart(self):
        with self.step("start"):
            self.up(self.IMAGE)
            self.inside("redis1", "redis-cli", "--cluster", "create", *(f"{name}:6379" for name in self.services),
                        "--cluster-yes")
        before = self.slots("redis1")
        self.assertEqual([len(ranges) for ranges in before.values()], [1, 1, 1])
        for change in (self.upgrade, self.restart):
            change()
            for service in self.services:
                self.assertEqual(self.slots(service), before, service)


if __name__ == "__main__":
    main()
