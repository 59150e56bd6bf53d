"""Three agents with a real HAProxy each, on loopback addresses of their own.

Their runtime is the fake one. The jobs use the host's network, so the servers of the test stand in for the replicas.
"""
import base64
import collections
import contextlib
import gzip
import http.client
import http.server
import json
import os
import random
import socket
import ssl
import subprocess
import threading
import urllib.request
from typing import NamedTuple

from harness import BRIEF_UPDATE, BRIEF_WATCH, DEADLINE, ProcessTest, free_port, until


class Response(NamedTuple):
    status: int
    headers: http.client.HTTPMessage
    text: str
    certificate: dict | None

    @property
    def echo(self):
        """What the replica has seen."""
        assert self.status == 200, self
        return json.loads(self.text)


class EchoHandler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def respond(self):
        replica = self.server
        size = self.read_body()
        replica.paths.append(self.path)
        if self.headers.get("upgrade"):
            return self.echo_bytes()
        if replica.drops:
            self.close_connection = True
            return None
        if self.path == "/slow":
            replica.release.wait(DEADLINE)
        status, headers = self.decide()
        body = json.dumps({"name": replica.name, "url": self.path, "count": len(replica.paths), "size": size,
                           "headers": {name.lower(): value for name, value in self.headers.items()}}).encode()
        body += b" " * int(self.headers.get(self.wish("padding"), 0))
        self.send_response(status)
        for name, value in [*headers.items(), *json.loads(self.headers.get(self.wish("headers"), "[]")),
                            ("content-length", len(body))]:
            self.send_header(name, value)
        self.end_headers()
        return self.wfile.write(body)

    do_GET = do_POST = do_OPTIONS = respond

    def wish(self, name):
        """The request header with which a test asks the replica, or the forward service, for more in its response."""
        return f"verify-{name}" if self.path == "/verify" else f"reply-{name}"

    def read_body(self):
        if "transfer-encoding" not in self.headers:
            return len(self.rfile.read(int(self.headers.get("content-length", 0))))
        total = 0
        while size := int(self.rfile.readline(), 16):
            total += len(self.rfile.read(size + 2)) - 2
        self.rfile.readline()
        return total

    def decide(self):
        if self.path == "/verify" and "in=1" in self.headers.get("cookie", ""):
            return 200, {"remote-user": "u1"}
        if self.path == "/verify":
            return 302, {"location": "https://login.test/?to=" + self.headers["x-forwarded-uri"]}
        return self.server.status, {"set-cookie": "a=b"} if self.path == "/cookie" else {}

    def echo_bytes(self):
        self.wfile.write(b"HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: websocket\r\n"
                         b"sec-websocket-accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\n\r\n")
        while data := self.connection.recv(100):
            self.wfile.write(data)
        self.close_connection = True

    def log_message(self, *_):
        pass


class EchoServer(http.server.ThreadingHTTPServer):
    request_queue_size = 128

    def __init__(self, name, address, tls=None):
        super().__init__(address, EchoHandler)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.name, self.paths, self.status, self.drops, self.release = name, [], 200, False, threading.Event()
        threading.Thread(target=self.serve_forever, args=(0.01,), daemon=True).start()

    def handle_error(self, *_):
        """HAProxy resets idle connections."""


def bearer(token):
    return {"authorization": f"Bearer {token}"}


