"""Jobs, values and secrets are saved on schedule, and return from a chosen time."""
import shutil
from pathlib import Path

from harness import free_port, main, until
from projects.test_hooks import PASSES, shop
from volume_case import VolumeTest
from webhook_receiver import Receiver


class BackupState(VolumeTest):
    def states(self, node):
        return self.backup(node, "ls", "--state", "-o", "json").json()

    def test_a_restored_service_does_not_wait_for_its_hook(self):
        a, = self.cluster("a")
        self.init(a, self.target)
        self.run_job(a, "db", ["rows"], {})
        project = shop(1, pre_start=[PASSES])
        self.assertEqual(a.cli("up", "-y", "-", stdin=project).code, 0)
        self.saved(a, "rows", "early")
        self.assertNotIn("differs", self.backup(a, "restore", "--job", "shop", "-y").err)
        self.shoal(a, "down", "-y", "-p", "shop")
        self.assertIn("'shoal up' brings them back", self.backup(a, "restore", "--job", "shop", "-y").err)
        until(lambda: self.healthy_on(a, "shop%2Fweb"), "the service runs", a)
        self.assertEqual(a.cli("up", "-y", "-", stdin=project).code, 0)
        self.assertEqual(self.job(a, "shop%2Fweb%2Fpre-1")["slots"][0]["state"], "complete")

    def test_what_was_deleted_returns_to_this_cluster_or_a_new_one(self):
        address = f"127.0.0.1:{free_port()}"
        a, = self.joined(self.node("a", flags=["--http", address]))
        self.init(a, self.target)
        entries = ["/v1/kv/colour", "/v1/kv/size", "/v1/secrets/key", "/v1/secrets/other"]
        for path in entries:
            a.api("PUT", path, {"value": "saved"})
        self.run_job(a, "db", ["rows"], {}, secrets=[{"source": "key", "target": "/key"}])
        self.apply(a, name="shop/web", image="example/web", mounts=[
            {"type": "bind", "source": self.root + "/uploads", "target": "/uploads"},
            {"type": "bind", "source": self.root + "/config", "target": "/config", "read_only": True}])
        early = self.saved(a, "rows", "early")
        self.remove(a, "shop/web")
        self.saved(a, "rows", "late")
        last, first = self.states(a)
        self.assertEqual((first["jobs"], last["jobs"]), (2, 1))
        self.refused(a, ["restore", "rows", "--at", first["time"]], f"backup {early['id']} of rows.0", code=2)
        self.remove(a, "db", "rows")
        for path in entries:
            self.assertEqual(a.api("DELETE", path)[0], 200)

        self.refused(a, ["restore", "--job", "shop"], "has no job shop")
        self.refused(a, ["restore", "--all", "--at", "30d"], "the oldest is from " + first["time"])
        self.refused(a, ["restore", "--all", "--at", "soon"], "neither a duration nor a time", code=2)
        self.refused(a, ["restore", "rows", "--job", "db"], "--job", code=2)
        self.assertEqual(a.api("POST", "/v1/backup/restore-all", {})[0], 400)
        restored = self.backup(a, "restore", "--job", "db", "--value", "colour", "--id", first["id"], "-o", "json")
        self.assertEqual(restored.json()["restored"], ["value colour", "secret key", "job db"])
        until(lambda: self.healthy_on(a, "db"), "the job runs", a)
        self.assertEqual((self.path(a, "rows") / "file").read_text(), "early")
        a.api("PUT", "/v1/kv/colour", {"value": "present"})
        self.refused(a, ["restore", "--value", "colour", "--secret", "other"], "value colour differs")

        (self.path(a, "rows") / "file").write_text("present")
        self.remove(a, "db")
        everything = ["restore", "--all", "--at", first["time"]]
        self.refused(a, everything, "brings back value size, job db, job shop/web;", code=2)
        self.assertEqual((a.api("GET", "/v1/jobs")[1], a.api("GET", "/v1/kv/size")[0]), ([], 404))
        self.assertIn("restored job shop/web", self.backup(a, *everything, "-y").out)
        self.assertEqual((self.path(a, "rows") / "file").read_text(), "present")
        self.assertEqual([a.api("GET", path)[1]["value"] for path in entries[:2]], ["present", "saved"])

        self.remove(a, "db", "rows")
        token = a.cli("access", "add", "blog", "--role", "deploy", "--project", "blog").out.strip()
        ran = a.cli("run", "-d", "--name", "blog/db", "-v", "rows:/rows", "example/db",
                    env={"SHOAL_ADDR": "http://" + address, "SHOAL_API_TOKEN": token})
        self.assertEqual(ran.code, 0, ran)
        self.refused(a, ["restore", "--job", "db"], "job db was not restored: the name of volume rows.0 has another")

        new, = self.cluster("new")
        everything += ["--from", self.target, "--password-file", "-"]
        self.refused(new, everything, f"shop/web was not restored: it would start without the data of {self.root}"
                                      "/uploads, because")
        self.assertIsNone(self.job(new, "shop/web"))
        self.assertEqual((self.path(new, "rows") / "file").read_text(), "early")
        self.backup(new, *everything, "--allow-empty")
        self.assertIsNotNone(self.job(new, "shop/web"))

    def test_a_backup_during_a_release_has_the_version_that_serves(self):
        a, = self.cluster("a")
        self.init(a, self.target)
        self.apply(a, name="shop/web", image="example/good")
        until(lambda: self.healthy_on(a, "shop%2Fweb"), "the first version serves", a)
        self.apply(a, name="shop/web", image="example/unplaced", constraints=["node.name == nowhere"])
        self.backup(a, "now")
        self.remove(a, "shop/web")
        self.backup(a, "restore", "-y", "--job", "shop")
        self.assertIn("example/good", self.job(a, "shop/web")["image"])

    def test_a_job_that_could_not_run_is_not_reported_as_restored(self):
        a, = self.cluster("a")
        self.init(a, self.target)
        a.api("PUT", "/v1/secrets/key?project=shop", {"value": "saved"})
        self.apply(a, name="shop/web", image="example/web", secrets=[{"source": "key", "target": "/key"}])
        for name in ("db", "queue"):
            self.run_job(a, "shop/" + name, [name], restart="always")
        self.backup(a, "now")
        self.remove(a, "shop/web")
        self.remove(a, "shop/db")
        self.assertEqual(a.api("DELETE", "/v1/secrets/key")[0], 200)
        self.assertEqual(a.api("PUT", "/v1/secrets/key?project=blog", {"value": "other"})[0], 200)
        self.boot_without_disk(a)
        until(lambda: all(self.row(a, name).get("condition") == "lost" for name in ("db", "queue")), "both are lost", a)
        error = self.refused(a, ["restore", "--job", "shop"], "shop/db was not restored: volume db.0 is lost")
        self.assertIn("shop/web was not restored: its secret key now belongs to project blog", error)
        self.assertIn("shop/queue exists, but volume queue.0 is lost", error)
        self.assertEqual([one["name"] for one in a.api("GET", "/v1/jobs")[1]], ["shop/queue"])

    def test_a_cluster_without_volumes_is_saved_by_a_node_that_can(self):
        day = Path(self.root, "day")
        a, b = (self.shifted_node(name, day) for name in "ab")
        restic_of_a = Path(self.root, "restic")
        restic_of_a.symlink_to(shutil.which("restic"))
        a.inside.append("PATH=" + self.root)
        self.joined(a, b)
        self.init(a, self.target)
        self.backup(a, "now")
        self.apply(a, name="web", image="example/web")
        until(lambda: self.job(b, "web"), "both nodes have the job", b)
        pager = Receiver(self)
        self.assertEqual(a.api("PUT", "/v1/notify/pager", {"url": pager.url, "format": "alertmanager"})[0], 200)
        restic_of_a.unlink()
        day.touch()
        b.kill()  # A change of the members makes the other node read its clock.
        self.warns(a, "the backup of jobs, values and secrets failed on a: restic cannot be started")
        labels = {"alertname": "ShoalBackupFailed", "node": "a"}.items()
        until(lambda: any(labels <= one["body"][0]["labels"].items() for one in pager.requests), "it alerts", a,
              deadline=120)
        b.start()
        until(lambda: "backup" not in str(a.api("GET", "/v1/status")[1]["warnings"]), "b stands in", a, b, deadline=120)
        self.assertEqual([one["jobs"] for one in self.states(b)], [1, 0])


if __name__ == "__main__":
    main()
