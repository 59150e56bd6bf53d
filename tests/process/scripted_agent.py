"""A stand-in for an agent that gives prepared replies, so that a test chooses the moment at which it is lost."""
import http.server
import json
import socketserver
import threading
import urllib.parse

HANG_UP = b""  # The request is read, and the connection is closed without an answer.
SILENCE = None  # The request is read, and the connection stays open without an answer.


def answer(body, status=200):
    """The connection is closed after each answer: libcurl repeats a request that breaks on a reused one."""
    text = json.dumps(body).encode()
    return f"HTTP/1.1 {status} -\r\nConnection: close\r\nContent-Length: {len(text)}\r\n\r\n".encode() + text


def refusal(status, code, message, **more):
    return answer({"error": {"code": code, "message": message, **more}}, status)


class Handler(http.server.BaseHTTPRequestHandler):
    def reply(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        reply = self.server.next_reply(self.command, self.path)
        if reply is SILENCE:
            self.rfile.read()
        else:
            self.wfile.write(reply)

    do_GET = do_PUT = do_POST = do_DELETE = reply


class ScriptedAgent(socketserver.ThreadingUnixStreamServer):
    """`script` maps "METHOD /path" to its replies, which are given in turn, and the last one for ever. A reply is
    bytes, SILENCE, or a function of the query that returns either. Other paths are not found."""

    daemon_threads = True

    def __init__(self, path, script):
        super().__init__(path, Handler)
        self.script = {request: list(replies) for request, replies in script.items()}
        self.requests = []  # ("METHOD /path", query)
        self.lock = threading.Lock()
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def next_reply(self, method, target):
        url = urllib.parse.urlsplit(target)
        request, query = f"{method} {url.path}", dict(urllib.parse.parse_qsl(url.query))
        with self.lock:
            self.requests.append((request, query))
            replies = self.script.get(request, [refusal(404, "not-found", f"the script has no {request}")])
            reply = replies.pop(0) if len(replies) > 1 else replies[0]
        return reply(query) if callable(reply) else reply

    def close(self):
        self.shutdown()
        self.server_close()
