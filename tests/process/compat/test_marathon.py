"""The app files of Marathon and Swan become jobs, and clients of Marathon's API work unchanged."""
import base64
import json
import os

from clients import node_program
from faces import FacesTest
from harness import free_port, main, until

IMAGE = {"docker": {"image": "example/web"}}
WEB = {"id": "/shop/web", "container": {**IMAGE, "portMappings": [{"containerPort": 80}]}}


def container(**members):
    return {"container": {**IMAGE, **members}}


def part(found, wanted):
    """Returns what `found` has in the places of `wanted`."""
    if isinstance(wanted, dict) and isinstance(found, dict):
        return {key: part(found.get(key), value) for key, value in wanted.items()}
    if isinstance(wanted, list) and isinstance(found, list) and len(wanted) == len(found):
        return [part(*pair) for pair in zip(found, wanted)]
    return found


# The members of an app, and what its job then has.
OBEYED = [
    ({"instances": 0, "cpus": 0.25, "mem": 32.0, "env": {"A": "b"}, "labels": {"c": "d"}, "user": "nobody",
      "args": ["-v"], "cmd": None, "uris": [], "disk": 0, "taskKillGracePeriodSeconds": 3, "tasksRunning": 2,
      "upgradeStrategy": {"maximumOverCapacity": 0}},
     {"replicas": 0, "cpus": 0.25, "memory": 32 << 20, "environment": {"A": "b"}, "labels": {"c": "d"},
      "process": {"user": "nobody"}, "entrypoint": [], "command": ["-v"], "stop_grace_ms": 3000,
      "update": {"order": "stop-first"}}),
    ({"cmd": "a && b"}, {"entrypoint": ["/bin/sh", "-c"], "command": ["a && b"]}),
    (container(portMappings=[{"containerPort": 53, "hostPort": 5353, "protocol": "udp,tcp"}, {"containerPort": 80}]),
     {"ports": ["5353:53/udp", "5353:53", "80"], "publish": "host"}),
    (container(docker={"image": "example/web", "network": "BRIDGE",
                       "portMappings": [{"containerPort": 80, "hostPort": 0, "servicePort": 10000}]}),
     {"ports": ["10000:80"]}),
    ({"networks": [{"mode": "host"}], "portDefinitions": [{"port": 80}, {"port": 9000}], "requirePorts": True},
     {"ports": ["80:80", "9000:9000"], "process": {"network": "host"}}),
    (container(volumes=[{"containerPath": "data", "persistent": {}}, {"containerPath": "/var/db", "hostPath": "data"},
                        {"containerPath": "/etc/a", "hostPath": "/srv/a", "mode": "RO"}]),
     {"mounts": [{"type": "volume", "source": "shop_web_data", "target": "/var/db"},
                 {"type": "bind", "source": "/srv/a", "read_only": True}]}),
    ({"constraints": [["hostname", "MAX_PER", "2"], ["@zone", "GROUP_BY", "3"], ["disk", "CLUSTER", "ssd"],
                      ["hostname", "UNLIKE", "n1"]]},
     {"max_replicas_per_node": 2, "spread": ["node.zone"],
      "constraints": ["node.labels.disk == ssd", "node.name != n1"]}),
    ({"constraints": [["hostname", "LIKE", "n1.example.com"], ["os", "UNLIKE", r"12\.1"]]},
     {"constraints": ["node.name == n1.example.com", "node.labels.os != 12.1"]}),
    ({"healthChecks": [{"protocol": "COMMAND", "command": {"value": "true"}, "intervalSeconds": 5}]},
     {"health": {"test": ["CMD-SHELL", "true"], "interval_ms": 5000, "retries": 3, "start_period_ms": 300000}}),
    ({"healthCheck": {"protocol": "cmd", "command": "true"}}, {"health": {"test": ["CMD-SHELL", "true"]}}),
    ({"healthChecks": [{"protocol": "MESOS_HTTP", "path": "/up", "gracePeriodSeconds": 20, "intervalSeconds": 5}]},
     {"probes": [{"type": "startup", "test": ["HTTP", "80/up"], "interval_ms": 1000, "retries": 36},
                 {"type": "liveness", "test": ["HTTP", "80/up"], "interval_ms": 5000, "retries": 3}]}),
    ({"healthChecks": [{"protocol": "TCP", "port": 81, "maxConsecutiveFailures": 0}]},
     {"probes": [{"type": "readiness", "test": ["TCP", "81"]}]}),
]

