"""Clusters of amd64 and arm64 nodes. Every node really runs this machine's programs; the variants of an image differ
in the file /platform."""
import base64
import json
import os
import stat
import sys
import tarfile

import make_image
import scratch_disks
from containerd_process import Containerd
from debian import PASSWORD, PASSWORDS, Registry
from documents import INDEX
from harness import ProcessTest, main, until

# A stand-in for docker, which builds the variant that --platform names.
BUILD_TOOL = """#!{python}
import pathlib, sys
sys.path[:0] = {paths!r}
import test_platforms
kept = pathlib.Path({kept!r})
if sys.argv[1] == "build":
    platform = sys.argv[sys.argv.index("--platform") + 1] if "--platform" in sys.argv else "linux/amd64"
    test_platforms.save_variant(kept, "built:1", platform.split("/")[1])
else:
    sys.stdout.buffer.write(kept.read_bytes())
"""


def save_variant(path, name, architecture):
    plain = [make_image.layer(make_image.programs),
             make_image.layer(lambda tar: make_image.add(tar, "platform", f"variant {architecture}\n".encode()))]
    config = {**json.loads(make_image.config(plain, "", StopSignal="SIGKILL")),
              "architecture": architecture}
    make_image.oci(path, [(name, json.dumps(config).encode())], plain)
    return str(path)


def index_entry(archive, architecture):
    with tarfile.open(archive) as tar:
        entry, = json.load(tar.extractfile("index.json"))["manifests"]
    return {**entry, "platform": {"os": "linux", "architecture": architecture}}


