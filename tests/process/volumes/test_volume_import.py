"""`shoal volume import`: what arrives, and what is refused."""
import os
import pathlib

from harness import ProcessTest, main, until


def contents(root):
    def facts(path):
        status = path.lstat()
        content = os.readlink(path) if path.is_symlink() else path.is_file() and path.read_bytes()
        return status.st_mode, status.st_uid, status.st_gid, status.st_nlink, status.st_mtime_ns, content
    return {path.relative_to(root): facts(path) for path in (root, *root.rglob("*"))}


class VolumeImport(ProcessTest):
    def setUp(self):
        super().setUp()
        self.source = pathlib.Path(self.root, "old data")
        self.source.mkdir(0o750)
        file = self.source / "file"
        file.write_text("rows")
        if os.geteuid() == 0:
            os.chown(file, 1234, 4321)
        file.chmod(0o4710)
        os.link(file, self.source / "hard")
        os.symlink("../outside", self.source / "soft")

    def imports(self, node, code, *words, **options):
        ran = node.cli("volume", "import", *map(str, words), **options)
        self.assertEqual(ran.code, code, ran)
        return ran.err

    def test_the_volume_equals_its_source_and_is_never_replaced(self):
        a, b = self.cluster("a", "b")
        before = contents(self.source)
        self.imports(a, 0, "data", os.path.relpath(self.source) + "/")
        volume, = pathlib.Path(a.data).glob("volumes/*/data/0")
        self.assertEqual([contents(volume), contents(self.source)], [before] * 2)
        self.assertNotIn("unfinished", repr(a.cli("status")))
        until(lambda: b.api("GET", "/v1/volumes")[1], "b knows the volume", b)
        for node in (a, b):
            self.assertIn("never replaces", self.imports(node, 6, "data.0", self.source))
        self.apply(b, name="db", image="x", mounts=[{"type": "volume", "source": "data", "target": "/d"}])
        until(lambda: self.healthy_on(b, "db"), "the job runs", a, b)
        self.assertEqual(self.job(b, "db")["slots"][0]["node"], "a")
        a.kill()
        self.imports(b, 6, "data", self.source)

    def test_bad_input_changes_nothing(self):
        a, = self.cluster("a")
        self.assertIn("not a directory", self.imports(a, 1, "data", self.source / "file"))
        self.assertIn("contains the volumes", self.imports(a, 6, "data", self.root))
        self.assertIn("name: expected", self.imports(a, 1, "../data", self.source))
        self.assertIn("no unfinished import", self.imports(a, 1, "--cancel", "shop"))
        self.imports(a, 2, "data")
        self.assertIn("UNIX socket", self.imports(a, 6, "data", self.source, "--node", "a"))
        for body in ({"name": "a/b", "step": "cancel"}, {"name": "shop", "step": "plan", "jobs": [1]},
                     {"name": "a.0", "step": "switch", "path": "old"}, {"name": "a.0", "step": "x"}):
            self.assertEqual(a.api("POST", "/v1/imports", body)[0], 400, body)
        self.assertEqual(a.api("GET", "/v1/volumes")[1], [])


if __name__ == "__main__":
    main()
