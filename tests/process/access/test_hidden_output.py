"""Commands and their output reach nobody who may not see the variables of their job."""
import contextlib
import glob
import json

from harness import UnixConnection, main, until
from team_case import MARKER, TeamTest, leaks_in

# The fake runtime answers `test -e FILE` with "there is no FILE". Parts of the name imitate shoal's own clauses.
FAILS = ["test", "-e", f"/{MARKER}; waiting for {MARKER}: container {MARKER}; release 1 failed: {MARKER} on a"]
CHECK = {"test": ["CMD", *FAILS], "interval_ms": 200, "retries": 2}
HOOK = [{"command": FAILS}]
SIDECAR = {"name": "side", "role": "sidecar", "image": "example/side", "command": ["serve", MARKER]}
STRICT = {"monitor_ms": 1000, "failure_action": "pause"}


def probe(kind, **more):
    return {"probes": [{"type": kind, **CHECK, **more}]}


def reloading(content):
    return {"files": [{"target": "/site", "content": content}],
            "on_change": {"signal": "HUP", "check": ["CMD", "grep", "-q", MARKER, "/site"]}}


# Each job, and what its events or its status still tell a reader.
JOBS = {
    "health": ({"health": CHECK, "restart": "never"},
               "its health check failed 2 times (if it is only slow to start, raise start_period): (hidden)"),
    "readiness": ({**probe("readiness"), "mounts": [{"type": "volume", "source": "shop_data", "target": "/data"}]},
                  "running; its readiness probe has not passed yet: (hidden)"),
    "liveness": (probe("liveness"), "starts again on a: its liveness probe failed 2 times: (hidden)"),
    "startup": (probe("startup"), "starts again on a: its startup probe failed 2 times: (hidden)"),
    "sidecar": ({"containers": [SIDECAR], **probe("readiness", container="side")},
                "container side: readiness probe has not passed yet: (hidden)"),
    "sidecar-hook": ({"containers": [SIDECAR], "post_start": [{"command": FAILS, "container": "side"}]},
                     "container side: post_start hook 1 failed: (hidden)"),
    "post-start": ({"post_start": HOOK}, "has a failed hook on a: post_start hook 1 failed: (hidden)"),
    "pre-stop": ({"pre_stop": HOOK}, "has a failed hook on a: pre_stop hook 1 failed: (hidden)"),
    "reload": (reloading(MARKER), "could not reload its files on a: (hidden)"),
    "run": ({"manual": "only", "restart": "never", **probe("liveness")},
            "failed: shop/run.0 on a: its liveness probe failed 2 times: (hidden)"),
    "release": ({"update": STRICT}, "failed: shop/release.0 on a: its startup probe failed 2 times: (hidden)"),
}
PROGRAMS = {
    "command": ({"image": "fake/no-program", "command": [f"app --password {MARKER}"]}, "starts again on a: (hidden)"),
    "entrypoint": ({"image": "fake/no-program", "entrypoint": [f"/{MARKER}"]}, "starts again on a: (hidden)"),
    "init": ({"containers": [{"name": "first", "role": "init", "image": "fake/no-program", "command": [MARKER]}]},
             "init container first: (hidden)"),
}
CAUSES = {"health": "check-failed", "readiness": "probe-failed", "sidecar": "probe-failed", "reload": "reload-failed"}


