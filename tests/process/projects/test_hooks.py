"""Lifecycle hooks on real agents with the fake runtime."""
import json

from harness import ProcessTest, main, until

PASSES = {"image": "fake/exit:0"}
FAILS = {"image": "fake/exit:3"}


def shop(version, smoke=None, **keys):
    update = {"delay": "0s", "monitor": "0s", "failure_action": "rollback"}
    services = {"web": {"image": f"example/web:{version}", "restart": "always", "deploy": {"update_config": update},
                        **keys}}
    if smoke:
        services["web"]["x-shoal"] = {"verify": "smoke"}
        services["smoke"] = smoke
    return json.dumps({"name": "shop", "services": services}).encode()


class Hooks(ProcessTest):
    def up(self, node, text, code=0):
        ran = node.cli("up", "-y", "-", stdin=text)
        self.assertEqual(ran.code, code, ran)
        return ran

    def epoch(self, node, name):
        return self.job(node, name.replace("/", "%2F"))["slots"][0]["epoch"]

    def names(self, node):
        return sorted(job["name"] for job in node.api("GET", "/v1/jobs")[1])

    def test_pre_start_runs_once_for_each_release(self):
        a, _ = self.cluster("a", "b")
        self.up(a, shop(1, pre_start=[PASSES]))
        first = self.epoch(a, "shop/web/pre-1")
        self.up(a, shop(1, pre_start=[PASSES]))
        self.assertEqual(a.cli("restart", "-d", "shop").out.count("restarting"), 1)
        status, refusal = a.api("POST", "/v1/jobs/shop/web/refresh", {})
        self.assertEqual((status, refusal["error"]["hint"]), (409, "shoal up --pull"))
        self.apply(a, name="other", image="example/other")
        self.assertEqual(a.cli("restart", "-d", "--pull", "other", "shop").code, 6)
        self.assertEqual(a.api("GET", "/v1/jobs/other")[1]["generation"], 1)
        self.assertEqual(a.api("DELETE", "/v1/jobs/other")[0], 200)
        self.assertEqual(self.epoch(a, "shop/web/pre-1"), first)

        ran = self.up(a, shop(2, pre_start=[PASSES]))
        self.assertIn("change web/pre-1", ran.err)
        self.assertGreater(self.epoch(a, "shop/web/pre-1"), first)

        self.assertEqual(a.cli("up", "-y", "-d", "-", stdin=shop(2)).code, 0)
        self.assertEqual(self.names(a), ["shop/web"])
        self.assertEqual(a.api("GET", "/v1/rollbacks/shop?to=1")[1]["removed"], [])

    def test_a_failed_hook_fails_the_release_and_shows_its_output(self):
        a, = self.cluster("a")
        self.up(a, shop(1))
        good = self.epoch(a, "shop/web")
        ran = self.up(a, shop(2, pre_start=[PASSES, FAILS]), code=4)
        self.assertIn("failed: hook shop/web/pre-2 on a", ran.err)
        self.assertIn("fake: exits with status 3", ran.err)
        self.assertEqual(self.epoch(a, "shop/web"), good)
        self.assertEqual(a.cli("resume", "shop").code, 6)

        ran = self.up(a, shop(2, smoke=FAILS), code=4)
        self.assertIn("failed: hook shop/web/verify on a", ran.err)
        self.assertEqual(self.job(a, "shop%2Fweb")["image"], "example/web:1")
        self.assertEqual(self.names(a), ["shop/web", "shop/web/verify"])
        plan = self.up(a, shop(2, smoke=PASSES, pre_start=[PASSES])).err
        for internal in ("hooks.verify", "after:", "rolled-back ->"):
            self.assertNotIn(internal, plan)

        self.assertEqual(a.cli("down", "-y", "-p", "shop").code, 0)
        self.assertEqual(self.names(a), [])

    def test_a_running_hook_outlasts_releases_until_a_person_ends_it(self):
        a, = self.cluster("a")

        def slot(name):
            return self.job(a, name.replace("/", "%2F"))["slots"][0]

        def release(version, *hooks):
            ran = a.cli("up", "-y", "-d", "-", stdin=shop(version, pre_start=hooks))
            self.assertEqual(ran.code, 0, ran)
            return ran

        release(1, PASSES, {"image": "example/endless"})
        until(lambda: slot("shop/web/pre-2")["state"] == "healthy", "the second hook runs", a)
        release(2, PASSES, PASSES)
        until(lambda: a.cli("ps").out.count("waiting for the hook of an earlier release") == 2, "both hooks wait", a)
        self.assertIn("shoal rm shop/web/pre-2", release(3, PASSES).err)
        self.assertEqual((slot("shop/web/pre-2")["state"], slot("shop/web/pre-2")["epoch"]), ("healthy", 1))
        self.assertEqual(a.cli("rm", "-y", "shop/web/pre-2").code, 0)
        until(lambda: slot("shop/web")["state"] == "healthy", "the release continues", a)

        release(4, {"image": "example/endless"})
        until(lambda: slot("shop/web/pre-1")["state"] == "healthy", "the hook runs", a)
        release(5, PASSES)
        self.assertEqual(a.cli("stop", "shop/web/pre-1").code, 0)
        until(lambda: "it is stopped" in a.cli("explain", "shop/web").out, "the release waits", a)
        release(5, PASSES)
        until(lambda: not slot("shop/web").get("outdated"), "the release continues", a)

    def test_rm_deletes_the_hook_jobs_of_a_service(self):
        a, = self.cluster("a")
        for command in (["rm"], ["job", "rm"]):
            self.assertEqual(a.cli("up", "-y", "-d", "-", stdin=shop(1, smoke=PASSES, pre_start=[PASSES])).code, 0)
            self.assertEqual(a.cli(*command, "-y", "shop/web").code, 0)
            self.assertEqual(self.names(a), [])

    def test_a_failed_post_start_hook_fails_the_replica(self):
        a, = self.cluster("a")
        ran = self.up(a, shop(1, restart="no", post_start=[{"command": "true"}, {"command": "false"}]), code=4)
        self.assertIn("post_start hook 2 failed", ran.err)


if __name__ == "__main__":
    main()
