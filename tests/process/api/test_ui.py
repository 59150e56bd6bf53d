"""The agent's side of the web page: its files, sessions, `shoal ui`, WebSockets and the documents of services."""
import contextlib
import gzip
import http.client
import http.server
import json
import os
import socket
import subprocess
import threading
import urllib.parse

from harness import DEADLINE, SHOAL, ProcessTest, free_port, main, until


def call(port, method, path, token=None, body=None, **headers):
    """Returns the response, with its body in `data`."""
    if token:
        headers["Authorization"] = "Bearer " + token
    if body is not None:
        headers["Content-Type"] = "application/json"
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=DEADLINE)) as connection:
        connection.request(method, path, None if body is None else json.dumps(body),
                           {name.replace("_", "-"): value for name, value in headers.items()})
        response = connection.getresponse()
        response.data = response.read()
        return response


class Documents(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        status, body = {"/api.yaml": (200, b"openapi: 3.0.0 # \xff"),
                        "/large": (200, b"x" * (5 << 20))}.get(self.path, (302, b""))
        self.send_response(status)
        self.send_header("Location", "/api.yaml")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        with contextlib.suppress(ConnectionError):
            self.wfile.write(body)

    def log_message(self, *_):
        pass


def serve_documents(test):
    """Returns the port."""
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Documents)
    threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
    test.addCleanup(server.server_close)
    test.addCleanup(server.shutdown)
    return server.server_port


