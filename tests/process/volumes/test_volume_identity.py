"""No other directory is taken for a volume: real agents with replaced, cloned and rewound disks."""
import os
import shutil
import subprocess
from pathlib import Path

from copy_fixtures import copy_directories, ready_standbys, volume, volume_root
from harness import NSENTER, UNSHARE, main, until
from volume_case import VolumeTest


class VolumeIdentity(VolumeTest):
    def has_condition(self, node, condition):
        until(lambda: volume(node).get("condition") == condition, f"the volume is {condition}", *self.nodes)

    def await_stored_record(self, node, name="data"):
        until(lambda: list(Path(node.data).glob(f"volumes/*/{name}/.record-0")), "the record is stored", node)

    def boot_with_other_directory(self, node, is_copy):
        self.await_stored_record(node)
        self.power_off(node)
        place = self.path(node, "data")
        original = place.rename(Path(node.dir, "original"))
        shutil.copytree(original, place) if is_copy else place.mkdir()
        node.start()
        return original

    def test_an_empty_mount_point_waits_and_accepting_it_keeps_the_standby(self):
        holder, standby = self.with_standby("a", "b")
        since = volume(holder)["since"]
        self.boot_with_other_directory(holder, is_copy=False)
        self.waits(standby, "data")
        self.has_condition(standby, "lost")
        self.warns(standby, "mount its disk, or use the standby: shoal volume use data.0")
        self.shoal(standby, "volume", "mv", "data", standby.name, code=1)
        self.assertIn("start empty", self.shoal(standby, "volume", "accept", "data", code=2).err)
        self.shoal(standby, "volume", "accept", "data", "-y")
        until(lambda: self.healthy_on(standby, "db") and volume(standby)["kept"] and ready_standbys(standby),
              "it runs, with a new standby beside the kept one", *self.nodes)
        self.assertNotEqual(volume(standby)["since"], since)
        self.assertEqual(Path(volume(standby)["kept"][0]["path"], "file").read_text(), "rows")

    def test_a_directory_is_lost_while_its_disk_is_unmounted_whatever_lies_there(self):
        a, = self.joined(self.node("a", inside=[*UNSHARE, "--mount"]))
        disk, other, first, second, link = (Path(self.root, name) for name in ("disk", "other", "m 1", "m 2", "link"))
        for directory in (disk, other, first, second):
            (directory / "data").mkdir(parents=True)
            (directory / "data/marker").touch()

        def on_host(*words):
            subprocess.run([*NSENTER, "--mount", f"--target={a.process.pid}", *words], check=True)

        def starts_in(directory):
            file = directory / "data/starts"
            until(lambda: file.exists() and self.healthy_on(a, "db"), f"the replica runs in {directory}", a)
            self.shoal(a, "stop", "db")
            file.unlink()

        def point_link_at(directory):
            link.unlink(missing_ok=True)
            link.symlink_to(directory)

        def waits_without(mount_point):
            on_host("umount", mount_point)
            self.shoal(a, "start", "-d", "db")
            self.shows(a, ["explain", "db"], "is missing or empty; mount its disk")
            self.assertFalse((mount_point / "data/starts").exists())

        on_host("mount", "--bind", disk, first)
        point_link_at(first)
        self.shoal(a, "run", "-d", "--name", "db", "--restart", "always", "-v", f"{link}/data:/data", "example/db")
        starts_in(disk)
        waits_without(first)
        # The same directory is sound below another mount point, and then depends on that one.
        on_host("mount", "--bind", disk, second)
        point_link_at(second)
        starts_in(disk)
        # Another directory is only changed while the disk is mounted, so it needs no decision here.
        on_host("mount", "--bind", other, first)
        point_link_at(first)
        self.shoal(a, "start", "-d", "db")
        starts_in(other)
        waits_without(first)
        self.shoal(a, "volume", "accept", "-y", a.api("GET", "/v1/volumes")[1][0]["name"])
        starts_in(first)

    def boot_under_new_identity(self, node):
        """Returns the name of the earlier identity."""
        self.run_job(node, "db", ["data"], restart="always", on_volume_node_loss="recreate")
        (self.path(node, "data") / "file").write_text("rows")
        earlier = "a~" + volume(node)["node_id"][:4]
        self.await_stored_record(node)
        self.power_off(node)
        Path(node.data, "identity.key").unlink()
        node.start()
        return earlier

    def check_waits_until_forgotten(self, node, earlier):
        self.shows(node, ["ps"], "may be a clone", "shoal node forget " + earlier)
        self.shoal(node, "node", "forget", "-y", earlier)
        until(lambda: self.healthy_on(node, "db"), "the replica runs", node)
        self.assertEqual((self.path(node, "data") / "file").read_text(), "rows")

    def test_the_disk_of_a_lone_node_waits_for_its_earlier_identity(self):
        node, = self.joined(self.with_shared_key(self.node("a")))
        self.check_waits_until_forgotten(node, self.boot_under_new_identity(node))

    def test_it_does_so_with_a_member_list_too(self):
        node, = self.cluster("a")
        earlier = self.boot_under_new_identity(node)
        self.shows(node, ["ps"], "this node is not a member")
        self.shoal(node, "cluster", "recover", "-y")
        self.check_waits_until_forgotten(node, earlier)

    def test_a_copied_directory_runs_and_overwrites_no_standby_until_the_original_returns(self):
        holder, standby = self.with_standby("a", "b")
        original = self.boot_with_other_directory(holder, is_copy=True)
        self.has_condition(standby, "changed")
        (self.path(holder, "data") / "file").write_text("other")
        until(lambda: self.healthy_on(holder, "db"), "the replica runs", holder)
        self.assertIn("was replaced", self.shoal(holder, "volume", "sync", "data", code=1).err)
        self.assert_standby_has_the_data(standby)
        self.power_off(holder)
        place = self.path(holder, "data")
        shutil.rmtree(place)
        original.rename(place)
        self.has_condition(holder.start(), "sound")
        self.assertEqual(volume(holder)["kept"], [])

    def test_a_copied_directory_without_copies_or_backups_needs_no_decision(self):
        a, = self.cluster("a")
        self.run_job(a, "db", ["data"], restart="always")
        self.boot_with_other_directory(a, is_copy=True)
        self.shows(a, ["events"], "it continues with another directory")
        self.has_condition(a, "sound")

    def test_a_directory_that_is_replaced_under_its_replica_does_not_move(self):
        a, _ = self.cluster("a", "b")
        holder = self.run_job(a, "db", ["data"], restart="always")
        self.await_stored_record(holder)
        place = self.path(holder, "data")
        shutil.copytree(place.rename(Path(holder.dir, "original")), place)
        self.shoal(holder, "volume", "mv", "data", code=1)
        self.has_condition(holder, "changed")
        self.assertRegex(self.shoal(holder, "volume", "accept", "data", "-y").out, r"db\.0 .*healthy")
        self.assertEqual(len((place / "starts").read_text().splitlines()), 2)

    def test_an_empty_mount_point_is_not_backed_up_and_a_changed_directory_prunes_nothing(self):
        a, = self.cluster("a")
        self.init(a, self.target)
        self.run_job(a, "db", ["data"], {"keep_daily": 1, "keep_weekly": 0, "keep_monthly": 0}, restart="always")
        since = self.saved(a, "data", "rows")["since"]
        self.restic("data", "backup", "--stdin", "--host=shoal", "--time=2020-01-01 00:00:00",
                    f"--tag=run=1577836800000,since={since}")
        self.boot_with_other_directory(a, is_copy=False)
        self.refused(a, ["now", "data"], "is missing or empty")
        self.saved(a, "data", "restored by hand")
        self.has_condition(a, "changed")
        self.assertIn(b"2020-01-01", self.restic("data", "snapshots"))

    def test_a_standby_takes_over_from_a_lost_disk_in_a_cluster_of_two(self):
        holder, standby = self.with_standby("a", "b", on_volume_node_loss="standby")
        self.assertEqual(volume(holder)["group"]["takeover_after_ms"], 5000)
        self.boot_without_disk(holder)
        until(lambda: self.healthy_on(standby, "db") == [standby.name], "the standby takes over", *self.nodes)
        self.assertEqual((self.path(standby, "data") / "file").read_text(), "rows")

    def test_a_node_that_has_left_is_listed_only_while_it_is_the_holder(self):
        holder, standby = self.with_standby("a", "b")

        def rows():
            return [(one["node"], one["standing"]) for one in standby.api("GET", "/v1/volumes")[1]]

        self.shoal(holder, "leave", "--now", "-y", "--abandon-volumes")
        until(lambda: rows() == [(holder.name, "left")], "the holder has left", standby)
        (copy_directories(standby)[0] / "round").unlink()  # A sound copy of 0.3.0 has none.
        self.shoal(standby, "volume", "use", "data", "--node", standby.name, "-y")
        self.assertEqual(rows(), [(standby.name, "alive")])

    def test_a_copy_of_0_3_0_that_has_missed_rounds_needs_consent(self):
        holder, standby = self.with_standby("a", "b")
        self.shoal(holder, "leave", "--now", "-y", "--abandon-volumes")
        until(lambda: standby.standings()[holder.name] == "left", "the holder has left", standby)
        copy, = copy_directories(standby)
        (copy / "round").unlink()
        os.utime(copy, (1, 1))
        use = ("volume", "use", "data", "--node", standby.name, "-y")
        self.assertIn("older than its listed age", " ".join(self.shoal(standby, *use, code=6).err.split()))
        (copy / "accept").touch()
        self.shoal(standby, *use)

    def test_a_copy_that_0_3_0_has_updated_is_in_doubt_until_its_next_round(self):
        self.cluster("a", "b")
        holder = self.run_job(self.nodes[0], "db", ["data"], standby={"copies": 1, "every_ms": 3600_000})
        until(lambda: ready_standbys(holder), "the standby is ready", *self.nodes)
        standby, = set(self.nodes) - {holder}
        number = copy_directories(standby)[0] / "round"
        earlier = number.read_bytes()
        self.shoal(holder, "volume", "sync", "data")
        standby.kill()
        number.write_bytes(earlier)  # The rounds of 0.3.0 do not update this file.
        standby.start()
        self.warns(holder, "or its node was downgraded to 0.3.0; the next round repairs it")
        self.shoal(holder, "volume", "sync", "data")
        self.assertEqual(ready_standbys(holder), [standby.name])
        self.assertNotIn("listed age", self.shoal(holder, "status").out)

    def test_the_record_outlives_the_database(self):
        a, = self.cluster("a")
        self.run_job(a, "db", ["data"], restart="always")
        since = volume(a)["since"]
        self.await_stored_record(a)
        self.power_off(a)
        shutil.rmtree(Path(a.data, "state/db"))
        self.has_condition(a.start(), "sound")
        self.assertEqual(volume(a)["since"], since)

    def test_a_node_that_returns_to_an_earlier_state_is_reported(self):
        a, b = self.cluster("a", "b")
        self.run_job(a, "db", ["data"], restart="always", constraints=["node.name == a"])
        self.await_stored_record(a)
        self.power_off(a)
        database = Path(a.data, "state/db")
        snapshot = shutil.copytree(database, Path(a.dir, "snapshot"))
        a.start()
        self.run_job(b, "later", ["more"], restart="always", constraints=["node.name == a"])
        self.power_off(a)
        shutil.rmtree(database)
        snapshot.rename(database)
        a.start()
        self.warns(b, "volume data.0: a has returned to an earlier state")
        self.shoal(a, "volume", "accept", "data", "-y")
        self.has_condition(b, "sound")

    def test_a_stale_copy_can_become_current(self):
        a, b = self.cluster("a", "b")
        old = self.run_job(a, "db", ["data"], restart="always", on_volume_node_loss="recreate")
        new = b if old is a else a
        (self.path(old, "data") / "file").write_text("rows")
        until(lambda: volume(new).get("used") and self.job(new, "db"), "both know the volume", a, b)
        self.power_off(old)
        until(lambda: self.healthy_on(new, "db") == [new.name], "it is recreated", new)
        old.start()
        command = f"volume use data.0 --node {old.name} --stale --force"
        self.warns(old, command)
        until(lambda: old.api("GET", "/v1/status")[1]["settled"], "it has settled", old)
        self.shoal(old, *command.split(), "-y")
        self.assertEqual((self.path(old, "data") / "file").read_text(), "rows")
        until(lambda: [one["node"] for one in volume(old)["kept"]] == [new.name], "the other data is kept", a, b)

    def test_up_accepts_a_host_directory_that_was_deleted_after_down(self):
        a, = self.cluster("a")
        file = Path(self.root, "compose.yaml")
        file.write_text('name: shop\nservices: {db: {image: example/db, restart: always, volumes: ["./data:/d"]}}')
        self.shoal(a, "up", "-y", str(file))
        self.shoal(a, "down", "-y", str(file))
        shutil.rmtree(file.with_name("data"))
        self.assertIn("has become empty", self.shoal(a, "up", "-y", str(file)).err)

    def test_the_volumes_of_an_earlier_cluster_are_reported(self):
        a, = self.cluster("a")
        self.run_job(a, "db", ["data"], restart="always")
        earlier = volume_root(a)
        self.shoal(a, "rm", "-y", "db")
        self.shoal(a, "reset", "-y")
        self.shoal(a, "init")
        self.warns(a, f"an earlier cluster in {earlier}")


if __name__ == "__main__":
    main()
