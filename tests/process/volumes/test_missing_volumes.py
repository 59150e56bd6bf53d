"""A node boots without the disk of its volumes: replicas wait, and the standbys and backups keep the data."""
import shutil
from pathlib import Path

from copy_fixtures import copy_directories, ready_standbys, volume
from harness import main, until
from volume_case import VolumeTest


class MissingVolumes(VolumeTest):
    def test_the_replica_waits_until_the_disk_is_mounted(self):
        a, = self.cluster("a")
        self.run_job(a, "db", ["data", "log"], restart="never")
        (self.path(a, "data") / "file").write_text("rows")
        self.shoal(a, "stop", "db")
        disk = self.boot_without_disk(a)
        self.shoal(a, "start", "-d", "db")
        self.waits(a, "data", "shoal volume accept data.0")
        self.assertIn("waits for volume data.0", self.shoal(a, "events").out)
        self.assertEqual(list(Path(a.data).glob("volumes/*/data")), [])
        shutil.rmtree(Path(a.data, "volumes"))
        disk.rename(Path(a.data, "volumes"))
        until(lambda: self.healthy_on(a, "db"), "the replica runs", a)
        self.assertEqual((self.path(a, "data") / "file").read_text(), "rows")

    def test_removing_the_job_and_the_volume_starts_empty(self):
        a, = self.cluster("a")
        self.run_job(a, "db", ["data"], restart="always")
        self.boot_without_disk(a)
        self.waits(a, "data")
        self.shoal(a, "rm", "-y", "db")
        until(lambda: a.cli("volume", "rm", "-y", "data.0").code == 0, "the volume is removed", a)
        self.run_job(a, "db", ["data"], restart="always")

    def test_the_standby_keeps_the_data_and_can_take_over(self):
        holder, standby = self.with_standby("a", "b")
        disk = self.boot_without_disk(holder)
        remedy = f"volume use data.0 --node {standby.name} --copy {copy_directories(standby)[0].name} --force"
        self.waits(standby, "data", remedy)
        self.shoal(holder, "volume", "sync", "data", code=1)
        self.shoal(holder, "volume", "mv", "data", standby.name, code=1)
        self.assert_standby_has_the_data(standby)
        self.shoal(holder, *remedy.split(), "-y")
        self.assertEqual(self.healthy_on(standby, "db"), [standby.name])
        self.assertEqual((self.path(standby, "data") / "file").read_text(), "rows")
        until(lambda: ready_standbys(standby) == [holder.name], "the former holder is the standby", *self.nodes)
        until(lambda: volume(standby)["kept"] == [], "no copy without data is offered", *self.nodes)
        # The old data that returns with the disk is kept, and is not served.
        holder.kill()
        shutil.rmtree(Path(holder.data, "volumes"))
        disk.rename(Path(holder.data, "volumes"))
        holder.start()
        until(lambda: volume(standby).get("kept"), "the old data is a kept copy", *self.nodes)
        self.assertEqual(self.healthy_on(standby, "db"), [standby.name])

    def test_a_drain_of_the_standby_does_not_release_the_only_copy(self):
        holder, standby = self.with_standby("a", "b", "c")
        self.boot_without_disk(holder)
        self.waits(standby, "data")
        self.shoal(holder, "node", "drain", "-d", "-y", standby.name)
        self.shoal(holder, "volume", "sync", "data", code=1)
        self.assertEqual([one["node"] for one in volume(holder)["standbys"]], [standby.name])
        self.assert_standby_has_the_data(standby)

    def test_no_backup_is_made_and_the_last_one_can_be_restored(self):
        a, = self.cluster("a")
        self.backup(a, "init", str(self.target))
        self.run_job(a, "db", ["data", "cache"], {"exclude": ["cache"]}, restart="always")
        self.run_job(a, "live", ["files"], {"from": "running"}, restart="always")
        saved = {self.saved(a, name, "rows")["id"] for name in ("data", "files")}
        self.boot_without_disk(a)
        self.waits(a, "data", "shoal backup restore data.0")
        for name in ("data", "files"):
            self.backup(a, "now", name, code=1)
        self.assertEqual({one["id"] for one in self.backup(a, "ls", "-o", "json").json()}, saved)
        self.assertIn("cache.0 is excluded from backups", self.backup(a, "restore", "-y", "data.0").err)
        until(lambda: self.healthy_on(a, "db"), "the replica runs", a)
        self.assertEqual((self.path(a, "data") / "file").read_text(), "rows")

    def test_a_host_directory_is_not_replaced_by_an_empty_volume(self):
        a, = self.cluster("a")
        directory = Path(self.root, "photos")
        run = ["run", "-d", "--name", "db", "--restart", "always", "-v", f"{directory}:/data", "example/db"]
        self.shoal(a, *run)
        until(lambda: self.healthy_on(a, "db"), "the replica runs", a)
        self.boot_without_disk(a)
        until(lambda: len((directory / "starts").read_text().splitlines()) == 2, "it uses the directory again", a)


if __name__ == "__main__":
    main()
