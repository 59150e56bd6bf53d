"""What the tests of backups share."""
import os
import subprocess
from pathlib import Path

from harness import ProcessTest, until

PASSWORD = "a-password-of-the-test"
RARELY = "0 0 29 2 *"


class BackupTest(ProcessTest):
    def setUp(self):
        super().setUp()
        self.target = Path(self.root) / "target"

    def backup(self, node, *words, code=0, password=PASSWORD):
        ran = node.cli("backup", *words, stdin=password.encode(), timeout=300)
        self.assertEqual(ran.code, code, ran)
        return ran

    def init(self, node, target, *flags):
        return self.backup(node, "init", target, "--password-file", "-", *flags)

    def remove(self, node, job, *volumes):
        for words in (["rm", job], *(["volume", "rm", "--purge", name] for name in volumes)):
            until(lambda: node.cli(*words, "-y").code == 0, " ".join(words), node)
        until(lambda: not any(self.row(node, name) for name in volumes), "the volumes are gone", node)

    def shifted_node(self, name, day):
        """A node whose wall clock is 25 hours ahead while the file `day` exists."""
        return self.node(name, inside=["env", "LD_PRELOAD=" + os.environ["SHOAL_DAY_LATER"], f"DAY_LATER_FILE={day}",
                                       "DAY_LATER_WALL=1"])

    def refused(self, node, words, text, code=1, **more):
        error = " ".join(self.backup(node, *words, code=code, **more).err.split())
        self.assertIn(text, error)
        return error

    def run_job(self, node, name, volumes, backup=None, **more):
        if backup is not None:
            more["backup"] = {"enabled": True, "schedule": RARELY, **backup}
        self.apply(node, name=name, image="example/db", **more,
                   mounts=[{"type": "volume", "source": one, "target": "/" + one} for one in volumes])
        until(lambda: self.healthy_on(node, name) and self.row(node, volumes[-1]), f"{name} runs", node)
        return next(one for one in self.nodes if [one.name] == self.healthy_on(node, name))

    def row(self, node, volume):
        rows = node.api("GET", "/v1/volumes")[1]
        return next((one for one in rows if one["name"] == volume + ".0" and one["holder"]), {})

    def path(self, node, volume):
        found, = Path(node.data).glob(f"volumes/*/{volume}/0")
        return found

    def warns(self, node, text):
        until(lambda: text in str(node.api("GET", "/v1/status")[1]["warnings"]), f"status warns: {text}", node)

    def restic(self, volume, *words):
        repository, = self.target.glob(volume if volume == "cluster" else f"*/{volume}.0")
        return subprocess.run(["restic", "--no-cache", "-r", repository, *words], check=True, input=b"x",
                              env={**os.environ, "RESTIC_PASSWORD": PASSWORD}, stdout=subprocess.PIPE).stdout

    def saved(self, node, volume, text):
        """Writes a file into the volume, and returns its backup."""
        (self.path(node, volume) / "file").write_text(text)
        return self.backup(node, "now", volume, "-o", "json").json()["backups"][0]

    def check_lost_config(self, directory, target):
        """`directory` is where a server stores the target, and `target` are the arguments of `backup init`."""
        a, = self.cluster("a")
        self.backup(a, "init", *target)
        self.run_job(a, "db", ["rows"], {})
        first = self.saved(a, "rows", "saved")
        for name, words in ((first["cluster"] + "/rows.0", ["now"]), ("cluster", ["init", *target, "--replace"])):
            config, keys = directory / name / "config", directory / name / "keys"
            key, = keys.iterdir()
            original = config.read_bytes()
            config.unlink()
            if name != "cluster":
                self.refused(a, ["try", "rows"], "has lost its config file")
            for _ in range(2):
                self.refused(a, words, "its config file was lost")
            config.unlink(missing_ok=True)
            config.write_bytes(original)
            # restic takes the first key that the password opens, so no other key may have that password.
            away = key.rename(Path(self.root, "key"))
            self.refused(a, ["try", "rows"] if name != "cluster" else ["ls"], "the password does not open")
            away.rename(key)
        self.backup(a, "try", "rows", "--id", first["id"])
        return a
