"""An HTTP server on loopback that plays a webhook and keeps what is posted to it."""
import http.server
import json
import threading

SECRET = "T0/hush-hush"


class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        status = self.server.status
        self.server.requests.append({"path": self.path, "headers": self.headers, "body": body, "status": status})
        answer = self.path.encode()  # Some servers repeat the URL in their errors.
        self.send_response(status)
        self.send_header("Location", self.server.url + "/moved")
        self.send_header("Content-Length", str(len(answer)))
        self.end_headers()
        self.wfile.write(answer)

    def log_message(self, *_):
        pass


class Receiver(http.server.ThreadingHTTPServer):
    def __init__(self, test, status=200):
        super().__init__(("127.0.0.1", 0), Handler)
        self.status = status
        self.requests = []
        self.url = f"http://127.0.0.1:{self.server_port}/{SECRET}"
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()
        test.addCleanup(self.server_close)
        test.addCleanup(self.shutdown)

    def alerts(self, kind, status=200):
        """The bodies of that kind that were answered with that status."""
        return [one["body"] for one in list(self.requests) if one["status"] == status and one["body"]["kind"] == kind]