# The members of an app, and the beginning of its refusal.
REFUSED = [
    ({"id": "/a/../b"}, "id: write the path"), ({"id": "/Shop"}, "id: expected"),
    ({"container": None}, "container.docker.image: missing"),
    ({"container": 3}, "container: expected an object"), ({"apps": [{}]}, "apps: groups"),
    ({"fetch": [{"uri": "file:///a"}]}, "fetch: shoal downloads no"), ({"gpus": 1}, "gpus: use"),
    ({"instances": -1}, "instances: expected a number"), ({"instances": 1.5}, "instances: expected a whole"),
    ({"mem": "1G"}, "mem: expected"), ({"cpus": 1e300}, "cpus: expected"), ({"env": {"A": 1}}, "env.A: expected"),
    ({"env": {"A": {"secret": "s"}}}, "env.A: a secret"), ({"args": ["\0"]}, "args: expected"),
    ({"cmd": "a", "args": ["b"]}, "args: use cmd or args"), ({"user": "a b"}, "process.user"),
    ({"constraints": [["rack", "LIKE", "r[12]"]]}, "constraints[0]: LIKE with a regular"),
    ({"constraints": [["rack", "LIKE", "rack-."]]}, "constraints[0]: LIKE with a regular"),
    ({"mem": 0.001}, "mem: expected 0, or"), ({"cpus": 0.0001}, "cpus: expected 0, or"),
    ({"constraints": [["rack", "UNIQUE"]]}, "constraints[0]: UNIQUE works only"),
    ({"constraints": [7]}, "constraints[0]: expected"), ({"networks": [{"name": "dcos"}]}, "networks[0].mode: only"),
    (container(docker={"image": "a", "parameters": [{"key": "a"}]}), "container.docker.parameters: options"),
    (container(portMappings=[{"hostPort": 0}]), "container.portMappings[0].containerPort: name the port"),
    (container(volumes=[{"containerPath": "/a", "hostPath": "a"}]), "container.volumes[0].hostPath: expected"),
    (container(volumes=[{"containerPath": "a", "persistent": {}}]), "container.volumes[0].containerPath: shoal has no"),
    ({"healthChecks": [{"portIndex": 1}]}, "healthChecks[0].portIndex: the app has no such port"),
    ({"healthChecks": [{"intervalSeconds": 0}]}, "healthChecks[0].intervalSeconds: expected"),
    ({"healthChecks": [{}, {}]}, "healthChecks: a job has one"),
]


