"""Backups with the real restic, to a directory and to OpenSSH, on agents with the fake runtime."""
import json
import os
import shutil
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from backup_case import PASSWORD, BackupTest
from harness import main, until
from sftp_server import SftpServer


class Backups(BackupTest):
    def test_a_group_is_restored_on_another_node_and_damage_changes_nothing(self):
        nodes = self.cluster("a", "b")
        holder = self.run_job(nodes[0], "db", ["rows", "wal", "cache"], {"exclude": ["cache"]})
        other, = set(nodes) - {holder}
        self.warns(other, "there is no backup target")
        self.assertRegex(self.backup(other, "init", self.target).out, "^password: [0-9a-f]{32}\n")
        self.refused(other, ["init", self.target], "--replace", code=6)
        self.assertEqual(self.backup(other, "init", self.target, "--replace", code=2).out, "")
        self.refused(other, ["init", self.target, "--replace", "--password-file", "-"], "does not open the target")
        owner = os.geteuid() or 70
        content = os.urandom(100_000)
        for name in ("rows", "wal", "cache"):
            (self.path(holder, name) / "file").write_bytes(content)
            os.chown(self.path(holder, name), owner, -1)
            self.path(holder, name).chmod(0o1710)
        os.setxattr(self.path(holder, "rows"), "user.mark", b"1")
        saved = self.backup(other, "now", "-o", "json").json()["backups"]
        self.assertEqual([one["volume"] for one in saved], ["rows.0", "wal.0"])
        until(lambda: "tried_age_s" in self.row(other, "wal").get("backup", {}), "the first backup is tested", other)
        (self.path(holder, "rows") / "file").write_text("later")

        self.refused(holder, ["restore", "wal"], "-y", code=2)
        self.backup(holder, "restore", "wal", "-y", "--id", saved[1]["id"], "--node", other.name)
        for name in ("rows", "wal", "cache"):
            root = self.path(other, name)
            self.assertEqual((root.stat().st_uid, root.stat().st_mode & 0o7777), (owner, 0o1710))
            self.assertEqual([one.read_bytes() for one in root.glob("file")], [] if name == "cache" else [content])
        self.assertEqual(os.getxattr(self.path(other, "rows"), "user.mark"), b"1")
        self.assertEqual(self.healthy_on(other, "db"), [other.name])
        until(lambda: [one.read_bytes() for one in Path(holder.data).glob("**/rows.0/file")] == [b"later"],
              "the old data is kept, and the local copy is removed", holder)

        for words in (["rm", "db"], *(["volume", "rm", name] for name in ("rows", "wal", "cache"))):
            until(lambda: other.cli(*words, "-y").code == 0, " ".join(words), *nodes)
        self.assertIn("cache.0 is excluded from backups", self.backup(other, "restore", "rows", "-y").err)
        self.assertIs(self.run_job(other, "db", ["rows", "wal", "cache"], {"exclude": ["cache"]}), other)

        (self.path(other, "rows") / "file").write_text("newest")
        pack = max(self.target.glob("*/wal.0/data/*/*"), key=lambda one: one.stat().st_size)
        pack.chmod(0o600)
        pack.write_bytes(os.urandom(pack.stat().st_size))
        error = self.refused(holder, ["restore", "rows", "-y"], "restic restore")
        self.assertIn("try an older backup with --id", error)
        self.assertIn(f"move {pack.parents[2]} away, and run 'shoal backup now'", error)
        self.assertEqual((self.path(other, "rows") / "file").read_text(), "newest")
        self.assertEqual(list(Path(other.data).glob("**/rows.0")), [])
        self.refused(holder, ["try", "rows"], "wal.0: the test restore failed")
        self.warns(holder, "volume wal.0: its backup failed: the test restore failed")
        self.refused(holder, ["restore", "rows", "--as", "wal"], "exists already", code=6)
        self.backup(holder, "restore", "rows", "--as", "old")
        self.assertEqual((self.path(other, "old") / "file").read_bytes(), content)
        pack.parents[2].rename(Path(self.root, "damaged"))
        self.backup(holder, "now")
        self.backup(holder, "try", "rows")

    def test_the_schedule_retries_and_retention_spares_other_lineages(self):
        a, = self.cluster("a")
        self.backup(a, "init", self.target, "--password-file", "-")
        away = self.target.rename(self.target.with_name("away"))
        options = {"from": "running", "keep_daily": 2, "keep_weekly": 0, "keep_monthly": 0}
        self.run_job(a, "db", ["rows"], {**options, "schedule": "@every 10s"})
        self.warns(a, "is it mounted?")
        self.assertFalse(self.target.exists())
        self.assertNotIn(str(self.target), str(self.row(a, "rows")))
        a.kill()
        away.rename(self.target)
        a.start()
        until(lambda: list(self.target.glob("*/rows.0")), "it is tried again", a)
        self.run_job(a, "db", ["rows"], options)
        until(lambda: self.row(a, "rows")["backup"]["id"], "the backup is made", a)
        first = self.backup(a, "ls", "-o", "json").json()[-1]
        a.kill()
        a.start()
        until(lambda: self.row(a, "rows").get("backup", {}).get("id"), "the record survives a restart", a)
        for day, since in ((1, "another"), (2, first["since"]), (3, first["since"]), (4, first["since"])):
            self.restic("rows", "backup", "--stdin", "--host=shoal", f"--time=2020-01-0{day} 12:00:00",
                        f"--tag=run={day},since={since}")
        (self.path(a, "rows") / "mistake").touch()
        self.backup(a, "now", "rows")
        days = {one["time"][:10] for one in json.loads(self.restic("rows", "snapshots", "--json"))}
        self.assertEqual((min(days), len(days)), ("2020-01-01", 3), days)
        self.assertEqual(list(Path(a.data).glob("**/rows.0")), [], "it reads the volume itself")
        self.backup(a, "restore", "rows", "-y", "--id", first["id"])
        self.assertEqual(os.listdir(self.path(a, "rows")), ["starts"])

    def test_a_restore_fails_if_the_target_of_a_link_is_in_doubt(self):
        a, = self.cluster("a")
        self.init(a, self.target)
        self.run_job(a, "db", ["rows"], {"from": "running"})
        for number in range(200):  # Their tags need more than 1 MiB. U+FFFD is in doubt with every restic.
            (self.path(a, "rows") / str(number)).symlink_to("\ufffd" * 1000)
        self.saved(a, "rows", "saved")
        self.refused(a, ["restore", "rows", "--as", "old"], "is restored, but symbolic links may have a wrong target")
        self.assertEqual((self.path(a, "old") / "file").read_text(), "saved")

    def test_a_new_cluster_notices_the_edits_of_a_restored_host_directory(self):
        old, new = (self.cluster(name)[0] for name in ("old", "new"))
        config = Path(self.root, "config")
        config.mkdir()
        (config / "file").write_text("saved")
        model = {"services": {"db": {"image": "example/db", "volumes": [f"{config}:/config"]}}}

        def up(node):
            return node.cli("up", "-y", "-p", "shop", "-", stdin=json.dumps(model).encode())
        self.init(old, self.target)
        self.assertEqual(up(old).code, 0)
        volume = old.api("GET", "/v1/volumes")[1][0]["volume"]
        self.backup(old, "now", volume)
        self.backup(new, "restore", "--all", "--from", self.target, "--password-file", "-")
        self.assertEqual(up(new).code, 0)
        (config / "added").write_text("edited")
        self.backup(new, "restore", volume, "-y")  # It must not dismiss the edit.
        self.assertEqual(up(new).code, 6)
        self.assertEqual(new.cli("volume", "edits", volume, "--apply").code, 0)
        self.assertEqual((self.path(new, volume) / "added").read_text(), "edited")

    def test_a_missed_backup_of_a_host_directory_is_made_and_restored(self):
        day, photos = Path(self.root, "day"), Path(self.root, "photos")
        a, = self.joined(self.shifted_node("a", day))
        ready = Path(self.root, "ready")
        ready.touch()
        self.refused(a, ["init", ready], "the target is not a directory")
        self.refused(a, ["init", ready / "backups"], f"{ready} is not a directory")
        self.refused(a, ["init", self.target / "backups"], "target does not exist; mount its disk")
        self.backup(a, "init", self.target, "--password-file", "-")
        model = {"x-shoal": {"backup": {"schedule": f"0 {(time.gmtime().tm_hour + 12) % 24} * * *"}},
                 "services": {"db": {"image": f"fake/checked:{ready}", "volumes": [f"{photos}:/photos"]}}}
        ran = a.cli("up", "-y", "-p", "shop", "-", stdin=json.dumps(model).encode())
        self.assertEqual(ran.code, 0, ran)
        volume = a.api("GET", "/v1/volumes")[1][0]["volume"]
        for verb in ("ls", "now"):
            self.refused(a, [verb, "typo"], "there is no volume 'typo'")
        self.assertNotIn("backup", self.row(a, volume))
        a.kill()
        (photos / "file").write_text("saved")
        links = {"latin": "caf\udce9", "other\udce9": "caf\udce8", "replacement": "caf\ufffd"}
        (photos / "links").mkdir()
        for name, target in {**links, **{f"links/{i}": "\udce9" * 1200 for i in range(60)}}.items():
            (photos / name).symlink_to(target)
        day.touch()
        a.start()
        until(lambda: self.row(a, volume).get("backup", {}).get("id"), "the missed backup is made", a)

        (photos / "file").write_text("later")
        self.refused(a, ["restore", volume], f"stop using the host directory {photos}", code=2)
        ready.unlink()
        with ThreadPoolExecutor() as pool:
            restore = pool.submit(self.backup, a, "restore", volume, "-y")
            until(lambda: self.row(a, volume).get("kept") and self.row(a, volume)["state"] == "current",
                  "the backup is installed", a)
            self.backup(a, "ls", volume)
            has_waited = not restore.done()
            ready.touch()
        self.assertIn(f"the host directory {photos} on a is unchanged", restore.result().err)
        self.assertEqual({name: os.readlink(self.path(a, volume) / name) for name in links}, links)
        self.assertEqual(self.path(a, volume).stat().st_mtime_ns, photos.stat().st_mtime_ns)
        self.assertEqual({os.readlink(one) for one in (self.path(a, volume) / "links").iterdir()}, {"\udce9" * 1200})
        self.assertTrue(has_waited, "the command waits for the replica")
        self.assertEqual(self.healthy_on(a, "shop/db"), ["a"])
        self.assertEqual([(one / "file").read_text() for one in (self.path(a, volume), photos)], ["saved", "later"])
        (photos / "file").write_text("edited")
        self.assertIn(f"changed {photos}/file", a.cli("volume", "edits", volume).out)

        repository, = self.target.glob(f"*/{volume}.0")
        (repository / "config").unlink()
        for verb in ("ls", "now"):
            self.refused(a, [verb, volume], "the repository is damaged")
        self.assertEqual(len(os.listdir(repository / "keys")), 1)
        self.assertIn("shoal backup now", self.backup(a, "init", self.target, "--replace", "--password-file", "-").out)

    def test_a_cluster_is_restored_from_sftp_onto_new_nodes(self):
        server = SftpServer(self)
        keys = ["--password-file", "-", "--ssh-key", server.key, "--known-hosts", server.known_hosts]
        old, = self.joined(self.node("old", flags=["--label", "disk=ssd"]))
        self.backup(old, "init", server.url, *keys)
        old.api("PUT", "/v1/kv/colour", {"value": "green"})
        old.api("PUT", "/v1/kv/Colour", {"value": "red"})
        old.api("PUT", "/v1/secrets/key", {"value": "the-secret-value"})
        self.run_job(old, "db", ["rows", "cache"], {"exclude": ["cache"]}, constraints=["node.labels.disk == ssd"],
                     files=[{"target": "/large", "content": "x" * 100_000}])
        self.run_job(old, "unsaved", ["uploads"])
        self.apply(old, name="once", image="fake/exit:0", restart="never")
        until(lambda: "exit_code" in self.job(old, "once")["slots"][0], "it has run", old)
        (self.path(old, "rows") / "file").write_text("saved")
        origin = self.backup(old, "now", "rows", "-o", "json").json()["backups"]

        a, b = self.cluster("a", "b")
        restore = ["restore", "--all", "--from", server.url, *keys]
        self.refused(a, restore, "password", password="another password")
        self.refused(a, [*restore, "--cluster", "0" * 32], origin[0]["cluster"], code=6)
        self.refused(a, restore, "node.labels.disk")
        self.assertEqual([(one["name"], one["replicas"]) for one in a.api("GET", "/v1/jobs")[1]], [("once", 0)])
        self.assertEqual(a.cli("node", "label", "b", "disk=ssd").code, 0)
        self.refused(a, restore, "without the data of uploads.0")
        self.assertIsNone(self.job(a, "unsaved"))
        ran = self.backup(a, *restore, "--allow-empty")
        self.assertNotIn("differs", ran.err)
        self.assertIn("the restore has finished; shoal ls shows which jobs are running", ran.out)
        until(lambda: self.healthy_on(a, "db") == ["b"] and self.healthy_on(a, "unsaved"), "the jobs run", a, b)
        self.assertEqual((self.path(b, "rows") / "file").read_text(), "saved")
        self.assertEqual(b.api("GET", "/v1/kv/colour")[1]["value"], "green")
        self.assertEqual([one["name"] for one in b.api("GET", "/v1/secrets")[1]], ["key"])

        own = self.backup(a, "now", "rows", "-o", "json").json()["backups"]
        self.assertEqual(self.backup(a, "ls", "-o", "json").json(), own + origin)
        self.assertEqual(self.backup(old, "ls", "-o", "json").json(), origin)
        for node in self.nodes:
            node.kill()
        for file in filter(Path.is_file, Path(self.root).rglob("*")):
            for secret in (PASSWORD, "the-secret-value", server.key.read_text().split("\n")[3]):
                self.assertFalse(secret.encode() in file.read_bytes(), file)

    def test_a_wrong_host_key_is_named_although_restic_loses_the_message(self):
        server = SftpServer(self)
        quiet_ssh = Path(self.root, "ssh")
        quiet_ssh.write_text(f'#!/bin/sh\nexec {shutil.which("ssh")} "$@" 2>/dev/null\n', encoding="ascii")
        quiet_ssh.chmod(0o755)
        a = self.node("a").start(env={"PATH": f"{self.root}:{os.environ['PATH']}"})
        self.assertEqual(a.cli("init").code, 0)
        self.refused(a, ["init", server.url, "--password-file", "-", "--ssh-key", server.key,
                         "--known-hosts", server.wrong_known_hosts], "host key")

    def test_a_restic_that_keeps_retrying_its_first_request_is_stopped(self):
        restic = Path(self.root, "restic")  # It prints what restic 0.18 does.
        restic.write_text('#!/bin/sh\nfor why in $(seq 30) "wrong signature"; do\n'
                          'echo "Stat(<config/>) returned error, retrying after 1s: Stat: $why"\n'
                          'done >"$0.log"\ncat "$0.log" >&2\nexec sleep 900\n', encoding="ascii")
        restic.chmod(0o755)
        a = self.node("a").start(env={"PATH": f"{self.root}:{os.environ['PATH']}"})
        self.assertEqual(a.cli("init").code, 0)
        self.refused(a, ["init", self.target, "--password-file", "-", "--timeout", "60s"], "wrong signature")

    def test_restic_ends_with_the_agent(self):
        a, = self.cluster("a")
        (self.target / "cluster/keys").mkdir(parents=True)
        (self.target / "cluster/config").write_text("x")
        os.mkfifo(self.target / "cluster/keys" / ("0" * 64))  # restic waits for a writer

        def children():
            listed = subprocess.run(["pgrep", "-x", "-P", str(a.process.pid), "restic"], capture_output=True, text=True)
            return [Path("/proc", pid, "cmdline") for pid in listed.stdout.split()]
        for end in (a.terminate, a.kill):
            self.refused(a, ["init", self.target, "--password-file", "-", "--timeout", "2s"], "continues", code=5)
            until(children, "restic runs", a)
            child, = children()
            self.assertNotIn(PASSWORD, child.read_text())
            self.assertEqual(child.with_name("oom_score_adj").read_text(), "500\n")
            self.assertFalse(end())
            until(lambda: not child.exists() or not child.read_text(), "restic has ended", a)
            a.start()

    def test_wrong_requests_are_refused(self):
        a = self.node("a").start(env={"PATH": self.root})  # It has no restic, so nothing is contacted.
        self.assertEqual(a.cli("init").code, 0)
        self.refused(a, ["init", self.target], "install the package restic")
        self.refused(a, ["init", self.target], "ignore the password above")
        self.refused(a, ["now"], "shoal backup init")
        self.refused(a, ["init", "relative"], "expected /PATH")
        self.refused(a, ["init", "sftp:-v:path"], "expected /PATH")
        self.refused(a, ["init", "sftp:me@127.0.0.1:path"], "--known-hosts")
        self.refused(a, ["init", self.target, "--env-file", "-"], "only for S3", password="A=b")
        self.refused(a, ["init", self.target, "--password-file", "-"], "8 characters", password="")
        self.refused(a, ["init", self.target, "--password-file", "-"], "one line", password="first line\nsecond line")
        self.refused(a, ["try", "../rows"], "NAME.INDEX")
        self.refused(a, ["restore", "--all"], "--all needs --at or --id", code=2)
        self.refused(a, ["restore", "rows", "--from", self.target], "--all", code=2)
        self.assertEqual(a.api("GET", "/v1/backup"), (200, {"configured": False, "by_default": False}))


if __name__ == "__main__":
    main()
