"""Which backups count, which can be found, and what a restore says about its choice."""
import json
import os
import shutil
import subprocess
import time
import urllib.request
from pathlib import Path

from backup_case import PASSWORD
from harness import free_port, main, until
from sftp_server import SftpServer
from volume_case import VolumeTest


class BackupCatalog(VolumeTest):
    def counted(self, node):
        return self.row(node, "rows").get("backup", {}).get("id")

    def test_only_backups_in_the_present_target_count_even_if_their_node_is_down(self):
        ports = {name: free_port() for name in "ab"}
        nodes = self.joined(*(self.node(name, flags=["--face", f"prometheus=127.0.0.1:{port}"])
                              for name, port in ports.items()))
        self.init(nodes[0], self.target)
        holder = self.run_job(nodes[0], "db", ["rows"], {})
        other, = set(nodes) - {holder}
        first = self.saved(holder, "rows", "saved")["id"]
        until(lambda: self.counted(other) == first, "the backup is known", other)
        holder.kill()

        def has_metric():
            opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
            with opener.open(f"http://127.0.0.1:{ports[other.name]}/metrics") as response:
                return b"shoal_volume_backup_age_seconds{" in response.read()
        renamed = self.target.rename(Path(self.root, "renamed"))
        for target, counts in ((renamed, True), (self.target, False), (renamed, True)):
            self.init(other, target, "--replace")
            self.assertEqual((self.counted(other), has_metric()), (first if counts else None, counts), target)
            self.assertEqual("exist only once: rows.0" in other.cli("status").out, not counts)
        until(lambda: other.standings()[holder.name] == "agent-down", "the holder is missed", other)
        until(lambda: "instead: shoal backup restore rows.0" in str(self.job(other, "db")), "the job names it", other)
        self.assertRegex(other.cli("node", "forget", holder.name).err,
                         "rows.0 has no standby, so its data would be lost; its backup is .* old: shoal backup restore")
        shutil.rmtree(renamed)
        self.init(other, renamed, "--replace")
        self.assertIsNone(self.counted(other))

    def test_a_backup_that_the_new_target_lacks_is_made_and_tested(self):
        day = Path(self.root, "day")
        a, = self.joined(self.shifted_node("a", day))
        self.init(a, Path(self.root, "first"))
        self.run_job(a, "db", ["rows"], {"schedule": f"0 {(time.gmtime().tm_hour + 12) % 24} * * *"})
        a.kill()
        day.touch()
        a.start()
        until(lambda: self.counted(a), "the missed backup is made", a, deadline=120)
        first = self.counted(a)
        self.init(a, self.target, "--replace")
        until(lambda: self.counted(a) not in (None, first), "it is made again", a, deadline=120)
        self.assertEqual([one["short_id"] for one in json.loads(self.restic("rows", "snapshots", "--json"))],
                         [self.counted(a)])
        self.assertIn("tried_age_s", self.row(a, "rows")["backup"])

    def test_a_repository_on_sftp_without_its_config_keeps_its_backups(self):
        server = SftpServer(self)
        target = [server.url, "--password-file", "-", "--ssh-key", server.key, "--known-hosts", server.known_hosts]
        a = self.check_lost_config(server.directory, target)

        # This is what remains if the agent dies while it creates a repository.
        repository, = server.directory.glob("*/rows.0")
        shutil.rmtree(repository)
        subprocess.run(["restic", "-q", "--no-cache", "-r", repository, "init"], check=True,
                       env={**os.environ, "RESTIC_PASSWORD": PASSWORD + " (new)"}, stdout=subprocess.DEVNULL)
        for path in (repository, *repository.rglob("*")):
            os.chown(path, server.directory.stat().st_uid, -1)
        self.backup(a, "now")

    def test_the_backups_of_a_removed_volume_are_found(self):
        a, = self.cluster("a")
        self.init(a, self.target)
        self.run_job(a, "db", ["rows"], {})
        good = self.saved(a, "rows", "good")
        self.remove(a, "db", "rows")
        listed = self.backup(a, "ls", "-o", "json")
        self.assertEqual(listed.json(), [good])
        self.assertIn("volume rows.0 no longer exists; shoal backup restore rows.0", listed.err)

        # Old exports are pruned, but not the list of volumes.
        for tag in ("jobs=1", "volume=ancient.0"):
            self.restic("cluster", "backup", "--stdin", "--host=shoal", f"--tag=run=1,cluster={good['cluster']},{tag}")
        for day in range(7):  # Only days with exports count towards the age.
            self.restic("cluster", "backup", "--stdin", "--host=shoal",
                        f"--tag=run={day * 86400000 + 2},cluster={good['cluster']},jobs=1")
        self.run_job(a, "db", ["rows"], {})
        empty = self.saved(a, "rows", "")
        old = json.loads(self.restic("cluster", "snapshots", "--json", "--tag=run=1"))
        self.assertEqual([one["tags"][-1] for one in old], ["volume=ancient.0"])

        advice = f"earlier data (since {good['since']}) is from {good['time']}: shoal backup restore rows.0 --id "
        question = self.refused(a, ["restore", "rows"], f"backup {empty['id']} of rows.0, from {empty['time']}", code=2)
        self.assertIn(advice + good["id"], question)
        self.assertEqual(self.row(a, "rows")["kept"], [])
        for words in (["try", "rows"], ["restore", "rows", "--as", "copy"], ["restore", "rows", "-y"]):
            ran = self.backup(a, *words)
            self.assertIn(empty["id"], ran.out)
            self.assertIn(advice + good["id"], ran.err)
        self.assertNotIn("earlier data", self.backup(a, "restore", "rows.0", "--id", good["id"], "-y").err)
        self.assertEqual((self.path(a, "rows") / "file").read_text(), "good")

    def test_a_lost_holder_hides_no_backup_with_its_record_its_lock_or_a_later_one_of_replaced_data(self):
        holder, standby = self.with_standby("a", "b")
        self.init(holder, self.target)
        current = self.saved(holder, "data", "current")["id"]
        later = int(time.time() + 60) * 1000
        self.restic("data", "backup", "--stdin", "--host=shoal",
                    f"--tag=run={later},volume=data.0,since=2020-01-01T00:00:00.000Z")
        holder.kill()
        until(lambda: standby.cli("node", "forget", "-y", holder.name).code == 0, "the holder is forgotten", standby)
        until(lambda: self.healthy_on(standby, "db") == [standby.name], "the standby takes over", standby)
        self.assertEqual(self.row(standby, "data").get("backup", {}).get("id"), current)

        # This holds an exclusive lock while it waits for the new password.
        repository, = self.target.glob("*/data.0")
        with subprocess.Popen(["restic", "-q", "--no-cache", "-r", repository, "key", "passwd"], stdin=subprocess.PIPE,
                              env={**os.environ, "RESTIC_PASSWORD": PASSWORD}, stderr=subprocess.DEVNULL) as locker:
            try:
                until(lambda: list(repository.glob("locks/" + "?" * 64)), "the repository is locked")
                self.assertIn(current, self.backup(standby, "try", "data").out)
            finally:
                locker.kill()

    def test_a_new_cluster_names_the_old_one_and_what_it_does_not_restore(self):
        a, old = (self.cluster(name)[0] for name in ("a", "old"))
        for node in (old, a):
            self.init(node, self.target)
            for path in ("kv/", "secrets/"):
                node.api("PUT", f"/v1/{path}changed", {"value": "value of " + node.name})
                node.api("PUT", f"/v1/{path}same", {"value": "value"})
            self.apply(node, name="changed", image="example/" + node.name)
            self.run_job(node, "db", ["rows"], {})
        origin = self.saved(old, "rows", "old")
        advice = "shoal backup ls --cluster " + origin["cluster"]
        self.assertIn(advice, self.backup(a, "ls").err)
        self.refused(a, ["try", "rows"], advice)
        self.saved(a, "rows", "empty")
        self.remove(a, "db", "rows")
        self.assertEqual(self.backup(a, "ls", "--cluster", origin["cluster"], "-o", "json").json(), [origin])

        restore = ["restore", "--all", "--from", self.target, "--password-file", "-"]
        for _ in range(2):
            notes = self.backup(a, *restore).err
            self.assertEqual([line.split(" differs")[0] for line in notes.splitlines() if "differs" in line],
                             ["note: value changed", "note: secret changed", "note: job changed"])
            self.assertNotIn("value of", notes)
        self.assertIn("volume rows.0 exists, and is left as it is", notes)
        self.assertEqual((self.path(a, "rows") / "file").read_text(), "old", "this cluster's backup is not the source")
        self.assertEqual(a.api("GET", "/v1/kv/changed")[1]["value"], "value of a")


if __name__ == "__main__":
    main()
