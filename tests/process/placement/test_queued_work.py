"""Work that waits for room: what the commands say about it, and the share of a framework beside a backlog."""
import concurrent.futures
import datetime
import re
import time

from harness import BRIEF_WATCH, ProcessTest, main, until


def listed(node):
    return {job["name"]: job for job in node.api("GET", "/v1/jobs")[1]}


def explained(node, name):
    return node.api("GET", f"/v1/jobs/{name}/explain")[1]


def causes(explanation):
    return [cause for bid in explanation["nodes"] for cause in bid["causes"]]


def offered_cpus(node):
    return [offer["free"]["cpus"] for offer in node.api("GET", "/v1/offers?cpus=0.5")[1]]


def accept(node, name, **more):
    return node.api("POST", "/v1/offers/a/accept", {"name": name, "image": "example/task", "cpus": 0.5, **more})


class QueuedWork(ProcessTest):
    cli_environment = BRIEF_WATCH

    def add_tasks(self, node, count, first=0):
        """Each task is a job, which runs until it is removed. Four of them fill a node."""
        for number in range(first, first + count):
            self.apply(node, name=f"night/t{number}", image="example/task", cpus=0.5, batch={"enabled": True})
        self.has_tasks(node, min(first + count, 4))

    def running(self, node, project="night"):
        return [name for name, job in listed(node).items() if name.startswith(project + "/") and job["healthy"]]

    def has_tasks(self, node, count):
        until(lambda: len(self.running(node)) == count, f"{count} tasks run", node)

    def end_a_task(self, node):
        self.assertEqual(node.api("DELETE", "/v1/jobs/" + self.running(node)[0])[0], 200)

    def test_every_node_lists_the_queue(self):
        a, b = self.joined(self.node("a"), self.node("b", flags=["--runtime", "none"]))
        self.add_tasks(a, 6)
        self.apply(a, name="web", image="example/web", cpus=1, priority=5, preempts=False)
        self.apply(a, name="huge", image="example/web", cpus=3)
        for node in (a, b):
            self.shows(node, ["status"], "degraded huge 0/1, web 0/1 queued 3 replicas of 3 jobs, for up to")
            self.shows(node, ["ls"], "1 pending (1 queued for", "priority 5")
            self.assertEqual(node.cli("status").code, 0)
            jobs = listed(node)
            self.assertEqual([jobs["web"][key] for key in ("state", "pending", "effective_priority", "work_class")],
                             ["down", 1, 5, "service"])
            self.assertNotIn("queued", jobs["huge"])
            self.shows(node, ["explain", "web"], "priority 5, class service, queued for", "queue: will have room")
            self.shows(node, ["ps", "web"], "pending", "queued for the room of batch tasks")
            self.assertEqual({slot["job"] for slot in node.api("GET", "/v1/slots")[1] if slot.get("cause") == "queued"},
                             {name for name, job in jobs.items() if "queued" in job})

    def test_ls_and_explain_count_from_the_same_moment_while_a_backlog_advances(self):
        def queued_since():
            queued = listed(a)["backlog"].get("queued")
            return queued and datetime.datetime.fromisoformat(queued["since"]).timestamp()

        def agree():
            before = time.time()
            age = explained(a, "backlog").get("queued_s")
            return age is not None and before - 1 <= since + age <= time.time() + 1

        a, = self.cluster("a")
        self.add_tasks(a, 1)
        self.apply(a, name="backlog", image="example/task", cpus=1.5, replicas=500, batch={"timeout_ms": 700})
        until(queued_since, "tasks are queued", a)
        since = queued_since()
        until(lambda: sum(slot["state"] == "failed" for slot in self.job(a, "backlog")["slots"]) >= 3, "tasks end", a)
        until(lambda: queued_since() == since, "the queue has kept its age", a)
        until(agree, "explain gives that age", a)

    def test_explain_sorts_the_nodes_by_name(self):
        def names():
            return [bid["node"] for bid in nodes[0].cli("explain", "huge", "--json").json()["nodes"]]

        nodes = self.cluster("a", "b", "c", "d")
        self.apply(nodes[0], name="huge", image="example/web", cpus=3)
        until(lambda: len(names()) == 4, "all nodes have answered", *nodes)
        self.assertEqual(names(), ["a", "b", "c", "d"])

    def preempt_database(self, site_cpus, tasks=0, filler_cpus=0, **database):
        """Returns the commands that `explain` suggests once the empty node b is available again."""
        a, _ = self.cluster("a", "b")
        self.assertEqual(a.cli("node", "cordon", "b").code, 0)
        self.shows(a, ["node", "ls"], "cordoned")
        if filler_cpus:
            self.apply(a, name="filler", image="example/web", cpus=filler_cpus, priority=20,
                       constraints=["node.name==a"])
            until(lambda: self.healthy_on(a, "filler"), "the filler runs", a)
        self.apply(a, name="db", image="example/db", cpus=1,
                   mounts=[{"type": "volume", "source": "data", "target": "/data"}], **database)
        until(lambda: self.healthy_on(a, "db") == ["a"], "the database runs", *self.nodes)
        self.apply(a, name="site", image="example/web", cpus=site_cpus, priority=10)
        until(lambda: self.healthy_on(a, "site") == ["a"], "the site has preempted it", *self.nodes)
        self.shows(a, ["ps", "db"], "preempted by site", "shoal explain db")
        self.assertNotIn("to make it start", a.cli("explain", "db").out)
        self.assertEqual(a.cli("node", "uncordon", "b").code, 0)
        if tasks:
            self.add_tasks(a, tasks)
        self.shows(a, ["explain", "db"], "its volume keeps it on a; to make it start")
        return re.findall(r"'shoal (.*?)'", a.cli("explain", "db").out)

    def assert_database_starts(self, node, *commands):
        a = self.nodes[0]
        for command in commands:
            ran = a.cli(*command.split(), "-y")
            # The database may start on the drained node before the drain has ended, and then it stays there.
            self.assertIn(ran.code, (0, 3) if "drain" in command else (0,), ran)
        until(lambda: self.healthy_on(a, "db") == [node], "the database runs again", *self.nodes)

    def test_a_preempted_database_starts_after_the_advised_rebalance(self):
        commands = self.preempt_database(site_cpus=1, filler_cpus=0.5)
        self.assertEqual(commands, ["rebalance site", "volume mv data.0 b"])
        self.assert_database_starts("a", commands[0])

    def test_its_volume_moves_if_a_rebalance_would_move_nothing(self):
        commands = self.preempt_database(site_cpus=1.5)
        self.assertEqual(commands, ["volume mv data.0 b"])
        self.assert_database_starts("b", *commands)

    def test_the_move_is_advised_although_tasks_hold_the_room_of_the_other_node(self):
        self.assertEqual(self.preempt_database(site_cpus=2, tasks=4), ["volume mv data.0 b"])

    def test_a_drain_helps_if_the_volume_cannot_move_either(self):
        commands = self.preempt_database(site_cpus=1.5, constraints=["node.name==a"])
        self.assertEqual(commands, ["node drain a", "node uncordon a"])
        self.assert_database_starts("a", *commands)

    def test_explain_names_the_job_for_which_room_is_kept(self):
        a, = self.cluster("a")
        self.add_tasks(a, 3)
        self.assertEqual(offered_cpus(a), [0.5])
        self.apply(a, name="web", image="example/web", cpus=1)
        until(lambda: "queued" in causes(explained(a, "web")), "the node will have room for web", a)
        first_seen = time.monotonic()
        self.assertEqual(explained(a, "web")["pending"][0]["cause"], "queued")
        self.assertEqual(offered_cpus(a), [])

        # The node keeps room from the coordinator's second request on, and a task can pass before that.
        def has_answered_again():
            elapsed = time.monotonic() - first_seen
            why = explained(a, "web")
            return "queued" in causes(why) and why["nodes"][0]["age_s"] < elapsed
        until(has_answered_again, "the node keeps its room", a)
        self.apply(a, name="night/late", image="example/task", cpus=0.5, batch={"enabled": True})
        self.shows(a, ["explain", "night/late"], "class batch", "queue: keeps its free room for web")
        until(lambda: "room-kept" in causes(explained(a, "night/late")), "the reason has a code", a)

    def test_run_waits_for_a_queued_job(self):
        a, = self.cluster("a")
        self.add_tasks(a, 4)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            waiting = pool.submit(a.cli, "run", "--name", "web", "--cpus", "0.5", "example/web", timeout=120)
            until(lambda: waiting.done() or explained(a, "web").get("queued_s", 0) > 13,
                  "it has waited longer than for a job that no node can run", a)
            self.end_a_task(a)
            ran = waiting.result()
        self.assertEqual(ran.code, 0, ran)
        self.assertEqual(ran.err.count("web waits for room that other replicas hold; still waiting"), 1, ran)

    def test_a_stopping_victim_and_its_preemptor_name_each_other(self):
        a, = self.cluster("a")
        self.apply(a, name="low", image="fake/stubborn", cpus=2, stop_grace_ms=600_000)
        until(lambda: self.healthy_on(a, "low"), "low runs", a)
        self.apply(a, name="high", image="example/web", cpus=1, priority=10)
        self.shows(a, ["ps"], "draining", "preempted by high", "waits for the room of low.0")
        self.assertEqual(self.job(a, "high")["slots"][0]["cause"], "queued")
        self.shows(a, ["explain", "high"], "priority: has to stop replicas of a lower priority")
        self.shows(a, ["explain", "low"], "preempted by high")
        self.assertEqual(causes(explained(a, "high")).count("preempted"), 1)

    def test_a_stopped_victim_names_its_preemptor_until_it_runs_again(self):
        a, = self.cluster("a")
        self.apply(a, name="low", image="example/web", cpus=2)
        until(lambda: self.healthy_on(a, "low"), "low runs", a)
        self.apply(a, name="high", image="example/web", cpus=1, priority=10)
        until(lambda: self.healthy_on(a, "high"), "high runs", a)
        self.shows(a, ["ps", "low"], "pending", "preempted by high")
        self.shows(a, ["explain", "low"], "preempted by high")
        until(lambda: explained(a, "low")["pending"][0]["cause"] == "preempted", "the sentence has the code", a)
        self.assertEqual(a.api("DELETE", "/v1/jobs/high")[0], 200)
        until(lambda: self.healthy_on(a, "low"), "low runs again", a)
        self.assertNotIn("preempted", a.cli("ps").out)

    def test_a_framework_gets_half_of_a_node_beside_a_backlog(self):
        a, = self.cluster("a")
        self.add_tasks(a, 4)
        self.assertEqual(offered_cpus(a), [])
        self.assertIn("too few free CPUs", accept(a, "other/early")[1]["error"]["message"])
        self.add_tasks(a, 8, first=4)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            for number, share in enumerate((1, 0.5)):
                self.assertEqual(offered_cpus(a), [share])
                name = f"spark/t{number}"
                accepted = pool.submit(accept, a, name)
                until(lambda: accepted.done() or "queued_s" in explained(a, name), "the task is in the line", a)
                self.end_a_task(a)
                self.assertEqual(accepted.result()[0], 200, accepted.result())
                self.assertEqual(listed(a)[name]["work_class"], "batch")
        self.has_tasks(a, 2)
        self.assertEqual(offered_cpus(a), [])
        self.assertIn("too few free CPUs", accept(a, "spark/more")[1]["error"]["message"])

    def test_an_accepted_server_ranks_as_a_service(self):
        a, = self.cluster("a")
        self.assertEqual(accept(a, "server", restart="always")[0], 200)
        self.assertEqual(listed(a)["server"]["work_class"], "service")


if __name__ == "__main__":
    main()
