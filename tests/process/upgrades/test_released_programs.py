"""Programs work that were written against release 0.2.0 or 0.3.0, where the two differ."""
import json
import os

from faces import FacesTest
from harness import DEADLINE, free_port, main, until

SOCKET = "/var/run/docker.sock"
SINGLE_PORTS = ["8100:8100", "8101:8101", "8102:8102", "8200:80"]


def compose(**services):
    return json.dumps({"name": "shop", "services": services}).encode()


class ReleasedPrograms(FacesTest):
    def shoal(self, node, *words, **options):
        ran = node.cli(*words, **options)
        self.assertEqual(ran.code, 0, ran)
        return ran

    def running(self, node, name):
        until(lambda: self.healthy_on(node, name), f"{name} runs", node)
        return self.job(node, name)

    def test_the_ranges_of_a_compose_file_are_listed_port_by_port(self):
        a, = self.cluster("a")
        file = compose(web={"image": "example/web", "ports": ["8100-8102:8100-8102", "8200:80"],
                            "expose": ["9000-9001"]},
                       most={"image": "example/web", "expose": ["1-256"]},
                       large={"image": "example/web", "expose": ["1-257"]})
        self.shoal(a, "up", "-d", "-", stdin=file)
        job = self.running(a, "shop/web")
        self.assertEqual((job["ports"], job["expose"]), (SINGLE_PORTS, ["9000", "9001"]))
        self.assertIn(SINGLE_PORTS, [one["ports"] for one in a.api("GET", "/v1/jobs")[1]])
        slot, = job["slots"]
        self.assertEqual(slot["ports"], [8100, 8101, 8102, 8200])
        self.assertEqual(slot["port_ranges"], ["8100", "8101", "8102", "8200"])
        self.shows(a, ("ps", "shop/web"), "8100-8102,8200")
        self.assertEqual(len(self.job(a, "shop/most")["expose"]), 256)
        self.assertEqual(self.job(a, "shop/large")["expose"], ["1-257"])
        self.assertIn("up to date", self.shoal(a, "up", "-d", "-", stdin=file).out)

        # A job that is read and written back keeps its ranges and its containers.
        self.apply(a, **{key: job[key] for key in ("name", "image", "ports", "expose", "labels", "restart", "aliases")})
        after, = self.job(a, "shop/web")["slots"]
        self.assertEqual((after["epoch"], after["port_ranges"], after.get("outdated")),
                         (slot["epoch"], slot["port_ranges"], None))

        # Only release 0.3.0 took a range in the API.
        self.apply(a, name="api", image="example/web", ports=["7100-7102:80-82"])
        job = self.running(a, "api")
        self.assertEqual((job["ports"], job["slots"][0]["port_ranges"]), (["7100-7102:80-82"], ["7100-7102"]))

    def mounts(self, node, name):
        return [(one["type"], one["source"]) for one in self.job(node, name)["mounts"]]

    def test_run_says_which_docker_socket_it_mounts(self):
        a, = self.cluster("a")
        ran = self.shoal(a, "run", "-d", "--name", "new", "-v", f"{SOCKET}:/s", "example/web")
        self.assertIn("read-only Docker socket", ran.err)
        self.assertIn(f"--mount type=bind,src={SOCKET},dst=/s", ran.err)
        self.assertEqual(self.mounts(a, "new"), [("docker-socket", "")])
        ran = self.shoal(a, "run", "-d", "--name", "named", "--mount", "type=docker-socket,dst=/s", "example/web")
        self.assertNotIn("Docker socket", ran.err)
        self.assertEqual(self.mounts(a, "named"), [("docker-socket", "")])

    def test_a_job_keeps_the_docker_socket_of_its_host(self):
        a, port = self.node("a"), free_port()
        a.flags += ["--face", f"marathon=127.0.0.1:{port},write"]
        self.joined(a)
        token = self.shoal(a, "access", "add", "admin", "--role", "admin").out.strip()
        service = {"image": "example/web", "volumes": [f"{SOCKET}:/s"]}
        file = compose(ci=service, new=service)
        app = json.dumps({"id": "ci", "container": {"docker": {"image": "example/web:2"},
                                                    "volumes": [{"hostPath": SOCKET, "containerPath": "/s"}]}})
        # Unless a node allows the path to all jobs, `run` and `up` have made a volume of it.
        for kind, source, more in (("bind", SOCKET, {}),
                                   ("volume", "a..-var-run-docker.sock", {"shared": True, "external": True}),
                                   ("volume", "shop.--run-docker.sock", {"shared": True, "external": True})):
            mounts = [{"type": kind, "source": source, "target": "/s", **more}]
            self.apply(a, name="shop/ci", image="example/web", mounts=mounts, labels={"shoal.project": "shop"})
            ran = self.shoal(a, "up", "-y", "-d", "-", stdin=file)
            self.assertIn("shop/ci keeps the host's Docker socket", ran.err)
            self.assertEqual(self.mounts(a, "shop/ci"), [(kind, source)])
            self.assertEqual(self.mounts(a, "shop/new"), [("docker-socket", "")])
            self.assertIn("up to date", self.shoal(a, "up", "-d", "-", stdin=file).out)
            self.shoal(a, "rm", "-y", "shop/ci")

            self.apply(a, name="ci", image="example/web", mounts=mounts)
            status, text, _ = self.ask(port, "PUT", "/v2/apps/ci", app, {"Authorization": "Bearer " + token})
            self.assertEqual((status, self.mounts(a, "ci")), (200, [(kind, source)]), text)
            self.shoal(a, "job", "apply", "-", stdin=app.encode())
            self.assertEqual(self.mounts(a, "ci"), [(kind, source)])

        # A job file has a notation for each of the two.
        self.apply(a, name="ci", image="example/web", mounts=[{"type": "docker-socket", "target": "/s"}])
        self.assertEqual(self.mounts(a, "ci"), [("docker-socket", "")])

    def test_a_eureka_instance_is_also_found_by_its_virtual_address(self):
        a, = self.with_faces("a")
        self.apply(a, name="web", image="example/web", ports=["80"])
        self.running(a, "web")
        for app, address, vip in (("BILLING", "192.0.2.1", "Pay,other"), ("PAY", "192.0.2.2", "pay"),
                                  ("TILL", "192.0.2.3", "cash"), ("FRONT", "192.0.2.4", "web")):
            instance = {"instanceId": app.lower(), "ipAddr": address, "vipAddress": vip, "port": 80}
            self.send(a.eureka, "POST", "/apps/" + app, {"instance": instance}, 204)

        def found(name):
            listed = self.send(a.consul, "GET", "/v1/catalog/service/" + name)
            return sorted((one["ServiceName"], one["ServiceID"]) for one in listed)
        self.assertEqual(found("pay"), [("pay", "billing"), ("pay", "pay")])
        self.assertEqual(found("billing"), [("billing", "billing")])
        self.assertEqual(found("web"), [("web", "web-0")], "no instance joins a job in this way")
        self.assertEqual(self.send(a.consul, "GET", "/v1/catalog/services").keys(),
                         {"billing", "pay", "till", "front", "web"}, "a list has each instance once")
        for app in ("TILL", "CASH"):
            instance, = self.send(a.eureka, "GET", "/apps/" + app)["application"]["instance"]
            self.assertEqual(instance["ipAddr"], "192.0.2.3")
        until(lambda: self.dig(a, "front.service.consul"), "DNS has the last registration", a)
        self.assertEqual(self.dig(a, "pay.service.consul"), ["192.0.2.1", "192.0.2.2"])
        self.assertEqual(self.dig(a, "cash.shoal.internal"), ["192.0.2.3"])
        self.assertNotIn("192.0.2.4", self.dig(a, "web.service.consul"))

    def test_consul_lists_replicas_without_a_port_on_a_request_by_name(self):
        a, = self.with_faces("a")
        self.apply(a, name="worker", image="example/worker")
        self.running(a, "worker")
        one, = self.send(a.consul, "GET", "/v1/health/service/worker?passing")
        self.assertEqual((one["Service"]["ID"], one["Service"]["Port"]), ("worker-0", 0))
        self.assertEqual(len(self.send(a.consul, "GET", "/v1/catalog/service/worker")), 1)
        self.assertEqual(self.send(a.consul, "GET", "/v1/catalog/services"), {})

    def test_a_bare_name_finds_a_project_whose_file_has_another_name(self):
        a, = self.cluster("a")
        path = os.path.join(self.root, "compose.yaml")
        with open(path, "w", encoding="utf-8") as file:
            file.write("name: here\nservices: {db: {image: example/db}}\n")
        self.addCleanup(os.chdir, os.getcwd())
        os.chdir(self.root)
        self.shoal(a, "up", "-d", "-", stdin=compose(db={"image": "example/other"}))
        self.shoal(a, "up", "-d", "-p", "prod")
        self.shoal(a, "scale", "-d", "db=2")
        self.assertEqual([self.job(a, name)["replicas"] for name in ("prod/db", "shop/db")], [2, 1])

    def test_a_service_is_registered_with_all_its_checks(self):
        a, = self.with_faces("a")
        self.shoal(a, "service", "register", "api", "--ttl", "1h", "--every", "1s",
                   "--check-tcp", f"127.0.0.1:{a.consul}", "--check-http", f"http://127.0.0.1:{a.prometheus}/metrics")

        def checks():
            return {one["Type"]: one["Status"] for one in self.send(a.consul, "GET", "/v1/health/checks/api")}
        until(lambda: checks() == {"http": "passing", "tcp": "passing", "ttl": "critical"}, "two checks pass", a)
        self.assertEqual(self.services(a), {("api", "api"): "critical"})
        self.assertEqual(a.api("POST", "/v1/services/api/health", {"health": "passing"})[0], 200)
        until(lambda: self.services(a) == {("api", "api"): "passing"}, "the report reaches the TTL check", a)

        ttl = {"kind": "ttl"}
        for first, more in ((ttl, ttl), (ttl, [1]), (ttl, [{"kind": "none"}]), (None, [ttl]), (ttl, [ttl] * 8),
                            (ttl, [{**ttl, "other": 1}])):
            status, answer = a.api("PUT", "/v1/services/bad", {"name": "bad", "check": first, "more_checks": more})
            self.assertEqual(status, 400, (more, answer))

    def test_an_explicit_deadline_limits_the_drain_of_a_leave(self):
        # A node that waited for its own limit would exceed the deadline of the test.
        a, b = self.joined(*(self.node(name, flags=["--drain-on-shutdown", "1h"]) for name in "ab"))
        ready = os.path.join(self.root, "ready")
        os.mkdir(ready)
        self.shoal(a, "node", "cordon", "a")
        self.apply(a, name="web", image="example/web",
                   health={"test": ["CMD", "test", "-e", ready], "interval_ms": 1000, "retries": 1000})
        until(lambda: self.healthy_on(b, "web") == ["b"], "it runs on b", a, b)
        os.rmdir(ready)  # The replica stays healthy, and no other becomes healthy.
        self.shoal(b, "node", "uncordon", "a")
        self.shoal(b, "leave", "-y", "--deadline", "2s")
        self.assertEqual(b.process.wait(DEADLINE), 0)
        self.all_see([a], b, "left")


if __name__ == "__main__":
    main()