class HiddenOutput(TeamTest):
    def story(self, role, name):
        """The job, and the events about it."""
        events = [one for node in "ab" for one in self.get(role, "/v1/events?node=" + node)["events"]]
        job = self.get(role, "/v1/jobs/shop/" + name)
        texts = [one["text"] for one in events if one["subject"].split(".")[0] == "shop/" + name]
        texts += [one["detail"] for one in job["slots"] + job.get("runs", [])]
        return "\n".join(texts + [job["release"]["summary"]])

    def provoke(self, jobs):
        for name, (fields, _) in jobs.items():
            self.deploy(name, fields)
        for name in ("pre-stop", "reload", "release"):
            until(lambda: self.job(self.b, "shop/" + name)["healthy"] == 1, f"{name} runs", self.a)
        self.deploy("reload", reloading("changed"))
        self.deploy("release", {"update": STRICT, **probe("startup")})
        for action in ("pre-stop/stop", "run/run"):
            self.assertEqual(self.b.api("POST", "/v1/jobs/shop/" + action, {})[0], 200)
        for name, (_, shown) in jobs.items():
            until(lambda: MARKER in self.story("admin", name), f"{name} fails", self.a)
            until(lambda: shown.removesuffix("(hidden)") in self.story("admin", name), f"{name}: {shown}", self.a)

    def docker_responses(self, jobs):
        """The same for a replica with a Docker socket, which shows no variables by default."""
        mount = {"type": "docker-socket", "target": "/socket"}
        self.deploy("watcher", {"constraints": ["node.name == b"], "mounts": [mount]})
        until(lambda: self.healthy_on(self.b, "shop/watcher"), "the socket is open", self.b)
        socket, = glob.glob(self.b.dir + "/docker.d/*")
        out = {}
        for path in ("/containers/json?all=1", "/services", "/tasks", *(f"/containers/shop-{n}-0/json" for n in jobs)):
            with contextlib.closing(UnixConnection(socket)) as connection:
                connection.request("GET", path)
                out["docker " + path] = connection.getresponse().read().decode()
        self.assertIn("FailingStreak", out["docker /containers/shop-health-0/json"])
        return out

    def check(self, jobs):
        self.provoke(jobs)
        self.assertEqual(leaks_in({**self.responses("read", jobs), **self.docker_responses(jobs)}), [])
        self.assert_other_team_sees_nothing(jobs)
        for name, (_, shown) in jobs.items():
            self.assertIn(shown, self.story("read", name))
        for role in ("admin", "deploy"):
            for path in ("/v1/jobs", "/v1/slots", "/v1/status", "/v1/nodes/a", "/v1/volumes", "/v1/services"):
                self.assertIn(MARKER, json.dumps(self.get(role, path)), (role, path))
        self.assertIn(MARKER, self.ask(self.ports["consul"], "GET", "/v1/health/state/any",
                                       headers=self.bearer("admin"))[1])

    def test_no_response_to_a_reader_quotes_a_command_or_its_output(self):
        self.start()
        self.check({**JOBS, **PROGRAMS})
        for name in (*JOBS, *PROGRAMS):
            self.assertIn(MARKER, self.story("deploy", name))
        for name, cause in CAUSES.items():
            own, read = (self.get(role, "/v1/jobs/shop/" + name)["slots"][0] for role in ("deploy", "read"))
            self.assertEqual((read["cause"], read["output"]), (cause, "(hidden)"))
            self.assertIn(MARKER, own["output"])

    def test_nor_does_one_about_a_compose_file_with_a_hook_job(self):
        self.start()
        web = {"image": "example/web", "restart": "always", "command": ["serve", MARKER],
               "pre_start": [{"image": "fake/no-program", "command": [MARKER]}]}
        ran = self.b.cli("up", "-y", "-d", "-p", "shop", "-", stdin=json.dumps({"services": {"web": web}}).encode())
        self.assertEqual(ran.code, 0, ran)
        until(lambda: MARKER in self.story("deploy", "web/pre-1"), "the hook fails", self.b)
        self.assertEqual(leaks_in(self.responses("read", ["web", "web/pre-1"])), [])

    def test_the_name_of_a_job_does_not_make_its_output_public(self):
        self.start()
        self.apply(self.b, name="image", image="example/web", mode="global", manual="only", restart="never",
                   **probe("liveness"))
        self.assertEqual(self.b.api("POST", "/v1/jobs/image/run", {})[0], 200)
        until(lambda: MARKER in json.dumps(self.get("admin", "/v1/jobs")), "the run fails", self.b)
        self.assertRegex(self.get("read", "/v1/jobs")[0]["last_run"]["detail"],
                         r"^image on [ab]: its liveness probe failed 2 times: \(hidden\)$")

    def test_a_reader_sees_all_reasons_that_quote_nothing(self):
        self.start()
        jobs = {"exits": ({"image": "fake/exit:3", "restart": "never"}, "has failed on a: exited with status 3"),
                "missing": ({"image": "fake/missing"}, "image fake/missing is nowhere to be found"),
                "large": ({"memory": "1TiB"}, "1 of 1 not placed: "),
                "waits": ({"after": [{"job": "shop/large"}]}, "waiting for shop/large"),
                "stops": ({}, "stops on a: scaled down")}
        for name, (fields, _) in jobs.items():
            self.deploy(name, {**fields, "labels": {"summary": "a label"}})
        until(lambda: self.healthy_on(self.b, "shop/stops"), "it runs", self.a)
        self.assertEqual(self.b.cli("stop", "shop/stops").code, 0)

        def seen():
            events = [self.get("read", "/v1/events?node=" + node) for node in "ab"]
            return json.dumps([events, *(self.get("read", f"/v1/jobs/shop/{name}") for name in jobs)])
        until(lambda: all(shown in seen() for _, shown in jobs.values()), "a reader sees each reason", self.a)
        self.assertNotIn("(hidden)", seen())


if __name__ == "__main__":
    main()
