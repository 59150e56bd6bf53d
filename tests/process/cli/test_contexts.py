"""Contexts with real agents: through a stand-in for ssh, and through a TLS proxy."""
import http.client
import http.server
import os
import ssl
import struct
import subprocess
import threading

from debian import Certificates
from harness import SHOAL, ProcessTest, free_port, main, until

INPUT, INPUT_END, OUTPUT, TAKEN, EXIT = 1, 2, 17, 19, 20


class Forwarder(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def answer(self, status, body):
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def do_GET(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.server.status:
            return self.answer(self.server.status, b"<html>")
        if "/exec" in self.path:
            return self.echo() if self.server.upgrades else self.answer(426, b"")
        agent = http.client.HTTPConnection("127.0.0.1", self.server.agent_port, timeout=60)
        try:
            agent.request(self.command, self.path, body or None,
                          {name: value for name, value in self.headers.items() if name != "Host"})
            response = agent.getresponse()
            self.answer(response.status, response.read())
        finally:
            agent.close()

    do_PUT = do_POST = do_GET

    def echo(self):
        """The fake runtime has no exec, so the proxy plays a `cat` that exits with 3."""
        def send(kind, data):
            self.wfile.write(struct.pack(">BI", kind, len(data)) + data)
        self.close_connection = True
        self.wfile.write(b"HTTP/1.1 101 Switching Protocols\r\nUpgrade: shoal-exec\r\n\r\n")
        while True:
            kind, length = struct.unpack(">BI", self.rfile.read(5))
            data = self.rfile.read(length)
            if kind == INPUT_END:
                return send(EXIT, b"\x03")
            if kind == INPUT:
                send(OUTPUT, data)
                send(TAKEN, struct.pack(">I", length))

    def log_message(self, *_):
        pass


class TlsProxy(http.server.ThreadingHTTPServer):
    def __init__(self, test, certificate, agent_port):
        super().__init__(("127.0.0.1", 0), Forwarder)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(*certificate)
        self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.agent_port = agent_port
        self.upgrades = True
        self.status = None
        self.url = f"https://127.0.0.1:{self.server_port}"
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()
        test.addCleanup(self.server_close)
        test.addCleanup(self.shutdown)


class Contexts(ProcessTest):
    def setUp(self):
        super().setUp()
        self.http_port = free_port()
        self.a = self.node("a", flags=["--http", f"127.0.0.1:{self.http_port}", "--init"]).start()
        # A command that ignored its context would fail at this address.
        self.env = {"XDG_CONFIG_HOME": self.root, "SHOAL_ADDR": f"unix://{self.root}/none",
                    "PATH": f"{self.root}:{os.environ['PATH']}"}

    def shoal(self, *words, code=0, **options):
        ran = self.a.cli(*words, env=self.env, **options)
        self.assertEqual(ran.code, code, ran)
        return ran

    def test_over_ssh_until_the_node_is_in_another_cluster(self):
        with open(os.path.join(self.root, "ssh"), "w", encoding="utf-8") as file:
            file.write(f"#!/bin/sh\nSHOAL_ADDR=unix://{self.a.socket} exec {SHOAL} dial-stdio\n")
        os.chmod(file.name, 0o700)
        self.shoal("context", "add", "prod", "ssh://ann@a.invalid")
        self.shoal("--context", "prod", "kv", "put", "color", "blue")
        self.assertEqual(self.a.cli("kv", "get", "color").out, "blue")
        for words in (("reset", "-y"), ("init",)):
            self.assertEqual(self.a.cli(*words).code, 0)
        ran = self.shoal("--context", "prod", "kv", "put", "color", "red", code=1)
        self.assertIn("but context 'prod' is for cluster", ran.err)
        self.assertEqual(self.a.api("GET", "/v1/kv/color")[0], 404)

    def test_over_https(self):
        certificates = Certificates(self.root)
        proxy, spare = (TlsProxy(self, certificates.sign(name), self.http_port) for name in ("proxy", "spare"))
        misnamed = TlsProxy(self, certificates.sign("misnamed", "DNS:other.invalid"), self.http_port)
        token = ("--token-file", os.path.join(self.a.data, "api-token"))
        ca = ("--ca", certificates.authority)
        self.assertIn("not trusted", self.shoal("context", "add", "prod", proxy.url, *token, code=7).err)
        self.assertIn("another host", self.shoal("context", "add", "prod", misnamed.url, *token, *ca, code=7).err)
        self.assertIn("token", self.shoal("context", "add", "prod", proxy.url, *ca, code=1).err)
        self.shoal("context", "add", "prod", f"{proxy.url},{spare.url}", *token, *ca)

        self.apply(self.a, name="web", image="fake/talk")
        until(lambda: self.healthy_on(self.a, "web"), "web runs", self.a)
        with subprocess.Popen([SHOAL, "--context", "prod", "logs", "-f", "web"], env=self.env,
                              stdout=subprocess.PIPE) as follower:
            line = follower.stdout.readline()
            follower.kill()
        self.assertTrue(line)

        text = "0123456789abcde\n" * 65536  # more than the window of the protocol and any buffer
        command = ("--context", "prod", "exec", "-i", "web", "cat")
        self.assertTrue(self.shoal(*command, stdin=text.encode(), code=3).out == text)
        proxy.upgrades = False
        self.assertIn("did not pass the Upgrade header", self.shoal(*command, code=1).err)
        proxy.status = 502
        self.assertIn("the proxy answered with status 502; asked", self.shoal(*command, code=3).err)


if __name__ == "__main__":
    main()
