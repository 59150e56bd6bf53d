"""A guestbook: POST adds an entry at the Redis leader, and GET lists the entries from a follower."""
import socket
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


def redis(host, *words):
    """Returns the items of the reply if it is an array."""
    with socket.create_connection((host, 6379), 2) as connection, connection.makefile("rb") as reply:
        connection.sendall(b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(w), w) for w in words))
        head = reply.readline()
        if not head.startswith((b"*", b":")):
            raise OSError(f"Redis replied {head!r}")
        count = int(head[1:]) if head.startswith(b"*") else 0
        return [reply.read(int(reply.readline()[1:]) + 2)[:-2] for _ in range(count)]


class Guestbook(BaseHTTPRequestHandler):
    def respond(self, *command):
        try:
            status, lines = 200, redis(*command) if command else []
        except OSError as error:
            status, lines = 503, [str(error).encode()]
        self.send_response(status)
        self.send_header("Content-Type", "text/plain; charset=utf-8")
        self.end_headers()
        self.wfile.writelines(line + b"\n" for line in lines)

    def do_GET(self):
        if self.path == "/healthz":
            self.respond()
        else:
            self.respond("redis-follower.guestbook.svc.cluster.local", b"LRANGE", b"entries", b"0", b"-1")

    def do_POST(self):
        self.respond("redis-leader", b"RPUSH", b"entries", self.rfile.read(int(self.headers["Content-Length"])))


ThreadingHTTPServer(("127.0.0.1", 8000), Guestbook).serve_forever()
