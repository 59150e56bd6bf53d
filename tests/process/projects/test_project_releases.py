"""The release of a project as one operation, on real agents with the fake runtime."""
import base64
import hashlib
import json

import releases
from harness import BRIEF_WATCH, ProcessTest, main, until

QUICK = {"parallelism": 0, "delay": "0s", "monitor": "1s"}
CRASHES = "fake/exit:3"
NOWHERE = {"update_config": QUICK, "resources": {"reservations": {"cpus": "4000"}}}


def service(version=1, image="example/web", **more):
    return {"image": image, "restart": "always", "environment": {"V": str(version)},
            "deploy": {"update_config": QUICK}, **more}


class Project(ProcessTest):
    cli_environment = BRIEF_WATCH

    def setUp(self):
        super().setUp()
        self.a = None
        self.top = {}

    def run_cli(self, *words, code=0, **options):
        ran = self.a.cli(*words, **options)
        self.assertEqual(ran.code, code, ran)
        return ran

    def up(self, *flags, code=0, env=None, **services):
        text = json.dumps({"name": "shop", "services": services, **self.top}).encode()
        return self.run_cli("up", "-y", *flags, "-", stdin=text, code=code, env=env)

    def rollout(self):
        return self.a.api("GET", "/v1/rollouts/shop")[1]

    def ends(self, state):
        until(lambda: self.rollout().get("state") == state, "the release is " + state, self.a)

    def deploy(self, *flags, **services):
        self.up("-d", *flags, **services)
        self.ends("succeeded")

    def versions(self):
        names = [one["name"][5:] for one in self.a.api("GET", "/v1/jobs")[1] if one["name"].startswith("shop/")]
        return {name: int(self.job(self.a, "shop%2F" + name)["environment"]["V"]) for name in names}


class Companions(Project):
    def test_a_crashing_companion_fails_the_release_before_its_deadline(self):
        self.a, = self.cluster("a")
        self.top = {"volumes": {"d": {}}}
        web = service(deploy={}, volumes=["d:/d"])
        side = {"image": "fake/talk", "restart": "always", "network_mode": "service:web"}
        self.deploy(web=web, side=side)
        healthy_line = self.run_cli("logs", "shop/web", "-c", "side", "--json").out.splitlines()[0]
        self.up("-d", "--no-rollback", web=web, side={**side, "image": CRASHES})
        self.ends("failed")
        said = self.run_cli("explain", "shop/web").out
        self.assertIn("last output", said)
        self.assertNotIn(json.loads(healthy_line)["text"], said)