class Marathon(FacesTest):
    def node(self, name, **options):
        node = super().node(name, **options)
        node.marathon, node.reader, node.guarded = (free_port() for _ in range(3))
        for listener in (f"{node.marathon},write", node.reader, f"{node.guarded},token"):
            node.flags += ["--face", f"marathon=127.0.0.1:{listener}"]
        return node

    def token(self, node, role, *flags):
        ran = node.cli("access", "add", role, "--role", role, *flags)
        self.assertEqual(ran.code, 0, ran)
        return ran.out.strip()

    def call(self, port, token, request, body=None, status=200):
        headers = {"Authorization": "Basic " + base64.b64encode(f"any:{token}".encode()).decode()} if token else {}
        text = body if body is None or isinstance(body, str) else json.dumps(body)
        got, answer, self.headers = self.ask(port, *request.split(), text, headers)
        self.assertEqual(got, status, (request, body, answer))
        return json.loads(answer)

    def apply_file(self, node, app):
        path = os.path.join(self.root, "app.json")
        with open(path, "w", encoding="utf-8") as file:
            json.dump(app, file, indent=1)
        return node.cli("job", "apply", path)

    def test_files_become_jobs(self):
        a, = self.cluster("a")
        for members, wanted in OBEYED:
            with self.subTest(members):
                ran = self.apply_file(a, {**WEB, **members})
                self.assertEqual((ran.code, "ignored" in ran.err), (0, False), ran)
                self.assertEqual(part(self.job(a, "shop%2Fweb"), wanted), wanted)

        ran = self.apply_file(a, {**WEB, "id": "my.app", "disk": 5, "instance": 2, "cmd": "serve $PORT0",
                                  "constraints": [["hostname", "UNLIKE", "192.0.2.1"]]})
        self.assertEqual(ran.code, 0, ran)
        for remark in ("id: the job is named 'my-app'", ": disk: ignored", "did you mean 'instances'?", "set PORT",
                       "not its address"):
            self.assertIn(remark, ran.err)
        ran = self.apply_file(a, {"id": "refused", "uris": ["file:///a"], "secrets": {"a": {}}, **container()})
        self.assertRegex(ran.err, r"app.json:3:2: uris: .*\n.*app.json:6:2: secrets: ")
        self.assertEqual((ran.code, self.job(a, "refused")), (1, None))

        ran = self.apply_file(a, {
            "name": "demo", "runAs": "Ann", "kill": {"duration": 4}, "update": {"delay": 2, "onFailure": "stop"},
            "constraints": [{"attribute": "disk", "operator": "!=", "value": "slow"}], "proxy": {"enabled": True},
            "healthCheck": {"protocol": "http", "portName": "admin", "consecutiveFailures": 5},
            **container(docker={"image": "example/web", "network": "bridge", "portMappings": [
                {"name": "web", "containerPort": 80}, {"name": "admin", "containerPort": 81}]})})
        self.assertIn("proxy: ignored", ran.err)
        self.assertIn("portMappings[0].name: ignored", ran.err)
        wanted = {"stop_grace_ms": 4000, "update": {"delay_ms": 2000, "failure_action": "pause"}, "healthy": 1,
                  "constraints": ["node.labels.disk != slow"], "probes": [{}, {"test": ["HTTP", "81/"], "retries": 5}]}
        until(lambda: part(self.job(a, "ann%2Fdemo"), wanted) == wanted, "Swan's app runs", a)

        saved = self.call(a.marathon, self.token(a, "admin"), "GET /v2/apps/my.app")
        self.assertEqual(a.api("DELETE", "/v1/jobs/my-app")[0], 200)
        self.assertRegex(self.apply_file(a, saved).err, r"app.json:\d+:3: app.cmd: shoal does not set")
        self.assertEqual(self.job(a, "my-app")["command"], ["serve $PORT0"])
        self.assertEqual(len(self.call(a.marathon, "", "GET /v2/apps?id=my.app")["apps"]), 1)
        for text, reason in (('{"id":"/a",}', "1:12: invalid JSON: remove the comma before"),
                             ('{\n"id" "/a"}', "2:9: invalid JSON: unexpected string literal; expected ':'"),
                             ('{"id": "hidden', "missing closing quote"), ('{"mem": 1e999}', "a number is too large"),
                             ("", "unexpected end of input"), ("[]", "input: not a JSON object"),
                             ('{"apps": [{}]}', "apply each app by itself")):
            ran = a.cli("job", "apply", "-", stdin=text.encode())
            self.assertIn(reason, " ".join(ran.err.split()))
            self.assertEqual((ran.code, "hidden" in ran.err), (1, False), ran)

    def test_each_app_of_a_group_or_a_list_becomes_a_job(self):
        a, = self.cluster("a")
        app = {"id": "web", **container()}
        for other, reason in (({**app, "id": "b", "gpus": 1}, "gpus: use"), (app, "id: an earlier app")):
            ran = self.apply_file(a, {"id": "/shop", "apps": [app, other]})
            self.assertRegex(ran.err, r"app.json:\d+:4: apps\[1\]\." + reason)
            self.assertEqual((ran.code, self.job(a, "shop%2Fweb")), (1, None))
        for file in ({"id": "/shop", "apps": [app], "groups": [{"id": "eu", "apps": [app, {**app, "id": "/b"}]}]},
                     [app]):
            self.assertEqual(self.apply_file(a, file).code, 0)
        self.assertCountEqual(a.cli("ls", "-q").out.split(), ["shop/web", "shop/eu/web", "b", "web"])

    def test_required_ports_are_published_unless_the_job_exists_without_them(self):
        a, = self.cluster("a")
        self.apply_file(a, {"id": "old", **container()})
        for name, ports in (("new", ["8000:8000"]), ("new", ["8000:8000"]), ("old", [])):
            ran = self.apply_file(a, {"id": name, "ports": [8000], "requirePorts": True, **container()})
            self.assertEqual((ran.code, "ignored" in ran.err, self.job(a, name)["ports"]), (0, not ports, ports), ran)
        self.assertEqual(self.job(a, "new")["publish"], "host")

    def test_a_deployment_lasts_while_an_app_cannot_start(self):
        a, = self.cluster("a")
        for name, image in (("broken", "fake/missing"), ("done", "fake/exit:0"), ("failed", "fake/exit:3")):
            self.apply(a, name=name, image=image, restart="never")
        until(lambda: all("exit_code" in self.job(a, name)["slots"][0] for name in ("done", "failed")), "they end", a)
        self.assertEqual([one["affectedApps"] for one in self.call(a.marathon, "", "GET /v2/deployments")],
                         [["/broken"]])

    def test_clients_find_an_app_and_go_on_without_a_node(self):
        a, b = self.with_faces("a", "b")
        token = self.token(a, "deploy", "--project", "shop")

        def client(step):
            self.assertEqual(node_program("marathon.js", token, step, str(a.marathon), str(b.marathon)), (0, ""))
        client("create")
        until(lambda: len(self.send(b.consul, "GET", "/v1/health/service/shop-web?passing")) == 2, "b knows it", b)
        ports = sorted(task["ports"][0] for task in self.call(b.reader, "", "GET /v2/tasks")["tasks"])
        services = self.send(b.consul, "GET", "/v1/catalog/service/shop-web")
        self.assertEqual(sorted(one["ServicePort"] for one in services), ports)
        instances = self.send(b.eureka, "GET", "/eureka/apps/SHOP-WEB")["application"]["instance"]
        self.assertEqual(sorted(one["port"]["$"] for one in instances), ports)
        # The name server learns of a replica a moment after the APIs do.
        until(lambda: sorted(int(line.split()[2]) for line in self.dig(b, "SRV", "web.shop.shoal.internal")) == ports,
              "DNS has the ports", b)

        def targets():
            return {("apps", f"{task['id']} 127.0.0.1:{task['ports'][0]}")
                    for task in self.call(b.reader, "", "GET /v2/tasks")["tasks"]}
        relabel = [{"source_labels": ["__meta_marathon_task", "__address__"], "separator": " ", "target_label": "node"}]
        servers = [f"http://127.0.0.1:{node.reader}" for node in (a, b)]
        seen = self.scraper("prometheus", [{"job_name": "apps", "relabel_configs": relabel, "marathon_sd_configs": [
            {"servers": servers, "refresh_interval": "200ms"}]}])
        until(lambda: seen.targets().keys() == targets(), "Prometheus finds the tasks", b)

        a.kill()
        until(lambda: self.healthy_on(b, "shop%2Fweb") == ["b", "b"], "b runs both", b)
        until(lambda: seen.targets().keys() == targets(), "Prometheus follows", b)
        client("change")

    def test_a_write_has_the_rights_of_its_token(self):
        a, = self.cluster("a")
        admin, read, service = (self.token(a, role) for role in ("admin", "read", "service"))
        deploy = self.token(a, "deploy", "--project", "shop")
        checked = {"healthChecks": [{"path": "/?hidden"}], "env": {"A": "hidden"}}
        self.call(a.marathon, deploy, "POST /v2/apps", {**WEB, **checked, "cmd": "hidden"}, 201)
        self.call(a.marathon, admin, "PUT /v2/apps/blog/web", {**WEB, **checked, "id": None, "args": ["hidden"]}, 201)
        for request in ("POST /v2/apps", "PUT /v2/apps/shop/web", "POST /v2/apps/shop/web/restart",
                        "DELETE /v2/apps/shop/web"):
            for port, token, status in ((a.marathon, "", 401), (a.marathon, "wrong", 401), (a.marathon, read, 403),
                                        (a.marathon, service, 403), (a.reader, "", 403), (a.reader, admin, 403)):
                self.call(port, token, request, WEB, status)
        self.call(a.marathon, deploy, "POST /v2/apps", {**WEB, "id": "/blog/new"}, 403)
        self.call(a.marathon, deploy, "PUT /v2/apps/blog/web", {"instances": "many"}, 403)
        self.call(a.marathon, deploy, "DELETE /v2/apps/blog/web", status=404)
        for members in (container(volumes=[{"containerPath": "/a", "hostPath": "/srv/a"}]),
                        container(docker={"image": "a", "privileged": True}), {"networks": [{"mode": "host"}]}):
            refusal = self.call(a.marathon, deploy, "PUT /v2/apps/shop/web", members, 403)
            self.assertIn("access to the host", refusal["message"])

        # What is read without a token and written back keeps the members that were hidden.
        public = self.call(a.marathon, "", "GET /v2/apps/shop/web")["app"]
        self.call(a.marathon, deploy, "PUT /v2/apps/shop/web", {**public, "instances": 1})
        self.assertIn("does not exist", self.call(a.marathon, admin, "PUT /v2/apps/typo", {"cpus": 1}, 422)["message"])

        both = ["/blog/web", "/shop/web"]
        for token, ids, hidden in (("", both, 0), (read, both, 0), (deploy, ["/shop/web"], 3), (admin, both, 6)):
            apps = self.call(a.marathon, token, "GET /v2/apps")["apps"]
            self.assertEqual(([app["id"] for app in apps], json.dumps(apps).count("hidden")), (ids, hidden))
        for token, status in (("", 401), (service, 403), (read, 200)):
            self.call(a.guarded, token, "GET /v2/apps", status=status)
        self.shows(a, ["audit"], "deploy PUT /v1/jobs/shop/web ok", "anonymous POST /v2/apps denied")
        self.shows(a, ["history", "shop/web"], "token deploy")

    def test_an_update_keeps_what_marathon_cannot_express(self):
        a, = self.cluster("a")
        admin = self.token(a, "admin")
        self.apply(a, name="shop/web", image="example/web", entrypoint=["run"], ports=["80", "127.0.0.1:9090:90"],
                   expose=["70"], aliases=["www"], labels={"shoal.name": "front", "old": "1"}, init=True,
                   constraints=["node.name", "node.name != z"], health={"test": ["CMD", "true"]},
                   files=[{"target": "/large", "content": "x" * 100000}],
                   probes=[{"type": "readiness", "test": ["TCP", "80"]}], separate_volumes=True,
                   mounts=[{"type": "volume", "source": "data", "target": "/data"}, {"type": "tmpfs", "target": "/t"}])

        def settings():
            state = ("generation", "slots", "healthy", "release", "before", "state")
            return {key: value for key, value in self.job(a, "shop%2Fweb").items() if key not in state}

        def update(members, **changes):
            before = settings()
            self.call(a.marathon, admin, "PUT /v2/apps//shop/web?force=False", members)
            self.assertEqual(settings(), {**before, **changes})
        until(lambda: self.healthy_on(a, "shop%2Fweb"), "it runs", a)
        shown = self.call(a.marathon, admin, "GET /v2/apps/shop/web")["app"]
        update({**shown, "instances": 2, "tasks": []}, replicas=2)
        self.assertEqual(self.call(a.marathon, "", "GET /v2/apps/shop/web/tasks")["tasks"][0]["id"],
                         shown["tasks"][0]["id"], "no replica is replaced")
        update({"env": {"A": "b"}, "labels": {}}, environment={"A": "b"}, labels={"shoal.name": "front"})
        update({"container": {**shown["container"], "docker": {"image": "example/web:2"}}}, image="example/web:2")
        update(container(portMappings=[{"containerPort": 81}]), image="example/web", ports=["81", "127.0.0.1:9090:90"])
        update({"constraints": [], "healthChecks": []}, constraints=["node.name"], health={})
        socket = {"containerPath": "/docker.sock", "hostPath": "/var/run/docker.sock"}
        for volumes, first in (([socket], ["docker-socket"]), ([], [])):
            self.call(a.marathon, admin, "PUT /v2/apps/shop/web", container(volumes=volumes))
            self.assertEqual([mount["type"] for mount in settings()["mounts"]], [*first, "volume", "tmpfs"])
        update({"cmd": "serve"}, entrypoint=["/bin/sh", "-c"], command=["serve"])
        update({"args": ["-v"]}, entrypoint=[], command=["-v"])

    def test_a_change_of_one_member_leaves_the_others(self):
        a, = self.cluster("a")
        admin = self.token(a, "admin")
        check = {"path": "/up", "gracePeriodSeconds": 5, "delaySeconds": 2, "intervalSeconds": 3}
        self.call(a.marathon, admin, "POST /v2/apps", {**WEB, "id": "http", "healthChecks": [check]}, 201)
        self.apply(a, name="exec", image="example/web", ports=["127.0.0.1:7001:70", "8080:80"],
                   health={"test": ["CMD", "test", "-e", "/"], "start_period_ms": 7000}, memory_reservation="64MiB",
                   mounts=[{"type": "tmpfs", "target": "/t"}, {"type": "volume", "source": "data", "target": "/data"}])
        for name, member in (("http", "probes"), ("exec", "health")):
            for token, timeout in (("", 2), (admin, 1)):
                before = self.job(a, name)
                app = self.call(a.marathon, token, "GET /v2/apps/" + name)["app"]
                app["healthChecks"][0]["timeoutSeconds"] = timeout
                app["container"]["docker"]["image"] = f"example/web:{timeout}"
                self.call(a.marathon, admin, "PUT /v2/apps/" + name, app)
                wanted = {key: before[key] for key in ("ports", "mounts", member)}
                for one in wanted.get("probes") or [wanted["health"]]:
                    one["timeout_ms"] = timeout * 1000
                self.assertEqual(part(self.job(a, name), wanted), wanted)
        self.call(a.marathon, admin, "PUT /v2/apps/exec", {"mem": 8})
        self.assertEqual(self.job(a, "exec")["memory"], 8 << 20)
        self.assertEqual(self.apply_file(a, self.call(a.marathon, admin, "GET /v2/apps/exec")).code, 0)
        self.assertEqual([mount["source"] for mount in self.job(a, "exec")["mounts"]], ["data"])

    def test_bad_requests_are_refused_with_a_reason(self):
        a, = self.cluster("a")
        admin = self.token(a, "admin")
        for members, reason in REFUSED:
            with self.subTest(members):
                message = self.call(a.marathon, admin, "POST /v2/apps", {**WEB, **members}, 422)["message"]
                self.assertEqual(message[:len(reason)], reason, message)
        self.assertEqual(self.call(a.marathon, "", "GET /v2/apps"), {"apps": []})
        self.call(a.marathon, admin, "POST /v2/apps?other=1", {**WEB, "disk": 1, "a\r\nb": 1}, 201)
        self.assertRegex(self.headers["X-Shoal-Ignored"], r"^other, disk, a.*b$")
        for query, ignored in (("?embed=apps.tasks&embed=apps.counts&id=a", None), ("?force=true", "force"),
                               ("?embed=apps.tasks&embed=apps.failures", "embed=apps.failures"),
                               ("/shop/web?embed=app.taskStats&label=a", "label, embed=app.taskStats")):
            self.call(a.marathon, "", "GET /v2/apps" + query)
            self.assertEqual(self.headers["X-Shoal-Ignored"], ignored)
        self.call(a.marathon, admin, "DELETE /v2/apps/shop/web?dryRun=true", status=400)
        self.apply(a, name="once", image="example/task", manual="only")
        for request, body, status in (
                ("POST /v2/apps", "[", 400), ("POST /v2/apps", '{"a":' * 99 + "1" + "}" * 99, 400),
                ("PUT /v2/apps/shop/web", {"id": "/other"}, 422), ("PUT /v2/apps/shop/web", {"version": "1"}, 422),
                ("PUT /v2/apps/shop/web?partialUpdate=false", WEB, 400), ("PUT /v2/apps/new", {"instances": 1}, 422),
                ("PUT /v2/apps/once", {"instances": 2}, 409), ("GET /v2/apps/once", None, 404),
                ("GET /v2/apps?label=a", None, 400), ("POST /v2/apps/none/restart", None, 404),
                ("GET /v2/groups", None, 501), ("GET /v2/apps/shop/web/versions", None, 501),
                ("DELETE /v2/apps/shop/web/tasks", None, 501), ("DELETE /v2/apps", None, 501), ("GET /", None, 404)):
            self.assertIn("message", self.call(a.marathon, admin, request, body, status))
        self.assertIn("shoal rollback", self.call(a.marathon, admin, "DELETE /v2/deployments/a", status=501)["message"])
        for query, found in (("id=SHOP", 1), ("id=blog", 0), ("", 1)):
            self.assertEqual(len(self.call(a.marathon, "", "GET /v2/apps/?" + query)["apps"]), found)


if __name__ == "__main__":
    main()
