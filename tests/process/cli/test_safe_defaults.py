"""What a user gets who sets nothing, on real agents with the fake runtime."""
import json
import os
import signal
import subprocess
from pathlib import Path

import releases
from harness import AGENT, BRIEF_WATCH, SHOAL, main, until
from volume_case import VolumeTest

QUICK = {"update_config": {"parallelism": 0, "delay": "0s", "monitor": "1s"}}
CRASHES = "fake/exit:3"


def service(version=1, image="example/web", **more):
    return {"image": image, "restart": "always", "environment": {"V": str(version)}, "deploy": QUICK, **more}


def words_of(text):
    return " ".join(text.split())


class DefaultsTest(VolumeTest):
    cli_environment = BRIEF_WATCH

    def command(self, *words, code=0, file=None, token=None):
        ran = self.a.cli(*words, stdin=json.dumps({"name": "shop", **file}).encode() if file else b"",
                         env={"SHOAL_API_TOKEN": token} if token else None, timeout=300)
        self.assertEqual(ran.code, code, ran)
        return words_of(ran.out + ran.err)

    def up(self, *flags, code=0, volumes=None, token=None, **services):
        return self.command("up", "-y", *flags, "-", code=code, token=token,
                            file={"services": services, "volumes": volumes or {"data": {}}})

    def spec(self, name):
        return self.job(self.a, "shop%2F" + name)

    def deploy_token(self, project):
        return self.shoal(self.a, "access", "add", project, "--role", "deploy", "--project", project).out.strip()


class Releases(DefaultsTest):
    def setUp(self):
        super().setUp()
        self.a, = self.cluster("a")

    def test_a_failure_rolls_back_all_but_a_database_with_a_new_image(self):
        self.up(web=service(), api=service(), db=service(image="example/db:1", volumes=["data:/data"]))
        said = self.up(code=4, web=service(2), api=service(2, CRASHES),
                       db=service(2, "example/db:2", volumes=["data:/data"]))
        self.assertIn("was rolled back, except shop/db", said)
        self.assertEqual([self.spec(name)["environment"]["V"] for name in ("web", "api", "db")], ["1", "1", "2"])
        self.assertIn("may have changed its data, which is not restored", self.command("rollback", "-y", "shop"))
        self.assertIn("example/db:1", self.spec("db")["image"])

    def test_the_history_tells_of_a_database_that_has_kept_its_new_image(self):
        self.up(web=service(), db=service(image="example/db:1", volumes=["data:/data"]))
        unplaced = {**QUICK, "placement": {"constraints": ["node.name == none"]}}
        self.up("-d", web=service(2, deploy=unplaced), db=service(image="example/db:2", volumes=["data:/data"]))
        until(lambda: self.spec("db")["release"]["state"] == "current", "the database is proven", self.a)
        self.command("abort", "shop")
        self.assertRegex(self.command("history", "shop"), "partly rolled-back .* partly current")

    def test_a_database_with_the_same_image_is_rolled_back(self):
        self.up(db=service(volumes=["data:/data"]))
        self.up(code=4, db=service(2, volumes=["data:/data"]), api=service(2, CRASHES))
        self.assertEqual(self.spec("db")["environment"]["V"], "1")

    def test_a_flag_or_the_file_asks_for_a_pause(self):
        self.up(web=service())
        self.assertIn("paused", self.up("--no-rollback", code=4, web=service(2, CRASHES)))
        pausing = {"update_config": {**QUICK["update_config"], "failure_action": "pause"}}
        self.assertIn("paused", self.up(code=4, web=service(3, CRASHES, deploy=pausing)))

    def test_a_timeout_undoes_nothing(self):
        self.up(web=service())
        slow = {"update_config": {"delay": "0s", "monitor": "8s"}}
        for version, flags in ((2, []), (3, ["--rollback"])):
            said = self.up("--timeout", "2s", *flags, code=5, web=service(version, deploy=slow))
            self.assertIn("continues, and is rolled back if it fails", said)
            until(lambda: self.a.api("GET", "/v1/rollouts/shop")[1]["state"] == "succeeded", "it succeeds", self.a)

    def test_a_recovering_database_is_not_restarted(self):
        ready = Path(self.root) / "ready"
        check = {"test": f"test -e {ready}", "interval": "100ms", "retries": 1}
        self.up("-d", db=service(volumes=["data:/data"], healthcheck=check), web=service(healthcheck=check))
        until(lambda: self.spec("web")["slots"][0]["restarts"] >= 2, "the other service is restarted", self.a)
        self.shows(self.a, ["explain", "shop/web"], "start_period")
        self.warns(self.a, "shop/db.0 has been starting for")
        self.assertIn(f"has not passed yet: there is no {ready}", self.spec("db")["slots"][0]["detail"])
        ready.touch()
        until(lambda: self.healthy_on(self.a, "shop%2Fdb"), "the database is healthy", self.a)
        self.assertEqual(self.spec("db")["slots"][0]["restarts"], 0)

    def test_up_runs_a_failed_one_off_service_again(self):
        self.up(code=4, migrate={"image": CRASHES})
        first = self.spec("migrate")["slots"][0]["epoch"]
        self.up(code=4, migrate={"image": CRASHES})
        self.assertGreater(self.spec("migrate")["slots"][0]["epoch"], first)

    def test_a_chain_fails_with_its_step(self):
        manual = {"triggers": {"manual": True}}
        jobs = {"settle": {"image": CRASHES, **manual},
                "report": {"image": "fake/exit:0", "depends_on": ["settle"], **manual}}
        self.command("up", "-y", "-", file={"jobs": jobs})
        self.assertIn("shop/settle did not complete", self.command("job", "run", "shop/report", code=4))


