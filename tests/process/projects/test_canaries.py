"""Canary releases on real agents with the fake runtime."""
import json

from harness import ProcessTest, main, until

WEB = "shop%2Fweb"


def shop(image, canary=None, order="start-first", **more):
    update = {"parallelism": 0, "delay": "0s", "monitor": "1s", "failure_action": "rollback", "order": order}
    web = {"image": image, "restart": "always", "deploy": {"replicas": 2, "update_config": update}, **more}
    if canary:
        web["x-shoal"] = {"canary": canary}
    return json.dumps({"name": "shop", "services": {"web": web}, "volumes": {"data": {}}}).encode()


class Canaries(ProcessTest):
    def up(self, node, text, *flags, code=0):
        ran = node.cli("up", "-y", *flags, "-", stdin=text)
        self.assertEqual(ran.code, code, ran)
        return ran

    def replicas(self, node):
        return [(slot["node"], slot["epoch"], slot["state"]) for slot in self.job(node, WEB)["slots"]]

    def endpoints(self, node):
        services = node.api("GET", "/v1/services")[1]["services"]
        return {one["replica"]: one["weight"] for service in services for one in service["instances"]}

    def begin(self, node):
        self.up(node, shop("example/web"), "-d")
        until(lambda: self.job(node, WEB)["healthy"] == 2, "the first version is healthy", node)
        return self.replicas(node)

    def test_a_canary_runs_beside_the_old_replicas_until_it_is_promoted(self):
        a, b = self.cluster("a", "b")
        good = self.begin(a)
        self.assertEqual(a.cli("promote", "shop").code, 6)
        ran = self.up(a, shop("example/web:2"), "--canary", "1", "--weight", "10")
        self.assertIn("shoal promote shop/web", ran.err)
        self.assertEqual(self.replicas(a), good)
        self.assertEqual(self.job(a, WEB)["release"]["canary"], {"wanted": 1, "ready": 1, "weight": 10})
        self.assertEqual(self.endpoints(a), {"0": 9, "0-canary": 2, "1": 9})
        for words in (["ls"], ["status"], ["explain", "shop/web"]):
            self.shows(b, words, "release 2 is a canary")
        self.assertRegex(a.cli("ps").out, r"shop/web\.0-canary +[ab] +canary ")
        self.assertEqual(a.cli("ps", "-q").out, "shop/web.0\nshop/web.0-canary\nshop/web.1\n")

        self.up(a, shop("example/web:2"), "-d", "--weight", "50")
        until(lambda: self.endpoints(a) == {"0": 1, "0-canary": 2, "1": 1}, "the weight has changed", a)
        ran = a.cli("promote", "shop")
        self.assertEqual(ran.code, 0, ran)
        self.assertEqual(self.job(a, WEB)["release"]["state"], "current")
        self.assertEqual(self.endpoints(a), {"0": 1, "1": 1})

    def test_commands_tell_a_canary_from_the_replica_beside_it(self):
        a, b = self.cluster("a", "b")
        self.assertEqual(a.cli("node", "cordon", "a").code, 0)
        self.up(a, shop("fake/talk"), "-d")
        until(lambda: self.job(a, WEB)["healthy"] == 2, "the first version is healthy", a)
        self.up(a, shop("fake/talk", environment={"V": "2"}), "-d", "--canary", "1")
        until(lambda: self.job(a, WEB)["release"]["canary"]["ready"] == 1, "the canary is ready", a)
        epoch = self.job(a, WEB)["slots"][0]["successor"]["epoch"]
        lines = a.cli("logs", "-o", "json", "shop/web.0-canary").out.splitlines()
        self.assertEqual({json.loads(line)["epoch"] for line in lines}, {epoch})
        for words in (["logs", "shop/web.1-canary"], ["exec", "shop/web.1-canary", "true"]):
            self.assertIn("shop/web.1 has no canary", a.cli(*words).err)

        self.assertEqual(a.cli("node", "uncordon", "a").code, 0)
        self.assertCountEqual(a.cli("node", "drain", "b").out.splitlines(), [
            "shop/web.0 moved to a", "shop/web.0-canary moved to a", "shop/web.1 moved to a", "b is drained"])
        self.assertIn("only they are restarted", a.cli("restart", "-d", "shop/web").err)

    def test_a_failure_and_the_old_file_end_the_canaries(self):
        a, = self.cluster("a")
        good = self.begin(a)
        self.assertIn("shop was rolled back", self.up(a, shop("fake/exit:3", {"replicas": 1}), code=4).err)
        self.up(a, shop("example/web:2", {"replicas": 2}), "-d")
        until(lambda: self.job(a, WEB)["release"]["canary"]["ready"] == 2, "both canaries are ready", a)
        self.up(a, shop("example/web", {"replicas": 2}), "-d")
        until(lambda: self.endpoints(a) == {"0": 1, "1": 1}, "the canaries have stopped", a)
        self.assertEqual(self.replicas(a), good)

    def test_what_cannot_have_canaries_is_refused_and_nothing_is_written(self):
        a, = self.cluster("a")
        self.begin(a)
        for text, flags, code, says in (
                (shop("x", order="stop-first"), ["--canary", "1"], 1, "stop-first"),
                (shop("x", volumes=["data:/data"]), ["--canary", "1"], 1, "the same volume"),
                (shop("x", {"replicas": 1}, volumes=["data:/data"]), [], 1, "the same volume"),
                (shop("x", {"weight": 100}), [], 1, "from 1 to 99"),
                (shop("x"), ["--canary", "1", "--weight", "0"], 2, "from 1 to 99"),
                (shop("x"), ["--weight", "10"], 2, "no service has canaries")):
            self.assertIn(says, " ".join(self.up(a, text, *flags, code=code).err.split()))
        job = {"name": "shop/web", "image": "x", "mode": "global", "hold": {"canary": 1}}
        status, answer = a.api("PUT", f"/v1/jobs/{WEB}", job)
        self.assertEqual(status, 400, answer)
        self.assertIn("cannot have canaries", json.dumps(answer))
        self.assertEqual(self.job(a, WEB)["generation"], 1)


if __name__ == "__main__":
    main()
