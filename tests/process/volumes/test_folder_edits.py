"""Edits of a host directory after its data has moved into a volume."""
import base64
import os
import shutil
from pathlib import Path

from copy_fixtures import volume, volume_root
from harness import BRIEF_WATCH, ProcessTest, main, until

PROJECT = """
services:
  broker:
    image: example/db
    restart: always
    volumes: ["./config:/config", "./data:/data", "./users:/users:rw"]
    x-shoal: {standby: true}
    deploy: {update_config: {monitor: 500ms, delay: 500ms}}
"""


class FolderEdits(ProcessTest):
    cli_environment = BRIEF_WATCH

    def setUp(self):
        super().setUp()
        self.a, self.b = self.cluster("a", "b")
        self.project = Path(self.root, "mq")
        self.write("first", "config/main.conf", "config/old/acl", "data/rows", "users")
        self.write(PROJECT, "compose.yaml")
        self.up()
        until(lambda: all(any(copy["usable"] for copy in volume(node, "mq.data.0").get("standbys", []))
                          for node in self.nodes), "the standby is ready", *self.nodes)

    def write(self, text, *names):
        for name in names:
            (self.project / name).parent.mkdir(parents=True, exist_ok=True)
            (self.project / name).write_text(text)

    def shoal(self, *words, code=0, node=None, **more):
        ran = (node or self.a).cli(*words, **more)
        self.assertEqual(ran.code, code, ran)
        return " ".join((ran.out + ran.err).split())

    def up(self, *flags, **more):
        return self.shoal("up", "-y", str(self.project / "compose.yaml"), *flags, **more)

    def edits(self, name, *flags, **more):
        return self.shoal("volume", "edits", f"mq.{name}", *flags, **more)

    def moved(self, name, node=None):
        return volume_root(node or self.b) / f"mq.{name}/0"

    def test_up_fails_after_a_drain_until_the_edits_are_applied(self):
        config = self.project / "config"
        self.assertIn(f"the host directory {config} stays untouched on a", self.shoal("node", "drain", "a"))
        self.write("second", "config/main.conf", "config/new/acl", "users")
        (config / "main.conf").chmod(0o640)
        (config / "link").symlink_to("main.conf")
        shutil.rmtree(config / "old")
        self.write(PROJECT.replace("example/db", "example/db:2"), "compose.yaml")
        for said in (self.up(code=6), self.up("--dry-run", code=6), self.up(code=6, node=self.b)):
            for text in (f"{config} on a was edited", "shoal volume edits mq.config --apply", "--dismiss"):
                self.assertIn(text, said)
        self.write(PROJECT, "compose.yaml")
        self.assertIn(f"removed {config}/old/acl", self.edits("config"))
        self.assertIn("remote callers may not read", self.edits("config", "--apply", node=self.b, code=1))
        for name in ("config", "users"):
            self.edits(name, "--apply")
        moved = self.moved("config")
        self.assertFalse((moved / "old").exists())
        for file in (moved / "link", moved / "new/acl", self.moved("users")):
            self.assertEqual(file.read_text(), "second")
        self.assertEqual((moved / "main.conf").stat().st_mode & 0o777, 0o640)
        self.assertIn("is up to date", self.up("-d"))

        self.shoal("node", "uncordon", "a")
        until(lambda: self.a.cli("volume", "mv", "mq.config", "a").code == 0, "it has moved home", *self.nodes)
        self.write("third", "config/main.conf")
        self.up(code=6)
        self.edits("config", "--apply")
        self.assertEqual((self.moved("config", self.a) / "main.conf").read_text(), "third")

    def test_after_a_takeover_only_later_edits_count_and_newer_data_stays(self):
        self.a.kill()
        self.write("written until the container stopped", "data/rows")
        self.shoal("volume", "use", "-y", "--force", "mq.data", "--node", "b", node=self.b)
        self.a.start()
        until(lambda: volume(self.a, "mq.data.0").get("kept"), "the original is set aside", *self.nodes)
        self.assertIn("together with mq.data.0, mq.users.0", self.shoal("status"))
        self.up()
        rows = self.moved("data") / "rows"
        rows.write_text("newer")
        self.write("edited", "data/rows", "data/note")
        self.assertIn("its own version of rows", self.edits("data", "--apply", code=6))
        self.edits("data", "--dismiss")
        self.up()
        self.assertEqual((rows.read_text(), rows.with_name("note").exists()), ("newer", False))
        self.write("edited again", "data/rows")
        self.edits("data", "--force", code=2)
        self.edits("data", "--apply", "--force")
        self.assertEqual(rows.read_text(), "edited again")
        self.edits("data", "--forget")
        self.write("unnoticed", "data/rows")
        shutil.rmtree(self.project / "config")
        self.up()

    def test_up_warns_after_the_project_or_a_directory_was_renamed(self):
        self.shoal("volume", "mv", "mq.data", "b")
        self.assertNotIn("are not used", self.up())
        Path(self.root, "srv").mkdir()
        self.project = self.project.rename(Path(self.root, "srv/mq"))
        self.assertIn("'name: mq' in its file", self.up(code=6))
        self.write("name: mq" + PROJECT, "compose.yaml")
        self.assertIn(f"the files in {self.project}/config are not used", self.up())
        self.write("name: mq" + PROJECT.replace("./data", "./rows"), "compose.yaml")
        self.assertIn("{name: mq.data, external: true}", self.up("--dry-run"))
        external = "volumes: {rows: {name: mq.data, external: true}}"
        self.write("name: mq" + PROJECT.replace("./data", "rows") + external, "compose.yaml")
        self.assertNotIn("no longer mounted", self.up())

    def test_edits_stay_within_the_volume(self):
        self.shoal("volume", "mv", "mq.data", "b")
        self.write("second", "config/old/acl")
        patch = base64.b64decode(self.a.api("POST", "/v1/originals/mq.config.0/export", {})[1]["patch"])
        for bad in (patch.replace(b"/old/acl", b"/../0acl"), b"no patch"):
            body = {"patch": base64.b64encode(bad).decode(), "force": True}
            self.assertEqual(self.b.api("POST", "/v1/volumes/mq.config.0/patch", body)[0], 400)
        outside = (self.moved("config") / "old").rename(Path(self.root, "outside"))
        (self.moved("config") / "old").symlink_to(outside)
        self.assertIn("there is no directory", self.edits("config", "--apply", "--force", code=1))
        self.assertEqual((outside / "acl").read_text(), "first")

    def test_edits_that_exceed_a_request_are_applied_in_pieces(self):
        def export(piece):
            return self.a.api("POST", "/v1/originals/mq.config.0/export", {"piece": piece})[1]

        def apply(piece):
            return self.b.api("POST", "/v1/volumes/mq.config.0/patch", {"patch": piece["patch"]})

        self.shoal("volume", "mv", "mq.data", "b")
        self.write("x" * 800_000, "config/main.conf")
        first = export(0)
        self.assertEqual(apply(first)[0], 200)
        self.assertEqual(list(self.moved("config").glob(".*")), [], "an unfinished file is not in the volume")
        os.utime(self.project / "config/main.conf", (1, 1))
        self.assertIn("has changed during its transfer", str(apply(export(first["next_piece"]))))
        self.assertEqual((self.moved("config") / "main.conf").read_text(), "first")

        shutil.rmtree(self.project / "config/old")
        sizes = {"a": 400_000, "b": 400_000, "empty": 0, "main.conf": 700 * 1024, "old": 2_000_000, "z": 1400 * 1024}
        files = {name: os.urandom(size) for name, size in sizes.items()}
        for name, content in files.items():
            (self.project / "config" / name).write_bytes(content)
        (self.moved("config") / "z").write_text("own")
        self.assertIn("its own version of z", self.edits("config", "--apply", code=6))
        self.assertEqual(sorted(os.listdir(self.moved("config"))), ["main.conf", "old", "starts", "z"])
        (self.moved("config") / "z").unlink()
        self.edits("config", "--apply")
        self.assertEqual([name for name in files if (self.moved("config") / name).read_bytes() != files[name]], [])
        self.assertEqual(list(self.moved("config").parent.glob("**/.*edit*")), [])
        self.up()

    def test_a_read_only_directory_that_outgrows_its_job_is_reported(self):
        self.write(PROJECT + '  web: {image: example/web, volumes: ["./html:/www:ro"]}', "compose.yaml")
        self.write("small", "html/index")
        self.assertNotIn("no longer copied", self.up())
        self.write("x" * 900_000, "html/photo")
        self.assertIn("mq/web: the files at /www are no longer copied", self.up("--dry-run"))


if __name__ == "__main__":
    main()