class Platforms(ProcessTest):
    def setUp(self):
        self.enterContext(scratch_disks.in_memory())
        super().setUp()

    def add(self, name, architecture):
        """A node with a containerd of its own."""
        store = Containerd()
        self.addCleanup(store.remove)
        store.start()
        node = self.node(name, flags=[*store.flags(), "--network", "host"])
        node.start(env={"SHOAL_TEST_ARCHITECTURE": architecture})
        first = self.nodes[0]
        if node is first:
            self.says(node, "init")
        else:
            self.says(node, f"join {first.address} --token-file -", stdin=self.token_of(first).encode())
        for one in self.nodes:
            until(lambda: {row["name"]: row["platform"] for row in one.api("GET", "/v1/nodes")[1]}.get(name)
                  == f"linux/{architecture}", f"{one.name} knows the platform of {name}", one)
        return node

    def says(self, node, line, code=0, *texts, **options):
        ran = node.cli(*line.split(), timeout=120, **options)
        self.assertEqual(ran.code, code, ran)
        output = " ".join((ran.out + ran.err).split())
        for text in texts:
            self.assertIn(text, output)
        return output

    def variant(self, architecture):
        return save_variant(os.path.join(self.root, architecture + ".tar"), "web:1", architecture)

    def push(self, *architectures):
        """Returns a registry that has the index web:1, and each variant as web:ARCHITECTURE."""
        registry = Registry(self.root)
        self.addCleanup(registry.close)
        for one in architectures:
            registry.push_archive(self.variant(one), "web:1", "web", one)
        index = {"schemaVersion": 2, "mediaType": INDEX,
                 "manifests": [index_entry(self.variant(one), one) for one in architectures]}
        registry.push_index(json.dumps(index).encode(), "web")
        return registry

    def runs_variants(self, job, **expected):
        """`expected` has the variant that each node runs."""
        first = self.nodes[0]
        until(lambda: sorted(self.healthy_on(first, job.replace("/", "%2F"))) == sorted(expected),
              f"{job} runs on {list(expected)}", *self.nodes)
        for node in self.nodes:
            for slot in self.job(first, job.replace("/", "%2F"))["slots"]:
                if slot["node"] == node.name:
                    replica = f"{job}.{slot['index']}"
                    until(lambda: node.cli("exec", replica, "cat", "/platform").out
                          == f"variant {expected[node.name]}\n", f"{node.name} runs its variant", node)

    def test_each_node_runs_its_variant_of_a_private_image(self):
        x86, _ = self.add("x86", "amd64"), self.add("pi", "arm64")
        self.push("amd64", "arm64", "s390x")
        passwords = os.path.join(self.root, "htpasswd")
        with open(passwords, "w", encoding="utf-8") as file:
            file.write(PASSWORDS)
        private = Registry(self.root, auth={"htpasswd": {"realm": "r", "path": passwords}})
        self.addCleanup(private.close)
        login = {"auth": base64.b64encode(f"ann:{PASSWORD}".encode()).decode()}
        # Only x86 gets the login, so it has to pull the variant of the other node too.
        self.says(x86, f"run --global --name web {private.host}/web:1",
                  env={"DOCKER_AUTH_CONFIG": json.dumps({"auths": {private.host: login}})})
        self.runs_variants("web", x86="amd64", pi="arm64")
        self.assertEqual(self.job(x86, "web")["platforms"], ["linux/amd64", "linux/arm64"])
        self.says(x86, "node ls", 0, "PLATFORM", "linux/arm64")
        self.says(x86, "image ls -o wide", 0, "linux/amd64,linux/arm64")
        self.says(x86, f"run --name one --platform linux/arm64 {private.host}/web:1")
        self.runs_variants("one", pi="arm64")

    def test_a_pod_runs_where_all_its_images_have_a_variant(self):
        x86, pi = self.add("x86", "amd64"), self.add("pi", "arm64")
        host = self.push("amd64", "arm64").host
        self.says(x86, f"image load {self.variant('arm64')} --name proxy:1")
        pod = {"name": "web", "image": f"{host}/web:amd64", "containers": [{"name": "proxy", "image": "proxy:1"}]}
        status, answer = x86.api("PUT", "/v1/jobs/web", pod)
        self.assertEqual(status, 409, answer)
        self.assertIn("proxy:1 is for linux/arm64", answer["error"]["message"])
        self.apply(x86, **{**pod, "image": f"{host}/web:1"})
        self.runs_variants("web", pi="arm64")
        self.assertEqual(self.says(pi, "exec -c proxy web cat /platform"), "variant arm64")
        job = self.job(x86, "web")
        self.assertEqual(job["platforms"], ["linux/arm64"])
        self.assertIn("proxy:1@sha256:", job["containers"][0]["image"])
        image, = (one for one in x86.api("GET", "/v1/images")[1] if one["name"] == "proxy:1")
        self.assertEqual(image["jobs"], ["web"])

    def test_an_image_that_fits_no_node_is_refused_until_one_joins(self):
        x86 = self.add("x86", "amd64")
        host = self.push("arm64", "s390x").host
        for tag in ("1", "arm64"):
            self.says(x86, f"run -d --name web {host}/web:{tag}", 6, "is for linux/arm64", "the nodes run linux/amd64",
                      "--platform linux/amd64")
        self.says(x86, f"run -d --name web {host}/web:s390x", 6, "is for linux/s390x")
        self.says(x86, f"image load {self.variant('arm64')} --name loaded:1")
        self.says(x86, "run -d --name web loaded:1", 6, "is for linux/arm64")
        self.assertIsNone(self.job(x86, "web"))
        self.add("pi", "arm64")
        self.says(x86, f"run --name web {host}/web:1")
        self.runs_variants("web", pi="arm64")
        self.says(x86, "run --name loaded loaded:1")
        self.runs_variants("loaded", pi="arm64")
        self.says(x86, "run -d --name other --platform linux/amd64 loaded:1", 6, "the job asks for linux/amd64")
        self.says(x86, "run -d --name two --replicas 2 --replicas-max-per-node 1 loaded:1")
        self.shows(x86, ["explain", "two"], "runs linux/amd64, and the job's image is for linux/arm64")

    def test_an_archive_with_both_variants_runs_on_a_node_that_joins_later(self):
        pi = self.add("pi", "arm64")
        both = os.path.join(self.root, "both.tar")
        with tarfile.open(both, "w") as out:
            entries = [index_entry(self.variant(one), one) for one in ("amd64", "arm64")]
            make_image.add(out, "index.json", json.dumps({"manifests": entries}).encode())
            for one in ("amd64", "arm64"):
                with tarfile.open(self.variant(one)) as tar:
                    for member in tar.getmembers():
                        if member.name.startswith("blobs/") and member.name not in out.getnames():
                            out.addfile(member, tar.extractfile(member))
        self.says(pi, f"image load {both}")
        self.says(pi, "run --global --name web web:1")
        self.add("x86", "amd64")
        self.runs_variants("web", x86="amd64", pi="arm64")

    def test_a_build_is_for_the_platforms_of_the_nodes(self):
        pi = self.add("pi", "arm64")
        tool = os.path.join(self.root, "docker")
        with open(tool, "w", encoding="utf-8") as file:
            file.write(BUILD_TOOL.format(python=sys.executable, paths=sys.path, kept=tool + ".tar"))
        os.chmod(tool, stat.S_IRWXU)

        def up(build, flags, *texts):
            with open(os.path.join(self.root, "compose.yaml"), "w", encoding="utf-8") as file:
                file.write(f"name: shop\nservices: {{web: {{build: {build}, deploy: {{mode: global}}}}}}\n")
            return self.says(pi, f"up -y {self.root} {flags}", 0, *texts, env={
                **os.environ, "SHOAL_BUILDER": tool, "SHOAL_TEST_ARCHITECTURE": "amd64"})

        up(".", "", "--platform linux/arm64")
        self.runs_variants("shop/web", pi="arm64")
        self.add("x86", "amd64")
        up(".", "--build", "is built for linux/amd64", "build.platforms")
        self.runs_variants("shop/web", x86="amd64")
        up("{context: ., platforms: [linux/amd64, linux/arm64]}", "--build")
        self.runs_variants("shop/web", x86="amd64", pi="arm64")


if __name__ == "__main__":
    main()
