"""Nodes of a released shoal and of this one in one cluster, as while it is upgraded node by node."""
import hashlib
import pathlib
import string

import releases
from harness import AGENT, BRIEF_WATCH, SHOAL, ProcessTest, main, until

MANY_FIELDS = pathlib.Path(__file__).parents[2] / "fixtures/released/many-fields.yaml"


class BesideTheLastRelease(ProcessTest):
    VERSION = "0.5.0"
    BUILD = "+2170.g92ac4fa"  # the rest of the version that nodes list
    cli_environment = BRIEF_WATCH

    def setUp(self):
        super().setUp()
        self.released = releases.unpack(self.VERSION, self.root)

    def mixed(self, *programs):
        """a, b, c ... by these programs; the first founds the cluster."""
        named = zip(string.ascii_lowercase, programs)
        return self.joined(*(self.node(name, program=program) for name, program in named))

    def holds(self, nodes, key, value):
        for node in nodes:
            until(lambda: node.api("GET", f"/v1/kv/{key}")[1].get("value") == value,
                  f"{node.name} has {key}: {node.api('GET', f'/v1/kv/{key}')}", node)

    def runs(self, nodes, name, count):
        for node in nodes:
            until(lambda: len(self.healthy_on(node, name)) == count,
                  f"{node.name} sees {count} of {name}: {self.job(node, name)}", *nodes)

    def upgrade(self, node):
        node.kill()
        node.program = AGENT
        node.start()

    def test_a_cluster_is_upgraded_node_by_node(self):
        nodes = a, b, c = self.mixed(self.released, self.released, self.released)
        self.apply(a, name="web", image="example/web", replicas=3, restart="always")
        self.runs(nodes, "web", 3)
        for number, node in enumerate(nodes):
            self.upgrade(node)
            for other in nodes:
                self.all_see(nodes, other, "alive")
            self.runs(nodes, "web", 3 + number)
            for value in range(10):  # More versions than any node keeps whole.
                writer = nodes[value % 3]
                self.assertEqual(writer.api("PUT", "/v1/kv/count", {"value": f"{number}.{value}"})[0], 200)
                self.holds(nodes, "count", f"{number}.{value}")
            asked = nodes[(number + 1) % 3]
            self.assertEqual(asked.api("POST", "/v1/jobs/web/scale", {"replicas": 4 + number})[0], 200)
            self.runs(nodes, "web", 4 + number)
        self.assertEqual(b.api("DELETE", "/v1/kv/count")[0], 200)
        for node in nodes:
            until(lambda: node.api("GET", "/v1/kv/count")[0] == 404, f"{node.name} has deleted it", node)

    def test_volumes_move_to_and_from_a_released_node(self):
        nodes = a, b = self.mixed(AGENT, self.released)
        self.apply(a, name="db", image="example/db", restart="always", standby={"copies": 1},
                   mounts=[{"type": "volume", "source": "data", "target": "/data"}])
        self.runs(nodes, "db", 1)
        for node in nodes:
            until(lambda: any(one["standbys"] for one in node.api("GET", "/v1/volumes")[1]), "a standby exists", a, b)
        holder, = self.healthy_on(a, "db")
        directory = pathlib.Path({"a": a, "b": b}[holder].data, "volumes")
        next(directory.glob("*/data/0")).joinpath("rows").write_text("first")
        for _ in nodes:
            ran = a.cli("node", "drain", holder)
            self.assertEqual(ran.code, 0, ran)
            self.assertEqual(a.cli("node", "uncordon", holder).code, 0)
            target = b if holder == "a" else a
            until(lambda: target.api("GET", f"/v1/nodes/{holder}/drain")[1]["applied"], "it is open", a, b)
            self.assertEqual(self.healthy_on(a, "db"), [holder := target.name])
            self.assertEqual(next(pathlib.Path(target.data).glob("volumes/*/data/0/rows")).read_text(), "first")
        refused = a.cli("node", "drain", "a", "--volumes")
        self.assertEqual(refused.code, 6, refused)
        self.assertIn("node b needs an upgrade", " ".join(refused.err.split()))

    def test_merged_logs_include_a_released_node(self):
        nodes = a, _ = self.mixed(AGENT, self.released)
        self.apply(a, name="web", image="fake/talk", replicas=2)
        self.runs(nodes, "web", 2)
        lines = a.api("GET", "/v1/logs/web?nodes=all")[1]["lines"]
        self.assertEqual({line["node"] for line in lines}, {"a", "b"})

    def test_a_released_node_that_joins_late_learns_everything(self):
        nodes = a, b = self.mixed(AGENT, AGENT)
        for value in range(10):
            self.assertEqual(nodes[value % 2].api("PUT", "/v1/kv/count", {"value": str(value)})[0], 200)
        self.apply(a, name="web", image="example/web", replicas=2, restart="always")
        self.runs(nodes, "web", 2)
        late = self.node("c", program=self.released).start()
        ran = late.cli("join", a.address, "--token-file", "-", stdin=self.token_of(a).encode())
        self.assertEqual(ran.code, 0, ran)
        self.holds((a, b, late), "count", "9")
        b.kill()
        self.runs((a, late), "web", 2)
        self.assertEqual(late.api("PUT", "/v1/kv/count", {"value": "last"})[0], 200)
        self.holds((a, late), "count", "last")

    def test_the_list_of_nodes_tells_the_versions_apart(self):
        a, _ = self.mixed(AGENT, self.released)
        expected = {"a": a.cli("version", "-q").out.strip(), "b": self.VERSION + self.BUILD}
        until(lambda: {node["name"]: node["version"] for node in a.api("GET", "/v1/nodes")[1]} == expected,
              f"the versions are {expected}", a)
        self.shows(a, ("node", "ls"), *expected.values())

    def succeeds(self, node, *words, **options):
        ran = node.cli(*words, **options)
        self.assertEqual(ran.code, 0, ran)
        return ran

    def test_a_member_list_admits_and_revokes_nodes_of_both_versions(self):
        for order, (own, other) in enumerate(((AGENT, self.released), (self.released, AGENT))):
            with self.subTest(founder=own):
                nodes = a, b, c = [self.node(f"{name}{order}", program=program).start()
                                   for name, program in zip("abc", (own, other, other))]
                self.succeeds(a, "init", "--secure")
                for node in (b, c):
                    self.succeeds(node, "join", a.address, "--token-file", "-", stdin=self.token_of(a).encode())
                for node in nodes:
                    self.all_see(nodes, node, "alive")
                self.succeeds(a, "node", "revoke", c.name, "-y")
                until(lambda: c.api("GET", "/v1/status")[1]["state"] == "revoked", "it is revoked", a, c)
                self.assertEqual(a.api("PUT", "/v1/kv/after", {"value": "revocation"})[0], 200)
                self.holds((a, b), "after", "revocation")

    def test_secrets_and_access_tokens_of_either_version_work_on_both(self):
        nodes = self.mixed(AGENT, self.released)
        for writer, reader in (nodes, reversed(nodes)):
            name = "from-" + writer.name
            self.succeeds(writer, "secret", "put", name, stdin=name.encode())
            self.apply(writer, name=name, image="fake/files", mode="global", secrets=[{"source": name}])
            digest = hashlib.sha256(name.encode()).hexdigest()
            until(lambda: reader.cli("logs", name).out.count(digest) == 2, "both nodes mount the secret", *nodes)
            token = self.succeeds(writer, "access", "add", name, "--role", "read").out.strip()
            bearer = {"Authorization": "Bearer " + token}
            until(lambda: reader.api("GET", f"/v1/jobs?node={writer.name}", headers=bearer)[0] == 200,
                  "the token is accepted and relayed", *nodes)
            self.assertEqual(reader.api("DELETE", f"/v1/jobs/{name}", headers=bearer)[0], 403)

    def test_a_project_of_the_release_is_unchanged_for_either_program_and_after_the_upgrade(self):
        nodes = a, b = self.mixed(AGENT, self.released)
        text = b"""{name: shop, volumes: {data: {}}, services: {
            web: {image: example/web, restart: always, environment: {ID: '{{.Task.Slot}}'}, expose: [7000-7001],
                  ports: ['9000-9002:9000-9002', '10000-20000:10000-20000/udp'], mem_reservation: 32m},
            db: {image: example/db, restart: always, volumes: ['data:/data', /anonymous]}}}"""

        def state(node):
            return {job["name"]: job["generation"] for job in node.api("GET", "/v1/jobs")[1]}

        self.succeeds(b, "up", "-y", "-", stdin=text, program=self.released)
        before = state(b)
        until(lambda: state(a) == before, "a has the jobs", a)
        for node in nodes:
            for program in (SHOAL, self.released):
                self.assertIn("up to date", self.succeeds(node, "up", "-d", "-", stdin=text, program=program).out)
        self.upgrade(b)
        self.assertIn("up to date", self.succeeds(b, "up", "-d", "-", stdin=text).out)
        for name in ("web", "db"):
            self.runs(nodes, "shop%2F" + name, 1)
        self.assertEqual(state(b), before)

    def test_the_release_gets_replicas_of_jobs_with_its_own_fields(self):
        nodes = self.mixed(AGENT, self.released)
        for node in nodes:
            self.apply(node, name="from-" + node.name, image="example/web", mode="global",
                       routes=[{"host": node.name + ".test", "port": 80, "tls": "off", "compress": True}])
            self.runs(nodes, "from-" + node.name, 2)
        self.assertNotIn("gets no replicas", nodes[0].cli("status").out)

    def up(self, node, program, project, *flags, site="first"):
        """Deploys a project with many fields. `site` is the content of a file that is reloaded when it changes."""
        return self.succeeds(node, "up", "-y", "-p", project, "--priority", "3", *flags, str(MANY_FIELDS),
                             program=program, env={"SITE": site, "KEY": "k"})

    def levels(self, node):
        return {one["name"]: one.get("level", 0) for one in node.api("GET", "/v1/nodes")[1]}

    def replicas(self, node):
        """Returns the values that change when a container is replaced or restarted."""
        return sorted((slot["job"], slot["index"], slot["node"], slot["epoch"], slot["restarts"], slot["state"])
                      for slot in node.api("GET", "/v1/slots?nodes=all")[1])

    def definitions(self, node):
        """Returns the jobs with their fields and generations, but without the reports of their replicas."""
        jobs = [self.job(node, job["name"]) for job in node.api("GET", "/v1/jobs")[1]]
        for job in jobs:
            del job["slots"]
            for file in job["files"]:
                if file["secret"]:
                    del file["digest"]  # Its key changes with each start of the agent.
        return jobs

    def test_its_data_opens_whole_and_its_templates_keep_their_hashes(self):
        a = self.node("a", program=self.released).start()
        self.succeeds(a, "init", "--secure")
        self.succeeds(a, "secret", "put", "shop.stored", stdin=b"stored")
        access = self.succeeds(a, "access", "add", "ci", "--role", "deploy", "--project", "shop").out.strip()
        join = self.token_of(a)
        self.up(a, self.released, "shop")
        before = self.definitions(a), self.replicas(a)
        self.assertEqual(a.terminate(), 0)

        a.program = AGENT
        a.start()
        until(lambda: self.replicas(a) == before[1], f"it has adopted {before[1]}", a)
        self.assertIn("up to date", self.up(a, SHOAL, "shop", "-d").out)
        self.assertEqual((self.definitions(a), self.replicas(a)), before)
        # A container is reloaded only if this program computes the hash that the release has stored for it.
        self.up(a, SHOAL, "shop", site="second")
        self.shows(a, ("logs", "shop/web"), hashlib.sha256(b"second").hexdigest(), "received signal 1")
        self.assertEqual(self.replicas(a), before[1])

        b = self.node("b").start()
        self.succeeds(b, "join", a.address, "--token-file", "-", stdin=join.encode())
        bearer = {"Authorization": "Bearer " + access}
        until(lambda: b.api("GET", "/v1/jobs/shop/web", headers=bearer)[0] == 200, "b has the job and the token", a, b)

    def test_all_its_fields_can_be_written_by_either_version_and_run_on_both(self):
        nodes = a, b = [self.node("a").start(), self.node("b", program=self.released).start()]
        self.succeeds(a, "init", "--secure")
        self.succeeds(b, "join", a.address, "--token-file", "-", stdin=self.token_of(a).encode())
        programs = {a: SHOAL, b: self.released}
        for writer, reader in (nodes, reversed(nodes)):
            project = "from-" + writer.name
            until(lambda: min(self.levels(writer).values()) == 6, f"{writer.name} knows the levels", *nodes)
            self.succeeds(writer, "secret", "put", project + ".stored", stdin=b"stored")
            self.assertNotIn("older shoal", self.up(writer, programs[writer], project).err)
            for name in ("web", "offline"):
                self.runs(nodes, f"{project}/{name}", 2)
                self.assertEqual(self.healthy_on(reader, f"{project}/{name}"), ["a", "b"])
            before = self.replicas(writer)
            until(lambda: self.replicas(reader) == before, f"{reader.name} sees {before}", *nodes)
            self.assertIn("up to date", self.up(reader, programs[reader], project, "-d").out)
            self.up(reader, programs[reader], project, site="second")
            self.assertEqual(self.replicas(reader), before)

    def test_status_names_it_as_older_and_no_feature_waits_for_its_upgrade(self):
        nodes = a, b, c = self.mixed(AGENT, self.released, self.released)

        def warnings(node):
            details = node.api("GET", "/v1/status")[1]["warning_details"]
            return [one["text"] for one in details if one["kind"] == "older-node"]

        for node in nodes:
            until(lambda: self.levels(node) == {"a": 7, "b": 6, "c": 6}, f"{node.name} knows all levels", *nodes)
        for words in (("run", "-d", "--name", "offline", "--network", "none", "--priority", "5", "example/web"),
                      ("access", "add", "ci", "--role", "deploy", "--project", "shop", "--max-priority", "5"),
                      ("rebalance", "--auto", "on"), ("events", "--cluster"), ("node", "cordon", "b")):
            ran = self.succeeds(a, *words)
            self.assertNotIn("older", ran.out + ran.err)
        self.assertEqual(warnings(a),
                         ["b, c run an older shoal: until they are upgraded, jobs cannot use newer features"])
        self.upgrade(c)
        until(lambda: self.levels(a)["c"] == 7, "a knows of the upgrade", *nodes)
        self.assertEqual(warnings(a), ["b runs an older shoal: until it is upgraded, jobs cannot use newer features"])
        self.assertEqual(warnings(b), [])
        self.upgrade(b)
        for node in nodes:
            until(lambda: self.levels(node) == {"a": 7, "b": 7, "c": 7}, f"{node.name} knows of the upgrade", *nodes)
            self.assertEqual(warnings(node), [])


if __name__ == "__main__":
    main()
