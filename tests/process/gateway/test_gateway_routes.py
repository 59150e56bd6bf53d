"""Routes by host and path, the choice of a replica, and the commands that show and change them."""
import json
import os
import pathlib
import signal
import socket

from clients import NodeProgram, node_program, promtool
from gateway_fixture import GatewayTest, bearer
from harness import free_port, main

HOSTILE = '" %key [env(HOME)] ${HOME} %[src] # \\ ;show info'


def start_time(pid):
    """Process IDs wrap around, so the highest one need not be the newest. A process that has ended counts as old."""
    try:
        return int(pathlib.Path(f"/proc/{pid}/stat").read_text(encoding="ascii").split()[21])
    except OSError:
        return 0


class Routes(GatewayTest):
    def test_hosts_and_paths(self):
        self.assertEqual([node.gateway_pids() for node in self.nodes], [[], [], []])
        ran = self.route(
            {"host": "shop.test", "replica_hosts": True},
            {"host": "shop.test", "path": "/api", "strip_path": True,
             "headers": {"request": {"x-note": HOSTILE}, "response": {"x-note": HOSTILE, "server": ""}}},
            {"host": "shop.test", "path": "/robots.txt", "exact": True, "respond": {"body": HOSTILE, "type": "text/x"}},
            {"host": "shop.test", "path": "/old", "prefix": True, "redirect": "https://new.test"},
            {"host": "*.wild.test"}, {"host": "*", "path": "/anywhere"})
        self.assertIn(f"shop/web  http://shop.test:{self.http_port}/api", ran.out)
        for node in self.nodes:
            self.until(lambda: self.tally(30, "shop.test", node=node) == {"n1": 10, "n2": 10, "n3": 10}, "turns")
        self.assertEqual([self.status(host)
                          for host in ("SHOP.test.:80", "other.test", "x.wild.test", "x.y.wild.test")],
                         [200, 404, 200, 404])
        self.assertEqual(self.status("other.test", "/anywhere"), 200)
        self.assertEqual([self.get("shop.test", path).echo["url"] for path in ("/api/x?y=1", "/api", "/apix")],
                         ["/x?y=1", "/", "/apix"])
        api, fixed = self.get("shop.test", "/api"), self.get("shop.test", "/robots.txt")
        self.assertEqual((api.echo["headers"]["x-note"], api.headers["x-note"], api.headers["server"]),
                         (HOSTILE, HOSTILE, None))
        self.assertEqual((fixed.text, fixed.headers["content-type"]), (HOSTILE, "text/x"))
        self.assertEqual(self.get("shop.test", "/robots.txt/x").echo["url"], "/robots.txt/x")
        self.assertEqual(self.get("shop.test", "/older?x=1").headers["location"], "https://new.test/older?x=1")
        seen = self.get("shop.test", headers={"x-forwarded-for": "127.0.5.1"}, source="127.0.4.1").echo["headers"]
        self.assertEqual(seen["x-forwarded-for"], "127.0.4.1")
        for replica in self.shoal("ps", "shop/web", "-o", "json").json():
            self.assertEqual(self.tally(3, f"{replica['index']}.shop.test"), {replica["node"]: 3})
        self.assertEqual(self.status("7.shop.test"), 503)

        route = self.shoal("route", "inspect", "https://shop.test/x/../api/v1?a", "-o", "json").json()
        self.assertEqual((route["route"], [node["state"] for node in route["nodes"]]),
                         ("shop.test/api", ["serving"] * 3))
        self.assertRegex(self.shoal("route", "ls").out, r"shop.test/api +shop/web +3 +off")
        self.assertIn("none of the listed routes", self.shoal("route", "inspect", "other.test", code=1).err)

        self.shoal("down", "-y", "-p", "shop")
        self.until(lambda: not any(node.gateway_pids() for node in self.nodes), "HAProxy has stopped")

    def test_weights_sticky_sessions_and_shards(self):
        next_port = free_port()
        for node in self.nodes:
            self.serve(node, next_port, "next")
        web = self.service({"host": "shop.test", "weight": 90}, {"host": "sticky.test", "sticky": True},
                           {"host": "shard.test", "shard": "header:X-User"})
        services = {"web": web,
                    "next": self.service({"host": "shop.test", "weight": 10, "port": next_port}, replicas=1)}
        self.first.cli_environment = {}  # A project is up to date only after the whole watch.
        self.up(services)
        self.until(lambda: 15 <= self.tally(200, "shop.test")["next"] <= 25, "the weights of the file count")

        first = self.get("sticky.test")
        cookie = {"cookie": first.headers["set-cookie"].split(";")[0]}
        self.assertEqual(self.tally(9, "sticky.test", headers=cookie, node=self.nodes[1]), {first.echo["name"]: 9})
        self.assertIsNone(self.get("sticky.test", headers=cookie).headers["set-cookie"])
        stale = self.get("sticky.test", headers={"cookie": cookie["cookie"] + "9"})
        self.assertEqual((stale.status, "set-cookie" in stale.headers), (200, True))

        def shards(node):
            return [self.get("shard.test", headers={"x-user": f"u{n}"}, node=node).echo["name"] for n in range(60)]

        before = shards(self.nodes[0])
        self.assertEqual((before, len(set(before))), (shards(self.nodes[2]), 3))
        slots = {one["index"]: one["node"] for one in self.shoal("ps", "shop/web", "-o", "json").json()}
        self.shoal("route", "weight", "shop/next=0", "shop/web.2=0")
        self.until(lambda: set(self.tally(60, "shop.test")) == {slots[0], slots[1]}, "the overrides count")
        self.assertEqual({old for old, new in zip(before, shards(self.first)) if old != new}, {slots[2]})
        self.assertIn("up to date", self.up(services).out)
        self.assertNotIn("next", self.tally(60, "shop.test"))
        self.shoal("route", "weight", "shop/next=default")
        self.until(lambda: "next" in self.tally(60, "shop.test"), "the weight of the file counts again")
        self.shoal("route", "weight", "shop/web=ten", code=2)
        self.assertIn("no slot 7", self.shoal("route", "weight", "shop/web.7=1", code=1).err)

    def test_each_replica_gets_the_port_of_its_version(self):
        new_port = free_port()
        for node in self.nodes:
            self.serve(node, new_port, node.name + "-new")
        self.up({"web": self.service({"host": "shop.test"}, replicas=2)})
        old = set(self.tally(20, "shop.test"))
        free, = set(self.NAMES) - old
        web = self.service({"host": "shop.test", "port": new_port}, replicas=2, image="web:2")
        text = json.dumps({"name": "shop", "services": {"web": web}})
        self.shoal("up", "-y", "--canary", "1", "-", stdin=text.encode())
        self.until(lambda: set(self.tally(30, "shop.test")) == {*old, free + "-new"}, "both versions get requests")
        self.shoal("promote", "shop/web")
        self.until(lambda: [name[2:] for name in self.tally(30, "shop.test")] == ["-new"] * 2, "only the new port")

    def test_streams_and_requests_outlive_reloads_and_the_agent(self):
        grpc_port = free_port()
        server = NodeProgram(self.root, "h2c_stream.js", "serve", str(grpc_port), *(node.ip for node in self.nodes))
        self.addCleanup(server.close)
        routes = [{"host": "shop.test", "cache": "60s", "path": "/socket"}, {"host": "shop.test"},
                  {"host": "grpc.test", "protocol": "h2c", "port": grpc_port, "tls": "auto"}]
        self.route(*routes)
        self.until(lambda: "listening" in server.read_log(), "the server listens")
        self.assertEqual(node_program("h2c_stream.js", "call", str(self.https_port), self.first.ip),
                         (0, "echo one\necho two\ngrpc-status 0\n"))
        self.assertEqual(self.status("shop.test", "/socket"), 200)
        stream = self.enterContext(self.connect("shop.test").sock)
        stream.sendall(b"GET /socket HTTP/1.1\r\nhost: shop.test\r\nconnection: upgrade\r\nupgrade: websocket\r\n"
                       b"sec-websocket-key: dGhlIHNhbXBsZSBub25jZQ==\r\nsec-websocket-version: 13\r\n\r\n")
        self.assertIn(b" 101 ", stream.recv(1000))
        with self.without_loss("shop.test"):
            for number in range(3):
                self.route(*routes, {"host": f"new{number}.test"})
            self.first.kill()
            self.assertEqual(self.status("new2.test"), 200)
            self.first.start()
            self.route(*routes, {"host": "last.test"})
        stream.sendall(b"?")
        self.assertEqual(stream.recv(1), b"?")

        workers = self.first.gateway_pids()
        os.kill(max(workers, key=start_time), signal.SIGKILL)
        self.until(lambda: set(self.first.gateway_pids()) - set(workers) and self.status("last.test") == 200,
                   "the agent has started HAProxy again")

    def test_only_a_safe_request_is_repeated(self):
        self.route({"host": "shop.test"})
        self.until(lambda: len(self.tally(6, "shop.test")) == 3, "all replicas respond")
        self.replicas["n2"].drops = True
        self.assertEqual(set(self.tally(12, "shop.test")), {"n1", "n3"})
        failed = 0
        for number in range(12):
            try:
                failed += self.status("shop.test", f"/order/{number}", body=b"x") != 200
            except ConnectionError:
                failed += 1
        orders = [path for replica in self.replicas.values() for path in replica.paths if "order" in path]
        self.assertEqual((len(orders), failed > 0), (12, True))

    def test_maintenance_logs_and_metrics(self):
        self.route({"host": "shop.test"}, {"host": "other.test"})
        page = os.path.join(self.root, "page.html")
        with open(page, "w", encoding="utf-16") as file:
            file.write("<h1>später</h1>")
        self.shoal("route", "maintenance", "shop.test", "on", "--page", page)
        self.everywhere(503, "shop.test")
        self.assertEqual((self.get("shop.test").text, self.status("other.test")), ("<h1>später</h1>", 200))
        self.assertIn("in maintenance", self.shoal("route", "ls").out)
        self.shoal("route", "maintenance", "shop.test", "off")
        self.everywhere(200, "shop.test")
        self.shoal("route", "maintenance", "unknown.test", "on", code=1)

        self.get("other.test", '/a"%0A%1B?secret=1', node=self.nodes[2])
        self.until(lambda: " n3 " in self.shoal("route", "logs", "other.test").out, "the request is logged")
        lines = self.shoal("route", "logs", "other.test").out
        self.assertRegex(lines, r' n3 127.0.0.1 GET other.test/a"\S+ 200 \d+B \d+ms shop/web.\d\n')
        self.assertNotRegex(lines, "secret|shop.test|\x1b")
        metrics = self.metrics(self.nodes[2])
        self.assertIn('shoal_gateway_requests_total{route="other.test",code="200"} 1\n', metrics)
        self.assertEqual(promtool("check", "metrics", stdin=metrics.encode()).count("shoal_gateway"), 0)

    def test_a_stripped_prefix_ends_where_the_route_has_matched(self):
        self.route({"host": "shop.test", "path": "/v1", "strip_path": True},
                   {"host": "shop.test", "path": "/a/b", "prefix": True, "strip_path": True})
        for path in ("/v1%2fb", "/v1%2Fx/admin", "/;x/v1/b", "/a;xadmin/b", "/a%2Fb/c"):
            self.assertEqual(self.status("shop.test", path), 400, path)
        for path in ("/v1/a%2Fb", "//v1;x/b", "/%761/b", "/a/b%2Fc", "//a/bc"):
            self.assertEqual(self.status("shop.test", path), 200, path)

    def test_requests_are_counted_while_the_agent_is_busy(self):
        self.route({"host": "shop.test"})
        self.route({"host": "shop.test"}, {"host": "fixed.test", "respond": {"status": 204}})  # HAProxy is reloaded.
        self.first.process.send_signal(signal.SIGSTOP)
        try:
            self.assertEqual({self.status("fixed.test") for _ in range(600)}, {204})
        finally:
            self.first.process.send_signal(signal.SIGCONT)
        line = 'shoal_gateway_requests_total{route="fixed.test",code="204"} 600\n'
        self.until(lambda: line in self.metrics(self.first), "all requests are counted")

    def test_conflicts_name_both_parties(self):
        self.route({"host": "shop.test"})
        self.assertIn("job shop/web has this route",
                      self.up({"web": self.service({"host": "shop.test"})}, project="other", code=6).err)
        ran = self.shoal("run", "--name", "proxy", "-p", f"{self.http_port}:80", "web:1", code=6)
        self.assertRegex(" ".join(ran.err.split()), "proxy publishes port .* routes of shop/web.*gateway set ports=")
        proxy = {"image": "web:1", "ports": [f"{self.https_port}:443"]}
        self.assertIn("services.proxy publishes port",
                      self.up({"web": self.service({"host": "shop.test"}), "proxy": proxy}, code=6).err)

        taken = free_port()
        with socket.create_server((self.first.ip, taken)), self.without_loss("shop.test"):
            self.shoal("gateway", "set", f"ports={taken},{self.https_port}")
            self.shows(self.first, ["status"], f"port {taken} is in use by", "previous configuration is still served")
        self.http_port = taken
        self.everywhere(200, "shop.test")

    def test_a_rejected_configuration_leaves_the_old_one_serving(self):
        self.route({"host": "shop.test"})
        damaged = pathlib.Path(self.first.dir, "gateway/trusted.acl")
        damaged.write_text("nonsense\n", encoding="ascii")
        with self.without_loss("shop.test"):
            ran = self.route({"host": "shop.test"}, {"host": "new.test"})
            self.assertIn("previous configuration is still served", " ".join(ran.err.split()))
            self.shows(self.first, ["status"], "HAProxy reports", "nonsense")
            self.assertEqual(self.status("new.test"), 404)
            damaged.write_text("\n", encoding="ascii")
            self.everywhere(200, "new.test")

    def test_a_deploy_token_gets_no_host_of_another_project(self):
        self.route({"host": "shop.test"}, {"host": "*.wild.test"})
        token = self.shoal("access", "add", "ci", "--role", "deploy", "--project", "blog", "-q").out.strip()

        def submit(host):
            job = {"name": "blog/web", "image": "web:1",
                   "routes": [{"host": host, "path": "/blog", "port": 80, "tls": "off"}]}
            return self.first.api("PUT", "/v1/jobs/blog%2Fweb", job, bearer(token))[0]

        self.assertEqual([submit(host) for host in ("shop.test", "x.wild.test", "*.blog.test", "blog.test")],
                         [403] * 3 + [200])
        self.assertEqual([route["job"] for route in self.first.api("GET", "/v1/routes", headers=bearer(token))[1]],
                         ["blog/web"])
        self.assertEqual(self.first.api("PUT", "/v1/routes/shop.test/maintenance", {}, bearer(token))[0], 403)

    def test_run_and_labels(self):
        common = ["--network", "host", "--health-cmd", "true", "--health-interval", "100ms"]
        self.shoal("run", "--name", "plain", *common, "--route", f"plain.test:{self.app_port}/x", "web:1")
        self.assertEqual(self.get("plain.test", "/x?y").headers["location"], "https://plain.test/x?y")
        self.shoal("run", "--name", "labelled", *common, "--routes-from-labels", "--label", "caddy=http://caddy.test",
                   "--label", f"caddy.reverse_proxy={{{{upstreams {self.app_port}}}}}", "web:1")
        self.everywhere(200, "caddy.test")
        web = self.service(labels={"traefik.http.routers.web.rule": "Host(`labels.test`)",
                                   "traefik.http.services.web.loadbalancer.server.port": str(self.app_port)})
        del web["x-shoal"]
        self.assertIn("x-shoal: {routes: labels}", self.up({"web": web}).err)
        self.assertEqual(self.status("labels.test"), 404)
        self.up({"web": {**web, "x-shoal": {"routes": "labels"}}})
        self.everywhere(200, "labels.test")

    def test_nodes_can_keep_out(self):
        for node in self.nodes:
            node.terminate()
            node.start("--gateway", "off")
        self.assertIn("--gateway off", self.up({"web": self.service({"host": "shop.test"})}, code=1).err)
        self.assertEqual([node.gateway_pids() for node in self.nodes], [[], [], []])


if __name__ == "__main__":
    main()
