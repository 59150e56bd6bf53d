"""A stand-in for dockerd with its own socket, PID file and data root."""
import contextlib
import json
import os
import pathlib
import shutil
import socketserver
import subprocess
import threading

from harness import until

CONTAINERS = "/containers/json?all=1"


def container(name, source, state="running", labels=None, **mount):
    return {"Id": name, "Names": ["/" + name, "/web/link"], "State": state, "Labels": labels,
            "Mounts": [{"Source": source, "RW": True, **mount}]}


def response(body, status=200):
    return b"HTTP/1.1 %d X\r\nContent-Length: %d\r\n\r\n%s" % (status, len(body), body)


class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        target = self.rfile.readline().decode().split(" ")[1]
        while self.rfile.readline().strip():
            pass
        answer = self.server.answers.get(target, response(b"{}", 404))
        with contextlib.suppress(ConnectionError):
            if answer is None:
                self.rfile.read()
            else:
                self.wfile.write(answer if isinstance(answer, bytes) else response(json.dumps(answer).encode()))


class MockDocker(socketserver.ThreadingUnixStreamServer):
    """`answers` maps a target to a JSON value, to the bytes of a whole response, or to None for no response."""
    daemon_threads = True

    def __init__(self, test):
        self.dir = pathlib.Path(test.root, "docker")
        self.dir.mkdir()
        super().__init__(str(self.dir / "socket"), Handler)
        self.answers = {"/version": {"Version": "20.10"}, CONTAINERS: [], "/volumes": {"Volumes": None}}
        self.connections = 0
        self.config = self.dir / "daemon.json"
        self.environment = {"SHOAL_DOCKER_CONFIG": str(self.config)}
        self.configure(self.server_address)
        os.symlink(shutil.which("cat"), self.dir / "dockerd")
        process = subprocess.Popen([self.dir / "dockerd"], stdin=subprocess.PIPE)
        test.addCleanup(process.communicate)
        until(lambda: pathlib.Path(f"/proc/{process.pid}/comm").read_text() == "dockerd\n", "the process has its name")
        (self.dir / "pid").write_text(str(process.pid))
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()
        test.addCleanup(self.server_close)
        test.addCleanup(self.shutdown)

    def configure(self, socket):
        self.config.write_text(json.dumps(
            {"hosts": [f"unix://{socket}"], "pidfile": f"{self.dir}/pid", "data-root": f"{self.dir}/root"}))

    def verify_request(self, request, client_address):
        self.connections += 1
        return True
