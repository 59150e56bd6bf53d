"""The history of releases on real agents with the fake runtime: history, diff, rollback and up --rollback."""
import json
import os
import subprocess

import releases
from harness import AGENT, BRIEF_WATCH, SHOAL, ProcessTest, main, until

SCRIPT = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../../docs/examples/deploy.sh")
QUICK = {"parallelism": 0, "delay": "0s", "monitor": "1s"}


def project(secret=False, **images):
    """Each service has the image and the variable V that `images` gives it."""
    services = {name: {"image": image, "restart": "always", "environment": {"V": value},
                       "deploy": {"update_config": QUICK}} for name, (image, value) in images.items()}
    file = {"name": "shop", "services": services}
    if secret:
        services["web"]["secrets"] = ["key"]
        file["secrets"] = {"key": {"environment": "KEY"}}
    return json.dumps(file).encode()


class History(ProcessTest):
    cli_environment = BRIEF_WATCH

    def succeeds(self, node, *words, **options):
        ran = node.cli(*words, **options)
        self.assertEqual(ran.code, 0, ran)
        return ran

    def states(self, node):
        return [(one["release"], one["state"]) for one in node.cli("history", "shop", "-o", "json").json()]

    def test_a_project_is_listed_compared_and_rolled_back(self):
        a, b = self.cluster("a", "b")
        first = project(secret=True, web=("example/web", "one"))
        self.succeeds(a, "up", "-y", "-", stdin=first, env={"KEY": "old-password"})
        second = project(secret=True, web=("example/web", "two"), cache=("example/cache", ""))
        self.succeeds(a, "up", "-y", "-m", "new cart", "-", stdin=second,
                      env={"KEY": "new-password", "SUDO_USER": "ci"})
        self.succeeds(a, "scale", "-d", "shop/web=2")
        self.assertEqual(self.states(a), [("2", "current"), ("1", "replaced")])
        self.shows(b, ["history", "shop"], "cache: created", "web: environment.V, secrets", "new cart", "ci@a")
        self.shows(a, ["events"], "job shop/web was changed through a", "release 2, new cart")
        self.assertIn("environment.V: changed", self.succeeds(b, "diff", "shop").out)
        shown = self.succeeds(b, "diff", "shop", "1", "2", "--show-values").out
        self.assertIn('environment.V: "one" -> "two"', shown)
        self.assertIn("secrets: changed in release 2", shown)
        self.assertNotIn("/run/secrets", shown)
        self.assertIn("it has 2, 1", b.cli("rollback", "shop", "--to", "9").err)
        self.assertEqual(a.cli("rollback", "shop").code, 2, "it asks first")

        self.apply(a, name="shop/web/run-0123abcd", image="example/web")
        self.succeeds(a, "rm", "-y", "shop/web/run-0123abcd")
        self.assertEqual(a.api("GET", "/v1/rollbacks/shop")[1]["removed"], [], "a one-off job is no service")
        secrets = self.job(a, "shop%2Fweb")["files"]
        self.assertIn("remove shop/cache", self.succeeds(a, "rollback", "-y", "shop").err)
        web = self.job(a, "shop%2Fweb")
        self.assertEqual((web["environment"], web["replicas"], web["files"]), ({"V": "one"}, 2, secrets))
        self.assertEqual(web["release"]["number"], 3)
        self.assertIsNone(self.job(a, "shop%2Fcache"))
        self.assertEqual(a.cli("rollback", "-y", "shop").code, 6, "there is nothing earlier")
        self.assertEqual(a.api("GET", "/v1/rollbacks/shop?to=3")[1]["removed"], [], "release 3 removed the cache")

    def test_the_last_good_release_is_current_while_it_runs(self):
        a, = self.cluster("a")
        self.succeeds(a, "up", "-y", "-", stdin=project(web=("example/web", "1")))
        self.assertEqual(a.cli("up", "-y", "--no-rollback", "-", stdin=project(web=("fake/exit:3", "1"))).code, 4)
        self.assertEqual(self.states(a), [("2", "failed"), ("1", "current")])

    def test_failed_pipelines_leave_the_previous_good_version(self):
        a, = self.cluster("a")
        for value in "12":
            self.succeeds(a, "up", "-y", "-", stdin=project(web=("example/web", value)))
        for value in "3456":
            self.assertEqual(a.cli("up", "-y", "--rollback", "-", stdin=project(web=("fake/exit:3", value))).code, 4)
        self.succeeds(a, "rollback", "-y", "shop")
        self.assertEqual(self.job(a, "shop%2Fweb")["environment"], {"V": "1"})

    def test_a_failed_restart_does_not_advise_leaving_the_good_release(self):
        a, = self.cluster("a")
        ready = os.path.join(self.root, "ready")
        os.mkdir(ready)
        self.apply(a, name="web", image="example/web", restart="always",
                   health={"test": ["CMD", "test", "-e", ready], "interval_ms": 200, "retries": 1})
        until(lambda: self.healthy_on(a, "web"), "it runs", a)
        self.succeeds(a, "restart", "web")
        until(lambda: self.job(a, "web")["release"]["state"] == "current", "the version has proved good", a)
        os.rmdir(ready)
        ran = a.cli("restart", "web")
        self.assertEqual((ran.code, "shoal resume" in ran.err, "rollback" in ran.err), (4, True, False), ran)

    def test_the_example_script_takes_back_all_services_when_one_fails(self):
        a, = self.cluster("a")
        os.mkdir(os.path.join(self.root, "bin"))
        os.symlink(os.path.abspath(SHOAL), os.path.join(self.root, "bin/shoal"))
        environment = {"PATH": f"{self.root}/bin:{os.environ['PATH']}", "SHOAL_ADDR": "unix://" + a.socket}

        def deploy(text):
            path = os.path.join(self.root, "compose.yaml")
            with open(path, "wb") as file:
                file.write(text)
            return subprocess.run(["sh", SCRIPT, "shop", path, "abc123 a commit"], env=environment,
                                  capture_output=True, text=True, timeout=120, check=False)

        ran = deploy(project(api=("example/api", "1"), web=("example/web", "1"), old=("example/old", "1")))
        self.assertEqual(ran.returncode, 0, ran)
        epoch = self.job(a, "shop%2Fweb")["slots"][0]["epoch"]
        ran = deploy(project(api=("example/api", "2"), web=("fake/exit:3", "2")))
        self.assertEqual(ran.returncode, 4, ran)
        self.assertIn("project shop was rolled back to release 1", ran.stderr)
        self.assertIn("abc123 a commit", ran.stdout)
        self.assertEqual(self.job(a, "shop%2Fapi")["environment"], {"V": "1"})
        self.assertEqual(self.job(a, "shop%2Fweb")["slots"][0]["epoch"], epoch, "the good replica stays")
        self.assertIsNotNone(self.job(a, "shop%2Fold"), "a failed release removes nothing")
        self.assertEqual(self.states(a), [("3", "current"), ("2", "failed"), ("1", "current")])
        self.assertRegex(ran.stdout, r"(?s)\n3 +\S+ +\S+ +current .*\n1 +\S+ +\S+ +partly current ")

    def test_a_message_is_checked_and_an_unused_one_is_reported(self):
        a, = self.cluster("a")
        text = project(web=("example/web", "1"))
        self.assertEqual(a.cli("up", "-y", "-m", "two\nlines", "-", stdin=text).code, 2)
        self.assertIsNone(self.job(a, "shop%2Fweb"))
        self.assertEqual(a.api("PUT", "/v1/jobs/x?message=" + "m" * 201, {"name": "x", "image": "x"})[0], 400)
        self.assertNotIn("not recorded", self.succeeds(a, "up", "-y", "-d", "-m", "first", "-", stdin=text).err)
        self.assertIn("not recorded", self.succeeds(a, "up", "-y", "-d", "-m", "again", "-", stdin=text).err)

    def test_the_first_rollback_after_an_upgrade_returns_to_the_job_of_the_older_agent(self):
        a, = self.joined(self.node("a", program=releases.unpack("0.2.0", self.root)))
        self.apply(a, name="web", image="example/web:1")
        a.kill()
        a.program = AGENT
        a.start()
        self.apply(a, name="web", image="example/web:2")
        self.succeeds(a, "rollback", "-y", "-d", "web")
        self.assertEqual(self.job(a, "web")["image"], "example/web:1")


if __name__ == "__main__":
    main()
