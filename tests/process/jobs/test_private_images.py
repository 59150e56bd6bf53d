"""Images that a registry gives to those it knows alone, by the logins whoever types the command has for Docker."""
import json
import os

from debian import PASSWORD, PASSWORDS, Registry
from documents import Image
from harness import ProcessTest, main

# Knows one password, as programs do that ask a keyring.
HELPER = """#!/bin/sh
read -r registry
if [ "$1" != get ] || [ "$registry" != '{host}' ]; then
    echo credentials not found in native keychain
    exit 1
fi
echo '{login}'
"""


class PrivateImages(ProcessTest):
    def setUp(self):
        super().setUp()
        passwords = os.path.join(self.root, "htpasswd")
        with open(passwords, "w", encoding="utf-8") as file:
            file.write(PASSWORDS)
        self.registry().push(Image(b"a layer"))  # The other one has the same storage.
        self.host = self.registry(auth={"htpasswd": {"realm": "r", "path": passwords}}).host
        self.image = f"{self.host}/library/web:1"

    def registry(self, **more):
        registry = Registry(self.root, **more)
        self.addCleanup(registry.close)
        return registry

    def docker(self, **config):
        """The environment of somebody whose Docker is configured so."""
        with open(os.path.join(self.root, "config.json"), "w", encoding="utf-8") as file:
            json.dump(config, file)
        return {"DOCKER_CONFIG": self.root, "PATH": f"{self.root}:{os.environ['PATH']}"}

    def test_a_login_that_only_a_helper_knows(self):
        path = os.path.join(self.root, "docker-credential-ring")
        with open(path, "w", encoding="utf-8") as file:
            file.write(HELPER.format(host=self.host, login=json.dumps({"Username": "ann", "Secret": PASSWORD})))
        os.chmod(path, 0o700)
        # It looks names up, and fetches nothing.
        a = self.node("a", flags=["--runtime", "none"]).start()
        self.assertEqual(a.cli("init").code, 0)
        ran = a.cli("pull", self.image, env=self.docker())
        self.assertEqual(ran.code, 1, ran)
        self.assertIn("needs a login", ran.err)
        for config in ({"credsStore": "ring"}, {"credsStore": "none", "credHelpers": {self.host: "ring"}}):
            ran = a.cli("pull", self.image, env=self.docker(**config))
            self.assertEqual(ran.code, 0, ran)
            self.assertNotIn("warning", ran.err)
            self.assertEqual(a.cli("image", "rm", self.image).code, 0)


if __name__ == "__main__":
    main()