class Removals(Project):
    def test_a_renamed_service_runs_until_its_successor_does_and_a_rollback_restores_it(self):
        self.a, = self.cluster("a")
        self.deploy(web=service(), db=service())
        self.up("-d", "--no-rollback", api=service(2, deploy=NOWHERE), db=service())
        self.assertEqual(self.versions(), {"web": 1, "api": 2, "db": 1})
        self.run_cli("abort", "shop")
        self.run_cli("abort", "shop", code=6)
        self.assertIn("try: shoal abort shop\n", self.run_cli("abort", "shop/api", code=2).err)
        self.assertIn("no project of this name", self.run_cli("abort", "api", code=1).err)
        self.shows(self.a, ["status"], "shop/web was not removed")
        self.deploy(api=service(3), db=service())
        self.a.kill()
        self.a.start()
        self.ends("succeeded")
        self.assertEqual(self.versions(), {"api": 3, "db": 1})
        self.assertIn("web: removed", self.run_cli("history", "shop").out)
        self.assertIn("rolled back to release 1", self.run_cli("rollback", "-y", "shop").out)
        self.assertEqual(self.versions(), {"web": 1, "db": 1})
        self.run_cli("down", "-y", "-p", "shop")
        until(lambda: self.a.api("GET", "/v1/releases/shop")[0] == 404, "the retired job is deleted too", self.a)

    def test_a_service_that_a_rollback_has_stopped_is_not_part_of_that_release(self):
        self.a, = self.cluster("a")
        self.top = {"volumes": {"data": {}}}
        database = service(volumes=["data:/data"])
        self.deploy(db=database)
        for _ in range(2):
            self.deploy(pg=database)
            self.run_cli("rollback", "-y", "-d", "shop")
            self.ends("succeeded")
            self.run_cli("start", "-d", "shop")
            self.assertEqual([self.job(self.a, "shop%2F" + name)["replicas"] for name in ("db", "pg")], [1, 0])
        self.run_cli("rollback", "-y", "-d", "--to", "4", "shop")
        self.assertEqual([self.job(self.a, "shop%2F" + name)["replicas"] for name in ("db", "pg")], [0, 1])

    def test_a_rollback_warns_of_a_volume_that_was_removed(self):
        self.a, = self.cluster("a")
        self.top = {"volumes": {"data": {}}}
        self.deploy(web=service(), db=service(volumes=["data:/data"]))
        self.deploy(web=service())
        self.assertNotIn("no longer exists", self.run_cli("rollback", "--dry-run", "shop").out)
        until(lambda: self.a.cli("volume", "rm", "-y", "shop_data").code == 0, "the volume is removed", self.a)
        self.shows(self.a, ["rollback", "--dry-run", "shop"], "volume shop_data no longer exists")

    def release_concurrently_with_a_rename(self, name):
        """The volume's node renames db to pg, and the other node, which does not know that, releases `name`."""
        a, b = self.cluster("a", "b")
        self.a = a
        self.top = {"volumes": {"data": {}}}
        pinned = {"update_config": QUICK, "placement": {"constraints": ["node.hostname == a"]}}
        first, second = (service(version, volumes=["data:/data"], deploy=pinned) for version in (1, 2))
        self.deploy("--acks", "2", db=first)
        b.kill()
        self.deploy(pg=first)
        a.kill()
        self.a = b
        b.start()
        self.up("-d", **{name: second})
        a.start()
        self.shows(b, ["status"], "come from different concurrent releases")
        self.shows(b, ["ps", "shop"], "to stop writing to its volume", "healthy")
        self.up(**{name: second})
        self.assertEqual(self.versions(), {name: 2})
        self.assertNotIn("concurrent releases", self.run_cli("status").out)

    def test_a_release_that_only_scales_is_not_concurrent_with_the_next(self):
        self.a, = self.cluster("a")
        for replicas, version in (1, 1), (2, 1), (2, 2):
            self.deploy(web=service(deploy={"update_config": QUICK, "replicas": replicas}), api=service(version))
        self.assertNotIn("concurrent releases", self.run_cli("status").out)

    def test_two_concurrent_renames_leave_one_writer(self):
        self.release_concurrently_with_a_rename("sql")

    def test_a_rename_and_a_concurrent_update_leave_one_writer(self):
        self.release_concurrently_with_a_rename("db")

    def test_a_failure_gives_a_port_back(self):
        self.a, = self.cluster("a")
        self.deploy(web=service(ports=["18080:80"]))
        self.up("-d", api=service(2, ports=["18080:80"], deploy=NOWHERE))
        self.assertEqual(self.versions(), {"api": 2})
        outdated = {"jobs": [{"name": "shop/www", "image": "x"}], "remove": ["shop/web"], "based_on": 1}
        self.assertEqual(self.a.api("POST", "/v1/releases/shop", outdated)[0], 409)
        self.run_cli("abort", "shop")
        self.assertEqual(self.versions(), {"web": 1})

    def test_a_successor_gets_the_room_that_it_needs(self):
        self.a, = self.cluster("a")
        cpus = self.a.api("GET", "/v1/status")[1]["capacity"]["cpus"]
        large = {"update_config": QUICK, "resources": {"reservations": {"cpus": f"{cpus * 0.7:.2f}"}}}
        self.deploy(web=service(deploy=large))
        self.deploy(api=service(2, deploy=large))
        self.assertEqual(self.versions(), {"api": 2})


