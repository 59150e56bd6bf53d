"""Changed files are reloaded in place, on real agents with the fake runtime."""
import hashlib
import json
import os

from harness import ProcessTest, main, until

WEB = "shop%2Fweb"
LARGE = "ok " * 30_000


def shop(config, secret="1", on_change=None):
    web = {"image": "fake/files", "restart": "always", "configs": ["site"], "secrets": ["key"],
           "x-shoal": {"on_change": on_change or {"signal": "SIGHUP", "check": "grep -q ok /site"}},
           "deploy": {"replicas": 2, "update_config": {"delay": "100ms", "monitor": "100ms",
                                                       "failure_action": "rollback"}}}
    return json.dumps({"name": "shop", "services": {"web": web}, "configs": {"site": {"content": config}},
                       "secrets": {"key": {"environment": "KEY"}}}).encode(), {"KEY": secret}


class Reloads(ProcessTest):
    def up(self, node, project, *flags, code=0):
        ran = node.cli("up", "-y", *flags, "-", stdin=project[0], env=project[1])
        self.assertEqual(ran.code, code, ran)
        return ran

    def replicas(self, node):
        return {(slot["index"], slot["node"], slot["epoch"]) for slot in self.job(node, WEB)["slots"]}

    def test_changed_files_keep_the_containers_and_a_restart_replaces_them(self):
        a, _ = self.cluster("a", "b")
        self.up(a, shop("ok"))
        first = self.replicas(a)

        changed = shop(LARGE, secret="2")
        self.assertIn("its containers are reloaded", self.up(a, changed, "--dry-run").out)
        self.up(a, changed)
        self.assertEqual(self.replicas(a), first)
        self.shows(a, ("logs", "shop/web"), "received signal 1",
                   *(hashlib.sha256(text.encode()).hexdigest() for text in (LARGE, "2")))

        failed = self.up(a, shop("invalid", secret="2"), code=4)
        self.assertIn("could not reload its files: the on_change check failed: /site does not contain ok",
                      " ".join(failed.err.split()))
        self.assertNotIn("received signal", failed.err, "the container's log says nothing about the check")
        for slot in self.job(a, WEB)["slots"]:
            self.assertLessEqual(slot["detail"].count("could not reload"), 1)
        self.assertEqual(self.job(a, WEB)["release"]["state"], "rolled-back")
        self.assertEqual(self.replicas(a), first)

        self.assertEqual(a.cli("restart", "shop/web").code, 0)
        until(lambda: not self.replicas(a) & first, "both containers are replaced", a)

    def test_run_sets_it_and_invalid_settings_are_refused(self):
        a, = self.cluster("a")
        self.assertIn("such as SIGHUP", " ".join(self.up(a, shop("ok", on_change="SIGKILL"), code=1).err.split()))
        run = ("run", "-d", "--name", "web", "--on-change", "USR1", "--on-change-check", "true")
        ran = a.cli(*run, "example/web")
        self.assertNotEqual(ran.code, 0, ran)
        self.assertIn("add a file", " ".join(ran.err.split()))
        self.assertEqual(a.api("GET", "/v1/jobs")[1], [])

        path = os.path.join(self.root, "site")
        with open(path, "w") as file:
            file.write("ok")
        ran = a.cli(*run, "--config", path + ":/site", "example/web")
        self.assertEqual(ran.code, 0, ran)
        job = self.job(a, "web")
        self.assertEqual(job["on_change"], {"signal": "USR1", "check": ["CMD-SHELL", "true"]})
        self.assertEqual([(file["target"], file["size"]) for file in job["files"]], [("/site", 2)])


if __name__ == "__main__":
    main()
