"""Helm's hooks in rendered charts: `up` deploys those of an install or an upgrade, and names the others."""
import json

import releases
from harness import SHOAL, ProcessTest, main, until

POD = {"containers": [{"name": "app", "image": "example/web"}]}
ONCE = {"containers": [{"name": "app", "image": "fake/exit:0"}], "restartPolicy": "Never"}


def manifest(kind, name, hook=None, namespace=None, version="v1", **fields):
    metadata = {"name": name, "namespace": namespace, "annotations": {} if hook is None else {"helm.sh/hook": hook}}
    return {"apiVersion": version, "kind": kind, "metadata": metadata, **fields}


def job(name, hook, **more):
    return manifest("Job", name, hook, version="batch/v1", spec={"template": {"spec": ONCE}}, **more)


WEB = manifest("Pod", "web", spec=POD)


class HelmHooks(ProcessTest):
    def setUp(self):
        super().setUp()
        self.a = self.node("a")

    def shoal(self, words, *objects, code=0, program=SHOAL):
        text = "\n---\n".join(map(json.dumps, objects))
        ran = self.a.cli(*words.split(), "-f", "-", stdin=text.encode(), program=program)
        self.assertEqual(ran.code, code, ran)
        return ran

    def config(self, *objects, flags=""):
        ran = self.shoal("config -p shop -o json " + flags, *objects)
        return ran.json()["jobs"], ran.err

    def deployed(self):
        return [one["name"] for one in self.a.api("GET", "/v1/jobs")[1]]

    def test_only_the_hooks_of_an_install_or_an_upgrade_are_deployed(self):
        skipped = ["pre-delete", "post-delete", "pre-rollback", "post-rollback", "test", "test-success",
                   "test-failure", " Pre-Delete ,\tPOST-ROLLBACK,\n", "pre-delet", "pre-install-test"]
        kept = ["pre-install", "post-install", "pre-upgrade", "post-upgrade", "crd-install", "",
                "pre-delete, Post-Upgrade ", "pre-install,test"]
        jobs, errors = self.config(*(job(f"skipped-{i}", hook) for i, hook in enumerate(skipped)),
                                   *(job(f"kept-{i}", hook) for i, hook in enumerate(kept)))
        self.assertCountEqual(jobs, [f"kept-{i}" for i in range(len(kept))])
        for i in range(len(skipped)):
            self.assertIn(f"ignored: Job/skipped-{i}: it is a Helm hook for '", errors)
        self.assertIn("Job/skipped-7: it is a Helm hook for 'pre-delete, post-rollback'", errors)
        self.assertIn("no workload apart from Helm hooks",
                      " ".join(self.shoal("config -p shop", job("wipe", "pre-delete"), code=1).err.split()))

    def test_a_hook_that_is_left_out_is_not_refused_and_affects_no_other_object(self):
        settings = manifest("ConfigMap", "settings", data={"MODE": "serve"})
        web = manifest("Pod", "web", spec={"containers": [
            {"name": "app", "image": "example/web", "envFrom": [{"configMapRef": {"name": "settings"}}]}]})
        hooks = [manifest("ConfigMap", "settings", "pre-delete", data={"MODE": "wipe"}),
                 manifest("NetworkPolicy", "closed", "test", version="networking.k8s.io/v1", spec={}),
                 manifest("Widget", "custom", "post-delete", version="example.test/v1"),
                 manifest("RoleBinding", "admin", "pre-delete", version="rbac.authorization.k8s.io/v1",
                          subjects=[{"kind": "ServiceAccount", "name": "default"}]),
                 manifest("PersistentVolume", "disk", "test", spec={"csi": {"driver": "x"}}),
                 manifest("Pod", "probe", "test", spec={**POD, "hostPID": True, "unknown": 1}),
                 job("web", "pre-rollback")]
        jobs, errors = self.config(settings, web, *hooks)
        self.assertEqual(jobs, self.config(settings, web)[0])
        self.assertEqual(errors.count("it is a Helm hook for"), len(hooks), errors)

    def test_flags_that_name_the_fields_of_a_hook_still_work(self):
        objects = WEB, manifest("Pod", "probe", "test", spec={**POD, "hostPID": True})
        for flags in ("--allow-ignored Pod/probe.spec.hostPID", "--allow-ignored *.spec.hostPID",
                      "--strict --allow-ignored *.metadata.annotations --allow-ignored *.spec.hostPID"):
            self.assertEqual(list(self.config(*objects, flags=flags)[0]), ["web"])
        self.shoal("config -p shop --strict", *objects, code=1)
        self.shoal("config -p shop --allow-ignored Pod/web.spec.hostPID", *objects, code=2)

    def test_a_hook_names_the_project_only_if_no_workload_does(self):
        self.joined(self.a)
        hook = job("wipe", "pre-delete", namespace="system")
        self.shoal("up -y", hook, manifest("Pod", "web", namespace="shop", spec=POD))
        self.shoal("up -y", WEB, hook)
        self.assertEqual(self.deployed(), ["shop/web", "system/web"])
        self.shoal("down -y", WEB, hook)
        self.assertEqual(self.deployed(), ["shop/web"])

    def test_neither_up_nor_down_runs_a_hook(self):
        self.joined(self.a)
        chart = WEB, job("wipe", "pre-delete"), job("seed", "post-install")
        for words in ("up --dry-run -p shop", "up -y -p shop"):
            self.assertIn("ignored: Job/wipe: it is a Helm hook for 'pre-delete'", self.shoal(words, *chart).err)
        self.assertEqual(self.deployed(), ["shop/seed", "shop/web"])
        self.shoal("down -y -p shop", *chart)
        self.assertEqual(self.deployed(), [])
        self.assertNotIn("shop/wipe", json.dumps(self.a.api("GET", "/v1/events")[1]))

    def test_a_hook_that_an_earlier_release_deployed_is_removed_and_no_rollback_runs_it_again(self):
        self.joined(self.a)
        old = releases.unpack("0.3.0", self.root)
        hook = job("wipe", "pre-delete")
        for project in ("shop", "blog"):
            self.shoal(f"up -y -p {project}", WEB, hook, program=old)
        self.assertEqual(self.deployed(), ["blog/web", "blog/wipe", "shop/web", "shop/wipe"])
        self.shoal("down -y -p blog", WEB, hook)
        self.shoal("up -y -p shop", manifest("Pod", "web", spec={**POD, "hostname": "changed"}), hook)
        until(lambda: self.deployed() == ["shop/web"], "the hooks are removed", self.a)
        ran = self.a.cli("rollback", "-y", "shop")
        self.assertEqual((ran.code, self.deployed()), (0, ["shop/web"]), ran)


if __name__ == "__main__":
    main()
