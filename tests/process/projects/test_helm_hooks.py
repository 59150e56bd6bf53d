"""Helm's hooks in rendered charts: which of them `up` runs, and in which order. Also the charts' Secrets."""
import json
import re

import releases
from harness import SHOAL, ProcessTest, main, until

POD = {"containers": [{"name": "app", "image": "example/web"}]}
ONCE = {"containers": [{"name": "app", "image": "fake/exit:0"}], "restartPolicy": "Never"}


def manifest(kind, name, hook=None, namespace=None, version="v1", **fields):
    metadata = {"name": name, "namespace": namespace, "annotations": {} if hook is None else {"helm.sh/hook": hook}}
    return {"apiVersion": version, "kind": kind, "metadata": metadata, **fields}


def job(name, hook, **more):
    return manifest("Job", name, hook, version="batch/v1", spec={"template": {"spec": ONCE}}, **more)


def task(name, hook, weight=0, image="fake/exit:0"):
    pod = {**ONCE, "containers": [{"name": "app", "image": image}]}
    out = manifest("Job", name, hook, version="batch/v1", spec={"backoffLimit": 0, "template": {"spec": pod}})
    out["metadata"]["annotations"]["helm.sh/hook-weight"] = str(weight)
    return out


NEW_WEB = manifest("Pod", "web", spec={**POD, "hostname": "changed"})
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

    def stored(self, name):
        return self.job(self.a, "shop%2F" + name)

    def order(self):
        names = [name.removeprefix("shop/") for name in self.deployed()]
        return {name: [one["job"].removeprefix("shop/") for one in self.stored(name)["after"]] for name in names}

    def reaches(self, name, state):
        until(lambda: [(one["state"], one.get("outdated", False)) for one in self.stored(name)["slots"]]
              == [(state, False)], f"{name} is {state}", self.a)

    def test_an_install_and_an_upgrade_run_their_own_hooks_in_order(self):
        self.joined(self.a)
        rest = (task("migrate", "pre-install,pre-upgrade"), task("setup", "pre-install", -5),
                task("backup", "pre-upgrade"), task("seed", "post-install"), task("flush", "post-upgrade"),
                manifest("Pod", "db", "pre-install", spec=POD))
        ran = self.shoal("up -y -p shop", WEB, *rest)
        self.assertIn("Job/backup: this Helm hook does not run in an install", ran.err)
        self.assertEqual(self.order(), {"db": [], "setup": [], "migrate": ["setup"], "web": ["migrate"],
                                        "seed": ["migrate", "web", "db"]})
        first = self.stored("migrate")["slots"][0]["epoch"]
        self.assertIn("is up to date", self.shoal("up -y -d -p shop", WEB, *rest).out)
        self.shoal("up -y -d -p shop", NEW_WEB, *rest)
        self.reaches("flush", "complete")
        order = {"db": [], "backup": [], "migrate": ["backup"], "web": ["migrate"], "flush": ["migrate", "web", "db"]}
        until(lambda: len(self.deployed()) == len(order), "the hooks of the install are removed", self.a)
        self.assertEqual(self.order(), order)
        self.assertGreater(self.stored("migrate")["slots"][0]["epoch"], first)
        self.assertIn("is up to date", self.shoal("up -y -d -p shop", NEW_WEB, *rest).out)
        self.shoal("up -y -p shop seed", NEW_WEB, *rest)
        self.reaches("seed", "complete")

    def test_a_failed_hook_is_tried_again_and_a_running_one_is_not_interrupted(self):
        self.joined(self.a)

        def up(image, code=0, flags="-y -d"):
            chart = WEB, task("setup", "pre-install", image=image), task("backup", "pre-upgrade")
            return self.shoal(f"up {flags} -p shop", *chart, code=code)
        up("fake/exit:1")
        self.reaches("setup", "failed")
        self.assertIn("change setup", up("fake/exit:1", flags="--dry-run").out)
        up("example/endless")
        self.reaches("setup", "healthy")
        self.assertIn("shoal rm shop/setup", " ".join(up("fake/exit:0", code=6).err.split()))
        self.reaches("web", "waiting")
        self.assertEqual(self.a.cli("rm", "-y", "shop/setup").code, 0)
        up("fake/exit:0")
        self.reaches("web", "healthy")
        self.assertEqual(self.order(), {"setup": [], "web": ["setup"]}, "it was still the install")

    def test_a_test_runs_only_on_request(self):
        self.joined(self.a)
        container = {**ONCE["containers"][0], "envFrom": [{"configMapRef": {"name": "cases"}}]}
        chart = (WEB, manifest("Pod", "check", "test", spec={**ONCE, "containers": [container]}),
                 manifest("ConfigMap", "cases", "test", data={"CASES": "all"}))
        self.assertIn("shoal job run shop/check", self.shoal("up -y -d -p shop", *chart).err)
        check = self.stored("check")
        self.assertEqual((check["manual"], check["slots"], check["environment"]), ("only", [], {"CASES": "all"}))
        ran = self.a.cli("job", "run", "shop/check")
        self.assertEqual(ran.code, 0, ran)

    def test_up_warns_before_it_replaces_a_secret_that_a_volume_may_need(self):
        self.joined(self.a)

        def pod(name, mounts, **keys):
            volumes = [{"name": "data", "persistentVolumeClaim": {"claimName": "data"}},
                       {"name": "login", "secret": {"secretName": "login"}}]
            keys["volumeMounts"] = [{"name": one, "mountPath": "/" + one} for one in mounts]
            return manifest("Pod", name, spec={"volumes": volumes, "containers": [{**POD["containers"][0], **keys}]})

        def warned(flags, manager="Helm", **values):
            secret = manifest("Secret", "login", stringData=values)
            secret["metadata"]["labels"] = {"app.kubernetes.io/managed-by": manager}
            errors = self.shoal(f"up {flags} -p shop", secret, manifest("PersistentVolumeClaim", "data", spec={}),
                                pod("file", ["data", "login"]), pod("stateless", ["login"]),
                                pod("variable", ["data"], envFrom=[{"secretRef": {"name": "login"}}])).err
            self.assertNotIn("fish", errors)
            return re.findall(r"warning: Secret/login changes, but the volume of Pod/(\w+)", errors)
        self.assertEqual(warned("-y -d", pw="swordfish"), [])
        self.assertEqual(warned("--dry-run", pw="swordfish", another="catfish"), [])
        self.assertEqual(warned("--dry-run", manager="me", pw="goldfish"), [])
        for flags in ("--dry-run", "-y -d"):
            self.assertEqual(warned(flags, pw="goldfish"), ["file", "variable"])

    def test_the_unchanged_chart_of_an_earlier_release_runs_no_hook_again(self):
        self.joined(self.a)
        chart = WEB, task("migrate", "pre-install,pre-upgrade"), task("seed", "post-install")
        self.shoal("up -y -d -p shop", *chart, program=releases.unpack("0.3.0", self.root))
        self.assertIn("is up to date", self.shoal("up -y -d -p shop", *chart).out)

    def test_only_the_hooks_of_an_install_or_an_upgrade_are_deployed(self):
        skipped = ["pre-delete", "post-delete", "pre-rollback", "post-rollback",
                   "test-failure", " Pre-Delete ,\tPOST-ROLLBACK,\n", "pre-delet", "pre-install-test"]
        kept = ["pre-install", "post-install", "pre-upgrade", "post-upgrade", "crd-install", "",
                "pre-delete, Post-Upgrade ", "pre-install,test"]
        jobs, errors = self.config(*(job(f"skipped-{i}", hook) for i, hook in enumerate(skipped)),
                                   *(job(f"kept-{i}", hook) for i, hook in enumerate(kept)))
        self.assertCountEqual(jobs, [f"kept-{i}" for i in range(len(kept))])
        for i in range(len(skipped)):
            self.assertIn(f"ignored: Job/skipped-{i}: it is a Helm hook for '", errors)
        self.assertIn("Job/skipped-5: it is a Helm hook for 'pre-delete, post-rollback'", errors)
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
