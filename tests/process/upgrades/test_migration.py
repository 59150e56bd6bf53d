"""The data directories of the releases are opened or migrated, whenever the agent is killed, and can go back."""
import hashlib
import itertools
import os
import re
import resource
import shutil
import signal
import subprocess

import releases
import version_fixtures
from data_files import clear_files_with, contents, decrypted_file
from harness import AGENT, DEADLINE, SHOAL, ProcessTest, main, until

LOGINS = b'{"registry.example": {"user": "ann", "password": "pw-4c1f9e07", "identity_token": ""}}\n'
BACKUP = "backup-format-1"
GUIDE = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../../docs/start/upgrade.md")


def restore_backup(node):
    """Runs the guide's script for a downgrade in the node's data directory, and returns its exit code."""
    with open(GUIDE, encoding="utf-8") as file:
        script, = re.findall(r"sudo sh -ec 'cd /var/lib/shoal\n([^']*)'", file.read())
    return subprocess.run(["sh", "-ec", script], cwd=node.data, capture_output=True, check=False).returncode


class Migration:
    """What holds for the data directory of every release with format 1."""
    VERSION = None

    def unpacked(self, node):
        """Replaces the node's data with that of the release, with a login and a damaged database."""
        shutil.rmtree(node.data, ignore_errors=True)
        self.held, _ = version_fixtures.unpack(self.VERSION, node.dir)
        self.held["running"] = [tuple(one) for one in self.held["running"]]
        with open(os.open(os.path.join(node.data, "registry-logins"), os.O_WRONLY | os.O_CREAT, 0o600), "wb") as file:
            file.write(LOGINS)
        os.mkdir(os.path.join(node.data, "state/db.damaged-2026-01-01"))
        shutil.copy(os.path.join(node.data, "state/db/000004.log"), node.data + "/state/db.damaged-2026-01-01")
        self.original = {path: data for path, data in contents(node.data).items()
                         if not path.startswith(("lock", "logs", "volumes"))}
        self.secrets = [b"hunter2", b"pw-4c1f9e07", self.original["identity.key"], self.original["cluster.key"]]
        self.assertIn("state/db/000004.log", clear_files_with(node.data, b"hunter2"))
        return node

    def holds_everything(self, node):
        until(lambda: version_fixtures.held_by(node) == self.held, f"it holds {self.held}", node)

    def is_encrypted(self, node):
        self.assertEqual([path for path in clear_files_with(node.data, *self.secrets) if not path.startswith(BACKUP)],
                         [])
        self.assertEqual(contents(os.path.join(node.data, BACKUP)), self.original)

    def killed_at(self, node, step):
        """Starts the agent, which is killed after that step. It is the program without sanitizers."""
        node.program = SHOAL
        node.start(wait=False, env={"LD_PRELOAD": os.environ["SHOAL_KILL_AT_STEP"], "KILL_AT_STEP": str(step)})
        self.assertEqual(node.process.wait(DEADLINE), -signal.SIGKILL, node.read_log())
        node.kill()

    def test_a_kill_at_any_step_loses_nothing_and_leaves_nothing_unencrypted(self):
        a = self.node("a")
        for step in itertools.count(1):
            self.killed_at(self.unpacked(a), step)
            left = contents(a.data)
            if "migrating" in left and "cluster.yaml" not in left:
                self.killed_at(a, 1 + step % 16)  # The restore of the backup is interrupted too.
            a.start(env={"LD_PRELOAD": os.environ["SHOAL_KILL_AT_STEP"]})
            with self.subTest(step=step):
                self.assertEqual(a.api("GET", "/v1/status")[1]["id"], self.held["id"])
                self.assertEqual({job["name"]: job["image"] for job in a.api("GET", "/v1/jobs")[1]}, self.held["jobs"])
                self.assertEqual(a.api("GET", "/v1/kv/greeting")[1]["value"], "hello")
                self.assertEqual(decrypted_file(a.data, "registry-logins"), LOGINS)
                self.is_encrypted(a)
            a.kill()
            if "migrating" not in left and b"format: 2\n" in left["cluster.yaml"]:
                break
        self.assertGreater(step, 20, "the library sees the steps")

    def test_the_release_runs_again_from_the_backup(self):
        a = self.unpacked(self.node("a")).start()
        backup = os.path.join(a.data, BACKUP)
        self.holds_everything(a)
        self.is_encrypted(a)
        self.shows(a, ["status"], f"{backup} holds unencrypted keys and secrets")
        self.assertEqual(a.terminate(), 0)
        a.program = releases.unpack(self.VERSION, self.root)
        self.assertIn("format 2", self.refuses(a))
        self.assertEqual(restore_backup(a), 0)
        self.assertNotEqual(restore_backup(a), 0, "without a backup it fails, and deletes nothing")
        self.holds_everything(a.start())
        self.assertEqual(a.cli("kv", "put", "later", "kept").code, 0)
        a.kill()
        a.program = AGENT
        self.holds_everything(a.start())
        self.assertEqual(a.cli("kv", "get", "later").out, "kept")
        a.kill()
        shutil.rmtree(backup)
        self.assertNotIn(BACKUP, a.start().cli("status").out)
        self.assertEqual(clear_files_with(a.data, *self.secrets), [])

    def test_the_release_undoes_an_interrupted_migration(self):
        a = self.node("a")
        for step in itertools.count(1):
            self.killed_at(self.unpacked(a), step)
            if contents(a.data)["cluster.key"] != self.original["cluster.key"]:
                break
        a.program = releases.unpack(self.VERSION, self.root)
        self.holds_everything(a.start())


