"""Images that a Compose file says how to build: by a stand-in for docker, and by the real buildah."""
import os
import shutil
import stat
import sys

import make_image
from harness import main
from one_node import OneNode

KEPT = os.path.join(os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache"), "shoal/buildah")
# Its image holds `page` of the folder that it was to build. Like Docker 29, it attests each build by default.
STAND_IN = """#!{python}
import os, shutil, sys, time
sys.path[:0] = {paths!r}
import make_image
kept, last = {kept!r}, sys.argv[-1]
if sys.argv[1] == "build":
    print("Step 1/1 :", shutil.copy(last + "/page", kept + ".page"))
    with open(kept + ".time", "w") as file:
        file.write("" if os.environ.get("BUILDX_NO_DEFAULT_ATTESTATIONS") == "1" else str(time.time_ns()))
else:
    with open(kept + ".page", "rb") as file:
        page = file.read()
    plain = [make_image.layer(make_image.programs), make_image.layer(lambda tar: make_image.add(tar, "page", page))]
    config = make_image.config(plain, "", Cmd=["sh", "-c", "cat /page; exec sleep 1000"])
    with open(kept + ".time") as file:
        sys.stdout.buffer.write(make_image.StoredImage(config, plain, file.read()).export())
"""
DOCKERFILE = """FROM scratch
ARG GREETING=nobody
COPY busybox /bin/
COPY page /
LABEL greeting=$GREETING
HEALTHCHECK --interval=1s CMD ["/bin/busybox", "test", "-e", "/page"]
CMD ["/bin/busybox", "sh", "-c", "busybox cat /page; exec busybox sleep 1000"]
"""
COMPOSE = """name: shop
services:
  web:
    init: true
    build:
      context: web
      args: {GREETING: hello}
"""


class Builds(OneNode):
    def setUp(self):
        super().setUp()
        self.folder = os.path.join(self.root, "files")
        os.makedirs(self.folder + "/web")
        self.write("compose.yaml", COMPOSE)
        self.write("web/page", "one\n")

    def write(self, name, text):
        path = os.path.join(self.folder, name)
        with open(path, "w", encoding="utf-8") as file:
            file.write(text)
        return path

    def up(self, environment, *more):
        ran = self.agent.cli("up", "-y", self.folder, *more, env=environment, timeout=120)
        self.assertEqual(ran.code, 0, ran)
        return ran

    def web(self):
        return self.agent.api("GET", "/v1/jobs/shop%2Fweb")[1]

    def builds_runs_and_notices_changes(self, environment):
        first = self.up(environment)
        self.assertIn(" -t shop-web:latest ", first.err)
        self.assertIn("--build-arg GREETING=hello", first.err)
        self.assertNotIn("HEALTHCHECK is not supported", first.err)
        image = self.web()["image"]
        self.assertTrue(image.startswith("shop-web:latest@sha256:"), image)
        self.assertIn("one", self.agent.cli("logs", "shop/web").out)
        again = self.up(environment)
        self.assertEqual(again.err, "", "what a node has is not built again")
        same = self.up(environment, "--build")
        self.assertIn("is up to date with", same.out, "the same files are the same image")
        self.write("web/page", "two\n")
        built = self.agent.cli("build", "-f", self.folder, env=environment, timeout=120)
        self.assertEqual(built.code, 0, built)
        self.assertIn("shop-web:latest", built.out)
        self.assertEqual(self.web()["image"], image, "what runs stays until 'up'")
        self.assertIn("change web", self.up(environment).err)
        self.assertNotEqual(self.web()["image"], image)
        self.assertIn("two", self.agent.cli("logs", "shop/web").out)

    def test_by_a_program_that_speaks_as_docker_does(self):
        tool = self.write("docker", STAND_IN.format(
            python=sys.executable, paths=[os.path.dirname(make_image.__file__)], kept=self.folder + "/kept"))
        os.chmod(tool, stat.S_IRWXU)
        self.builds_runs_and_notices_changes({"PATH": self.folder, "SHOAL_BUILDER": ""})

    def test_by_buildah(self):
        self.write("web/Dockerfile", DOCKERFILE)
        shutil.copy("/bin/busybox", self.folder + "/web/busybox")
        storage = self.write("storage.conf", f"[storage]\ndriver = 'vfs'\nrunroot = '{self.root}/run'\n"
                                             f"graphroot = '{self.root}/graph'\n")
        libraries = [KEPT + "/usr/lib/x86_64-linux-gnu", KEPT + "/lib/x86_64-linux-gnu"]
        os.makedirs(self.folder + "/.config/containers")
        self.write(".config/containers/policy.json", '{"default": [{"type": "insecureAcceptAnything"}]}')
        self.builds_runs_and_notices_changes({
            "SHOAL_BUILDER": KEPT + "/usr/bin/buildah", "LD_LIBRARY_PATH": ":".join(libraries), "HOME": self.folder,
            "CONTAINERS_STORAGE_CONF": storage, "BUILDAH_ISOLATION": "chroot"})


if __name__ == "__main__":
    main()
