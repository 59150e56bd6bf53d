"""Agents are paused for up to 8 seconds. No request to their containers may be lost, and nothing may start twice."""
import contextlib
import json
import socket
import time

import make_image
from fleet import Fleet, job
from teams.scenario import page
from violations import Violation
from visitors import visitors

# Each start is recorded. The port 9001 echoes, for connections that stay open.
SERVER = """trap exit TERM; echo $$NAME >> /records/starts; mkdir /tmp/login; echo $$NAME > /tmp/login/index.html
httpd -f -p 9000 -h /tmp & busybox nc -ll -p 9001 -e cat & wait"""
PORTS = {"db": 8080, "web": 8082}  # The echo is published at the next port.


class Pauses:
    REPORTED = ("node ls",)

    def __init__(self, options, counts):
        size = options.nodes or 3
        self.fleet, self.counts, self.minimum_actions = Fleet(size, machines=size), counts, 0
        self.replicas = {"db": 1, "web": size, "kept": 1, "migration": 1}
        self.connections = []

    def compose_file(self):
        services = {name: {"image": make_image.NAME, "command": ["sh", "-c", SERVER], "environment": {"NAME": name},
                           "restart": "always", "volumes": [f"{self.fleet.records}:/records"],
                           "deploy": {"replicas": count}} for name, count in self.replicas.items()}
        for name, port in PORTS.items():
            services[name]["ports"] = [f"{port}:9000", f"{port + 1}:9001"]
            services[name]["x-shoal"] = {"routes": [{"host": f"{name}.test", "port": 9000, "tls": "off"}]}
        services["db"]["volumes"].append("data:/data")
        services["kept"]["x-shoal"] = {"on_partition": "keep"}
        services["migration"]["restart"] = "no"
        return json.dumps({"name": "shop", "services": services, "volumes": {"data": {}}}).encode()

    def start(self):
        fleet = self.fleet
        fleet.boot()
        fleet.members[0].shoal("up", "-y", "-d", "-", stdin=self.compose_file())
        fleet.eventually(self.check_settled)
        for member in fleet.members:
            fleet.eventually(self.ask, member)
        self.connections = [socket.create_connection((member.host.address, port + 1), timeout=20)
                            for member in fleet.members for port in PORTS.values()]

    def check_settled(self):
        for member in self.fleet.members:
            standings, ways = member.agent.standings(), {link["way"] for link in member.ways()}
            assert set(standings.values()) == {"alive"}, f"{member.name} sees {standings}"
            assert ways <= {"tunnel"}, f"{member.name} reaches the others by {ways}"
            for name, count in self.replicas.items():
                states = [slot["state"] for slot in job(member, f"shop/{name}")["slots"]]
                assert states == ["healthy"] * count, f"{member.name} sees {name} as {states}"

    def ask(self, member):
        """Calls each service at its published port and at the gateway, and returns the number of requests."""
        for name, published in PORTS.items():
            for port in (published, 80):
                text = page(member, port, f"{name}.test")
                assert text == name, f"port {port} answers for {name} with {text!r}"
        return 2 * len(PORTS)

    @contextlib.contextmanager
    def visited(self):
        with visitors(self.fleet.members, self.ask, 0.1) as clients:
            yield
        for name, client in clients.items():
            if client.exception():
                raise Violation("Stalls", f"a request to {name} was lost: {client.exception()!r}")
            self.counts["requests"] += sum(client.result())

    def choose(self, _, draw):
        return "pause", lambda: self.pause(draw.choice(self.fleet.members), draw.choice([1, 2, 3, 5, 8, 8]))

    def pause(self, node, seconds):
        with self.visited():
            with self.fleet.suffering("freeze", node):
                time.sleep(seconds)  # This is the length of the fault, not a wait for anything.
            self.fleet.eventually(self.check_settled)
        self.finish()

    def finish(self):
        starts = sorted(name for name, in self.fleet.recorded("starts"))
        if len(starts) > sum(self.replicas.values()):
            raise Violation("Stalls", f"a replica has started twice: {starts}")
        for connection in self.connections:
            with contextlib.suppress(OSError):
                connection.sendall(b"x")
                if connection.recv(1) == b"x":
                    continue
            raise Violation("Stalls", f"an open connection has ended: {connection}")
