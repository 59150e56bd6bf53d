"""What the commands say about volumes that have moved, are lost, are apart or leave with their node."""
import pathlib

from copy_fixtures import volume
from harness import ProcessTest, main, until


def service(*mounts, more=""):
    return f"services: {{db: {{image: example/db, restart: always, volumes: {list(mounts)}}}}}\n{more}"


class VolumeAdvice(ProcessTest):
    def said(self, node, *words, code=0):
        ran = node.cli(*words)
        self.assertEqual(ran.code, code, ran)
        return " ".join((ran.out + ran.err).split())

    def up(self, node, directory, text, *flags, code=0):
        file = pathlib.Path(self.root, directory, "compose.yaml")
        file.parent.mkdir(exist_ok=True)
        file.write_text(text)
        return self.said(node, "up", "-y", str(file), *flags, code=code)

    def with_moved_directory(self, path, name, header=""):
        a, b = self.cluster("a", "b")
        directory = pathlib.Path(self.root, "shop", path)
        (directory / "sub").mkdir(parents=True)
        (directory / "sub/rows").write_text("first")
        self.up(a, "shop", service(f"./{path}:/data", more=header), "-d")
        until(lambda: all(volume(one, name + ".0").get("used") for one in (a, b)), "it runs", a, b)
        self.assertNotIn("stale", self.up(a, "blog", service(f"{directory}:/data"), "--dry-run"))
        self.said(a, "volume", "mv", name, "b")
        return a, directory

    def test_every_mount_of_a_stale_original_gets_a_warning(self):
        a, data = self.with_moved_directory("var/data", "shop.var-data")
        warning = f"sees stale data: the host directory {data} has moved to volume shop.var-data.0"
        for project, mount in (("shop", "./var/data/sub:/d"), ("shop", "./var/data:/d:ro"), ("shop", "./var:/d"),
                               ("shop", "./var/data/sub/rows:/rows"), ("blog", "../shop/var/data:/d"),
                               ("blog", "../shop/var/data/sub:/d:ro")):
            with self.subTest(project=project, mount=mount):
                self.assertIn(warning, self.up(a, project, service(mount), "--dry-run"))
        for project, mount in (("shop", "./var/data:/d"), ("shop", "./var/data2:/d"), ("blog", "./var/data:/d")):
            with self.subTest(project=project, mount=mount):
                self.assertNotIn("stale", self.up(a, project, service(mount), "--dry-run"))
        self.assertIn(warning, self.said(a, "run", "-d", "-v", f"{data}:/d", "example/db"))
        self.up(a, "blog", service("d:/d", more="volumes: {d: {name: shop.var-data, external: true}}"), "-d")
        until(lambda: self.healthy_on(a, "blog/db") == ["b"], "the advice leads to the moved volume", a)

    def test_the_warning_is_conditional_if_the_directory_of_the_project_is_unknown(self):
        a, data = self.with_moved_directory("data", "named.data", "name: named")
        self.assertIn(f"if project named was brought up from {data.parent}, the mount of {data}/sub sees stale data",
                      self.said(a, "run", "-d", "-v", f"{data}/sub:/d", "example/db"))
        self.assertNotIn("stale", self.said(a, "run", "-d", "-v", f"{self.root}/other:/d", "example/db"))
        self.assertNotIn("stale", self.up(a, "blog", service("./data:/d"), "--dry-run"))

    def test_a_project_is_warned_of_a_directory_that_run_has_moved(self):
        a, b = self.cluster("a", "b")
        self.said(a, "run", "-d", "-v", f"{self.root}/old-data:/d", "example/db")
        until(lambda: [one["used"] for one in a.api("GET", "/v1/volumes")[1]] == [True], "it runs", a, b)
        self.said(a, "volume", "mv", a.api("GET", "/v1/volumes")[1][0]["name"], "b")
        self.assertIn("sees stale data", self.up(a, "blog", service("../old-data/sub:/d"), "--dry-run"))

    def test_a_host_directory_of_a_forgotten_node_is_provided_again(self):
        a, b = self.cluster("a", "b")
        self.up(a, "shop", service("./data:/data"), "-d")
        until(lambda: self.healthy_on(b, "shop/db") == ["a"], "it runs", a, b)
        a.kill()
        self.all_see([b], a, "agent-down")
        self.said(b, "node", "forget", "-y", "--abandon-volumes", "a")
        for words in (["ps", "shop"], ["explain", "shop/db"], ["status"]):
            self.shows(b, words, "volume shop.data.0", "it is a host directory", "run 'shoal up' there")
        self.up(b, "shop", service("./data:/data"), "-d")
        until(lambda: self.healthy_on(b, "shop/db") == ["b"], "it runs again", b)
        self.assertNotIn("waits for", self.said(b, "status"))

    def test_an_update_names_the_volumes_that_are_apart_and_leave_names_an_unmounted_one(self):
        a, b = self.cluster("a", "b")
        for node, name in ((a, "data"), (b, "more")):
            self.apply(a, name=name, image="example/db", restart="always", constraints=[f"node.name == {node.name}"],
                       mounts=[{"type": "volume", "source": name, "target": "/d"}])
            until(lambda: all(volume(one, name + ".0").get("used") for one in (a, b)), "it runs", a, b)
            self.said(a, "rm", "-y", name)
        until(lambda: "volume more.0, which no replica mounts" in self.said(b, "leave", code=2), "leave warns", b)
        declared = "volumes: {data: {name: data}, more: {name: more}}"
        self.up(a, "shop", service("data:/data", more=declared))
        reason = ("volume more.0 is on b, but volume data.0 is on a; "
                  "to bring them together: shoal volume mv more.0 a")
        self.up(a, "shop", service("data:/data", "more:/more", more=declared), "-d")
        for node in (a, b):
            self.shows(node, ["ps", "shop"], reason)
            self.shows(node, ["explain", "shop/db"], reason)
        self.assertIn(reason, self.up(a, "shop", service("data:/data", "more:/more", more=declared),
                                      "--timeout", "3s", code=5))
        self.said(a, "volume", "mv", "more.0", "a")
        until(lambda: self.job(a, "shop/db")["release"]["updated"] == 1, "the update goes on", a, b)


if __name__ == "__main__":
    main()
