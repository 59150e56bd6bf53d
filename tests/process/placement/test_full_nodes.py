"""Who gets the room of full nodes, on real agents with the fake runtime. Each node has 2 GiB."""
import json
import pathlib
from collections import Counter

from harness import BRIEF_UPDATE, BRIEF_WATCH, ProcessTest, main, until


def service(mebibytes, replicas=1, **settings):
    return {"image": "example/web", "restart": "always", "mem_reservation": f"{mebibytes}m", "x-shoal": settings,
            "deploy": {"replicas": replicas, "update_config": BRIEF_UPDATE}}


class FullNodes(ProcessTest):
    cli_environment = BRIEF_WATCH

    def shoal(self, *words, stdin=b""):
        ran = self.nodes[0].cli(*words, stdin=stdin)
        self.assertEqual(ran.code, 0, ran)
        return ran

    def up(self, project, services, *flags, **settings):
        document = {"name": project, "services": services, "x-shoal": settings}
        self.shoal("up", "-y", *flags, "-", stdin=json.dumps(document).encode())

    def submit(self, name, mebibytes, *flags):
        """Its containers never end by themselves."""
        self.shoal("run", "-d", "--name", name, "--reserve-memory", f"{mebibytes}MiB", *flags, "example/endless")

    def start_backlog(self):
        """Tasks of 256 MiB end at their timeouts, and not all at once. Their names sort before those of services."""
        for name, timeout in (("backlog/short", "530ms"), ("backlog/long", "870ms")):
            self.submit(name, 256, "--completions", "400", "--attempt-timeout", timeout)
        self.wait(lambda: self.states("backlog/short")["failed"], "the first tasks have ended")

    def assert_backlog_goes_on(self):
        """The service has neither waited for its end, nor stopped or starved it."""
        def ended():
            return sum(self.states(name)["failed"] for name in ("backlog/short", "backlog/long"))

        for name in ("backlog/short", "backlog/long"):
            self.assertGreater(self.states(name)["pending"], 8, f"{name} is nearly finished")
        before = ended()
        self.wait(lambda: ended() > before + 2, "further tasks run")
        self.assertEqual(self.preemptions(), [])

    def wait(self, condition, what):
        until(condition, what, *self.nodes)

    def slots(self, name):
        return self.job(self.nodes[0], name)["slots"]

    def states(self, name):
        return Counter(slot["state"] for slot in self.slots(name))

    def await_states(self, name, **counts):
        self.wait(lambda: self.states(name) == counts, f"the replicas of {name} are {counts}")

    def await_declined(self, name):
        def is_declined():
            answers = self.nodes[0].api("GET", f"/v1/jobs/{name}/explain")[1]["nodes"]
            return any(answer["reasons"] and not answer["bids"] for answer in answers)

        self.wait(is_declined, f"the node has declined {name}")

    def containers(self, name):
        return [(slot["index"], slot["epoch"], slot["state"], slot["since"], slot["restarts"])
                for slot in self.slots(name)]

    def preemptions(self):
        events = self.nodes[0].api("GET", "/v1/events")[1]["events"]
        return [event for event in events if event.get("cause") == "preempted"]

    def victims(self):
        return {event["subject"] for event in self.preemptions()}

    def test_a_large_service_starts_before_the_backlog_is_empty(self):
        self.cluster("a")
        self.start_backlog()
        self.up("shop", {"web": service(1792)}, "-d")
        self.await_states("shop/web", healthy=1)
        self.assert_backlog_goes_on()

    def test_a_release_beside_a_backlog_starts_the_new_replica_first(self):
        def replicas():
            return sorted((slot["epoch"], slot["state"]) for slot in a.api("GET", "/v1/nodes/a")[1]["slots"]
                          if slot["job"] == "shop/web")

        a, = self.cluster("a")
        self.up("shop", {"web": service(896)})
        old, = replicas()
        self.start_backlog()
        ready = pathlib.Path(self.root, "ready")
        check = {"test": f"test -e {ready}", "start_period": "1h", "start_interval": "100ms"}
        self.up("shop", {"web": {**service(896), "healthcheck": check}}, "-d")
        self.wait(lambda: any(state == "starting" for _, state in replicas()), "the new replica has started")
        self.assertIn(old, replicas())
        ready.touch()
        self.wait(lambda: [state for _, state in replicas()] == ["healthy"], "one replica remains")
        self.assertNotIn(old, replicas())
        self.assert_backlog_goes_on()

    def test_two_projects_get_equal_shares_whatever_their_names_and_numbers_of_jobs(self):
        self.cluster("a")
        self.submit("earlier", 2048, "--batch")
        self.await_states("earlier", healthy=1)
        names = ("alpha/one", "alpha/two", "alpha/three", "zeta/one")
        for name in names:
            self.submit(name, 256, "--completions", "8")
            self.await_declined(name)
        self.shoal("rm", "-y", "earlier")
        self.wait(lambda: sum(self.states(name)["healthy"] for name in names) == 8, "the node is full again")
        self.assertEqual(self.states("zeta/one")["healthy"], 4)

    def test_test_environments_yield_to_the_site_after_the_loss_of_a_node(self):
        a, b = self.cluster("a", "b")
        environment = {"api": service(512), "web": service(512)}
        self.shoal("node", "cordon", "a")
        self.up("pr-1", environment, "--ttl", "2h")
        self.up("shop", {"web": service(1024)})
        self.shoal("node", "uncordon", "a")
        self.up("pr-2", environment, "--ttl", "2h")
        self.assertEqual([self.healthy_on(a, name) for name in ("pr-1/web", "shop/web", "pr-2/web")],
                         [["b"], ["b"], ["a"]])
        b.kill()
        self.wait(lambda: self.healthy_on(a, "shop/web") == ["a"], "the site has the free room of a")
        for name in environment:
            self.assertNotIn("a", self.healthy_on(a, f"pr-1/{name}"))
            self.assertEqual(self.healthy_on(a, f"pr-2/{name}"), ["a"])
        self.assertEqual(self.preemptions(), [])

    def test_a_higher_priority_preempts_and_its_victim_returns(self):
        self.cluster("a")
        self.up("lab", {"notebook": service(1024, replicas=2)})
        self.up("shop", {"web": service(1024)}, priority=10)
        self.await_states("lab/notebook", healthy=1, pending=1)
        victim, = (slot["index"] for slot in self.slots("lab/notebook") if slot["state"] == "pending")
        self.assertEqual(self.victims(), {f"lab/notebook.{victim}"})
        self.assertIn("shop/web", self.preemptions()[0]["text"])
        self.shoal("down", "-y", "-p", "shop")
        self.await_states("lab/notebook", healthy=2)

    def test_equal_priorities_never_preempt(self):
        self.cluster("a")
        self.up("shop", {"equal": service(1536, priority=5), "lower": service(512)})
        before = self.containers("shop/equal")
        self.submit("rival", 1024, "--restart", "always", "--priority", "5")
        # A later job has preempted, so the rival has had its opportunity.
        self.submit("later", 512, "--restart", "always", "--priority", "5")
        self.await_states("later", healthy=1)
        self.assertEqual(self.victims(), {"shop/lower.0"})
        self.assertEqual(self.states("rival"), {"pending": 1})
        self.assertEqual(self.containers("shop/equal"), before)

    def test_a_new_priority_restarts_nothing_and_takes_effect(self):
        a, = self.cluster("a")
        self.up("shop", {"web": service(1024, replicas=2)})
        before = self.containers("shop/web")
        for priority, services, flags, settings in (
                (30, {"web": service(1024, replicas=2)}, (), {"priority": 30}),
                (20, {"web": service(1024, replicas=2, priority=20)}, (), {}),
                (-10, {"web": service(1024, replicas=2)}, ("--priority=-10",), {})):
            self.up("shop", services, *flags, **settings)
            self.assertEqual(self.job(a, "shop/web")["priority"], priority)
            self.assertEqual(self.containers("shop/web"), before)
        self.up("blog", {"web": service(1024)})
        self.await_states("shop/web", healthy=1, pending=1)


if __name__ == "__main__":
    main()