class OfTheFirstRelease(Migration, ProcessTest):
    VERSION = "0.1.0"


class OfTheSecondRelease(Migration, ProcessTest):
    VERSION = "0.2.0"

    def test_an_external_key_is_used_from_the_start(self):
        a = self.unpacked(self.node("a"))
        self.assertIn("disk key", self.refuses(a, "--disk-key", os.path.join(self.root, "no-directory/key")))
        self.assertNotIn(BACKUP, os.listdir(a.data))
        self.holds_everything(a.start("--disk-key", os.path.join(self.root, "key")))
        self.assertNotIn("disk.key", os.listdir(a.data))
        self.is_encrypted(a)

    def test_a_full_disk_stops_the_agent_and_loses_nothing(self):
        """A limit on the size of files stands for a full disk."""
        a = self.unpacked(self.node("a"))
        full = {resource.RLIMIT_FSIZE: (4096, resource.RLIM_INFINITY)}
        self.assertIn("copying", self.refuses(a, limits=full))
        self.assertLessEqual(self.original.items(), contents(a.data).items())
        for step in itertools.count(1):
            self.killed_at(self.unpacked(a), step)
            if "cluster.yaml" not in os.listdir(a.data):
                break
        self.assertIn("copying", self.refuses(a, limits=full))
        # The backup is now restored only in part, which the release must not take for its data.
        a.program = releases.unpack(self.VERSION, self.root)
        self.holds_everything(a.start())

    def test_a_damaged_database_stays_in_the_backup_and_the_agent_starts(self):
        a = self.unpacked(self.node("a"))
        os.unlink(os.path.join(a.data, "state/db/CURRENT"))
        del self.original["state/db/CURRENT"]
        a.start()
        self.assertIn("CURRENT is missing. It is kept only in the backup", a.read_log())
        self.shows(a, ["status"], "there was no database")
        self.is_encrypted(a)

    def test_a_node_in_no_cluster_encrypts_what_the_release_left(self):
        a = self.unpacked(self.node("a"))
        shutil.rmtree(os.path.join(a.data, "state"))
        for name in ("cluster.yaml", "cluster.key"):
            os.unlink(os.path.join(a.data, name))
        a.start("--init")
        self.assertEqual(a.api("GET", "/v1/status")[1]["id"], self.held["id"])
        self.assertEqual(clear_files_with(a.data, *self.secrets), [])


class OfTheThirdRelease(ProcessTest):
    """Its data directory has format 2, which is encrypted and needs no migration."""
    VERSION = "0.3.0"

    def setUp(self):
        super().setUp()
        self.a = self.node("a")
        self.held, _ = version_fixtures.unpack(self.VERSION, self.a.dir)
        self.held["running"] = [tuple(one) for one in self.held["running"]]
        self.tokens = version_fixtures.tokens_of(self.VERSION)

    def holds_everything(self, node):
        until(lambda: version_fixtures.held_by(node) == self.held, f"it holds {self.held}", node)
        self.assertEqual(node.api("GET", "/v1/status")[1]["trust"], "members")
        bearer = {"Authorization": "Bearer " + self.tokens["access"]}
        self.assertEqual(node.api("GET", "/v1/jobs/shop%2Fdb", headers=bearer)[0], 200)
        self.assertEqual(node.api("DELETE", "/v1/jobs/web", headers=bearer)[0], 403)

    def test_its_tokens_and_secrets_still_work_and_stay_encrypted(self):
        a, b = self.a.start(), self.node("b").start()
        self.holds_everything(a)
        ran = b.cli("join", a.address, "--token-file", "-", stdin=self.tokens["join"].encode())
        self.assertEqual(ran.code, 0, ran)
        self.apply(a, name="shop/later", image="fake/files", mode="global", secrets=[{"source": "shop.key"}])
        digest = hashlib.sha256(version_fixtures.SECRET).hexdigest()
        until(lambda: a.cli("logs", "shop/later").out.count(digest) == 2, "both nodes mount the secret", a, b)
        self.assertEqual([name for name in os.listdir(a.data) if name.startswith("backup-format")], [])
        self.assertEqual(clear_files_with(a.data, b"hunter2", version_fixtures.SECRET), [])

    def test_the_release_runs_again_with_what_was_written_since(self):
        a = self.a.start()
        self.holds_everything(a)
        self.assertEqual(a.cli("kv", "put", "later", "kept").code, 0)
        self.assertEqual(a.terminate(), 0)
        a.program = releases.unpack(self.VERSION, self.root)
        self.holds_everything(a.start())
        self.assertEqual(a.cli("kv", "get", "later").out, "kept")

    def test_its_key_is_required_and_can_be_kept_elsewhere(self):
        a, key = self.a, os.path.join(self.root, "key")
        os.rename(os.path.join(a.data, "disk.key"), key)
        self.assertIn("disk.key is missing", self.refuses(a))
        self.holds_everything(a.start("--disk-key", key))


class OfTheFourthRelease(OfTheThirdRelease):
    VERSION = "0.4.0"


class OfTheFifthRelease(OfTheThirdRelease):
    VERSION = "0.5.0"

    def test_the_released_program_opens_it(self):
        """An earlier commit with the same version wrote this directory."""
        self.a.program = releases.unpack(self.VERSION, self.root)
        self.holds_everything(self.a.start())


if __name__ == "__main__":
    main()