def url_base64(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


def openssl(*arguments, stdin=b""):
    return subprocess.run(["openssl", *arguments], input=stdin, capture_output=True, check=True).stdout


class GatewayTest(ProcessTest):
    NAMES = ("n1", "n2", "n3")
    cli_environment = BRIEF_WATCH

    def setUp(self):
        super().setUp()
        self.network = f"127.{random.randrange(16, 250)}.{random.randrange(250)}."
        self.http_port, self.https_port, self.app_port, self.metrics_port = (free_port() for _ in range(4))
        self.replicas = {}
        for number, name in enumerate(self.NAMES, 1):
            node = self.node(name, flags=["--allow-privileged"])
            node.ip = f"{self.network}{number}"
            node.flags += ["--bind", node.ip, "--advertise", node.ip, "--gateway", node.ip,
                           "--face", f"prometheus={node.ip}:{self.metrics_port}"]
            self.replicas[name] = self.serve(node, self.app_port)
        self.first = self.joined(*self.nodes)[0]
        self.shoal("gateway", "set", f"ports={self.http_port},{self.https_port}",
                   f"acme-directory=https://127.0.0.1:{free_port()}/dir")

    def serve(self, node, port, name=None, tls=None):
        server = EchoServer(name or node.name, (node.ip, port), tls)
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return server

    def self_signed(self, name, days=90):
        """Returns the certificate and the key, which are also in NAME.crt and NAME.key."""
        base = os.path.join(self.root, name)
        openssl("req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", str(days),
                "-subj", f"/CN={name}", "-addext", f"subjectAltName=DNS:{name},IP:127.0.0.1", "-keyout", base + ".key",
                "-out", base + ".crt")
        with open(base + ".crt", encoding="ascii") as certificate, open(base + ".key", encoding="ascii") as key:
            return certificate.read(), key.read()

    def shoal(self, *words, code=0, **options):
        ran = self.first.cli(*words, **options)
        self.assertEqual(ran.code, code, ran)
        return ran

    def until(self, condition, what):
        until(condition, what, *self.nodes)

    def service(self, *routes, replicas=None, **keys):
        """A route is plain HTTP to the test's servers, unless it says otherwise."""
        routes = [{"port": self.app_port, "tls": "off", **route} for route in routes]
        return {"image": "web:1", "network_mode": "host", "restart": "always", "x-shoal": {"routes": routes},
                "healthcheck": {"test": "true", "interval": "100ms"},
                "deploy": {"replicas": len(self.nodes) if replicas is None else replicas, "update_config": BRIEF_UPDATE,
                           "placement": {"max_replicas_per_node": 1}}, **keys}

    def up(self, services, files=None, code=0, project="shop", flags=(), **options):
        """`files` become the configs of the project."""
        configs = {name: {"content": content} for name, content in (files or {}).items()}
        text = json.dumps({"name": project, "services": services, "configs": configs,
                           "volumes": {"data": {}}}).replace("$", "$$")
        ran = self.shoal("up", "-y", *flags, "-", stdin=text.encode(), code=code, **options)
        if code == 0 and not flags:
            self.await_replicas()
        return ran

    def route(self, *routes, **options):
        return self.up({"web": self.service(*routes)}, **options)

    def await_replicas(self):
        """Waits until every gateway uses all replicas."""
        def is_current(node):
            wanted = {job["name"]: job["replicas"] for job in node.api("GET", "/v1/jobs")[1]}
            return all(route["state"] != "pending" and (
                {"respond", "redirect"} & route["settings"].keys()
                or len(route["replicas"]) == sum(wanted[one["job"]] for one in route["services"]))
                for route in node.api("GET", "/v1/routes")[1])

        self.until(lambda: all(is_current(node) for node in self.nodes), "all gateways have all replicas")

    def connect(self, host, node=None, source=None, ca=None):
        address = ((node or self.first).ip, self.https_port if ca else self.http_port)
        connection = http.client.HTTPConnection(host, timeout=DEADLINE)
        connection.sock = socket.create_connection(address, DEADLINE, (source or "127.0.0.1", 0))
        if ca:
            connection.sock = ssl.create_default_context(cadata=ca).wrap_socket(connection.sock, server_hostname=host)
        return connection

    def get(self, host, path="/", headers=None, body=None, method=None, **where):
        """It is a POST if it has a body. `where` has the options of connect()."""
        with contextlib.closing(self.connect(host, **where)) as connection:
            certificate = connection.sock.getpeercert() if where.get("ca") else None
            connection.request(method or ("GET" if body is None else "POST"), path, body,
                               {"host": host, **(headers or {})})
            response = connection.getresponse()
            content = response.read()
            if response.headers["content-encoding"] == "gzip":
                content = gzip.decompress(content)
            return Response(response.status, response.headers, content.decode(), certificate)

    def status(self, *arguments, **options):
        return self.get(*arguments, **options).status

    def metrics(self, node):
        with urllib.request.urlopen(f"http://{node.ip}:{self.metrics_port}/metrics") as response:
            return response.read().decode()

    def tally(self, count, *arguments, **options):
        return collections.Counter(self.get(*arguments, **options).echo["name"] for _ in range(count))

    def everywhere(self, expected, *arguments, **options):
        self.until(lambda: all(self.status(*arguments, node=node, **options) == expected for node in self.nodes),
                   f"all gateways respond to {arguments} with {expected}")

    @contextlib.contextmanager
    def without_loss(self, host, **where):
        """Sends GET and POST requests while the block runs. All of them must succeed."""
        results, stop = collections.Counter(), threading.Event()

        def load():
            while not stop.wait(0.005) or not results:
                for body in (None, b"x"):
                    try:
                        results[self.status(host, body=body, **where)] += 1
                    except (OSError, http.client.HTTPException) as error:
                        results[repr(error)] += 1

        thread = threading.Thread(target=load)
        thread.start()
        try:
            yield
        finally:
            stop.set()
            thread.join()
        self.assertEqual(set(results), {200}, results)
