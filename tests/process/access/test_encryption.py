"""The data directory is encrypted with the disk key, and the agent does not start without the right key."""
import glob
import os
import secrets
import shutil

from data_files import clear_files_with, contents, decrypted_file, readable_files_with
from debian import PASSWORD, PASSWORDS, Registry
from harness import ProcessTest, main, until

PROJECT = b"""services:
  web: {image: example/web, restart: always, secrets: [key], environment: {TOKEN: $VARIABLE}}
secrets:
  key: {environment: KEY}
"""


def write_private(path, data):
    with open(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "wb") as file:
        file.write(data)


class Encryption(ProcessTest):
    def stopped_with_value(self, name, *flags):
        node = self.node(name, flags=flags).start("--init")
        self.assertEqual(node.cli("kv", "put", "name", name).code, 0)
        node.kill()
        return node

    def refuses_unchanged(self, node, *flags, **options):
        before = {**contents(node.data), "lock": b""}
        said = self.refuses(node, *flags, **options)
        self.assertEqual({**contents(node.data), "lock": b""}, before)
        self.assertNotIn("damaged", said)
        return said

    def has_its_value(self, node, *flags, **options):
        node.start(*flags, **options)
        self.assertEqual(node.cli("kv", "get", "name").out, node.name)

    def test_no_file_of_any_node_contains_a_secret(self):
        nodes = a, b = self.cluster("a", "b")
        mounted, variable, value, large = (secrets.token_hex(16) for _ in range(4))
        ran = a.cli("up", "-y", "-p", "shop", "-f", "-", stdin=PROJECT, env={"KEY": mounted, "VARIABLE": variable})
        self.assertEqual(ran.code, 0, ran)
        self.assertEqual(a.cli("kv", "put", "password", value).code, 0)
        job = {"name": "large", "image": "example/web",
               "files": [{"target": "/run/secrets/large", "content": large * 4000, "secret": True}]}
        until(lambda: a.api("PUT", "/v1/jobs/large", job)[0] == 200, "a knows that b supports large files", a)
        hidden = [text.encode() for text in (mounted, variable, value, large)]
        for node in nodes:
            until(lambda: all(readable_files_with(node.data, one) for one in hidden), f"{node.name} has all", node)
            hidden_here = hidden + [decrypted_file(node.data, name) for name in ("identity.key", "cluster.key")]
            self.assertEqual(clear_files_with(node.dir, *hidden_here), [])
            node.kill()
            node.start()  # This turns the write-ahead log into table files.
            self.assertEqual(clear_files_with(node.dir, *hidden_here), [])
        self.assertEqual(decrypted_file(a.data, "cluster.key"), decrypted_file(b.data, "cluster.key"))
        self.assertNotEqual(contents(a.data)["disk.key"], contents(b.data)["disk.key"])
        b.kill()
        os.unlink(os.path.join(b.data, "state/db/CURRENT"))
        b.start()
        self.assertTrue(glob.glob(b.data + "/state/db.damaged-*"))
        self.assertEqual(clear_files_with(b.dir, *hidden), [])

    def test_a_registry_login_is_encrypted(self):
        passwords = os.path.join(self.root, "htpasswd")
        write_private(passwords, PASSWORDS.encode())
        registry = Registry(self.root, auth={"htpasswd": {"realm": "r", "path": passwords}})
        self.addCleanup(registry.close)
        a = self.node("a", flags=["--runtime", "none"]).start("--init")
        ran = a.cli("login", registry.host, "-u", "ann", "--password-stdin", stdin=PASSWORD.encode())
        self.assertEqual(ran.code, 0, ran)
        self.assertEqual(readable_files_with(a.data, PASSWORD.encode()), ["registry-logins"])
        self.assertEqual(clear_files_with(a.data, PASSWORD.encode()), [])

    def test_a_missing_or_wrong_key_stops_the_agent_and_changes_nothing(self):
        a = self.stopped_with_value("a")
        key = os.path.join(a.data, "disk.key")
        right = contents(a.data)["disk.key"]
        os.unlink(key)
        self.assertIn(f"the disk key {key} is missing", self.refuses_unchanged(a))
        for content, message in ((b"0" * 64, "is wrong"), (right[:40], "is not valid"), (b"", "is not valid")):
            write_private(key, content)
            self.assertIn(f"the disk key {key} {message}", self.refuses_unchanged(a))
        write_private(key, right)
        os.chmod(key, 0o644)
        self.assertIn(f"chmod 600 {key}", self.refuses_unchanged(a))
        os.chmod(key, 0o600)
        self.has_its_value(a)

    def test_a_database_under_another_key_does_not_count_as_damaged(self):
        a, b = self.stopped_with_value("a"), self.stopped_with_value("b")
        database = os.path.join(a.data, "state/db")
        shutil.rmtree(database)
        shutil.copytree(os.path.join(b.data, "state/db"), database)
        self.assertIn(f"{database} cannot be read: it was not encrypted with the disk key", self.refuses(a))
        self.assertEqual(glob.glob(database + ".damaged-*"), [])

    def test_an_external_key_is_created_and_outlives_a_reset(self):
        key = os.path.join(self.root, "external.key")
        a = self.stopped_with_value("a", "--disk-key", key)
        self.assertEqual(os.stat(key).st_mode & 0o777, 0o600)
        self.assertNotIn("disk.key", os.listdir(a.data))
        a.flags = []
        self.assertIn("is missing", self.refuses_unchanged(a))
        self.assertIn("is missing", self.refuses_unchanged(a, "--disk-key", key + ".typo"))
        self.assertFalse(os.path.exists(key + ".typo"))
        self.has_its_value(a, env={"SHOAL_DISK_KEY": key})
        self.assertEqual([a.cli("reset", "-y").code, a.cli("init").code, a.cli("kv", "put", "name", "a").code], [0] * 3)
        a.kill()
        config = os.path.join(self.root, "agent.yaml")
        write_private(config, f"disk-key: {key}\n".encode())
        self.has_its_value(a, "--config", config)

    def test_the_key_can_be_moved_out_of_the_data_directory(self):
        a = self.stopped_with_value("a")
        inside, outside = os.path.join(a.data, "disk.key"), os.path.join(self.root, "external.key")
        self.assertIn(f"move {inside} there", self.refuses_unchanged(a, "--disk-key", outside))
        self.assertIn("inside the data directory", self.refuses_unchanged(a, "--disk-key", a.data + "/state/key"))
        shutil.copy2(inside, outside)
        self.assertIn("delete the copy", self.refuses_unchanged(a, "--disk-key", outside))
        os.rename(inside, inside + ".bak")
        self.assertIn("disk.key.bak is a copy", self.refuses_unchanged(a, "--disk-key", outside))
        os.unlink(inside + ".bak")
        self.assertIn("is a directory", self.refuses_unchanged(a, "--disk-key", self.root))
        self.has_its_value(a, "--disk-key", outside)

    def test_a_reset_replaces_the_key_in_the_data_directory(self):
        a = self.stopped_with_value("a").start()
        before = contents(a.data)["disk.key"]
        self.assertEqual([a.cli("reset", "-y").code, a.cli("init").code, a.cli("kv", "put", "name", "a").code], [0] * 3)
        self.assertNotEqual(contents(a.data)["disk.key"], before)
        a.kill()
        self.has_its_value(a)


if __name__ == "__main__":
    main()
