"""Services that shoal did not start: their checks, who looks after them, and their limit."""
import concurrent.futures
import http.client
import http.server
import json
import resource
import signal
import socket
import ssl
import threading

from debian import Certificates
from faces import WEB, FacesTest
from harness import free_port, main, until


class Quiet(http.server.BaseHTTPRequestHandler):
    def log_message(self, *_):
        pass


class Registered(FacesTest):
    def test_what_is_checked_is_as_its_check_finds_it(self):
        a, b = self.begin()
        ran = b.cli("service", "register", "api", "--port", str(a.prometheus), "--every", "1s",
                    "--check-http", f"http://127.0.0.1:{a.prometheus}/metrics")
        self.assertEqual(ran.code, 0, ran)
        ran = b.cli("service", "register", "closed", "--port", "9", "--check-tcp", "127.0.0.1:9", "--every", "1s")
        self.assertEqual(ran.code, 0, ran)
        until(lambda: self.services(a) == {("api", "api"): "passing", ("closed", "closed"): "critical"},
              "each is as it answers", a, b)
        self.shows(a, ("service", "ls", "api"), "api api b ready")
        self.shows(a, ("service", "ls", "closed"), "critical: ", "refused")
        self.assertEqual(a.cli("service", "deregister", "api").code, 0, "through the other node")
        until(lambda: self.services(a) == {("closed", "closed"): "critical"}, "it is gone", a)
        ran = a.cli("service", "register", "x y")
        self.assertIn("name: expected letters", ran.err)
        ran = a.cli("service", "register", "x", "--check-http", "127.0.0.1:9")
        self.assertEqual(ran.code, 1, ran)
        self.assertIn("--check-http: expected a URL", ran.err)
        for flags in (["--ttl", "100ms"], ["--every", "100ms", "--check-tcp", "127.0.0.1:9"]):
            ran = a.cli("service", "register", "x", *flags)
            self.assertEqual(ran.code, 1, ran)
            self.assertIn(f"{flags[0]}: '100ms' is shorter than the minimum of 1s", ran.err)

    def test_another_node_goes_on_with_what_a_lost_one_had(self):
        a, b = self.begin()
        self.assertEqual(b.cli("service", "register", "local", "--check-tcp", f"localhost:{a.consul}").code, 0)
        self.assertEqual(b.cli("service", "register", "api", "--port", "80").code, 0)
        until(lambda: self.services(a) == {("api", "api"): "passing", ("local", "local"): "passing"}, "all is well", a)

        def holder(node, name="api"):
            _, known = node.api("GET", "/v1/services")
            return [one["node"] for service in known["services"] for one in service["instances"]
                    if service["name"] == name]
        self.assertEqual(holder(a), ["b"])
        b.kill()
        until(lambda: holder(a) == ["a"], "the other one has it", a)
        self.assertEqual(a.api("DELETE", "/v1/services/local")[0], 404, "its check means the loopback of the lost node")
        b.start()
        until(lambda: b.api("POST", "/v1/services/api/health", {"health": "passing"})[0] == 404,
              "who comes back leaves it there", a, b)
        self.assertEqual((holder(a), holder(b)), (["a"], ["a"]))
        until(lambda: holder(a, "local") == ["b"], "that one has stayed", a)
        self.assertEqual(b.cli("service", "deregister", "api").code, 0)
        until(lambda: holder(b) == [] and holder(a) == [], "nobody has it any more", a, b)

    def test_more_services_than_the_event_loop_reads_are_named_taken_over_and_released(self):
        a, b = self.begin()
        names = [f"s{number}" for number in range(210)]
        for name in names:
            self.register(b, name, address="192.0.2.1")
        until(lambda: self.dig(a, "s209.shoal.internal") == ["192.0.2.1"], "the last one has a name", a)

        self.apply(a, name="s7", image="example/s7")
        until(lambda: "job s7 hides the registered service" in a.cli("status").out, "status has read them", a)
        self.assertEqual(a.cli("rm", "-y", "s7").code, 0)

        def holders():
            return [one["node"] for service in a.api("GET", "/v1/services")[1]["services"]
                    for one in service["instances"] if service["registered"]]
        b.kill()
        until(lambda: holders() == ["a"] * len(names), "the other node has taken all over", a)
        b.start()
        until(lambda: all(b.api("POST", f"/v1/services/{name}/health", {"health": "passing"})[0] == 404
                          for name in names), "the first node has released all", a, b)
        until(lambda: self.dig(b, "s0.shoal.internal") == ["192.0.2.1"], "the names stay", b)
        self.assertEqual(a.api("DELETE", "/v1/services/s0")[0], 200)
        until(lambda: self.dig(b, "s0.shoal.internal") == [], "its name is gone", b)

    def test_what_was_taken_over_can_be_ended_while_its_first_node_is_away(self):
        a, b = self.cluster("a", "b")
        self.register(b, "api")
        until(lambda: self.services(a), "the other node knows it", a)
        b.kill()
        until(lambda: a.api("DELETE", "/v1/services/api")[0] == 200, "and takes it over", a)
        until(lambda: not self.services(a), "it is gone", a)
        a.kill()
        a.start()
        until(lambda: not self.services(a), "also after a restart", a)

    def test_a_lost_host_is_not_ready_and_its_return_undoes_no_deregistration(self):
        self.without_stall_grace()
        lost = self.node("b", flags=["--bind", "127.0.0.2", "--advertise", "127.0.0.2"])
        lost.ip = "127.0.0.2"
        a, b = self.joined(self.node("a"), lost)
        self.assertEqual(b.cli("service", "register", "local", "--port", "9000").code, 0)
        self.register(b, "remote", address="192.0.2.1")
        both = {("local", "local"): "passing", ("remote", "remote"): "passing"}
        until(lambda: self.services(a) == both, "the other node knows them", a)
        b.signal(signal.SIGSTOP)
        until(lambda: self.services(a) == {**both, ("local", "local"): "critical"}, "its host is silent", a)
        until(lambda: a.api("DELETE", "/v1/services/remote")[0] == 200, "the other one is deregistered", a)
        b.kill()
        b.start()
        until(lambda: b.api("POST", "/v1/services/remote/health", {"health": "passing"})[0] == 404,
              "its first node deletes it", a, b)
        until(lambda: self.services(a) == self.services(b) == {("local", "local"): "passing"}, "one is ready", a, b)
        self.register(b, "remote", address="192.0.2.1")
        until(lambda: self.services(a) == both, "it can be registered again", a, b)

    def test_a_service_with_a_ttl_is_deregistered_while_its_node_is_absent(self):
        a, b = self.cluster("a", "b")
        self.register(b, "api", check={"kind": "ttl", "every_ms": 600000})
        until(lambda: self.services(a), "the other node knows it", a)
        self.assertEqual(a.api("DELETE", "/v1/absent-services/api?holder=b")[0], 409, "its node is present")
        self.assertEqual(a.api("DELETE", "/v1/absent-services/api")[0], 400)
        b.kill()
        self.all_see([a], b, "agent-down")
        self.assertEqual(a.api("DELETE", "/v1/absent-services/other?holder=b")[0], 404)
        self.assertEqual(a.cli("service", "deregister", "api").out, "'api' deregistered until node b returns\n")
        self.assertEqual(self.services(a), {})
        self.assertIn("no service instance is registered", a.cli("service", "deregister", "api").err)
        b.start()
        until(lambda: self.services(a), "its node still holds it", a, b)

    def test_a_service_of_a_dead_node_is_deregistered_although_it_is_not_listed(self):
        self.without_stall_grace()
        a, b, c = self.cluster("a", "b", "c")
        self.register(b, "api", check={"kind": "ttl", "every_ms": 600000})
        until(lambda: self.services(a), "the other node knows it", a)
        b.signal(signal.SIGSTOP)
        self.all_see([a, c], b, "dead")
        self.assertEqual(self.services(a), {})
        self.assertEqual(a.cli("service", "deregister", "api").out, "'api' deregistered until node b returns\n")
        b.signal(signal.SIGCONT)
        until(lambda: self.services(a), "its node still holds it", a, b)

    def test_a_service_at_the_name_of_a_dead_node_is_critical(self):
        self.without_stall_grace()
        a, b, _ = self.cluster("a", "b", "c")
        self.assertEqual(a.api("PUT", "/v1/services/api", {"name": "api", "address": "b", "port": 80})[0], 200)
        b.signal(signal.SIGSTOP)
        until(lambda: self.services(a) == {("api", "api"): "critical"}, "it is critical", a)
        b.signal(signal.SIGCONT)
        until(lambda: self.services(a) == {("api", "api"): "passing"}, "it has recovered", a)

    def test_the_node_option_selects_among_services_with_one_id(self):
        a, b = self.cluster("a", "b")

        def holders():
            return [one["node"] for one in a.api("GET", "/v1/services")[1]["services"][0]["instances"]]
        for removed, kept in ((a, b), (b, a)):
            self.register(a, "api", port=80)
            self.register(b, "api", port=81)
            until(lambda: len(holders()) == 2, "both are known", a)
            command = ("--node", removed.name, "service", "deregister", "api")
            self.assertIn(f"Node {kept.name} holds another instance", a.cli(*command).out)
            until(lambda: holders() == [kept.name], "the other one stays", a)
            self.assertEqual(a.cli(*command).code, 1, "a repetition does not remove the other one")
        self.register(b, "api", port=81, check={"kind": "ttl", "every_ms": 600000})
        until(lambda: len(holders()) == 2, "both are known", a)
        b.kill()
        self.all_see([a], b, "agent-down")
        self.assertEqual(a.cli("--node", "b", "service", "deregister", "api").code, 0)
        self.assertEqual(holders(), ["a"])

    def test_what_was_taken_over_has_only_its_new_port_after_a_change(self):
        a, b = self.with_faces("a", "b")
        self.register(b, "api", port=80)

        def listed():
            return [(one["Node"], one["ServicePort"]) for one in self.send(a.consul, "GET", "/v1/catalog/service/api")]
        until(lambda: listed() == [("b", 80)], "the other node knows it", a)
        b.kill()
        until(lambda: listed() == [("a", 80)], "and takes it over", a)
        self.register(a, "api", port=81)
        until(lambda: listed() == [("a", 81)], "the former port is gone", a)

    def changes(self, node):
        """Ways to change a service, each with the state that it has afterwards; None: it is gone."""
        def consul(what, body=None):
            return lambda: self.ask(node.consul, "PUT", "/v1/agent/" + what, json.dumps(body))[0]

        def eureka(method, what, body=None):
            return lambda: self.ask(node.eureka, method, "/eureka/apps/" + what, body and json.dumps(body),
                                    {"Content-Type": "application/json"})[0]

        def api(method, what, *body):
            return lambda: node.api(method, "/v1/services/" + what, *body)[0]
        instance = {"instanceId": "e", "app": "E", "hostName": "127.0.0.1", "ipAddr": "127.0.0.1", "status": "UP"}
        return {
            "c": [(consul("service/register", {"Name": "c", "Check": {"TTL": "1h"}}), "critical"),
                  (consul("check/pass/service:c"), "passing"), (consul("service/deregister/c"), None)],
            "e": [(eureka("POST", "E", {"instance": instance}), "passing"),
                  (eureka("PUT", "E/e?status=DOWN"), "critical"), (eureka("DELETE", "E/e"), None)],
            "s": [(api("PUT", "s", {"name": "s"}), "passing"),
                  (api("POST", "s/health", {"health": "warning"}), "warning"), (api("DELETE", "s"), None)]}

    def test_a_change_is_listed_when_it_is_answered(self):
        a, = self.with_faces("a")
        for name, changes in self.changes(a).items():
            for change, state in changes * 20:
                self.assertIn(change(), (200, 204))
                self.assertEqual(self.services(a).get((name, name)), state, name)

    def test_a_change_is_not_confirmed_while_the_disk_is_full(self):
        a, = self.with_faces("a")
        first = [changes[0] for changes in self.changes(a).values()]
        resource.prlimit(a.process.pid, resource.RLIMIT_FSIZE, (0, resource.RLIM_INFINITY))
        with concurrent.futures.ThreadPoolExecutor() as pool:
            self.assertEqual(list(pool.map(lambda one: one[0](), first)), [503] * 3)
        resource.prlimit(a.process.pid, resource.RLIMIT_FSIZE, (resource.RLIM_INFINITY,) * 2)
        for change, _ in first:
            until(lambda change=change: change() in (200, 204), "there is room again", a)
        a.kill()
        a.start()
        self.assertEqual(sorted(name for name, _ in self.services(a)), ["c", "e", "s"])

    def serve(self, page, certificate=None):
        """The port of a web server."""
        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), page)
        if certificate:
            tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            tls.load_cert_chain(*certificate)
            server.socket = tls.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return server.server_port

    def test_a_check_brings_its_token_and_may_take_any_certificate(self):
        class Page(Quiet):
            def do_GET(self):
                self.send_response(200 if self.headers["X-Token"] == "sesame" else 401)
                self.end_headers()
        url = f"https://127.0.0.1:{self.serve(Page, Certificates(self.root).sign('own'))}/"
        a, = self.with_faces("a")
        token = ("--check-header", "X-Token: sesame")
        for name, flags in (("both", (*token, "--check-insecure")), ("wary", token), ("mute", ("--check-insecure",))):
            ran = a.cli("service", "register", name, "--check-http", url, *flags)
            self.assertEqual(ran.code, 0, ran)
        # The page does not support HEAD, so this check passes only with GET.
        check = {"HTTP": url, "Header": {"X-Token": ["sesame"]}, "TLSSkipVerify": True, "Method": "HEAD"}

        def register(**more):
            body = json.dumps({"Name": "consul-way", "Check": {**check, **more}})
            return self.ask(a.consul, "PUT", "/v1/agent/service/register", body)[:2]
        self.assertEqual(register(Method="POST"), (400, "check: method: expected GET or HEAD"))
        self.assertEqual(register(), (200, ""))
        self.shows(a, ("service", "ls", "wary"), "critical: ", "certificate")
        self.shows(a, ("service", "ls", "mute"), "critical: HTTP 401")
        until(lambda: [name for (name, _), state in self.services(a).items() if state == "passing"] ==
              ["both", "consul-way"], "those with both are well", a)
        self.assertNotIn("sesame", json.dumps(a.api("GET", "/v1/services")[1]))
        self.assertEqual(a.cli("service", "register", "tcp", *token).code, 2)

    def test_slow_checks_delay_no_other(self):
        a, = self.with_faces("a")
        silent = self.enterContext(socket.create_server(("127.0.0.1", 0), backlog=100))
        slow = {"kind": "http", "target": f"http://127.0.0.1:{silent.getsockname()[1]}/", "timeout_ms": 60_000}
        silent.settimeout(30)
        for number in range(70):
            self.register(a, f"slow-{number}", check=slow)
        for _ in range(70):
            self.enterContext(silent.accept()[0])
        self.register(a, "fast", check={"kind": "http", "target": f"http://127.0.0.1:{a.prometheus}/metrics"})
        until(lambda: self.services(a)["fast", "fast"] == "passing", "it is checked", a)
        details = {one["detail"] for service in a.api("GET", "/v1/services")[1]["services"]
                   for one in service["instances"] if service["name"] != "fast"}
        self.assertEqual(details, {""}, "all others are still under way")

    def test_the_api_refuses_what_it_would_misread(self):
        a, = self.cluster("a")
        for body, field in (({"port": 70_000}, "port"), ({"port": -1}, "port"), ({"port": 1.5}, "port"),
                            ({"weight": 2 ** 32 + 1}, "weight"), ({"adress": "db.example"}, "adress"),
                            ({"check": {"kind": "ttl", "every_ms": -1}}, "every_ms"),
                            ({"check": {"kind": "tcp", "target": "localhost"}}, "HOST:PORT")):
            status, answer = a.api("PUT", "/v1/services/db", {"name": "db", **body})
            self.assertEqual(status, 400, body)
            self.assertIn(field, answer["error"]["message"])

    def test_a_page_of_any_length_is_well(self):
        class Page(Quiet):
            def do_GET(self):
                self.send_response(200)
                self.send_header("Content-Length", str(1 << 20))
                self.end_headers()
                self.wfile.write(b"x" * (1 << 20))
        a, _ = self.begin()
        ran = a.cli("service", "register", "long", "--check-http", f"http://127.0.0.1:{self.serve(Page)}/")
        self.assertEqual(ran.code, 0, ran)
        until(lambda: self.services(a) == {("long", "long"): "passing"}, "it is well", a)

    def test_a_storm_of_registrations_is_taken_and_known_everywhere(self):
        a, b = self.joined(*(self.node(name, flags=["--face", f"consul=127.0.0.1:{free_port()},write"])
                             for name in ("a", "b")))
        ports = [int(node.flags[1].split(":")[1].split(",")[0]) for node in (a, b)]
        connection = http.client.HTTPConnection("127.0.0.1", ports[0], timeout=60)
        self.addCleanup(connection.close)

        def register(number):
            body = json.dumps({"ID": f"s{number}", "Name": f"service-{number % 100}", "Port": 80})
            connection.request("PUT", "/v1/agent/service/register", body)
            answer = connection.getresponse()
            return answer.status, answer.read().decode()
        for number in range(1000):
            self.assertEqual(register(number), (200, ""))
        # Replicas need their room in what a node tells the others.
        status, text = register(1000)
        self.assertEqual(status, 429, text)
        self.assertIn("register with another node", text)
        self.assertEqual(register(7)[0], 200, "those that are there may go on")
        self.apply(a, **{**WEB, "replicas": 1})
        until(lambda: len(self.healthy_on(b, "shop%2Fweb")) == 1, "and so may replicas", a, b)
        until(lambda: len(json.loads(self.ask(ports[1], "GET", "/v1/health/service/service-7")[1])) == 10,
              "the other node has all", b)
        self.assertEqual(len(json.loads(self.ask(ports[1], "GET", "/v1/catalog/services")[1])), 101)
        self.never_read(ports[1])
        self.assertEqual(len(json.loads(self.ask(ports[1], "GET", "/v1/health/service/service-7")[1])), 10)

    def never_read(self, port):
        """Clients that ask for all there is, again and again, and read nothing."""
        for _ in range(30):
            client = socket.create_connection(("127.0.0.1", port))
            self.addCleanup(client.close)
            client.setblocking(False)
            try:
                for _ in range(1000):
                    client.sendall(b"GET /v1/health/state/any HTTP/1.1\r\nHost: x\r\n\r\n")
            except BlockingIOError:
                pass


if __name__ == "__main__":
    main()
