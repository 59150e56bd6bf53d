"""Network probes of real containers. The test serves them itself, from inside each container's network."""
import http.server
import os
import socket
import ssl
import subprocess
import threading

import kernel
from containerd_process import Containerd
from harness import ProcessTest, free_port, main, until

IMAGE = "test/busybox:1"


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.server.requests.append((self.connection.getsockname()[0], self.headers["Host"], self.path))
        self.send_response(self.server.status)
        self.end_headers()

    def log_message(self, *arguments):
        pass


class Server(http.server.HTTPServer):
    def __init__(self, port):
        super().__init__(("", port), Handler)
        self.status, self.requests = 200, []

    def server_bind(self):
        """The base class would look up the host's name."""
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        self.socket.bind(self.server_address)


def readiness(*test):
    return [{"type": "readiness", "test": test, "interval_ms": 200, "timeout_ms": 30_000, "retries": 1}]


class Probes(ProcessTest):
    def setUp(self):
        super().setUp()
        self.containerd = Containerd()
        self.addCleanup(self.containerd.remove)
        self.containerd.start()
        self.agent, = self.joined(self.node("a", flags=[*self.containerd.flags(), "--allow-privileged"]))
        self.assertEqual(self.agent.cli("image", "load", os.environ["SHOAL_TEST_IMAGE"]).code, 0)

    def serve(self, network, port, tls=False):
        with kernel.network(network):
            server = Server(port)
        if tls:
            pem = os.path.join(self.root, "server.pem")
            subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                            "-subj", "/CN=other", "-keyout", pem, "-out", pem], check=True, capture_output=True)
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(pem)
            server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return server

    def reports(self, job, health, output=""):
        def matches(slot):
            return slot.get("health") == health and output in slot.get("detail", "")
        until(lambda: any(map(matches, self.job(self.agent, job)["slots"])), f"{job} is {health}: {output}", self.agent)

    def test_a_probe_goes_to_the_replicas_address_also_after_a_restart_of_the_agent(self):
        port = free_port()
        on_host = self.serve("/proc/self/ns/net", port)
        self.apply(self.agent, name="db", image=IMAGE, templates=True, internal=True,
                   process={"hostname": "db-{{.Replica.Index}}"}, environment={"NODE": "{{.Replica.NodeName}}"},
                   command=["sh", "-c", "echo $(hostname) {{.Replica.Hostname}} $NODE {{.Replica.Address}}; sleep 999"],
                   probes=readiness("HTTPS", f"{port}/ready?x=1", "Host: db.test"))
        self.reports("db", "starting", "connection refused")
        self.shows(self.agent, ["explain", "db"], "its readiness probe has not passed yet: connection refused")
        (pid,) = self.containerd.pids().values()
        inside = self.serve(f"/proc/{pid}/ns/net", port, tls=True)
        self.reports("db", "healthy")
        address = self.job(self.agent, "db")["slots"][0]["address"]
        self.assertEqual(inside.requests[0], (address, "db.test", "/ready?x=1"))
        self.shows(self.agent, ["logs", "db"], f"db-0 db-0 a {address}")

        self.agent.kill()
        inside.status = 503
        self.agent.start()
        self.reports("db", "not_ready", "HTTP 503")
        inside.status = 200
        self.reports("db", "healthy")
        self.assertEqual(list(self.containerd.pids().values()), [pid])
        self.assertEqual(on_host.requests, [])

        self.apply(self.agent, name="host", image=IMAGE, command=["sleep", "999"], process={"network": "host"},
                   probes=readiness("HTTP", str(port)))
        self.reports("host", "healthy")
        self.assertEqual(on_host.requests[0], ("127.0.0.1", f"127.0.0.1:{port}", "/"))


if __name__ == "__main__":
    main()
