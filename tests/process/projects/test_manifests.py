"""Kubernetes manifests with `up`, `config`, `down` and `rollback`, on a real agent with the fake runtime."""
import contextlib
import json
import os
import pathlib
import shlex

import releases
from harness import ProcessTest, main, until

WEB = """apiVersion: apps/v1
kind: Deployment
metadata: {name: %(name)s}
spec:
  replicas: 2
  selector: {matchLabels: {app: %(name)s}}
  template:
    metadata: {labels: {app: %(name)s}}
    spec:
      %(extra)s
      containers:
        - name: app
          image: example/web:%(version)s
          env: [{name: GREETING, value: "grüß ${HOME}"}]
          volumeMounts: [{name: key, mountPath: /keys}]
        - {name: proxy, image: "example/proxy:1"}
      volumes: [{name: key, secret: {secretName: key}}]
"""
SECRET = json.dumps({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "key"},
                     "stringData": {"key": "swordfish"}})

PROBED = """{apiVersion: v1, kind: Pod, metadata: {name: web},
  spec: {containers: [{name: app, image: example/web, readinessProbe: {httpGet: {port: 80}}}]}}
---
{apiVersion: batch/v1, kind: CronJob, metadata: {name: report}, spec: {schedule: "@yearly", concurrencyPolicy: Replace,
  jobTemplate: {spec: {template: {spec: {containers: [{name: app, image: example/report}]}}}}}}
"""
NAMED_PORTS = """---
{apiVersion: v1, kind: Service, metadata: {name: peers},
  spec: {clusterIP: None, selector: {app: web}, ports: [{name: peer, port: 80, targetPort: 81}]}}
"""


def web(name="web", version=1, extra=""):
    return WEB % {"name": name, "version": version, "extra": extra}


