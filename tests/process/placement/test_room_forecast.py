"""What `doctor --failover`, `up --dry-run` and `node drain` say and do when the nodes are full."""
from harness import ProcessTest, main, until

SHOP = """name: shop
services:
  web:
    image: example/web:%d
    restart: always
    deploy: {resources: {reservations: {memory: 1536M}}}
    %s
"""


class RoomForecast(ProcessTest):
    """Each node has 2 GiB, so a replica of the site fits neither beside another one nor beside two tasks."""

    def setUp(self):
        super().setUp()
        self.a, self.b = self.cluster("a", "b")
        self.shoal("node", "cordon", "b")
        self.up(1)
        until(lambda: self.healthy_on(self.a, "shop/web") == ["a"], "the site runs", *self.nodes)
        self.shoal("node", "uncordon", "b")

    def shoal(self, *words, code=0, **options):
        ran = self.a.cli(*words, **options)
        self.assertEqual(ran.code, code, ran)
        return ran

    def up(self, version, *flags, line="", **options):
        flags = flags or ("-y", "-d")
        return self.shoal("up", *flags, "-", stdin=(SHOP % (version, line)).encode(), **options)

    def fill_b(self, name, replicas=2, **fields):
        self.apply(self.a, name=name, image="example/endless", replicas=replicas, memory="1GiB",
                   constraints=["node.name==b"], **fields)
        until(lambda: self.healthy_on(self.a, name) == ["b", "b"], "b is full", *self.nodes)

    def forecast(self, *flags, code):
        return self.shoal("doctor", "--failover", "a", *flags, code=code)

    def remarks(self, **options):
        plan = self.up(2, "--dry-run", "--json", **options).json()
        return [(one["job"], one["code"], one["jobs"]) for one in plan.get("room", [])]

    def test_the_forecast_counts_tasks_and_its_advice_helps(self):
        self.fill_b("night/reindex", batch={"parallelism": 2})
        node, = self.forecast("--json", code=4).json()["nodes"]
        (web,), (weakness,) = node["jobs"], node["weaknesses"]
        self.assertEqual((web["outcome"], web["queued"], web["awaits"]), ("moves", 1, ["night/reindex"]))
        self.assertEqual(weakness["code"], "behind-batch")
        self.assertIn("the tasks of night/reindex", " ".join(self.forecast(code=4).out.split()))

        token = self.shoal("access", "add", "shop", "--role", "deploy", "--project", "shop").out.strip()
        body = self.a.api("GET", "/v1/failover", headers={"Authorization": "Bearer " + token})[1]
        self.assertIn("behind-batch", str(body))
        self.assertNotIn("night", str(body))
        self.assertEqual(self.remarks(env={"SHOAL_API_TOKEN": token}), [("shop/web", "update-waits", [])])

        self.up(1, line=weakness["fix"])
        self.assertIn("it preempts night/reindex", " ".join(self.forecast(code=0).out.split()))

    def test_a_dry_run_says_that_an_update_stops_first_and_so_does_up(self):
        self.assertEqual(self.remarks(), [])
        self.fill_b("blog/web")
        self.assertEqual(self.remarks(), [("shop/web", "stops-first", [])])
        for flags in (("--dry-run",), ()):
            self.assertIn("shop/web: no node has room for a new replica", self.up(2, *flags).err)

    def test_a_dry_run_names_the_tasks_that_an_update_waits_for_or_preempts(self):
        self.fill_b("night/reindex", batch={"parallelism": 2})
        self.assertEqual(self.remarks(), [("shop/web", "update-waits", ["night/reindex"])])
        self.assertEqual(self.remarks(line="x-shoal: {priority: 1}"), [("shop/web", "preempts", ["night/reindex"])])

    def test_a_drain_says_which_tasks_it_waits_for(self):
        self.fill_b("night/reindex", batch={"parallelism": 2})
        ran = self.shoal("node", "drain", "a", "--timeout", "4s", code=5)
        self.assertIn("it waits for the room of batch tasks on b (night/reindex)", ran.out)
        replica, = self.a.api("GET", "/v1/nodes/a/drain")[1]["replicas"]
        self.assertEqual((replica["state"], replica["awaits"]), ("pending", ["night/reindex"]))

    def test_a_drain_succeeds_beside_a_backlog(self):
        self.fill_b("night/reindex", replicas=200, batch={"timeout_ms": 4000})
        self.shoal("node", "drain", "a")
        self.assertEqual(self.healthy_on(self.a, "shop/web"), ["b"])


if __name__ == "__main__":
    main()