class Volumes(DefaultsTest):
    def test_replicas_do_not_split_a_volume_unasked(self):
        self.a, _ = self.cluster("a", "b")
        one = service(volumes=["data:/data"])
        two = {**one, "deploy": {**QUICK, "replicas": 2}}
        self.assertIn("shared: true", self.up(code=6, web=two))
        self.up(web=one)
        self.command("scale", "shop/web=2", code=6)
        self.up(volumes={"data": {"x-shoal": {"shared": True}}}, web=two)
        self.assertEqual(self.shoal(self.a, "volume", "ls", "-q").out.split(), ["shop_data.0"])
        self.up(volumes={"data": {"x-shoal": {"shared": False}}}, web=two)
        self.assertEqual(self.shoal(self.a, "volume", "ls", "-q").out.split(), ["shop_data.0", "shop_data.1"])
        # A project whose replicas have their volumes already is not refused, but it does not grow.
        self.up(web=two)
        self.command("scale", "shop/web=3", code=6)
        self.command("scale", "shop/web=3", "--separate-volumes")
        self.up(cache={**two, "volumes": ["/cache"]})

    def test_a_removed_volume_comes_back_although_up_has_made_a_new_one(self):
        self.a, = self.cluster("a")
        token = self.deploy_token("shop")
        db = service(volumes=["data:/data"])
        self.up(db=db)
        (self.path(self.a, "shop_data") / "rows").write_text("kept")
        self.assertIn("shoal volume restore shop_data.0", self.command("down", "-y", "-v", "-p", "shop"))
        self.command("volume", "rm", "-y", "shop_data", code=6)
        self.up(token=token, db=db)
        self.assertFalse((self.path(self.a, "shop_data") / "rows").exists())
        self.command("volume", "restore", "-y", "shop_data")
        self.assertEqual((self.path(self.a, "shop_data") / "rows").read_text(), "kept")

        self.command("down", "-y", "-v", "--purge", "-p", "shop", token=token, code=1)
        self.assertEqual(self.spec("db")["name"], "shop/db")
        self.command("down", "-y", "-v", "-p", "shop", token=token)
        self.shows(self.a, ["volume", "ls", "--deleted"], "shop_data.0")
        self.assertIn("--purge", self.command("volume", "rm", "-y", "--purge", "shop_data", token=token, code=1))
        self.command("volume", "rm", "-y", "--purge", "shop_data")
        until(lambda: not self.a.api("GET", "/v1/deleted-volumes")[1], "the trash is empty", self.a)

    def test_leave_and_forget_keep_the_only_copy(self):
        self.a, b = self.cluster("a", "b")
        self.run_job(self.a, "db", ["rows"], constraints=["node.name == b"])
        self.assertIn("node drain b --volumes", words_of(self.shoal(b, "leave", "-y", code=6).err))
        self.shoal(b, "leave", "-y", "--abandon-volumes")
        self.all_see([self.a], b, "left")
        self.assertIn("only copy of rows.0", self.command("node", "forget", "-y", "b", code=6))
        self.command("node", "forget", "-y", "--abandon-volumes", "b")


