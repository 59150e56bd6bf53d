"""`up --from-docker` with a stand-in for Docker 29 and its containerd image store."""
import json
import pathlib
import urllib.parse

import make_image
from debian import Registry
from harness import main
from mock_docker import CONTAINERS, MockDocker, response
from one_node import OneNode

PLAIN = [make_image.layer(make_image.programs)]
CONFIG = make_image.config(PLAIN, "")
PROJECT = {"com.docker.compose.project": "shop"}


class Answers(dict):
    def get(self, target, otherwise=None):
        if target.endswith("/stop"):
            self["/containers/c/json"]["State"]["Running"] = False
        return super().get(urllib.parse.unquote(target), otherwise)


class Docker29(OneNode):
    def setUp(self):
        super().setUp()
        self.docker = MockDocker(self)
        self.answers = self.docker.answers = Answers(self.docker.answers)
        self.agent.terminate()
        self.agent.start(env=self.docker.environment)
        self.shows(self.agent, ["status", "-o", "json"], '"settled": true')
        self.file = pathlib.Path(self.root, "compose.yaml")

    def docker_runs(self, name, image, **more):
        self.file.write_text(json.dumps({"name": "shop", "services": {"web": {"image": name, "init": True, **more}}}))
        self.answers.update({
            CONTAINERS: [{"Id": "c", "Names": ["/shop-web-1"], "State": "running",
                          "Labels": {**PROJECT, "com.docker.compose.service": "web"}}],
            "/containers/c/json": {"Id": "c", "Image": image.id, "ImageManifestDescriptor": image.manifest,
                                   "Config": {"Image": name}, "State": {"Running": True, "StartedAt": "1"}},
            "/containers/c/update": {}, "/containers/c/stop": {}})

    def docker_has(self, name, image, is_complete=True, **more):
        details = {"Id": image.id, "Descriptor": image.target,
                   "RepoDigests": [f"{name.removesuffix(':1')}@{image.id}"], **more}
        self.answers.update({
            f"/images/{image.id}/json": details, f"/images/{name}/json": details,
            f"/images/{name}/json?manifests=1": {**details, "Manifests": [{"ID": image.manifest["digest"]}]},
            f"/images/{image.id}/get": response(image.export(is_complete))})

    def shoal(self, code, *words):
        ran = self.agent.cli(*words, timeout=120)
        self.assertEqual(ran.code, code, ran)
        return ran.out + ran.err

    def take_over(self, code):
        output = self.shoal(code, "up", "-y", "-f", str(self.file), "--from-docker")
        self.assertEqual(self.answers["/containers/c/json"]["State"]["Running"], code != 0)
        return output

    def state_of_image(self):
        (row,) = self.agent.api("GET", "/v1/images/outdated")[1]
        return row["state"]

    def registry_name(self):
        """A name at a registry of the test, so that no other registry is ever asked."""
        self.registry = Registry(self.root)
        self.addCleanup(self.registry.close)
        return f"{self.registry.host}/web:1"

    def test_a_container_whose_image_was_built_again_moves_in_unless_the_image_has_changed(self):
        name = self.registry_name()
        self.docker_runs(name, make_image.StoredImage(CONFIG, PLAIN, "first build"), build=".")
        self.docker_has(name, make_image.StoredImage(make_image.config(PLAIN, "1"), PLAIN, "changed build"))
        self.assertIn("docker compose up -d --force-recreate web", self.take_over(6))
        rebuilt = make_image.StoredImage(CONFIG, PLAIN, "same build")
        self.docker_has(name, rebuilt, Config={"Labels": PROJECT})
        self.take_over(0)
        self.assertEqual(self.job(self.agent, "shop%2Fweb")["image"], f"{name}@{rebuilt.id}")
        self.assertEqual(self.state_of_image(), "local")

    def test_an_image_whose_identity_has_no_registry_is_local(self):
        name, image = self.registry_name(), make_image.StoredImage(CONFIG, PLAIN, "build")
        self.docker_runs(name, image)
        self.docker_has(name, image, Identity={"Build": [{"Ref": "r"}]})
        self.take_over(0)
        self.assertEqual(self.state_of_image(), "local")

    def test_an_image_that_is_exported_without_its_layers_is_pulled_by_its_digest(self):
        name, image = self.registry_name(), make_image.StoredImage(CONFIG, PLAIN)
        self.docker_runs(name, image)
        self.docker_has(name, image, False, Identity={"Pull": [{"Repository": name.removesuffix(":1")}]})
        self.assertIn(f"shoal pull {name}@{image.id}", self.take_over(1))
        archive = pathlib.Path(self.root, "image.tar")
        for version in (image, make_image.StoredImage(make_image.config(PLAIN, "1"), PLAIN)):
            archive.write_bytes(version.export())
            self.registry.push_archive(archive, make_image.NAME, "web")
        self.take_over(0)
        self.assertEqual(self.job(self.agent, "shop%2Fweb")["image"], f"{name}@{image.id}")
        self.assertEqual(self.state_of_image(), "outdated")


if __name__ == "__main__":
    main()
