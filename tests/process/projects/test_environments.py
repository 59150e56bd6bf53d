"""`up --dry-run`, `--env-kv` and `--ttl` on real agents with the fake runtime."""
from harness import ProcessTest, main, until

FILE = b"""
services:
  web: {image: example/web, restart: always, environment: {V: "${V:-0}"}, volumes: ["data:/data"]}
volumes: {data: {}}
"""


class Environments(ProcessTest):
    def up(self, node, project, *flags, code=0):
        ran = node.cli("up", "-y", "-d", "-p", project, *flags, "-", stdin=FILE)
        self.assertEqual(ran.code, code, ran)
        return ran

    def volumes(self, node):
        return sorted(one["name"] for one in node.api("GET", "/v1/volumes")[1] if one["used"])

    def test_a_dry_run_shows_a_changed_variable_that_only_up_applies(self):
        a, = self.cluster("a")
        self.assertEqual(a.cli("kv", "put", "prod/shop/V", "1").code, 0)
        self.up(a, "shop", "--env-kv", "prod/shop/")
        self.assertEqual(a.cli("kv", "put", "prod/shop/V", "2").code, 0)
        plan = self.up(a, "shop", "--env-kv", "prod/shop/", "--dry-run", "--show-values", "-o", "json").json()
        self.assertEqual(plan["jobs"][0]["changes"], [
            {"field": "environment.V", "change": "changed", "replaces_containers": True, "before": "1", "after": "2"}])
        self.assertEqual(self.job(a, "shop%2Fweb")["environment"], {"V": "1"})

    def test_up_fails_if_the_project_expires_before_it_is_healthy(self):
        a, b = self.cluster("a", "b")
        b.kill()  # The expired job is not deleted while a node is absent.
        until(lambda: a.standings()["b"] == "agent-down", "b is absent", a)
        file = FILE.replace(b"restart: always", b"restart: always, healthcheck: {test: 'false', start_period: 1h}")
        ran = a.cli("up", "-y", "-p", "pr-1", "--ttl", "2s", "-", stdin=file)
        self.assertEqual((ran.code, "time to live of pr-1/web ended" in ran.err), (4, True), ran)

    def test_a_project_expires_with_its_volumes_and_leaves_the_others(self):
        nodes = a, b = self.cluster("a", "b")
        self.up(a, "shop")
        self.up(a, "shop", "--ttl", "1h", code=6)
        self.assertEqual(a.api("PUT", "/v1/jobs/shop%2Fweb", {"name": "shop/web", "image": "x", "ttl_ms": 1})[0], 409)
        self.assertEqual(a.api("POST", "/v1/jobs/shop%2Fweb/renew", {"ttl_ms": 1})[0], 409)
        self.up(a, "pr-1", "--ttl", "1h")
        until(lambda: self.volumes(a) == ["pr-1_data.0", "shop_data.0"], "both projects run", a, b)
        self.shows(b, ["ls"], "expires in 59m")

        before = self.job(a, "pr-1%2Fweb")
        self.assertIn("project pr-1 expires in 1h", self.up(a, "pr-1").err)
        after = self.job(a, "pr-1%2Fweb")
        self.assertGreater(after["expires"], before["expires"])
        self.assertEqual(after["slots"][0]["epoch"], before["slots"][0]["epoch"])

        self.up(a, "pr-1", "--ttl", "1s")
        for node in nodes:
            until(lambda: self.job(node, "pr-1%2Fweb") is None and self.volumes(node) == ["shop_data.0"],
                  f"{node.name} sees the project removed", a, b)
        self.assertEqual(len(self.healthy_on(a, "shop%2Fweb")), 1)


if __name__ == "__main__":
    main()