class Failures(Project):
    def test_the_cluster_rolls_back_without_the_client_and_the_accepting_node(self):
        a, b, _ = self.cluster("a", "b", "c")
        self.a = a
        self.deploy(web=service(), api=service(), old=service())
        self.up("-d", "--rollback", "--deadline", "3s", "--acks", "3",
                web=service(2, deploy=NOWHERE), api=service(2), new=service(2))
        a.kill()
        self.a = b
        self.ends("rolled-back")
        self.assertEqual(self.rollout()["failure"]["cause"], "deadline-exceeded")
        self.assertEqual(self.versions(), {"web": 1, "api": 1, "old": 1})
        self.run_cli("resume", "shop", code=6)

    def test_a_schedule_waits_for_its_service_and_scale_keeps_the_target_of_a_rollback(self):
        self.a, = self.cluster("a")
        automatic = {"update_config": {**QUICK, "failure_action": "rollback"}}
        for version, image, state in (1, "x", "succeeded"), (2, "x", "succeeded"), (3, CRASHES, "rolled-back"):
            tick = {"image": "x", "environment": {"V": str(version)}, "triggers": {"schedule": ["@yearly"]}}
            self.top = {"jobs": {"tick": {**tick, "depends_on": ["web"]}}}
            self.up("-d", web=service(version, image, deploy=automatic))
            self.ends(state)
        self.assertEqual(self.versions(), {"web": 2, "tick": 2})
        self.run_cli("scale", "-d", "shop/web=2")
        for version in 2, 1:
            self.run_cli("rollback", "-y", "-d", "shop")
            self.ends("succeeded")
            self.assertEqual(self.versions(), {"web": version, "tick": version})

    def test_a_release_that_continues_another_one_undoes_both(self):
        self.a, = self.cluster("a")

        def schedule(version):
            tick = {"image": "x", "environment": {"V": str(version)}, "triggers": {"schedule": ["@yearly"]}}
            self.top = {"jobs": {"tick": tick}}
        schedule(1)
        self.deploy(web=service(), api=service())
        self.up("-d", "--rollback", web=service(2, deploy=NOWHERE), api=service(2))
        ran = self.up("--rollback", code=4, web=service(3, CRASHES), renamed=service(3))
        self.assertIn("was rolled back to release 1", ran.err)
        self.assertIn("release 3 has failed; rolling back ", ran.err)
        self.assertEqual(ran.out, "", "a table of healthy replicas would look like a success")
        self.assertEqual(self.versions(), {"web": 1, "api": 1, "tick": 1})
        schedule(4)
        self.up("-d", "--rollback", web=service(4, deploy=NOWHERE))
        schedule(1)
        self.deploy("--rollback", web=service(5), api=service())
        self.assertEqual(self.versions(), {"web": 5, "api": 1, "tick": 1})

    def test_a_timeout_is_not_reported_as_a_failed_rollback(self):
        self.a, = self.cluster("a")
        self.deploy(web=service())
        ran = self.up("--rollback", "--timeout", "15s", code=4, env={"SHOAL_TEST_STEADY_MS": "600000"},
                      web=service(2, CRASHES))
        self.assertIn("project shop is still rolling back to release 1", ran.err)

    def test_after_an_abort_earlier_jobs_still_run_and_no_hook_starts(self):
        self.a, = self.cluster("a")
        tick = {"image": "fake/exit:0", "triggers": {"schedule": ["@yearly"]}, "depends_on": ["web"]}
        self.top = {"jobs": {"tick": tick, "old": tick}}
        self.deploy(web=service())
        self.top = {"jobs": {"tick": tick}}
        self.up("-d", "--no-rollback", db=service(deploy=NOWHERE),
                web=service(2, depends_on=["db"], pre_start=[{"command": "true"}]))
        self.assertIsNone(self.job(self.a, "shop%2Fold"))
        self.run_cli("abort", "shop")
        self.shows(self.a, ["ps", "shop/web/pre-1"], "to be resumed")
        self.run_cli("job", "run", "shop/tick")

    def test_an_abort_names_the_guard_that_a_new_service_had(self):
        self.a, = self.joined(self.node("a", flags=["--gateway", "off"]))
        route = {"host": "shop.test", "port": 80}
        self.deploy(web=service(**{"x-shoal": {"routes": [route]}}))
        guarded = {"x-shoal": {"routes": [{**route, "allow": ["127.0.0.1"]}]}}
        self.up("-d", "--rollback", www=service(deploy=NOWHERE, **guarded))
        self.assertRegex(self.run_cli("abort", "shop").err, "has removed the .*allow.* of shop.test")

    def test_a_refusal_changes_nothing(self):
        self.a, = self.joined(self.node("a", flags=["--gateway", "off"]))
        self.apply(self.a, name="other", image="x", routes=[{"host": "taken.test", "port": 80}])
        self.deploy(api=service(), web=service())
        for flag in "--dry-run", "--rollback":
            ran = self.up(flag, code=6, api=service(2), web=service(2, **{"x-shoal": {"routes": ["taken.test:80"]}}))
            self.assertIn("job other has this route", ran.err)
        job = {"name": "shop/api", "image": "x"}
        for status, body in ((400, {"jobs": [job, job]}), (400, {"jobs": [job], "remove": ["other"]}),
                             (400, {"jobs": job}), (400, {"jobs": [job], "secrets": [3]}),
                             (400, {"jobs": [job], "deadline": 1}), (404, {"jobs": [job], "restart": ["shop/x"]}),
                             (409, {"jobs": [job], "based_on": 0}), (409, {"keep": ["shop/web"], "based_on": 0})):
            self.assertEqual(self.a.api("POST", "/v1/releases/shop", body)[0], status, body)
        self.assertEqual(self.versions(), {"api": 1, "web": 1})

    def test_a_repeated_request_writes_once(self):
        self.a, = self.cluster("a")
        content = base64.b64encode(b"x" * 900_000).decode()
        body = {"jobs": [{"name": "shop/web", "image": "x", "files": [{"target": "/f", "content_base64": content}]}]}
        first, second = (self.a.api("POST", "/v1/releases/shop?submission=" + "7" * 32, body)[:2] for _ in range(2))
        self.assertEqual((first[0], first), (200, second))

    def test_beside_the_last_release_either_node_releases_and_rolls_back_a_project_as_a_whole(self):
        nodes = self.joined(self.node("a"), self.node("b", program=releases.unpack("0.5.0", self.root)))
        for number, (writer, other) in enumerate((nodes, reversed(nodes)), 1):
            self.a = writer
            self.deploy(web=service(number), api=service(number))
            self.assertNotIn("one by one", self.up("-d", web=service(9), api=service(9, CRASHES)).err)
            self.a = other
            self.ends("failed")
            self.run_cli("rollback", "-y", "shop")
            for self.a in nodes:
                until(lambda: self.versions() == {"web": number, "api": number}, "both are rolled back", *nodes)


