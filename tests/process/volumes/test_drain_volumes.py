"""What a drain waits for if replicas have volumes or are runs."""
import re
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from harness import ProcessTest, main, until

MOUNTS = [{"type": "volume", "source": "data", "target": "/data"}]
RARELY = [{"cron": "0 0 29 2 *"}]


class DrainVolumes(ProcessTest):
    def ok(self, node, *words):
        ran = node.cli(*words)
        self.assertEqual(ran.code, 0, ran)
        return ran

    def volume(self, node):
        return next((one for one in node.api("GET", "/v1/volumes?sizes=false")[1] if one["holder"]), {})

    def has_copied(self, node):
        volume = self.volume(node)
        return (volume.get("move") or {}).get("active") and any(
            copy["round"] >= volume["move"]["round"] for copy in volume["standbys"])

    def start_on_first(self, shutdown_limit="0", **job):
        """Returns two nodes. The job runs on the first, and may move to the second."""
        a, b = self.joined(self.node("a", flags=["--drain-on-shutdown", shutdown_limit]), self.node("b"))
        self.ok(a, "node", "cordon", "b")
        until(lambda: a.api("GET", "/v1/nodes/b/drain")[1]["applied"], "b is cordoned", a, b)
        self.apply(a, name="work", image="example/work", **job)
        if "schedule" in job:
            self.ok(a, "job", "run", "work", "-d")
        until(lambda: self.healthy_on(b, "work") == ["a"], "it runs on a", a, b)
        self.ok(a, "node", "uncordon", "b")
        until(lambda: a.api("GET", "/v1/nodes/b/drain")[1]["applied"], "b is open", a, b)
        return a, b

    def test_a_drain_ends_when_a_replica_is_healthy_with_its_moved_volume(self):
        ready = Path(self.root, "ready")
        ready.touch()
        a, b = self.start_on_first(mounts=MOUNTS, standby={"copies": 1},
                                   health={"test": ["CMD", "test", "-e", str(ready)], "interval_ms": 500,
                                           "retries": 100})
        until(lambda: [one["state"] for one in self.volume(a).get("standbys", [])] == ["ready"], "a standby", a, b)
        ready.unlink()
        with ThreadPoolExecutor() as pool:
            drain = pool.submit(lambda: (a.cli("node", "drain", "a"), self.healthy_on(a, "work")))
            until(lambda: self.volume(a).get("node") == "b" and not a.api("GET", "/v1/nodes/a/drain")[1]["replicas"],
                  "the volume has moved", a, b)
            until(lambda: "there is no" in str(self.job(a, "work")["slots"]), "a check has failed there", a, b)
            ready.touch()
            ran, healthy = drain.result()
        self.assertEqual((ran.code, healthy), (0, ["b"]), ran)

    def test_the_volume_of_a_run_moves_when_the_run_has_ended(self):
        a, b = self.start_on_first(mounts=MOUNTS, schedule=RARELY, restart="never")
        until(lambda: self.volume(a).get("used"), "the volume is in use", a)
        with ThreadPoolExecutor() as pool:
            drain = pool.submit(a.cli, "node", "drain", "a", "--volumes")
            until(lambda: self.has_copied(a), "the move waits", a, b)
            self.ok(a, "stop", "work")
            ran = drain.result()
        self.assertEqual((ran.code, self.volume(a)["node"]), (0, "b"), ran)

    def test_the_cluster_moves_all_volumes_without_the_command_and_after_a_restart(self):
        a, b = self.start_on_first(mounts=MOUNTS, restart="always")
        until(lambda: self.volume(b).get("used"), "the volume is in use", a, b)
        self.ok(a, "node", "cordon", "b")
        until(lambda: a.api("GET", "/v1/nodes/b/drain")[1]["applied"], "b is cordoned", a, b)
        self.ok(b, "node", "drain", "a", "--volumes", "-d")
        until(lambda: a.api("GET", "/v1/nodes/a/drain")[1].get("drain_volumes"), "a knows of it", a, b)
        a.kill()
        a.start()
        self.ok(b, "node", "uncordon", "b")
        until(lambda: self.healthy_on(b, "work") == ["b"], "the volume has moved", a, b)

    def test_down_removes_a_volume_that_is_moving(self):
        a, b = self.cluster("a", "b")
        self.ok(a, "node", "cordon", "b")
        until(lambda: a.api("GET", "/v1/nodes/b/drain")[1]["applied"], "b is cordoned", a, b)
        file = Path(self.root, "compose.yaml")
        file.write_text("name: shop\nvolumes: {data: }\n"
                        "services: {db: {image: fake/stubborn, stop_grace_period: 3s, volumes: ['data:/data']}}\n")
        self.ok(a, "up", "-y", "-f", str(file))
        self.ok(a, "node", "uncordon", "b")
        until(lambda: a.api("GET", "/v1/nodes/b/drain")[1]["applied"], "b is open", a, b)
        self.ok(a, "volume", "mv", "shop_data", "b", "-d")
        self.ok(a, "down", "-y", "-v", "-f", str(file))
        until(lambda: not self.volume(a) and not self.volume(b), "the volume is gone", a, b)

    def test_a_shutdown_moves_a_database_as_soon_as_its_dump_has_ended(self):
        a, b = self.start_on_first("1h", mounts=MOUNTS, restart="always", standby={"copies": 1},
                                   on_volume_node_loss="standby")
        self.apply(a, name="dump", image="example/dump", mounts=MOUNTS, schedule=RARELY, restart="never")
        self.ok(a, "job", "run", "dump", "-d")
        until(lambda: self.healthy_on(a, "dump") and self.volume(a).get("standbys"), "the dump runs", a, b)
        self.assertEqual(a.api("POST", "/v1/shutdown/drain", {})[0], 202)
        until(lambda: self.has_copied(a), "the move waits", a, b)
        self.ok(a, "stop", "dump")
        until(lambda: self.healthy_on(b, "work") == ["b"], "the database has moved", a, b)

    def test_a_deadline_loses_a_run_that_must_not_be_repeated(self):
        a, b = self.start_on_first(schedule=RARELY, restart="never", on_partition="keep")
        self.ok(a, "node", "drain", "a", "--deadline", "0")
        until(lambda: "lost" in b.cli("history", "work").out, "the run is lost", a, b)
        self.assertEqual(self.healthy_on(b, "work"), [])

    def test_a_leave_loses_such_a_run_too(self):
        a, b = self.start_on_first(schedule=RARELY, restart="never", on_partition="keep")
        self.assertEqual(a.api("POST", "/v1/leave", {"deadline_ms": 1000})[0], 202)
        until(lambda: "lost" in b.cli("history", "work").out, "the run is lost", b)
        self.assertEqual(self.healthy_on(b, "work"), [])

    def test_the_volumes_of_a_project_move_together(self):
        a, b = self.cluster("a", "b")
        self.ok(a, "node", "cordon", "b")
        until(lambda: a.api("GET", "/v1/nodes/b/drain")[1]["applied"], "b is cordoned", a, b)
        standbys = {"none/db": 0, "none/web": 0, "some/db": 1, "some/web": 0, "all/db": 1, "all/web": 1}
        for name, copies in standbys.items():
            self.apply(a, name=name, image="example/work", mounts=[{**MOUNTS[0], "source": name.replace("/", "_")}],
                       **({"standby": {"copies": 1}} if copies else {}))
        until(lambda: all(self.healthy_on(a, name) == ["a"] for name in standbys), "all run on a", a, b)
        self.ok(a, "node", "uncordon", "b")
        until(lambda: sum(len(one["standbys"]) for one in a.api("GET", "/v1/volumes")[1]) == 3, "standbys exist", a, b)
        ran = self.ok(a, "node", "drain", "a", "--volumes")
        self.assertEqual([self.healthy_on(a, name) for name in standbys], [["b"]] * 6)
        events = [f"{one['subject']} {one['text']}" for one in a.api("GET", "/v1/events")[1]["events"]]
        for project in ("none", "some", "all"):
            steps = [step for text in events for step in ("has begun", "stops on a")
                     if step in text and re.search(rf"\b{project}[_/]", text)]
            self.assertEqual(steps, ["has begun"] * 2 + ["stops on a"] * 2, events)
        for name in ("none_db", "none_web", "some_db", "some_web"):
            self.assertEqual(ran.out.count(f"moved {name}.0 from a to b"), 1, ran)


if __name__ == "__main__":
    main()
