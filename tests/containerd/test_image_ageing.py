"""Old images leave room for replicas, and are removed by their age or on request."""
import os
import pathlib

import make_image
from containerd_process import Containerd
from harness import main, until
from test_pulls import PullTest


class Ageing(PullTest):
    def nodes_with(self, names, *variables):
        for name in names:
            store = self.stores[name] = Containerd()
            self.addCleanup(store.remove)
            store.start()
            self.node(name, flags=[*store.flags(), "--network", "host"], inside=["env", *variables])
        return self.joined(*self.nodes)

    def archive(self, tags):
        path = os.path.join(self.root, "made.tar")
        plain = [make_image.layer(make_image.programs)]
        make_image.oci(path, [(f"app:{n}", make_image.config(plain, "", Env=["PATH=/bin", f"N={n}"])) for n in tags],
                       plain)
        return path

    def succeeds(self, node, *words, **options):
        ran = node.cli(*words, timeout=120, **options)
        self.assertEqual(ran.code, 0, ran)
        return ran

    def names(self, node):
        return {one["name"] for one in node.api("GET", "/v1/images")[1]} - {""}

    def test_loaded_images_leave_room_for_replicas_and_stay_until_they_are_pruned(self):
        a, b = self.nodes_with("ab", "SHOAL_TEST_LIMIT_DIVISOR=200")  # 20 records
        self.succeeds(a, "image", "load", self.archive(range(4)))
        for tag in range(4):
            self.apply(a, name="past", image=f"app:{tag}", replicas=0)
        first = self.image(a, "app:0")["digest"]
        self.succeeds(a, "image", "rm", "app:0")
        self.succeeds(a, "image", "load", self.archive(range(4, 22)))
        self.shows(b, ["status"], "image prune --all")
        self.succeeds(a, "run", "--name", "web", "--replicas", "3", "--constraint", "node.name==a", "app:3")
        unlisted = next(f"app:{n}" for n in range(4, 22) if not self.image(a, f"app:{n}")["nodes"])
        self.succeeds(a, "run", "--name", "old", "--constraint", "node.name==b", unlisted)

        for wrong in ("--all", "--older-than 1d", "--all -y --older-than soon", "--all -y --node b"):
            self.assertEqual(a.cli("image", "prune", *wrong.split()).code, 2, wrong)
        self.succeeds(b, "image", "prune")
        self.succeeds(b, "image", "prune", "--all", "--older-than", "1h", "-y")
        self.assertEqual(len(self.names(a)), 21)
        self.assertIn("17 images removed", self.succeeds(b, "image", "prune", "--all", "-y").out)
        self.assertEqual(self.names(a), {"app:1", "app:2", "app:3", unlisted})
        self.assertIn(first, self.stores["a"].ctr("images", "list", "-q"), "a kept release names it")
        self.assertNotIn("image prune", a.cli("status").out)

    def test_a_pull_removes_old_unused_tags_that_can_be_pulled_again(self):
        week = pathlib.Path(self.root, "week")
        a, = self.nodes_with("a", "LD_PRELOAD=" + os.environ["SHOAL_DAY_LATER"], f"DAY_LATER_FILE={week}",
                             "DAY_LATER_WALL=1")
        registry = self.registry()
        self.succeeds(a, "image", "load", self.archive([9]), "--name", f"{registry.host}/app:loaded")
        path = self.archive(range(7))

        def pull(repository, tag):
            registry.push_archive(path, f"app:{tag}", repository, str(tag))
            self.succeeds(a, "pull", f"{registry.host}/{repository}:{tag}")

        pull("other", 6)
        for tag in range(5):
            pull("app", tag)
        self.apply(a, name="web", image=f"{registry.host}/app:0", replicas=0)
        before = self.names(a)
        self.assertEqual(len(before), 7)
        week.write_text("x" * 7)
        pull("app", 5)
        until(lambda: before - self.names(a) == {f"{registry.host}/app:1"}, "one tag is removed", a)

    def test_the_disk_of_images_is_measured_before_the_first_image(self):
        a, = self.nodes_with("a")
        self.shows(a, ["node", "inspect", "a"], "images disk")

    def test_an_image_of_a_prefix_token_runs_only_in_its_projects(self):
        a, = self.nodes_with("a")
        token = self.succeeds(a, "access", "add", "ci", "--role", "deploy", "--project", "pr-*").out.strip()
        for tag in range(2):
            self.succeeds(a, "image", "load", self.archive([tag]), "--name", "pr-1-web", env={"SHOAL_API_TOKEN": token})
        for name, code in (("pr-1/web", 0), ("prod/web", 6)):
            self.assertEqual(a.cli("run", "-d", "--name", name, "--replicas", "0", "pr-1-web").code, code)


if __name__ == "__main__":
    main()
