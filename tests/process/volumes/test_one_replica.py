"""One member of a StatefulSet is named, restarted, emptied and saved while the others run."""
import json
from pathlib import Path

from copy_fixtures import ready_standbys, volume, volume_root
from harness import main, until
from volume_case import VolumeTest

MANIFEST = {"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"name": "etcd"}, "spec": {
    "replicas": 3, "selector": {"matchLabels": {"app": "etcd"}},
    "template": {"metadata": {"labels": {"app": "etcd"}}, "spec": {"containers": [
        {"name": "etcd", "image": "fake/talk", "volumeMounts": [{"name": "data", "mountPath": "/data"}]}]}},
    "volumeClaimTemplates": [{"metadata": {"name": "data"}, "spec": {"accessModes": ["ReadWriteOnce"]}}]}}


def mount(name, **more):
    return {"type": "volume", "source": name, "target": "/" + name, **more}


class OneReplica(VolumeTest):
    def says(self, node, command, text, code=0, **options):
        ran = node.cli(*command.split(), **options)
        self.assertEqual(ran.code, code, ran)
        self.assertIn(text, " ".join((ran.out + ran.err).split()))

    def await_epochs(self, node, name, *wanted):
        until(lambda: tuple(one["epoch"] for one in self.job(node, name)["slots"] if one["state"] == "healthy")
              == wanted, f"{name} is healthy with the epochs {wanted}", node)

    def test_a_pod_is_named_restarted_and_emptied(self):
        a, = self.cluster("a")
        self.says(a, "up -d -y -p k -f -", "", stdin=json.dumps(MANIFEST).encode())
        self.await_epochs(a, "k/etcd", 1, 1, 1)
        files = [one / "file" for one in sorted(volume_root(a).glob("k_*/[0-9]"))]
        for file in files:
            file.write_text("rows")
        for name in ("etcd-1", "pod/etcd-1", "k/etcd-1", "k/etcd.1"):
            for command in ("ps", "explain"):
                self.assertEqual(self.shoal(a, command, name, "-o", "name").out, "k/etcd.1\n")
            self.assertEqual(self.shoal(a, "logs", name).out, self.shoal(a, "logs", "-p", "k", "pod/etcd-1").out)
            self.says(a, f"inspect {name}", "name k/etcd replicas 3/3")
            for command in ("stop", "rm -y"):
                self.says(a, f"{command} {name}", "that is one replica of k/etcd", 1)
        for command in ("restart etcd-3", "exec etcd-3 true", "cp pod/etcd-3:/data -"):
            self.says(a, command, "has 3 replicas", 1)
        for command in ("etcd-1 etcd-2", "--pull etcd-1", "--empty -y k/etcd", "--empty etcd-1"):
            self.says(a, "restart " + command, "", 2)

        self.says(a, "restart etcd-1", "no job 'other/etcd'", 1, env={"COMPOSE_PROJECT_NAME": "other"})
        self.says(a, "restart -d etcd-1", "k/etcd.1 is restarting", env={"COMPOSE_PROJECT_NAME": "k"})
        self.await_epochs(a, "k/etcd", 1, 2, 1)
        self.assertEqual(a.api("POST", "/v1/slots/k%2Fetcd.1/restart", {"epoch": 1})[0], 409)
        self.shoal(a, "node", "cordon", "a")
        self.says(a, "restart --empty -y pod/etcd-2", "k/etcd.2 healthy on a")
        self.assertEqual([one["epoch"] for one in self.job(a, "k/etcd")["slots"]], [1, 2, 2])
        self.assertEqual([file.exists() for file in files], [True, True, False])
        self.shoal(a, "volume", "use", "-y", "--node", "a", files[2].parts[-3] + ".2")
        self.assertEqual(files[2].read_text(), "rows")

    def test_what_could_not_start_again_or_is_not_its_own_is_refused(self):
        a, = self.cluster("a")
        self.apply(a, name="shop/web", image="x", replicas=2, mounts=[mount("common", shared=True)])
        self.apply(a, name="shop/db", image="x", mounts=[mount("own"), mount("common", shared=True)],
                   constraints=["node.labels.disk != slow"])
        self.apply(a, name="plain", image="x", replicas=2)
        self.apply(a, name="batch", image="x", batch={"retries": 1})
        until(lambda: self.shoal(a, "ps").out.count("healthy") == 6, "all run", a)
        self.says(a, "restart plain-1", "there is no such job", 1)
        self.says(a, "restart batch.0", "runs to completion", 6)
        self.says(a, "restart --empty -y web.1", "no volume of its own", 6)
        tokens = {name: self.shoal(a, "access", "add", name, "--role", "deploy", "--project", name).out.strip()
                  for name in ("shop", "blog")}
        for verb in ("restart", "empty"):
            headers = {"Authorization": "Bearer " + tokens["blog"]}
            self.assertEqual(a.api("POST", f"/v1/slots/shop%2Fdb.0/{verb}", {}, headers)[0], 403)
        self.says(a, "restart -d --empty -y db.0", "with empty own.0;", env={"SHOAL_API_TOKEN": tokens["shop"]})
        self.await_epochs(a, "shop/db", 2)
        self.await_epochs(a, "shop/web", 1, 1)
        self.shoal(a, "node", "label", "a", "disk=slow")
        self.shoal(a, "node", "cordon", "a")
        self.says(a, "restart db.0", "its node no longer suits the job", 6)
        self.says(a, "restart plain.1", "accepts new replicas", 6)

    def test_emptying_overwrites_no_standby_and_leaves_one_warning(self):
        holder, standby = self.with_standby("a", "b")
        self.shoal(standby, "restart", "-d", "--empty", "-y", "db.0")
        until(lambda: len(volume(holder)["kept"]) == 2 and ready_standbys(holder), "a new standby is ready", holder)
        for node in self.nodes:
            self.assertEqual([one.read_text() for one in volume_root(node).glob(".copies/**/file")], ["rows"])
        warning, = holder.api("GET", "/v1/status")[1]["warnings"]
        self.shoal(holder, *warning.split(": shoal ")[1].split(), "-y")
        self.assertEqual(holder.api("GET", "/v1/status")[1]["warnings"], [])
        self.assertEqual(ready_standbys(holder), [standby.name])

    def test_a_volume_is_saved_although_no_job_asks_for_it(self):
        a, = self.cluster("a")
        self.init(a, self.target)
        self.apply(a, name="blog/db", image="x", replicas=2, mounts=[mount("rows")], separate_volumes=True,
                   backup={"disabled": True})
        self.await_epochs(a, "blog/db", 1, 1)
        (self.path(a, "rows") / "file").write_text("saved")
        path = "/v1/backup/tasks/" + a.api("POST", "/v1/backup/now", {"volume": "rows"})[1]["id"]
        until(lambda: "result" in a.api("GET", path)[1], "the backup ends", a, deadline=300)
        task = a.api("GET", path)[1]
        self.assertEqual([one["volume"] for one in task["saved"]], ["rows.0", "rows.1"], task)
        self.assertEqual(list(Path(a.data).glob("**/local/*")), [])
        self.shoal(a, "restart", "-d", "--empty", "-y", "db.0")
        self.refused(a, ["restore", "-y", "blog"], "name one of the volumes of blog: rows.0, rows.1")
        self.backup(a, "restore", "-y", "rows.0")
        self.assertEqual((self.path(a, "rows") / "file").read_text(), "saved")


if __name__ == "__main__":
    main()
