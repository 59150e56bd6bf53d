"""Nodes of a released shoal and of this one in one cluster, as while it is upgraded node by node."""
import hashlib
import pathlib
import string
import subprocess

import releases
from harness import AGENT, BRIEF_WATCH, SHOAL, ProcessTest, main, until

MANY_FIELDS = pathlib.Path(__file__).parents[2] / "fixtures/released/many-fields.yaml"


class Mixed:
    """What holds beside every release."""
    VERSION = None
    BUILD = ""  # the rest of the version that nodes list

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


class BesideTheFirstRelease(Mixed, ProcessTest):
    VERSION = "0.1.0"

    def test_ports_are_those_of_the_host_beside_a_released_node(self):
        a, b = self.mixed(AGENT, self.released)
        web = {"name": "web", "image": "example/web", "replicas": 2, "ports": ["8080:80"]}
        status, answer = a.api("PUT", "/v1/jobs/web", {**web, "publish": "all"})
        self.assertEqual(status, 409, answer)
        self.apply(a, **web, publish="host")
        self.runs((a, b), "web", 2)

    def test_networks_can_be_ignored_beside_a_released_node_as_they_could_before(self):
        a, _ = self.mixed(AGENT, self.released)
        text = b"""{name: shop, networks: {back: {internal: true}},
                    services: {web: {image: example/web}, db: {image: example/db, networks: [back]}}}"""
        self.assertIn("runs shoal 0.1.0", a.cli("up", "-y", "-d", "-", stdin=text).err)
        ran = a.cli("up", "-y", "-", "--allow-ignored", "services.*.networks",
                    "--allow-ignored", "networks.back.internal", stdin=text)
        self.assertEqual(ran.code, 0, ran)

    def test_what_a_released_node_does_not_know_is_refused_until_it_is_upgraded(self):
        a, b = self.mixed(AGENT, self.released)
        newer = {"name": "web", "image": "example/web", "process": {"seccomp": "unconfined"}}
        status, answer = a.api("PUT", "/v1/jobs/web", newer)
        self.assertEqual(status, 409, answer)
        self.assertIn("process.seccomp: node b runs shoal 0.1.0", answer["error"]["message"])
        self.shows(a, ("status",), "b runs an older shoal")
        self.apply(a, name="web", image="example/web")  # All else is as ever.
        self.upgrade(b)
        until(lambda: a.api("PUT", "/v1/jobs/web", newer)[0] == 200, "the upgraded node knows it", a, b)
        for node in (a, b):
            until(lambda: self.job(node, "web")["process"] == newer["process"], f"{node.name} has it", node)


