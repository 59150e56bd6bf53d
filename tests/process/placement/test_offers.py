"""Offers: what is listed, what accepting one creates or leaves behind, races, and the example framework."""
import concurrent.futures
import json
import os
import pathlib
import re
import select
import signal
import subprocess
import sys
import uuid

from harness import DEADLINE, ProcessTest, free_port, main, until

FRAMEWORK = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../../docs/examples/framework.py")


def accept(via, node, name, query="", headers=None, **more):
    return via.api("POST", f"/v1/offers/{node}/accept{query}", {"name": name, "image": "example/task", **more}, headers)


def offered(via, query=""):
    return [offer["node"] for offer in via.api("GET", "/v1/offers" + query)[1]]


def job_names(node):
    return sorted(job["name"] for job in node.api("GET", "/v1/jobs")[1])


class Offers(ProcessTest):
    def assert_refused(self, response, status, code, text):
        self.assertEqual((response[0], response[1].get("error", {}).get("code")), (status, code), response)
        self.assertIn(text, response[1]["error"]["message"])

    def add_token(self, node, role, *flags):
        ran = node.cli("access", "add", role, "--role", role, *flags)
        self.assertEqual(ran.code, 0, ran)
        return ran.out.strip()

    def test_listing_and_accepting(self):
        a, b, _ = self.joined(self.node("a"), self.node("b", flags=["--zone", "west", "--label", "disk=ssd"]),
                              self.node("idle", flags=["--runtime", "none"]))
        until(lambda: offered(a) == ["a", "b"], "the nodes with a runtime are offered", a)
        task = json.dumps({"name": "one", "image": "example/task", "cpus": 1.5, "memory": "512MiB"}).encode()
        ran = a.cli("offers", "accept", "b", "-", stdin=task)
        self.assertIn("job 'one' placed on b", ran.out, ran)
        job = self.job(a, "one")
        self.assertEqual((job["restart"], job["constraints"], [slot["node"] for slot in job["slots"]]),
                         ("never", ["node.name == b"], ["b"]))
        self.assertEqual(a.cli("offers", "-o", "json").json()[1], {
            "node": "b", "zone": "west", "labels": {"disk": "ssd"}, "free": {"cpus": 0.5, "memory": 1536 << 20}})
        self.assertRegex(a.cli("offers").out, r"\nb +west +0.5 +1.5 GiB +disk=ssd\n")
        for flags, nodes in (("--cpus 0.5 --memory 1.5G", "a b"), ("--cpus 501m", "a"), ("--memory 1537MiB", "a"),
                             ("--cpus 3", "")):
            self.assertEqual(a.cli("offers", "-q", *flags.split()).out.split(), nodes.split(), flags)
        self.assertEqual(a.cli("offers", "accept", "b", "-", stdin=task).code, 6)
        self.assertEqual(a.cli("offers", "accept", "b", "-", stdin=task.replace(b"one", b"two")).code, 3)
        self.assertIn("standard input:1:2: invalid JSON", a.cli("offers", "accept", "b", "-", stdin=b"{,").err)
        self.assertEqual(a.cli("offers", "--cpus", "1", "accept", "b", "-", stdin=task).code, 2)
        self.assert_refused(accept(a, "a", "one"), 409, "conflict", "already exists")
        self.assertEqual(self.job(a, "one")["generation"], job["generation"])

        # A request that takes the last room can be repeated at another node.
        query = "?submission=" + uuid.uuid4().hex
        first = accept(a, "b", "last", query, cpus=0.5, restart="always")
        until(lambda: offered(b) == ["a"], "b is full", b)
        again = accept(b, "b", "last", query, cpus=0.5, restart="always")
        self.assertEqual((again[0], again[1].get("generation")), (200, first[1]["generation"]), again)
        self.assertEqual(self.job(a, "last")["restart"], "always")

        self.assert_refused(accept(a, "b", "x"), 409, "no-place", "node b has too few free CPUs")
        self.assert_refused(accept(a, "a", "x", memory="3GiB"), 409, "no-place", "too little free memory")
        self.assert_refused(accept(a, "idle", "x"), 409, "no-place", "runs no containers")
        self.assert_refused(accept(a, "nowhere", "x"), 404, "not-found", "nowhere")
        self.assert_refused(accept(a, "a", "x", "?submission=1"), 400, "malformed", "submission")
        self.assert_refused(accept(a, "a", "x", "?dry_run=true"), 400, "malformed", "nothing was changed")
        for wrong, text in (({"replicas": 2}, "replicas"), ({"replicas": 0}, "replicas"), ({"mode": "global"}, "mode"),
                            ({"schedule": [{"cron": "0 3 * * *"}]}, "scheduled"), ({"cpu": 1}, "cpu")):
            self.assert_refused(accept(a, "a", "x", **wrong), 400, "malformed", text)
        self.assert_refused(accept(a, "a", "x", constraints=["node.zone != x"] * 64), 413, "too-large", "constraints")
        for name in ("cpus", "memory"):
            self.assert_refused(a.api("GET", f"/v1/offers?{name}=-1"), 400, "malformed", name)

        # Only the coordinator knows this reason, and at most one of the two nodes is the coordinator.
        with concurrent.futures.ThreadPoolExecutor() as pool:
            for response in pool.map(lambda via: accept(via, "a", "via-" + via.name, constraints=["node.zone == west"]),
                                     (a, b)):
                self.assert_refused(response, 409, "no-place", "does not match node.zone == west")
        self.assertEqual(a.cli("node", "cordon", "a").code, 0)
        until(lambda: offered(a) == [], "a is cordoned", a)
        self.assert_refused(accept(a, "a", "x"), 409, "no-place", "is cordoned")
        until(lambda: job_names(a) == ["last", "one"], "the refusals have left no job", a)

    def test_a_token_has_the_rights_of_creating_the_job(self):
        a, = self.cluster("a")
        deploy, read = ({"Authorization": "Bearer " + self.add_token(a, *words)}
                        for words in (("deploy", "--project", "shop"), ("read",)))
        self.assertEqual(a.api("GET", "/v1/offers", headers=read)[1][0]["node"], "a")
        self.apply(a, name="blog/web", image="example/web")
        for headers, name, more in ((read, "shop/x", {}), (deploy, "blog/x", {}), (deploy, "blog/web", {}),
                                    (deploy, "shop/x", {"process": {"privileged": True}})):
            self.assert_refused(accept(a, "a", name, headers=headers, **more), 403, "forbidden", "token")
        self.assertEqual(accept(a, "a", "shop/x", headers=deploy)[0], 200)
        self.assertEqual(accept(a, "a", "root", process={"privileged": True}, remove_after_ms="1h")[0], 200)
        self.assertEqual(job_names(a), ["blog/web", "root", "shop/x"])

    def test_nodes_with_the_same_name_are_not_offered(self):
        a, = self.cluster("a")
        twin = self.node("twin")
        twin.name = "a"
        twin.start()
        self.assertEqual(twin.cli("join", a.address, "--token-file", "-", stdin=self.token_of(a).encode()).code, 0)
        until(lambda: offered(a) == [], "a knows the name of the other node", a)
        self.assert_refused(accept(a, a.api("GET", "/v1/status")[1]["id"], "x"), 409, "no-place", "shares its name")

    def test_only_one_framework_gets_the_last_room(self):
        a, b, c = self.cluster("a", "b", "c")
        wins = 0
        with concurrent.futures.ThreadPoolExecutor() as pool:
            for number in range(30):
                until(lambda: all("c" in offered(via, "?cpus=2") for via in (a, b)), "c is empty", a, b, c)
                responses = pool.map(lambda via: accept(via, "c", f"{via.name}-{number}", cpus=1.5), (a, b))
                winners = []
                for via, response in zip((a, b), list(responses)):
                    if response[0] == 200:
                        winners.append(via)
                    else:
                        self.assert_refused(response, 409, "no-place", "node c")
                        self.assertIsNone(self.job(via, f"{via.name}-{number}"))
                self.assertLess(len(winners), 2)
                for via in winners:
                    wins += 1
                    self.assertEqual(via.api("DELETE", f"/v1/jobs/{via.name}-{number}")[0], 200)
        self.assertGreater(wins, 15)

        # The task of a lost node stays where it was, and a silent node gets no new one.
        until(lambda: "c" in offered(a, "?cpus=2"), "c is empty", a, c)
        self.assertEqual(accept(a, "c", "lost")[0], 200)
        c.signal(signal.SIGSTOP)
        self.assert_refused(accept(a, "c", "late"), 409, "no-place", "node c")
        c.kill()
        until(lambda: self.job(a, "lost")["slots"][0].get("last_node") == "c", "the task is lost", a)
        self.assertEqual(offered(a), ["a", "b"])
        until(lambda: job_names(a) == job_names(b) == ["lost"], "the refusals have left no job", a, b)

    def test_another_node_finishes_the_accept_of_a_dead_one(self):
        a, b = self.cluster("a", "b")
        request = {"query": "?submission=" + uuid.uuid4().hex, "constraints": ["node.zone == west"]}
        with concurrent.futures.ThreadPoolExecutor() as pool:
            pool.submit(accept, a, "b", "task", **request)
            until(lambda: self.job(b, "task"), "a waits for the claim", a, b)
            a.kill()
        for _ in range(2):
            self.assert_refused(accept(b, "b", "task", **request), 409, "no-place", "node b")
            self.assertEqual(job_names(b), [])

    def test_the_example_reports_a_lack_of_room_and_a_removed_task(self):
        address = f"127.0.0.1:{free_port()}"
        a, = self.joined(self.node("a", flags=["--http", address]))
        self.assertEqual(accept(a, "a", "large", cpus=2)[0], 200)
        task = pathlib.Path(self.root, "task.json")
        task.write_text(json.dumps({"name": "task", "image": "example/task"}))
        framework = subprocess.Popen([sys.executable, FRAMEWORK, task, "1", "http://" + address],
                                     env={"SHOAL_API_TOKEN": self.add_token(a, "admin")},
                                     stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        self.addCleanup(framework.wait)
        self.addCleanup(framework.kill)
        until(lambda: select.select([framework.stdout], [], [], 0)[0], "it says why it waits", a)
        self.assertEqual(a.api("DELETE", "/v1/jobs/large")[0], 200)
        until(lambda: any(self.healthy_on(a, name) for name in job_names(a)), "the task runs", a)
        self.assertEqual(a.api("DELETE", "/v1/jobs/" + job_names(a)[0])[0], 200)
        self.assertRegex(framework.communicate(timeout=DEADLINE)[0], "^no node has room(?s:.*)task 0 removed on a\n$")
        self.assertEqual(framework.returncode, 1)

    def test_the_example_runs_100_tasks_while_a_node_dies(self):
        ports = [free_port() for _ in range(3)]
        a, b, _ = self.joined(*(self.node(name, flags=["--http", f"127.0.0.1:{port}"])
                                for name, port in zip("abc", ports)))
        token = self.add_token(a, "deploy", "--project", "batch")
        # The sidecar holds each task back until the file exists, so that the node dies with four of them.
        go, task = pathlib.Path(self.root, "go"), pathlib.Path(self.root, "task.json")
        task.write_text(json.dumps({
            "name": "batch/task", "image": "fake/exit:0", "cpus": 0.4,
            "containers": [{"name": "gate", "role": "sidecar", "image": "example/gate", "cpus": 0.1}],
            "probes": [{"type": "startup", "container": "gate", "test": ["CMD", "test", "-e", str(go)],
                        "interval_ms": 100, "retries": 1000}]}))
        framework = subprocess.Popen(
            [sys.executable, FRAMEWORK, task, "100", *(f"http://127.0.0.1:{port}" for port in ports)],
            env={"SHOAL_API_TOKEN": token}, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        self.addCleanup(framework.wait)
        self.addCleanup(framework.kill)
        until(lambda: offered(b) == [], "the tasks fill the cluster", a, b)
        a.kill()
        go.touch()
        output = framework.communicate(timeout=4 * DEADLINE)[0]
        self.assertEqual(framework.returncode, 0, output)
        self.assertCountEqual(map(int, re.findall(r"task (\d+) complete on [bc]", output)), range(100))
        self.assertEqual(re.findall(r"lost on (\w+)", output), ["a"] * 4)
        until(lambda: job_names(b) == [], "the framework has removed its jobs", b)


if __name__ == "__main__":
    main()
