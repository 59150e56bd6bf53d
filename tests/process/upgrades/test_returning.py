"""A node of a release comes back, or joins, when the cluster has jobs with fields that it may not know."""
import os
import pathlib

import releases
from harness import AGENT, ProcessTest, main, until

NEW_FIELDS = {"backup": {"disabled": True}}


class OldAndNew(ProcessTest):
    VERSION = None

    def setUp(self):
        super().setUp()
        self.new = self.node("new")
        self.old = self.node("old", program=releases.unpack(self.VERSION, self.root))
        self.day = pathlib.Path(self.root, "day")
        self.new.inside = ["env", "LD_PRELOAD=" + os.environ["SHOAL_DAY_LATER"], f"DAY_LATER_FILE={self.day}"]

    def coordinated_by_old(self, stem):
        """A job's name for which the released node is first in the common order, by its own word."""
        for number in range(64):
            name = f"{stem}-{number}"
            self.apply(self.old, name=name, image="example/web", replicas=0)
            if self.old.api("GET", f"/v1/jobs/{name}/explain")[1]["coordinator"] == "old":
                return name
        self.fail("the released node coordinates none of 64 jobs")

    def runs(self, name, nodes):
        until(lambda: self.healthy_on(self.new, name) == nodes,
              f"{name} runs on {nodes}: {self.job(self.new, name)}", self.new, self.old)

    def old_joins(self):
        token = self.token_of(self.new).encode()
        ran = self.old.start().cli("join", self.new.address, "--token-file", "-", stdin=token)
        self.assertEqual(ran.code, 0, ran)


class Returning(OldAndNew):
    VERSION = "0.5.0"

    def is_sealed(self, name):
        until(lambda: "a newer shoal" in str((self.job(self.old, name) or {}).get("constraints")),
              f"the released node has the sealed {name}", self.new, self.old)

    def replicas_on_old(self):
        return next(node["replicas"] for node in self.new.api("GET", "/v1/nodes")[1] if node["name"] == "old")

    def change_at_old(self, name, verb, body, replicas):
        """The change takes effect, and the job keeps all else."""
        def fields(job):
            return {key: job[key] for key in (*NEW_FIELDS, "constraints", "environment", "entrypoint", "files")}
        before = self.job(self.new, name)
        self.assertEqual(self.old.api("POST", f"/v1/jobs/{name}/{verb}", body)[0], 200)
        until(lambda: self.job(self.new, name)["generation"] > before["generation"], f"{verb} arrives", self.new)
        self.assertEqual(fields(self.job(self.new, name)), fields(before))
        self.assertEqual(before["constraints"], [])
        self.runs(name, ["new"] * replicas)

    def test_it_comes_back_after_a_day(self):
        new, old = self.joined(self.new, self.old)
        name = self.coordinated_by_old("web")
        web = {"name": name, "image": "example/web", "environment": {"A": "b"}, "replicas": 2}
        everywhere = {"name": "logs", "image": "example/web", "mode": "global"}
        self.apply(new, **web)
        self.apply(new, **everywhere)
        self.runs(name, ["new", "old"])
        self.runs("logs", ["new", "old"])
        old.kill()
        until(lambda: new.standings()["old"] not in ("alive", "suspect"), "it is away", new)
        self.assertEqual(new.api("PUT", f"/v1/jobs/{name}", {**web, **NEW_FIELDS})[0], 409)

        self.day.touch()
        self.apply(new, **web, **NEW_FIELDS)
        self.apply(new, **everywhere, **NEW_FIELDS)
        self.runs(name, ["new", "new"])
        old.start()
        self.all_see((new, old), old, "alive")
        self.is_sealed(name)
        self.shows(new, ("status",), "old runs shoal 0.5.0", "gets no replicas of job logs and 1 more: upgrade old")
        self.runs("logs", ["new"])
        until(lambda: not self.replicas_on_old(), f"it runs none of them: {self.replicas_on_old()}", new, old)

        for path in ("status", "jobs", "slots", "nodes", f"jobs/{name}/explain", "jobs/logs"):
            self.assertEqual(old.api("GET", "/v1/" + path)[0], 200, path)
        self.change_at_old(name, "scale", {"replicas": 3}, 3)
        self.change_at_old(name, "stop", {}, 0)
        self.change_at_old(name, "start", {}, 3)
        self.change_at_old(name, "restart", {}, 3)
        self.apply(new, **{**web, "replicas": 4}, **NEW_FIELDS)
        self.runs(name, ["new"] * 4)
        self.shows(new, ("explain", name), "needs an upgrade of shoal")
        self.assertEqual(new.api("PUT", "/v1/jobs/other", {**web, "name": "other", **NEW_FIELDS})[0], 409)
        self.apply(new, **{**everywhere, "name": "plain"})
        self.runs("plain", ["new", "old"])

        old.kill()
        old.program = AGENT
        old.start()
        self.runs("logs", ["new", "old"])
        self.assertEqual(self.job(old, name)["constraints"], [])
        self.assertNotIn("upgrade old", new.cli("status").out)

    def test_it_joins(self):
        new, = self.joined(self.new)
        self.apply(new, name="web", image="example/web", **NEW_FIELDS)
        self.apply(new, name="logs", image="example/web", mode="global", **NEW_FIELDS)
        self.old_joins()
        self.is_sealed("web")
        self.is_sealed("logs")
        self.change_at_old("web", "scale", {"replicas": 4}, 4)
        self.runs("logs", ["new"])
        until(lambda: not self.replicas_on_old(), f"it runs none of them: {self.replicas_on_old()}", new, self.old)


class Unsupported(OldAndNew):
    VERSION = "0.4.0"

    def test_it_stays_connected_gets_no_work_and_keeps_no_agent_from_restarting(self):
        new = self.new
        new.program = self.old.program
        new, old = self.joined(new, self.old)
        name = self.coordinated_by_old("web")
        for node in (old, new):
            node.terminate()
        new.program = AGENT
        new.start()
        old.start()
        self.all_see((new, old), old, "alive")
        new.terminate()
        new.start()
        self.shows(new, ("status",), "old runs shoal 0.4.0", "gets no new replicas: upgrade old")
        self.assertNotIn("runs an older shoal", new.cli("status").out)
        self.apply(new, name=name, image="example/web", replicas=2)
        self.apply(new, name="logs", image="example/web", mode="global")
        self.runs(name, ["new", "new"])
        self.runs("logs", ["new"])
        until(lambda: self.healthy_on(old, name) == ["new", "new"], "the old node has the state", new, old)
        old.terminate()
        old.program = AGENT
        old.start()
        self.runs("logs", ["new", "old"])


if __name__ == "__main__":
    main()