class BesideTheSecondRelease(Mixed, ProcessTest):
    VERSION = "0.2.0"

    def test_what_it_introduced_is_accepted_and_runs_on_both(self):
        nodes = a, b = self.mixed(AGENT, self.released)
        self.apply(a, name="web", image="example/web", mode="global", networks=["back"], isolated=True)
        self.runs(nodes, "web", 2)
        self.assertEqual(b.api("PUT", "/v1/services/db-1", {"name": "db", "address": "192.0.2.1", "port": 1})[0], 200)
        self.shows(a, ("service", "ls"), "db")
        self.upgrade(b)
        self.shows(b, ("service", "ls"), "db")
        self.runs(nodes, "web", 2)

    def test_port_ranges_are_single_ports_beside_it_and_the_same_job_after_its_upgrade(self):
        nodes = a, b = self.mixed(AGENT, self.released)
        large = {"name": "pbx", "image": "example/web", "ports": ["10000-20000:10000-20000/udp"]}
        until(lambda: b.name in [node["name"] for node in a.api("GET", "/v1/nodes")[1] if node["level"] == 3],
              "a knows the level of b", a)
        status, answer = a.api("PUT", "/v1/jobs/pbx", large)
        self.assertEqual(status, 409, answer)
        self.assertIn("port range: node b runs shoal 0.2.0", answer["error"]["message"])
        self.assertEqual(a.cli("run", "-d", "--name", "small", "-p", "90-91:80-81", "example/web").code, 0)
        self.assertEqual(self.job(a, "small")["ports"], ["90:80", "91:81"])
        text = """{name: shop, services: {web: {image: example/web, restart: %s, expose: [7000-7001],
                   ports: ['9001:8001', '9000-9002:8000-8002', '127.0.0.1:70-71:70-71/udp']}}}"""
        subprocess.run([self.released, "up", "-y", "-"], input=(text % "always").encode(), check=True,
                       env={"SHOAL_ADDR": "unix://" + b.socket}, capture_output=True)
        self.runs(nodes, "shop%2Fweb", 1)
        before = self.job(a, "shop%2Fweb")
        self.upgrade(b)
        until(lambda: a.api("PUT", "/v1/jobs/pbx", large)[0] == 200, "the upgraded node knows ranges", a, b)
        self.assertEqual(self.job(a, "pbx")["ports"], large["ports"])
        # Without -d, `up` would wait for a replica that the upgraded agent has just adopted.
        self.assertIn("project shop is up to date with ", a.cli("up", "-d", "-", stdin=(text % "always").encode()).out)
        self.assertIn("    changes  restart\n", a.cli("up", "-y", "-", stdin=(text % "on-failure").encode()).err)
        after = self.job(a, "shop%2Fweb")
        self.assertEqual((after["ports"], after["expose"]), (before["ports"], before["expose"]))
        self.assertEqual(after["slots"][0]["epoch"], before["slots"][0]["epoch"])

    def test_a_project_comes_up_as_under_the_release_until_that_node_is_upgraded(self):
        nodes = a, b = self.mixed(AGENT, self.released)
        until(lambda: [node["level"] for node in a.api("GET", "/v1/nodes")[1] if node["counts_for_level"]][1:] == [3],
              "a knows the level of b", a)
        text = b"""{name: shop, services: {
            web: {image: example/web, environment: {ID: '{{.Task.Slot}}'}, ports: ['9000-9002:9000-9002'],
                  deploy: {endpoint_mode: dnsrr, resources: {reservations: {memory: 32M}}}},
            plain: {image: example/web}}}"""

        def up(asked, file=text, **how):
            return asked.cli("up", "-y", "-d", "-", stdin=file, **how)

        def generations(node):
            return [(self.job(node, "shop%2F" + name) or {}).get("generation") for name in ("web", "plain")]

        ran = up(a)
        self.assertEqual(ran.code, 0, ran)
        for loss in ("the memory reservation is the limit too", "the templates", "its name resolves"):
            self.assertIn("node b runs an older shoal, so " + loss, ran.err)
        before = generations(a)
        until(lambda: generations(b) == before, "b has the jobs", b)
        # Neither this program nor the released one finds anything to change at the released agent.
        self.assertIn("node b runs an older shoal", up(b).err)
        self.assertEqual(up(b, program=self.released).code, 0)
        self.assertEqual(generations(b), before)
        for node in nodes:
            ran = up(node, file=text.replace(b"plain: {", b"plain: {hostname: '{{.Node.Hostname}}', "))
            self.assertEqual(ran.code, 6, ran)
            self.assertIn("upgrade b first", ran.err)
            ran = node.cli("up", "-y", "-d", "-p", "pr-1", "--ttl", "1h", "-", stdin=text)
            self.assertEqual(ran.code, 6, ran)
            self.assertIn("--ttl: node b runs an older shoal", ran.err)
        status, answer = a.api("PUT", "/v1/jobs/web", {"name": "web", "image": "web", "on_change": {"signal": "HUP"},
                                                       "files": [{"target": "/site", "content": "x"}]})
        self.assertEqual(status, 409, answer)
        self.assertIn("on_change.signal: node b", answer["error"]["message"])
        status, answer = a.api("PUT", "/v1/jobs/web", {"name": "web", "image": "web", "memory_reservation": "32MiB"})
        self.assertEqual(status, 409, answer)
        self.assertIn("memory_reservation: node b", answer["error"]["message"])
        pod = {"name": "web", "image": "web", "containers": [{"name": "proxy", "image": "proxy"}]}
        status, answer = a.api("PUT", "/v1/jobs/web", pod)
        self.assertEqual(status, 409, answer)
        self.assertRegex(answer["error"]["message"], "containers.*: node b")
        ran = up(a, file=text.replace(b"plain: {", b"plain: {network_mode: 'service:web', "))
        self.assertEqual(ran.code, 6, ran)
        self.assertIn("more than one container in a replica: node b runs an older shoal", ran.err)
        self.upgrade(b)
        until(lambda: "older" not in up(a).err, "the upgraded node knows it all", a, b)
        web = self.job(a, "shop%2Fweb")
        self.assertEqual((web["memory"], web["memory_reservation"], web["templates"], web["endpoint_mode"]),
                         (0, 32 << 20, True, "dnsrr"))
        self.assertEqual(generations(a)[1], before[1])

    def test_a_released_agent_keeps_its_service_when_that_of_an_absent_node_is_meant(self):
        a, b = self.mixed(self.released, AGENT)
        for node in (a, b):
            self.assertEqual(node.api("PUT", "/v1/services/api", {"name": "api"})[0], 200)
        b.kill()
        self.all_see([a], b, "agent-down")
        ran = a.cli("service", "deregister", "api", "--node", "b")
        self.assertNotEqual(ran.code, 0, ran)
        self.assertEqual(a.api("DELETE", "/v1/services/api")[0], 200)


class BesideTheThirdRelease(Mixed, ProcessTest):
    VERSION = "0.3.0"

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


class BesideTheFourthRelease(BesideTheThirdRelease):
    VERSION = "0.4.0"
    BUILD = "+1831.g8398092"

    def test_the_release_gets_replicas_of_jobs_with_its_own_fields(self):
        nodes = self.mixed(AGENT, self.released)
        for node in nodes:
            self.apply(node, name="from-" + node.name, image="example/web", mode="global",
                       routes=[{"host": node.name + ".test", "port": 80, "tls": "off", "compress": True}])
            self.runs(nodes, "from-" + node.name, 2)
        self.assertNotIn("gets no replicas", nodes[0].cli("status").out)


class BesideTheFifthRelease(BesideTheFourthRelease):
    VERSION = "0.5.0"
    BUILD = "+2170.g92ac4fa"
    cli_environment = BRIEF_WATCH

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

    def test_all_versions_share_a_cluster(self):
        nodes = self.mixed(*(releases.unpack(version, self.root) for version in releases.COMMITS), AGENT)
        for node in nodes:
            self.apply(node, name="from-" + node.name, image="example/web", mode="global")
        for node in nodes:
            self.runs(nodes, "from-" + node.name, len(nodes))


if __name__ == "__main__":
    main()