class Backups(DefaultsTest):
    def test_every_volume_is_saved_unless_it_says_otherwise(self):
        self.a, = self.cluster("a")
        self.up(volumes={"data": {}, "cache": {"x-shoal": {"backup": False}}, "logs": {}},
                db=service(volumes=["data:/data", "cache:/cache"]),
                web=service(volumes=["logs:/logs"], **{"x-shoal": {"backup": False}}))
        self.run_job(self.a, "preview/db", ["preview_rows"], ttl_ms=3_600_000)
        self.run_job(self.a, "blog/db", ["blog_rows"])
        self.init(self.a, self.target)
        saved = self.backup(self.a, "now", "-o", "json").json()["backups"]
        self.assertEqual([one["volume"] for one in saved], ["blog_rows.0", "shop_data.0"])
        listed = self.command("backup", "ls", token=self.deploy_token("shop"))
        self.assertIn("shop_data.0", listed)
        self.assertNotIn("blog", listed)
        self.command("rm", "-y", "blog/db")
        self.assertIn("blog_rows.0, which no job mounts", self.command("backup", "now"))


class Upgrade(DefaultsTest):
    def test_a_project_of_0_5_0_keeps_running_and_its_backups_are_turned_on(self):
        released = releases.unpack("0.5.0", self.root)
        self.a, = self.joined(self.node("a", program=released))
        web = service(volumes=["data:/data"], deploy={**QUICK, "replicas": 2})
        file = json.dumps({"name": "shop", "services": {"web": web}, "volumes": {"data": {}}}).encode()
        self.assertEqual(self.a.cli("up", "-y", "-", stdin=file, program=released).code, 0)
        self.init(self.a, self.target)
        before = self.spec("web")
        self.a.kill()
        self.a.program = AGENT
        self.a.start()

        self.up(web=web)
        after = self.spec("web")
        self.assertEqual(after["generation"], before["generation"])
        self.assertEqual(*([slot["epoch"] for slot in job["slots"]] for job in (before, after)))
        self.warns(self.a, "shoal backup enable")
        self.assertIn("backups leave out shop_data.0, shop_data.1", self.command("backup", "now", code=1))
        self.command("backup", "enable")
        self.assertIn("saved shop_data.1", self.command("backup", "now"))
        self.assertNotIn("backup enable", self.command("status"))


class Partitions(DefaultsTest):
    def setUp(self):
        super().setUp()
        self.without_stall_grace()
        self.a, self.b, self.c = self.cluster("a", "b", "c")

    def test_a_command_on_a_lost_node_is_not_repeated(self):
        command = subprocess.Popen(
            [SHOAL, "run", "--rm", "--name", "charge", "--constraint", "node.name != a", "example/charge"],
            env={**os.environ, "SHOAL_ADDR": "unix://" + self.a.socket}, stderr=subprocess.PIPE, text=True)
        self.addCleanup(command.kill)
        until(lambda: self.healthy_on(self.a, "charge"), "the command runs", self.a)
        name, = self.healthy_on(self.a, "charge")
        lost = next(node for node in self.nodes if node.name == name)
        lost.signal(signal.SIGSTOP)
        self.all_see([self.a], lost, "dead")
        self.command("node", "forget", "-y", name)
        self.assertIn("the outcome is unknown", words_of(command.communicate(timeout=60)[1]))
        self.assertEqual(command.returncode, 7)

    def test_a_node_that_is_cut_off_neither_runs_schedules_nor_checks_conditions(self):
        self.command("run", "--name", "bill", "--cron", "@every 2s", "fake/exit:0")
        self.command("kv", "put", "k", "1")
        for node in (self.b, self.c):
            node.signal(signal.SIGSTOP)
        self.warns(self.a, "a reaches only 1 of 3 nodes")
        self.assertIn("cannot check a condition", self.command("kv", "put", "k", "2", "--if-version", "1", code=7))
        self.command("kv", "put", "k", "2")
        self.assertIn("reaches only 1 of 3", self.command("job", "run", "bill", code=7))
        self.shows(self.a, ["history", "bill", "-o", "wide"], "a reaches only 1 of 3", "shoal node forget")
        self.command("node", "forget", "-y", "b")
        self.command("kv", "put", "k", "3", "--if-version", "2")

    def test_status_reports_a_conflict_of_a_secret(self):
        self.c.kill()
        self.assertEqual(self.a.cli("secret", "put", "key", stdin=b"one").code, 0)
        for node in (self.a, self.b):
            node.kill()
        self.c.start()
        self.assertEqual(self.c.cli("secret", "put", "key", stdin=b"two").code, 0)
        self.a.start()
        self.warns(self.a, "secret 'key' was changed on two nodes")
        self.assertIn("(conflict)", self.command("secret", "ls"))


if __name__ == "__main__":
    main()