class Secrets(Project):
    def test_a_rollback_restores_a_secret_file_on_request(self):
        self.a, = self.cluster("a")
        self.top = {"secrets": {"key": {"environment": "KEY"}}}
        self.deploy(web=service(secrets=["key"]), env={"KEY": "first"})
        first = self.job(self.a, "shop%2Fweb")["files"]
        self.deploy(web=service(secrets=["key"]), env={"KEY": "second"})
        self.run_cli("rollback", "-y", "shop", code=6)
        self.run_cli("rollback", "-y", "-d", "--secrets", "shop")
        self.assertEqual(self.job(self.a, "shop%2Fweb")["files"], first)

    def test_a_stored_secret_is_released_and_restored(self):
        self.a, = self.cluster("a")
        self.run_cli("secret", "put", "key", stdin=b"first")
        self.top = {"secrets": {"key": {"external": True}}}
        self.deploy(web=service(image="fake/files", secrets=["key"]))
        self.run_cli("secret", "put", "--release", "blog", "key", stdin=b"unused", code=6)
        self.run_cli("secret", "put", "--release", "shop", "key", stdin=b"second")
        self.runs_with(b"second")
        self.assertIn("restore secret key", self.run_cli("rollback", "-y", "-d", "--secrets", "shop").err)
        self.runs_with(b"first")

    def test_an_unchanged_secret_restarts_only_services_that_may_have_another_value(self):
        self.a, = self.cluster("a")

        def restarts(value):
            epoch = self.job(self.a, "shop%2Fweb")["slots"][0]["epoch"]
            self.run_cli("secret", "put", "--release", "shop", "key", stdin=value)
            return self.job(self.a, "shop%2Fweb")["slots"][0]["epoch"] != epoch
        self.run_cli("secret", "put", "key", stdin=b"first")
        self.top = {"secrets": {"key": {"external": True}}}
        self.deploy(web=service(image="fake/files", secrets=["key"]))
        self.assertFalse(restarts(b"first"))
        self.run_cli("secret", "put", "key", stdin=b"second")
        self.assertEqual([restarts(b"second"), restarts(b"second")], [True, False])
        self.run_cli("node", "cordon", "a")
        secret = {"name": "key", "value_base64": base64.b64encode(b"third").decode()}
        release = {"secrets": [secret], "restart_users": True, "rollback": True}
        stalled = self.a.api("POST", "/v1/releases/shop", release)
        self.assertEqual([job["name"] for job in stalled[1]["jobs"]], ["shop/web"])
        self.run_cli("abort", "shop")
        self.run_cli("node", "uncordon", "a")
        self.assertEqual([restarts(b"third"), restarts(b"third")], [True, False])
        self.runs_with(b"third")

    def test_the_secret_of_a_route_is_checked_and_can_be_rolled_back_alone(self):
        self.a, = self.joined(self.node("a", flags=["--gateway", "off"]))

        def guarded(secret):
            return service(**{"x-shoal": {"routes": [{"host": "a.test", "port": 80, "auth": {"bearer": secret}}]}})
        self.top = {"secrets": {"key": {"environment": "KEY"}, "absent": {"external": True}}}
        first, second = ({"KEY": letter * 32} for letter in "ab")
        self.deploy(web=guarded("key"), env=first)
        self.assertIn("'absent' is missing", self.up("-d", code=1, web=guarded("absent"), env=first).err)
        self.assertIn("saved", self.up("-d", web=guarded("key"), env=second).err)
        self.run_cli("rollback", "-y", "--secrets", "shop")
        self.assertNotIn("saved", self.up("-d", web=guarded("key"), env=first).err)

        self.deploy(web=guarded("key"), spare=service(), env=first)
        self.deploy(web=guarded("key"), env=second)  # Beside the secret, this release has only a removal.
        self.assertIn("restore secret", self.run_cli("rollback", "-y", "--secrets", "shop").err)
        self.assertNotIn("saved", self.up("-d", web=guarded("key"), spare=service(), env=first).err)

    def runs_with(self, value):
        digest = hashlib.sha256(value).hexdigest()
        until(lambda: digest in "".join(self.a.cli("logs", "shop/web").out.splitlines()[-1:]), "it is read", self.a)


