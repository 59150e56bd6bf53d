"""What the tests of lost and replaced volumes share."""
from pathlib import Path

from backup_case import BackupTest
from copy_fixtures import copy_directories, ready_standbys
from harness import until

STANDBY = {"copies": 1, "every_ms": 5000, "after_ms": 5000}


class VolumeTest(BackupTest):
    def shoal(self, node, *words, code=0):
        ran = node.cli(*words)
        self.assertEqual(ran.code, code, ran)
        return ran

    def power_off(self, node):
        node.kill()
        Path(node.data, "state/fake-containers.json").unlink(missing_ok=True)

    def boot_without_disk(self, node):
        """Returns the place where the content of the disk is now."""
        self.power_off(node)
        away = Path(node.data, "volumes").rename(Path(node.dir, "disk"))
        Path(node.data, "volumes").mkdir()
        node.start()
        return away

    def waits(self, node, name, *texts):
        self.shows(node, ["explain", "db"], f"waits for volume {name}.0: its directory", "is missing", *texts)
        self.assertEqual(self.healthy_on(node, "db"), [])

    def with_standby(self, *names, **more):
        """Returns the holder of the volume, which has a file, and its standby."""
        self.cluster(*names)
        holder = self.run_job(self.nodes[0], "db", ["data"], standby=STANDBY, restart="always", **more)
        until(lambda: ready_standbys(holder), "the standby is ready", *self.nodes)
        (self.path(holder, "data") / "file").write_text("rows")
        self.shoal(holder, "volume", "sync", "data")
        return holder, next(one for one in self.nodes if [one.name] == ready_standbys(holder))

    def assert_standby_has_the_data(self, standby):
        copy, = copy_directories(standby)
        self.assertEqual((copy / "volumes/data.0/file").read_text(), "rows")
