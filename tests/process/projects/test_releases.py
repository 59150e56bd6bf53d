"""Releases on real agents with the fake runtime: verdicts, rollback, pause and resume."""
import json

from harness import ProcessTest, main, until

WEB = "shop%2Fweb"


def shop(image, environment=None, **update):
    web = {"image": image, "restart": "always", "environment": environment or {},
           "deploy": {"replicas": 2, "update_config": {"parallelism": 1, "delay": "1s", "monitor": "1s", **update}}}
    return json.dumps({"name": "shop", "services": {"web": web}}).encode()


class Releases(ProcessTest):
    def up(self, node, text, code=0):
        ran = node.cli("up", "-y", "-", stdin=text)
        self.assertEqual(ran.code, code, ran)
        return ran

    def replicas(self, node):
        return [(slot["node"], slot["epoch"], slot["state"]) for slot in self.job(node, WEB)["slots"]]

    def reaches(self, node, state):
        until(lambda: self.job(node, WEB)["release"]["state"] == state, f"the release is {state}", node)

    def test_a_failed_release_is_rolled_back_and_the_good_replicas_stay(self):
        a, b, _ = self.cluster("a", "b", "c")
        self.up(a, shop("example/web"))
        good = self.replicas(a)
        ran = self.up(a, shop("fake/exit:3", failure_action="rollback"), code=4)
        self.assertIn("release 2 failed: shop/web.", ran.err)
        self.assertIn("shop was rolled back", ran.err)
        self.assertEqual(self.replicas(a), good)
        self.reaches(b, "rolled-back")
        for words in (["ls"], ["ps", "shop/web"], ["status"], ["explain", "shop/web"]):
            self.shows(b, words, "release 2 failed")
        self.assertIn("release", [event["kind"] for event in b.api("GET", "/v1/events")[1]["events"]])

        self.assertEqual(b.cli("scale", "shop/web=3").code, 0)
        self.assertEqual(self.job(b, WEB)["image"], "example/web")
        self.assertEqual(self.replicas(b)[:2], good)

    def test_an_automatic_rollback_restores_the_routes(self):
        def routed(image, port):
            file = json.loads(shop(image, failure_action="rollback"))
            file["services"]["web"]["x-shoal"] = {"routes": [{"host": "shop.test", "tls": "off", "port": port}]}
            return json.dumps(file).encode()
        a, = self.cluster("a")
        self.up(a, routed("example/web", 9000))
        self.up(a, routed("fake/exit:3", 9001), code=4)
        self.assertEqual([route["port"] for route in self.job(a, WEB)["routes"]], [9000])
        self.assertEqual(a.cli("scale", "shop/web=3").code, 0)
        self.assertEqual([route["port"] for route in self.job(a, WEB)["routes"]], [9000])

    def test_a_failed_release_pauses_until_the_old_file_returns(self):
        a, = self.cluster("a")
        old = shop("example/web", {"TOKEN": "old-secret"})
        self.up(a, old)
        good = self.replicas(a)
        bad = shop("fake/exit:3", failure_action="pause")
        self.assertIn("the update is paused", self.up(a, bad, code=4).err)
        self.assertNotIn("old-secret", json.dumps(self.job(a, WEB)))
        ran = a.cli("resume", "shop")
        self.assertEqual(ran.code, 4, ran)
        self.assertIn("release 2 failed", ran.err)
        self.assertIn("shoal rollback shop/web", ran.err)
        again = a.cli("up", "--dry-run", "-", stdin=bad)
        self.assertIn("release: failed -> tried again", again.out)
        self.assertIn("release: failed -> replaced", self.up(a, old).err)
        self.assertEqual(self.replicas(a), good)

    def test_pause_holds_a_release_and_resume_completes_it(self):
        a, = self.cluster("a")
        self.up(a, shop("example/web"))
        ran = a.cli("pause", "shop")
        self.assertEqual(ran.code, 6, ran)
        self.assertIn("shoal stop shop", ran.err)

        self.assertEqual(a.cli("up", "-y", "-d", "-", stdin=shop("example/web:2", delay="5s")).code, 0)
        self.assertIn("the replicas keep running", a.cli("pause", "shop").out)
        self.reaches(a, "paused")
        same = a.cli("up", "-d", "-", stdin=shop("example/web:2", delay="5s"))
        self.assertIn("release 2 is paused; to continue: shoal resume shop/web", same.out)
        until(lambda: not any("successor" in slot for slot in self.job(a, WEB)["slots"]), "the batch is done", a)
        self.assertTrue(any(slot.get("outdated") for slot in self.job(a, WEB)["slots"]))
        ran = a.cli("resume", "shop")
        self.assertEqual(ran.code, 0, ran)
        self.assertEqual(self.job(a, WEB)["release"]["state"], "current")


if __name__ == "__main__":
    main()
