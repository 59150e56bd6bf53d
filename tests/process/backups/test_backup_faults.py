"""A backup is what it seems, despite mounts, full disks, lost files, wrong clocks and tags of release 0.3.0."""
import os
import subprocess
from pathlib import Path

import releases
from backup_case import BackupTest
from harness import AGENT, NSENTER, UNSHARE, main, until


class BackupFaults(BackupTest):
    def in_namespace(self, node, *words):
        subprocess.run([*NSENTER, "--mount", f"--target={node.process.pid}", *words], check=True)

    def test_a_mount_or_a_small_disk_fails_the_backup_and_leaves_no_copy(self):
        a, = self.joined(self.node("a", inside=[*UNSHARE, "--mount"]))
        self.init(a, self.target)
        self.run_job(a, "web", ["files"], {"from": "running"})
        photos = self.path(a, "files") / "photos"
        photos.mkdir()
        self.in_namespace(a, "mount", "-t", "tmpfs", "none", photos)
        self.refused(a, ["now", "files"], "photos is a mount point")
        self.warns(a, "the volume contains a mount")
        self.assertEqual(list(self.target.glob("*/files.0")), [])

        disk, = Path(a.data).glob("volumes/**/backup")
        self.in_namespace(a, "mount", "-t", "tmpfs", "-o", "size=8m,nr_inodes=200", "none", disk)
        copies = Path(f"/proc/{a.process.pid}/root{disk}/local")
        self.run_job(a, "db", ["rows"], {})
        rows = self.path(a, "rows")
        (rows / "large").write_bytes(os.urandom(9 << 20))
        self.refused(a, ["now", "rows"], "but needs 9 MiB")
        self.assertFalse(copies.exists())

        # Hard links take no room, so the copy begins. It then runs out of inodes.
        for number in range(300):
            os.link(rows / "large", rows / str(number))
        os.truncate(rows / "large", 1 << 20)
        self.refused(a, ["now", "rows"], "No space left")
        until(lambda: not os.listdir(copies), "the incomplete copy is removed", a)

    def test_a_backup_that_nobody_has_asked_for_does_not_fill_the_disk(self):
        a, = self.joined(self.node("a", inside=[*UNSHARE, "--mount"]))
        self.init(a, self.target)
        self.run_job(a, "db", ["rows"])
        self.backup(a, "now")
        disk, = Path(a.data).glob("volumes/**/backup")
        self.in_namespace(a, "mount", "-t", "tmpfs", "-o", "size=100m", "none", disk)
        (self.path(a, "rows") / "large").write_bytes(bytes(91 << 20))
        self.refused(a, ["now"], "the local copy failed")
        self.warns(a, "rows.0")
        self.assertFalse(Path(f"/proc/{a.process.pid}/root{disk}/local").exists())

    def test_a_lost_pack_fails_the_next_backup(self):
        a, = self.cluster("a")
        self.init(a, self.target)
        self.run_job(a, "db", ["rows"], {})
        first = self.saved(a, "rows", os.urandom(100_000).hex())
        for name in (first["cluster"] + "/rows.0", "cluster"):
            pack = max((self.target / name).glob("data/*/*"), key=lambda one: one.stat().st_size)
            away = pack.rename(Path(self.root, "pack"))
            self.refused(a, ["now"], f"move {self.target / name} away")
            self.warns(a, "data in the target is damaged")
            if name != "cluster":
                self.assertEqual(self.row(a, "rows")["backup"]["id"], first["id"])
            away.rename(pack)

    def test_a_backup_from_the_future_does_not_stay_the_newest(self):
        day = Path(self.root, "day")
        a, = self.joined(self.shifted_node("a", day))
        self.init(a, self.target)
        self.run_job(a, "db", ["rows"], {})
        day.touch()
        wrong = self.saved(a, "rows", "old")["id"]
        self.apply(a, name="web", image="example/web")
        away = self.target.rename(Path(self.root, "away"))
        self.refused(a, ["now"], "is it mounted?")
        self.warns(a, "is it mounted?")
        a.kill()
        away.rename(self.target)
        (self.path(a, "rows") / "file").write_text("new")
        day.unlink()
        a.start()
        until(lambda: self.row(a, "rows").get("backup", {}).get("id", wrong) != wrong,
              "a failure from the future is retried", a, deadline=240)
        listed = self.backup(a, "ls", "rows")
        self.assertRegex(listed.out.splitlines()[-1], wrong + " .* unknown ")
        self.assertIn(wrong + " is dated in the future", listed.err)
        self.backup(a, "restore", "rows", "--as", "copy")
        self.assertEqual((self.path(a, "copy") / "file").read_text(), "new")
        self.assertEqual(self.backup(a, "ls", "--state", "-o", "json").json()[0]["jobs"], 2)

    def test_a_backup_that_the_release_made_of_a_found_volume_is_not_passed_over(self):
        a, = self.joined(self.node("a", program=releases.unpack("0.3.0", self.root)))
        self.init(a, self.target)
        self.run_job(a, "db", ["rows"], {})
        before = self.saved(a, "rows", "before")
        a.kill()
        Path(a.data, "state/db").rename(Path(self.root, "lost"))
        a.start()
        self.init(a, self.target)
        self.run_job(a, "db", ["rows"], {})
        after = self.saved(a, "rows", "after")
        self.assertEqual(after["since"], "")
        a.kill()
        a.program = AGENT
        a.start()
        tried = self.backup(a, "try", "rows")
        self.assertIn(after["id"], tried.out)
        self.assertIn("--id " + before["id"], tried.err)
        new, = self.cluster("new")
        self.backup(new, "restore", "--all", "--from", self.target, "--password-file", "-")
        self.assertEqual((self.path(new, "rows") / "file").read_text(), "after")


if __name__ == "__main__":
    main()
