"""A proxy in front of an ACME server that fails the first request for an account with an internal error."""
import http.client
import http.server
import json
import ssl
import threading

PROBLEM = json.dumps({"type": "urn:ietf:params:acme:error:serverInternal", "detail": "Error saving account"}).encode()


class Handler(http.server.BaseHTTPRequestHandler):
    def forward(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.path == "/sign-me-up" and not self.server.has_failed.is_set():
            self.server.has_failed.set()
            return self.respond(500, [("Content-Length", len(PROBLEM))], PROBLEM)
        if self.path == "/order-plz" and self.server.rate_limit:
            problem = json.dumps({"detail": self.server.rate_limit}).encode()
            return self.respond(429, [("Content-Length", len(problem)), ("Retry-After", 7200)], problem)
        # The server makes its URLs from the header Host, so they lead to this proxy.
        upstream = http.client.HTTPSConnection(self.server.upstream, context=self.server.trust)
        upstream.request(self.command, self.path, body, dict(self.headers))
        response = upstream.getresponse()
        content = response.read()
        upstream.close()
        return self.respond(response.status, [header for header in response.getheaders()
                                              if header[0] != "Transfer-Encoding"], content)

    do_GET = do_HEAD = do_POST = forward

    def respond(self, status, headers, body):
        self.send_response_only(status)
        for header in headers:
            self.send_header(*header)
        self.end_headers()
        self.wfile.write(body)


class UnreliableCa(http.server.ThreadingHTTPServer):
    def __init__(self, test, upstream, certificate, key):
        """The proxy and the server at the address `upstream` both use the files `certificate` and `key`."""
        super().__init__(("127.0.0.1", 0), Handler)
        self.upstream = upstream
        self.rate_limit = ""  # the text with which it refuses orders
        self.trust = ssl.create_default_context(cafile=certificate)
        self.has_failed = threading.Event()
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(certificate, key)
        self.socket = context.wrap_socket(self.socket, server_side=True)
        self.directory = f"https://127.0.0.1:{self.server_port}/dir"
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()
        test.addCleanup(self.server_close)
        test.addCleanup(self.shutdown)
