"""`shoal doctor --failover`: each weakness disappears when its fix is applied as it is printed."""
import re
from pathlib import Path

from harness import ProcessTest, main, until

COMPOSE = """name: shop
services:
  web: {image: example/web, restart: always, ports: ["8080:80"], depends_on: [db], deploy: {mode: global}}
  db: {image: example/db, restart: always, volumes: ["data:/data"], x-shoal: {%s}}
volumes: {data: {}}
"""
UNCOPIED = """name: p
services:
  cache: {image: example/web, restart: always, volumes: ["cache:/cache"], %s}
  probe: {image: example/web, restart: always, volumes: ["/sys/class:/class:ro"], x-shoal: {standby: true}}
volumes: {cache: {x-shoal: {standby: false}}}
"""


class Failover(ProcessTest):
    def shoal(self, *words, code=0, **options):
        ran = self.nodes[0].cli(*words, **options)
        self.assertEqual(ran.code, code, ran)
        return ran

    def forecast(self, node, outcomes, *codes):
        """Waits for these outcomes and weaknesses, and returns the fixes."""
        def look():
            found, = self.nodes[0].api("GET", f"/v1/failover?of={node}")[1]["nodes"]
            seen = {one["job"]: one["outcome"] for one in found["jobs"]}, [one["code"] for one in found["weaknesses"]]
            fixes[:] = [one["fix"] for one in found["weaknesses"]]
            return seen == (outcomes, list(codes))

        fixes = []
        until(look, f"the forecast is {outcomes} {codes}", *self.nodes)
        return fixes

    def up(self, *fixes):
        path = Path(self.nodes[0].dir, "compose.yaml")
        path.write_text(COMPOSE % ", ".join(re.fullmatch(r"x-shoal: \{(.*)\}", fix)[1] for fix in fixes))
        self.shoal("up", "-y", "-d", str(path))

    def test_a_database_on_two_nodes(self):
        a, b = self.cluster("a", "b")
        self.up()
        until(lambda: self.healthy_on(a, "shop/db"), "the database runs", a, b)
        holder, = self.healthy_on(a, "shop/db")
        fixes = self.forecast(holder, {"shop/db": "waits", "shop/web": "blocked"}, "no-standby", "no-witness")
        text = self.shoal("doctor", "--failover", code=4).out
        for fix in (*fixes, "shoal address add IP"):
            self.assertIn(f"  fix{' (in each service)' if fix in fixes else ''}: {fix}\n", text)
        self.assertEqual(self.shoal("doctor", "--failover", holder, "-q", code=4).out, holder + "\n")
        for project in ("shop", "blog"):
            token = self.shoal("access", "add", project, "--role", "deploy", "--project", project).out.strip()
            status, body = a.api("GET", "/v1/failover", headers={"Authorization": "Bearer " + token})
            self.assertEqual((status, "shop" in str(body)), (200, project == "shop"), body)

        self.up(*fixes)
        self.forecast(holder, {"shop/db": "takes-over", "shop/web": "continues"})
        database = self.shoal("doctor", "--failover", holder, "--json").json()["nodes"][0]["jobs"][0]
        self.assertEqual((database["after_ms"], {holder, database["to"]}), (33_000, {"a", "b"}))
        self.assertGreaterEqual(database["data_loss_ms"], 60_000)

    def test_a_service_that_is_already_down_is_named(self):
        a, _ = self.cluster("a", "b")
        self.shoal("run", "-d", "--name", "idle", "--replicas", "0", "example/web")
        self.shoal("run", "-d", "--name", "web", "--constraint", "node.labels.disk==ssd", "example/web")
        text = self.shoal("doctor", "--failover").out
        self.assertIn("no weakness found, but some services are already down\n\nadvice service-down of web: ", text)
        self.shoal("node", "label", "a", "disk=ssd")
        until(lambda: not a.api("GET", "/v1/failover")[1]["advice"], "the service is part of the forecast", a)

    def test_what_standbys_leave_out_needs_other_fixes(self):
        a, b = self.cluster("a", "b")
        path, config = Path(a.dir, "compose.yaml"), Path(a.dir, "agent.yaml")
        path.write_text(UNCOPIED % "")
        self.shoal("node", "cordon", "b")
        self.shoal("up", "-y", "-d", str(path))
        until(lambda: self.healthy_on(a, "p/cache") and self.healthy_on(a, "p/probe"), "both run", a, b)
        self.shoal("node", "uncordon", "b")
        line, setting = self.forecast("a", {"p/cache": "waits", "p/probe": "waits"}, "no-standby", "no-standby")
        config.write_text(setting.split("'")[1])
        for node in (a, b):
            node.terminate()
            node.start("--config", str(config))
        self.all_see([a], b, "alive")
        self.shoal("node", "cordon", "b")
        for command in setting.split("'")[3:6:2]:
            until(lambda: a.cli(*command.split()[1:], "-y").code == 0, f"{command} succeeds", a, b)
        path.write_text(UNCOPIED % line)
        self.shoal("up", "-y", str(path))
        self.shoal("node", "uncordon", "b")
        self.forecast("a", {"p/cache": "starts-empty", "p/probe": "moves"})

    def test_the_obstacles_of_the_other_node(self):
        directory = self.node("a", flags=["--allow-privileged"]).dir
        self.nodes[0].flags += ["--allow-bind", directory]
        a, b = self.joined(self.nodes[0], self.node("b"))
        self.shoal("node", "label", "a", "disk=ssd")
        self.shoal("node", "cordon", "b")
        self.shoal("secret", "put", "key", "--constraint", "node.name==a", stdin=b"value")
        self.shoal("run", "-d", "--name", "web", "--constraint", "node.labels.disk==ssd", "--secret", "key",
                   "--cap-add", "SYS_ADMIN", "-v", f"{directory}:/data", "example/web")
        for code in ("cordon", "constraint", "secret"):
            fix, = self.forecast("a", {"web": "waits"}, code)
            self.shoal(*fix.removesuffix(" FILE").split()[1:], stdin=b"value")
        config, lines = Path(b.dir, "agent.yaml"), []
        for code in ("permit", "mount"):
            fix, = self.forecast("a", {"web": "waits"}, code)
            lines.append(fix.split("'")[1])
            config.write_text("\n".join(lines))
            b.terminate()
            b.start("--config", str(config))
        self.forecast("a", {"web": "moves"})

        b.terminate()
        self.assertEqual(self.forecast("a", {"web": "waits"}, "no-other-node"), ["bring b back"])
        self.assertIn("already down: b", self.shoal("doctor", "--failover", code=4).out)
        self.shoal("doctor", "--failover", "b", code=6)
        self.shoal("doctor", "--failover", "nobody", code=1)
        self.shoal("doctor", "a", code=2)
        self.shoal("doctor", "--failover", "--data-dir", a.data, code=2)


if __name__ == "__main__":
    main()