class Manifests(ProcessTest):
    def setUp(self):
        super().setUp()
        self.a = self.node("a")
        self.write({"shop/k8s/web.yaml": web(), "shop/k8s/secret.json": SECRET})
        self.enterContext(contextlib.chdir(os.path.join(self.root, "shop")))

    def write(self, files):
        for name, text in files.items():
            path = pathlib.Path(self.root, name)
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(text if isinstance(text, bytes) else text.encode())

    def shoal(self, *words, code=0, stdin=""):
        ran = self.a.cli(*words, stdin=stdin.encode())
        self.assertEqual(ran.code, code, ran)
        return ran

    def jobs(self, *words, stdin=""):
        return self.shoal("config", "-o", "json", *words, stdin=stdin).json()["jobs"]

    def test_a_project_comes_up_changes_rolls_back_and_goes_down(self):
        self.a.start()
        self.shoal("init")
        self.assertIn("create web: 2 replicas", self.shoal("up", "--dry-run", "-f", "k8s").out)
        self.assertIn("project shop, from k8s\n", self.shoal("up", "-y", "k8s").err)
        self.assertIn("is up to date", self.shoal("up", "-y", "-f", "k8s/").out)
        self.write({"shop/k8s/web.yaml": web(version=2), "shop/k8s/secret.json": SECRET.replace("sword", "gold")})
        plan = self.shoal("up", "--dry-run", "--show-values", "k8s").out
        self.assertIn("example/web:1 -> example/web:2", plan)
        self.assertNotIn("fish", plan)
        self.shoal("up", "-y", "k8s")
        self.shoal("rollback", "-y", "shop")
        self.assertEqual(self.job(self.a, "shop%2Fweb")["image"], "example/web:1")
        self.shoal("down", "-y", "-v", "k8s")
        self.assertEqual(self.a.api("GET", "/v1/jobs")[1], [])

    def test_only_the_probes_of_new_jobs_follow_redirects(self):
        def up(project, **options):
            ran = self.a.cli("up", "-y", "-d", "-p", project, "--allow-ignored", "*.spec.concurrencyPolicy", "-f", "-",
                             stdin=PROBED.encode(), **options)
            self.assertEqual(ran.code, 0, ran)
            return self.job(self.a, project + "%2Fweb")["probes"][0].get("follow_redirects")
        self.joined(self.a)
        up("shop", program=releases.unpack("0.3.0", self.root))
        self.assertEqual([up("shop"), up("blog"), up("blog")], [None, True, True])
        self.assertEqual(self.job(self.a, "blog%2Freport")["schedule"][0]["concurrency"], "replace")

    def test_ports_get_their_names_after_an_upgrade_without_a_restart(self):
        self.write({"shop/k8s/web.yaml": web() + NAMED_PORTS})
        program, released = self.a.program, releases.unpack("0.3.0", self.root)
        self.a.program = released
        self.a.start()
        self.shoal("init")
        self.assertEqual(self.a.cli("up", "-y", "k8s", program=released).code, 0)
        before = self.job(self.a, "shop%2Fweb")
        self.a.program = program
        self.a.kill()
        self.a.start()
        until(lambda: self.a.api("GET", "/v1/nodes")[1][0].get("level", 0) >= 5, "the level is known", self.a)
        self.shoal("up", "k8s")
        after = self.job(self.a, "shop%2Fweb")
        self.assertEqual(after["services"][0]["ports"], [{"name": "peer", "port": 81, "target": 81, "protocol": "tcp"}])
        self.assertEqual(*([slot["epoch"] for slot in job["slots"]] for job in (before, after)))

    def test_a_node_affinity_with_several_values_places_replicas(self):
        self.joined(self.a, self.node("b"))
        affinity = ("affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: "
                    "[{matchFields: [{key: metadata.name, operator: In, values: [aa, b]}]}]}}}")
        self.write({"shop/k8s/web.yaml": web(extra=affinity)})
        self.shoal("up", "-y", "k8s")
        self.assertEqual({slot["node"] for slot in self.job(self.a, "shop%2Fweb")["slots"]}, {"b"})
        self.assertIn("is up to date", self.shoal("up", "-y", "k8s").out)

    def test_the_size_limit_applies_to_each_document(self):
        def stream(*sizes):
            padding = "".join("---\n#" + "x" * size + "\n" for size in sizes)
            return "apiVersion: v1\nkind: List\nitems: []\n---\n" + PROBED + padding
        self.assertIn("web", self.jobs("-f", "-", stdin=stream(600_000, 600_000)))
        for size, message in ((1 << 20, "all.yaml:10:1: this document is larger than 1 MiB"), (8 << 20, "than 8 MiB")):
            self.write({"shop/large/all.yaml": stream(size)})
            self.assertIn(message, self.shoal("config", "-f", "large", code=1).err)

    def test_the_size_of_a_volume_is_ignored_in_a_compose_file_too(self):
        text = "{services: {a: {image: a, volumes: ['d:/d']}}, volumes: {d: {driver_opts: {size: 1}}}}"
        self.assertIn("ignored: volumes.d.driver_opts", self.shoal("config", "-f", "-", stdin=text).err)

    def test_config_prints_the_same_jobs_for_all_forms_of_input(self):
        jobs = self.jobs("k8s")
        self.assertEqual(jobs["web"]["environment"], {"GREETING": "grüß ${HOME}"})
        self.assertNotRegex(self.shoal("config", "k8s").out, "swordfish|c3dvcmRmaXNo|digest")
        self.assertEqual(self.jobs("-f", "k8s/web.yaml", "-f", "k8s/secret.json"), jobs)
        self.assertEqual(self.jobs("-f", "-", stdin=f"{web()}---\n{SECRET}"), jobs)
        self.write({"shop/k8s/web.yaml": web().replace("\n", "\r\n").encode("utf-16"),
                    "shop/k8s/secret.json": SECRET.encode("utf-8-sig"), "shop/k8s/values.yaml": "services: {}",
                    "shop/k8s/below/other.yaml": web("other")})
        self.assertEqual(self.jobs("k8s"), jobs)
        self.write({"shop/k8s/kustomization.yaml": "resources: [secret.json, below/other.yaml]"})
        self.assertEqual(list(self.jobs("k8s")), ["other"])

    def test_the_advice_for_refused_fields_works(self):
        self.write({"shop/k8s/web.yaml": web(extra="hostPID: true"),
                    "shop/k8s/other.yaml": web("api.v1", extra="hostIPC: true"),
                    "shop/k8s/third.yaml": web("third", extra="hostPID: true")})
        self.assertRegex(self.shoal("config", "k8s", "web", code=1).err,
                         r"k8s/web.yaml:10:\d+: unsupported: Deployment/web.spec.template.spec.hostPID: ")
        self.shoal("config", "k8s", "web", "--allow-ignored", "Deployment/web.spec.template.spec.hostPID")
        for flags in ([], ["--strict"]):
            errors = self.shoal("config", "k8s", *flags, code=1).err
            self.assertNotIn("Compose", errors)
            self.shoal("config", "k8s", *flags, *shlex.split(errors.split("to ignore these keys: ")[1]))

    def test_what_belongs_to_compose_files_is_refused(self):
        for flags in (["--profile", "x"], ["--env-file", "x"], ["--routes-from-labels"], ["--origin"]):
            self.assertIn(flags[0] + ": ", self.shoal("config", "k8s", *flags, code=2).err)
        self.write({"shop/compose.yaml": "services: {k8s: {image: x}}"})
        self.assertIn("compose.yaml is a Compose file and k8s/secret.json is a Kubernetes manifest",
                      " ".join(self.shoal("config", "-f", "compose.yaml", "-f", "k8s", code=2).err.split()))
        self.assertEqual(self.shoal("config", "--services", "k8s").out, "k8s\n")
        self.assertEqual(self.shoal("config", "--services", "k8s/").out, "web\n")


if __name__ == "__main__":
    main()