class WebPage(ProcessTest):
    def serving(self, *names):
        nodes = [self.node(name) for name in names]
        for node in nodes:
            node.http = free_port()
            node.flags += ["--http", f"127.0.0.1:{node.http}"]
        return self.joined(*nodes)

    def redeem(self, port, link):
        code = urllib.parse.parse_qs(urllib.parse.urlsplit(link).fragment)["login"][0]
        return call(port, "POST", f"/v1/sessions?node={code.split('-')[0]}", body={"code": code})

    def log_in(self, node, *flags, owner=None):
        ran = node.cli("ui", "--link", *flags, env={"SHOAL_API_TOKEN": owner} if owner else {})
        self.assertEqual(ran.code, 0, ran)
        return json.loads(self.redeem(node.http, ran.out.strip()).data)["token"]

    def session(self, node, token):
        response = call(node.http, "GET", "/v1/sessions/current", token)
        return json.loads(response.data) if response.status == 200 else None

    def test_a_deploy_session_covers_more_than_16_projects(self):
        a, = self.serving("a")
        for number in range(17):
            self.apply(a, name=f"p{number}/web", image="example/web", replicas=0)
        token = self.log_in(a, "--role", "deploy")
        self.assertEqual(len(json.loads(call(a.http, "GET", "/v1/jobs", token).data)), 17)

    def test_the_files_need_no_token_and_carry_the_policy(self):
        a, = self.serving("a")
        self.assertEqual(call(a.http, "GET", "/").headers["Location"], "/ui/")
        page = call(a.http, "GET", "/ui/")
        self.assertIn(b'src="main.js"', gzip.decompress(page.data))
        self.assertRegex(page.headers["Content-Security-Policy"], "default-src 'none'.*trusted-types 'none'")
        frame = call(a.http, "GET", "/ui/frame.html").headers["Content-Security-Policy"]
        self.assertIn("sandbox allow-scripts;", frame)
        self.assertNotIn("connect-src", frame)
        self.assertEqual(call(a.http, "GET", "/ui/", If_None_Match=page.headers["ETag"]).status, 304)
        for path in ("/ui/nothing", "/ui/../v1/status", "/ui/%2e%2e/v1/status"):
            self.assertIn(call(a.http, "GET", path).status, (400, 404), path)
        self.assertEqual(call(a.http, "GET", "/v1/status").status, 401)

    def test_a_code_works_once_at_any_node(self):
        a, b = self.serving("a", "b")
        link = a.cli("ui", "--link").out.strip()
        self.assertTrue(link.startswith(f"http://127.0.0.1:{a.http}/ui/#login="), link)
        self.assertEqual(self.redeem(b.http, link + "0").status, 401)
        token = json.loads(self.redeem(b.http, link).data)["token"]
        self.assertEqual(self.redeem(a.http, link).status, 401)
        until(lambda: self.session(b, token), "b knows the session", b)
        self.assertEqual(self.session(b, token)["role"], "admin")
        self.assertEqual(call(b.http, "POST", "/v1/sessions/codes", token, {}).status, 403)
        self.assertEqual(call(b.http, "DELETE", "/v1/sessions/current", token).status, 200)
        until(lambda: not self.session(a, token), "the session has ended at a", a)

    def test_a_session_has_at_most_the_rights_and_the_lifetime_of_its_owner(self):
        a, = self.serving("a")
        owner = a.cli("access", "add", "ci", "--role", "deploy", "--project", "shop", "--for", "1h").out.strip()
        refused = a.cli("ui", "--link", "--role", "admin", env={"SHOAL_API_TOKEN": owner})
        self.assertEqual((refused.code, refused.out), (1, ""), refused)
        tokens = self.log_in(a, owner=owner), self.log_in(a, "--role", "read", owner=owner)
        for token, role in zip(tokens, ("deploy", "read")):
            session = self.session(a, token)
            self.assertEqual((session["role"], session["projects"], session["expires"]),
                             (role, ["shop"], self.session(a, owner)["expires"]))
        other = self.log_in(a)
        unused = a.cli("ui", "--link", env={"SHOAL_API_TOKEN": owner}).out.strip()
        self.assertEqual(a.cli("access", "rm", "ci").code, 0)
        self.assertEqual(self.redeem(a.http, unused).status, 401)
        self.assertEqual([bool(self.session(a, token)) for token in (*tokens, other)], [False, False, True])

    def test_sessions_expire_and_do_not_pile_up(self):
        a, = self.serving("a")
        short = self.log_in(a, "--for", "1s")
        until(lambda: not self.session(a, short), "the session has expired", a)
        oldest = self.log_in(a)
        self.assertEqual(len(a.api("GET", "/v1/access")[1]), 1)
        for _ in range(33):
            newest = self.log_in(a)
        self.assertEqual(len(a.api("GET", "/v1/access")[1]), 32)
        self.assertEqual([bool(self.session(a, token)) for token in (oldest, newest)], [False, True])

    def test_shoal_ui_adds_no_rights_to_what_it_relays(self):
        a, = self.cluster("a")
        port = free_port()
        relay = subprocess.Popen([SHOAL, "ui", "--port", str(port)], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                 env={**os.environ, "SHOAL_ADDR": "unix://" + a.socket}, text=True)
        self.addCleanup(relay.communicate)
        self.addCleanup(relay.kill)
        token = json.loads(self.redeem(port, relay.stdout.readline().strip()).data)["token"]
        for path, headers, status in (
                ("/ui/", {}, 200), ("/v1/status", {}, 401), ("/v1/status", {"Authorization": "Bearer "}, 401),
                ("/v1/status", {"token": token}, 200), ("/v1/token", {"token": token}, 403),
                ("/v1/status", {"token": token, "Origin": f"http://127.0.0.1:{port}"}, 200),
                ("/v1/status", {"token": token, "Origin": "http://127.0.0.1:1"}, 403),
                ("/v1/status", {"token": token, "Host": "rebound.example"}, 403)):
            self.assertEqual(call(port, "GET", path, **headers).status, status, (path, headers))
        for flags, text in ((["--port", str(port)], "choose another one with --port"), (["--port", "70000"], "65535"),
                            (["--link"], "shoal gateway set ui=HOST"), (["--for", "soon"], "--for"),
                            (["--for", "50d"], "--for"),
                            (["--role", "deploy"], "has no project")):
            ran = a.cli("ui", *flags)
            self.assertTrue(ran.code != 0 and text in ran.err, ran)
        self.assertEqual(len(a.api("GET", "/v1/access")[1]), 1)

    def test_a_websocket_needs_a_token_and_reports_a_refusal_in_a_frame(self):
        a, = self.serving("a")
        self.apply(a, name="shop/web", image="example/web")

        def converse(token):
            with socket.create_connection(("127.0.0.1", a.http), DEADLINE) as connection:
                connection.sendall((
                    "GET /v1/slots/shop%2Fweb.0/exec?body=%7B%22command%22:[%22sh%22]%7D HTTP/1.1\r\n"
                    "Host: localhost\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
                    "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n"
                    f"Sec-WebSocket-Protocol: shoal-exec, {token}\r\n\r\n").encode())
                return connection.makefile("rb").read().split(b"\r\n\r\n", 1)
        self.assertIn(b" 401 ", converse("shoal-access-x-0")[0])
        head, frames = converse(self.log_in(a, "--role", "read"))
        self.assertIn(b"s3pPLMBiTxaQ9kYGzzhZRbK+xOo=", head)  # The example of RFC 6455.
        self.assertNotIn(b"shoal-access", head)
        self.assertEqual((frames[0], frames[2], frames[-2:]), (0x82, 21, b"\x88\x00"), frames)
        self.assertIn(b"read", frames)

    def test_documents_come_from_the_declared_path_alone(self):
        a, b = self.serving("a", "b")
        port = serve_documents(self)
        cases = {"shop/good": (f"{port}/api.yaml", 200, "openapi: 3.0.0"), "shop/moved": (f"{port}/old", 503, "302"),
                 "shop/large": (f"{port}/large", 503, "cannot fetch"), "blog/odd": ("api.yaml", 400, "[PORT]/PATH"),
                 "blog/closed": (f"{free_port()}/api.yaml", 503, "cannot fetch")}
        for name, (label, status, text) in cases.items():
            self.apply(a, name=name, image="example/web", labels={"shoal.openapi": label},
                       constraints=["node.name == b"])
            until(lambda: "replica" not in str(a.api("GET", f"/v1/apis/{name}")[1])
                  and self.healthy_on(a, name), f"{name} runs", a)
            answer = a.api("GET", f"/v1/apis/{name}")
            self.assertTrue(answer[0] == status and text in str(answer[1]), answer)
        service = {"name": "local", "address": "127.0.0.1", "port": port, "labels": {"shoal.openapi": "/api.yaml"}}
        self.assertEqual(a.api("PUT", "/v1/services/local-1", service)[0], 200)
        until(lambda: len(a.api("GET", "/v1/apis")[1]) == 6, "all are listed", a)
        self.assertIn("loopback", a.api("GET", "/v1/apis/local")[1]["error"]["message"])
        token = a.cli("access", "add", "ci", "--role", "read", "--project", "blog").out.strip()
        listed = json.loads(call(a.http, "GET", "/v1/apis", token).data)
        self.assertEqual([one["name"] for one in listed], ["blog/closed", "blog/odd"])
        self.assertEqual(call(a.http, "GET", "/v1/apis/shop/good", token).status, 404)


if __name__ == "__main__":
    main()