class UnfinishedSecretRelease(Project):
    WARNING = "secret 'key' has its previous value again"

    def setUp(self):
        """Both services have read the new value, and web is still being monitored."""
        super().setUp()
        self.a, = self.cluster("a")
        self.run_cli("secret", "put", "key", stdin=b"old")
        self.top = {"secrets": {"key": {"external": True}}, "volumes": {"data": {}}}
        self.api = service(image="fake/files", secrets=["key"])
        self.web = {**self.api, "volumes": ["data:/data"]}
        self.edited = {**self.web, "environment": {"V": "2"}}
        self.deploy(web=self.web, api=self.api)
        self.deploy(web={**self.web, "deploy": {"update_config": {**QUICK, "monitor": "10m"}}}, api=self.api)
        secret = {"name": "key", "value_base64": base64.b64encode(b"new").decode()}
        self.a.api("POST", "/v1/releases/shop", {"secrets": [secret], "restart_users": True, "rollback": True})
        self.read(b"new", "shop/web", "shop/api")
        until(lambda: self.job(self.a, "shop%2Fapi")["release"]["state"] == "current", "api is proven", self.a)

    def read(self, value, *names):
        digest = hashlib.sha256(value).hexdigest()
        until(lambda: all(digest in "".join(self.a.cli("logs", name).out.splitlines()[-1:]) for name in names),
              f"{names} have read {value}", self.a)

    def all_read(self, value):
        self.run_cli("run", "-d", "--name", "other", "--secret", "key", "fake/files")
        self.read(value, "shop/web", "shop/api", "other")

    def up_reverts(self, web, *flags, code=0):
        ran = self.up(*flags, code=code, web=web, api=self.api)
        self.all_read(b"old")
        self.assertIn(self.WARNING, ran.err)

    def test_down_reverts_it_until_it_is_released_again(self):
        self.run_cli("down", "-y", "-p", "shop")
        self.up_reverts(self.web)
        self.run_cli("secret", "put", "--release", "shop", "key", stdin=b"new")
        self.read(b"new", "shop/web", "shop/api")
        self.assertNotIn(self.WARNING, self.run_cli("status").out)

    def test_stop_reverts_it(self):
        self.run_cli("stop", "shop")
        self.up_reverts(self.web)

    def test_an_edit_of_one_service_reverts_it_for_all(self):
        self.up_reverts(self.edited, "--no-rollback")
        self.run_cli("rollback", "-y", "-d", "--to", "1", "shop")
        self.ends("succeeded")
        self.read(b"old", "shop/web", "shop/api")

    def test_an_edit_that_needs_no_new_container_reverts_it(self):
        self.up_reverts(self.web, "--no-rollback")

    def test_a_single_job_that_needs_no_new_container_reverts_it(self):
        stored = self.job(self.a, "shop%2Fweb")
        kept = ("name", "image", "restart", "environment", "labels", "mounts", "secrets", "process", "namespace",
                "networks")
        self.apply(self.a, **{key: stored[key] for key in kept})
        self.all_read(b"old")

    def test_it_fails_with_a_release_that_continues_it(self):
        self.up_reverts({**self.web, "image": CRASHES}, "--rollback", code=4)

    def test_it_succeeds_with_a_release_that_continues_it(self):
        self.assertNotIn(self.WARNING, self.up(web=self.edited, api=self.api).err)
        self.all_read(b"new")


if __name__ == "__main__":
    main()
