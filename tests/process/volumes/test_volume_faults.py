"""Rounds and moves on real agents that are killed or lose files, with the fake runtime."""
import contextlib
import fcntl
import os
import shutil
import signal

from copy_fixtures import copiers, copy_directories, ready_standbys, volume, volume_root
from harness import DEADLINE, ProcessTest, main, until

GROUP = ("data", "log")


class VolumeFaults(ProcessTest):
    def setUp(self):
        super().setUp()
        self.a, self.b = self.cluster("a", "b")
        self.spec = {"name": "db", "image": "example/db", "restart": "always",
                     "mounts": [{"type": "volume", "source": one, "target": f"/{one}"} for one in GROUP],
                     "standby": {"copies": 1, "every_ms": 3_600_000}}
        self.apply(self.a, **self.spec)
        self.settle()
        self.write()
        self.shoal("volume", "sync", "data")

    def wait(self, condition, what):
        until(condition, what, *self.nodes)

    def shoal(self, *words):
        ran = self.holder.cli(*words)
        self.assertEqual(ran.code, 0, ran)

    def settle(self):
        """Waits until both nodes agree on a holder that runs the replica, and on its standby."""
        def is_at_rest():
            self.holder, self.standby = (self.a, self.b) if volume(self.a).get("node") == "a" else (self.b, self.a)
            return all(volume(one).get("state") == "current" and ready_standbys(one) == [self.standby.name]
                       and self.healthy_on(one, "db") == [self.holder.name]
                       and set(one.standings().values()) == {"alive"}
                       and one.api("GET", "/v1/status")[1]["settled"] for one in self.nodes)
        self.wait(is_at_rest, "the group is at rest")

    def write(self):
        self.written = os.urandom(100_000)
        for name in GROUP:
            (volume_root(self.holder) / name / "0/rows").write_bytes(self.written)

    def assert_nothing_is_lost(self):
        self.settle()
        self.shoal("volume", "sync", "data")
        copy, = copy_directories(self.standby)
        for name in GROUP:
            self.assertTrue((volume_root(self.holder) / name / "0/rows").read_bytes() == self.written)
            self.assertTrue((copy / f"volumes/{name}.0/rows").read_bytes() == self.written)
            self.assertFalse((volume_root(self.standby) / name / "0").exists())

    @contextlib.contextmanager
    def stalled(self, verb):
        """Begins a round whose receiver waits for the lock of its copy."""
        lock = os.open(copy_directories(self.standby)[0], os.O_RDONLY)
        try:
            self.wait(lambda: not any(map(copiers, self.nodes)), "the previous round has ended")
            fcntl.flock(lock, fcntl.LOCK_EX)
            status, answer = self.holder.api("POST", f"/v1/volumes/data.0/{verb}", {})
            self.assertLess(status, 300, answer)
            self.wait(lambda: all(map(copiers, self.nodes)), "both copiers run")
            yield
        finally:
            os.close(lock)

    def test_a_copier_or_an_agent_is_killed_in_a_round(self):
        for verb in ("sync", "move"):
            for role in ("holder", "standby"):
                self.write()
                with self.stalled(verb):
                    os.kill(copiers(getattr(self, role))[0], signal.SIGKILL)
                self.assert_nothing_is_lost()
                self.write()
                with self.stalled(verb):
                    getattr(self, role).kill()
                getattr(self, role).start()
                self.assert_nothing_is_lost()

    def test_an_agent_is_killed_while_the_group_is_sealed(self):
        self.apply(self.holder, **{**self.spec, "image": "fake/stubborn", "stop_grace_ms": 2000})
        for role in ("holder", "standby"):
            self.settle()
            self.write()
            self.shoal("volume", "mv", "-d", "data")
            self.wait(lambda: "sealed" in volume(self.holder).get("move", {}), "the group is sealed")
            getattr(self, role).kill()
            getattr(self, role).start()
            self.assert_nothing_is_lost()

    def test_an_agent_is_killed_at_each_rename_of_a_move(self):
        for role, path in (("standby", "/data"), ("standby", "/data/0"), ("standby", "/log/0"),
                           ("holder", "/volumes/data.0"), ("holder", "/volumes/log.0")):
            victim, target = getattr(self, role), self.standby
            victim.kill()
            victim.start(env={"LD_PRELOAD": os.environ["SHOAL_KILL_AT_STEP"], "KILL_AT_PATH": path,
                              "ASAN_OPTIONS": "verify_asan_link_order=0"})
            self.settle()
            self.write()
            self.holder.api("POST", "/v1/volumes/data.0/move", {})
            self.assertEqual(victim.process.wait(DEADLINE), -signal.SIGKILL, path)
            victim.kill()
            victim.start()
            self.assert_nothing_is_lost()
            self.assertIs(self.holder, target, path)

    def test_a_deleted_copy_is_not_used_and_is_made_again(self):
        shutil.rmtree(copy_directories(self.standby)[0])
        ran = self.standby.cli("volume", "use", "data", "--node", self.standby.name, "--force", "-y")
        self.assertIn("cannot be used", ran.err)
        self.shoal("volume", "sync", "data")
        self.assert_nothing_is_lost()

    def test_a_copy_outlives_the_database_of_its_node(self):
        copy, = copy_directories(self.standby)
        self.standby.kill()
        shutil.rmtree(os.path.join(self.standby.data, "state/db"))
        self.readmit(self.standby.start(), self.holder)
        self.wait(lambda: [one["id"] for one in volume(self.holder)["kept"]] == [copy.name], "the copy is kept")
        self.assertTrue((copy / "volumes/data.0/rows").read_bytes() == self.written)

    def test_data_in_the_way_of_a_move_becomes_a_kept_copy(self):
        (volume_root(self.standby) / "data/0/stray").mkdir(parents=True)
        self.shoal("volume", "mv", "data")
        self.wait(lambda: volume(self.standby).get("kept"), "it is kept")
        self.assertEqual(os.listdir(volume(self.standby)["kept"][0]["path"]), ["stray"])

    def test_more_groups_than_senders_are_all_copied(self):
        self.shoal("node", "cordon", self.standby.name)
        self.apply(self.holder, **self.spec, replicas=12, separate_volumes=True)
        self.wait(lambda: len(self.healthy_on(self.holder, "db")) == 12, "all replicas run")
        self.shoal("node", "uncordon", self.standby.name)
        self.wait(lambda: all([one["state"] for one in volume(self.holder, f"data.{index}").get("standbys", [])]
                              == ["ready"] for index in range(12)), "all standbys are ready")

    def test_a_volume_is_removed_during_a_round(self):
        with self.stalled("sync"):
            self.assertEqual(self.holder.api("DELETE", "/v1/jobs/db")[0], 200)
            for name in GROUP:
                self.wait(lambda: self.holder.cli("volume", "rm", "-y", name).code == 0, f"{name} is removed")
            self.wait(lambda: not any(map(copiers, self.nodes)), "the round has ended")
        self.wait(lambda: not copy_directories(self.standby), "the copy is deleted")

    def test_rounds_are_private_and_leave_nothing_behind(self):
        for node in self.nodes:
            self.assertNotIn("/v1/rounds", node.read_log() + str(node.api("GET", "/v1/audit")))
            self.assertEqual((volume_root(node) / ".copies").stat().st_mode & 0o777, 0o700)
        entry = volume(self.holder)
        path = f"/v1/rounds/1?history={entry['group']['id']}&copy={entry['standbys'][0]['id']}&node={self.holder.name}"
        for node in self.nodes:
            self.assertEqual(node.api("GET", path, headers={"Connection": "Upgrade", "Upgrade": "shoal-round"})[0], 403)
        del self.spec["standby"]
        self.apply(self.holder, **self.spec)
        self.wait(lambda: not copy_directories(self.standby), "the copy is deleted")
        self.wait(lambda: not os.listdir(volume_root(self.holder) / ".copies/indexes"), "its index is deleted")


if __name__ == "__main__":
    main()
