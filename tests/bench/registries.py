"""The nodes of a registry, shoal's or etcd's, and how each is written to and watched by HTTP."""
import base64
import http.client
import json
import os
import subprocess
import time

from agents import Failed, _end_with_parent

NODES = 3


def base64_of(text):
    return base64.b64encode(text.encode()).decode()


class Registry:
    """What both have in common. `folder` is on a disk: what is acknowledged is synced."""
    port = 0
    headers = {}

    def __init__(self, folder, network, nodes=NODES):
        self.folder = folder
        self.addresses = [f"127.{network}.0.{number + 1}" for number in range(nodes)]
        self.processes = {}

    def __enter__(self):
        self.start()
        return self

    def __exit__(self, *_):
        for process in self.processes.values():
            process.kill()
            process.wait()

    def launch(self, number, command):
        with open(os.path.join(self.folder, f"log{number}"), "ab") as log:
            self.processes[number] = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                                                      preexec_fn=_end_with_parent)

    def kill(self, number):
        self.processes[number].kill()
        self.processes[number].wait()

    def ask(self, number, method, path, body=None, timeout=5):
        connection = http.client.HTTPConnection(self.addresses[number], self.port, timeout=timeout)
        try:
            connection.request(method, path, json.dumps(body) if body is not None else None,
                               {"Content-Type": "application/json", **self.headers})
            answer = connection.getresponse()
            return answer.status, json.loads(answer.read() or b"null")
        finally:
            connection.close()

    def write(self, number, key, value, timeout=5):
        """Whether it was acknowledged by two disks or more."""
        return self.answers(number, *self.put(key, value), timeout=timeout)

    def answers(self, number, method, path, body=None, timeout=3):
        try:
            return self.ask(number, method, path, body, timeout)[0] == 200
        except (OSError, http.client.HTTPException, ValueError):
            return False

    def fastest_node(self) -> int:
        """The node that a single client should write to."""
        return 0

    def until_all_write(self):
        for number in range(len(self.addresses)):
            self.until_written(number)

    def until_written(self, number):
        """Seconds until a write succeeds there."""
        since = time.monotonic()
        while time.monotonic() < since + 60:
            if self.write(number, "probe", "x", timeout=0.3):  # What waits for a lost node is asked again.
                return time.monotonic() - since
        raise Failed(f"{self.name}: no write succeeds; see {self.folder}")


class Shoal(Registry):
    name = "shoal"
    port = 7380
    faces = {"dns": 5353}

    def start(self):
        self.headers = {"Authorization": "Bearer open-sesame"}
        token = os.path.join(self.folder, "token")
        for number, address in enumerate(self.addresses):
            data, door = (os.path.join(self.folder, f"{kind}{number}") for kind in ("n", "s"))
            os.mkdir(data, 0o700)
            with open(os.open(os.path.join(data, "api-token"), os.O_WRONLY | os.O_CREAT, 0o600), "wb") as file:
                file.write(b"open-sesame\n")
            enter = ["--join", self.addresses[0], "--token-file", token] if number else ["--init"]
            faces = [f"--face={name}={address}:{port}" for name, port in self.faces.items()]
            self.launch(number, [os.environ["SHOAL"], "agent", "--runtime", "none", "--name", f"n{number}", "--bind",
                                 address, "--advertise", address, "--data-dir", data, "--socket", door, "--http",
                                 f"{address}:{self.port}", *faces, *enter])
            if not number:
                self.let_others_in(door, token)
        self.until_all_write()

    @staticmethod
    def let_others_in(door, token):
        while not os.path.exists(door):
            time.sleep(0.01)
        told = subprocess.run([os.environ["SHOAL"], "token", "-q"], check=True, stdout=subprocess.PIPE,
                              env={**os.environ, "SHOAL_ADDR": "unix://" + door})
        with open(os.open(token, os.O_WRONLY | os.O_CREAT, 0o600), "wb") as file:
            file.write(told.stdout)

    @staticmethod
    def put(key, value):
        return "PUT", f"/v1/kv/{key}?acks=2", {"value": value}

    def watch(self, number):
        """A request whose answer comes with the next change below w/."""
        token = self.ask(number, "GET", "/v1/watch?prefix=kv/w/")[1]["next"]
        return self._request("GET", f"/v1/watch?prefix=kv/w/&wait_ms=30000&since={token}")

    def _request(self, method, path):
        lines = [f"{method} {path} HTTP/1.1", "Host: localhost", *map(": ".join, self.headers.items()), "", ""]
        return "\r\n".join(lines).encode()

    # A read, a list and a write, each as a client gets it that asks for nothing special.
    everyday = [("GET", "/v1/kv/probe"), ("GET", "/v1/services"), ("PUT", "/v1/kv/alone", {"value": "x"})]
    news = b'"kv/w/'
    begun = None


class Etcd(Registry):
    name = "etcd"
    port = 2379

    def start(self):
        for number in range(len(self.addresses)):
            self.bring_up(number)
        self.until_all_write()

    def fastest_node(self) -> int:
        """A follower would forward each write to the leader."""
        states = [self.ask(number, "POST", "/v3/maintenance/status", {})[1] for number in range(len(self.addresses))]
        return [state["header"]["member_id"] for state in states].index(states[0]["leader"])

    def bring_up(self, number):
        address = self.addresses[number]
        cluster = ",".join(f"e{other}=http://{at}:2380" for other, at in enumerate(self.addresses))
        clients, peers = (f"http://{address}:{port}" for port in (self.port, 2380))
        self.launch(number, [os.environ["ETCD"], "--name", f"e{number}", "--data-dir", f"{self.folder}/e{number}",
                             "--listen-peer-urls", peers, "--initial-advertise-peer-urls", peers,
                             "--listen-client-urls", clients, "--advertise-client-urls", clients,
                             "--initial-cluster", cluster, "--log-level", "error"])

    @staticmethod
    def put(key, value):
        return "POST", "/v3/kv/put", {"key": base64_of(key), "value": base64_of(value)}

    def watch(self, _number):
        body = json.dumps({"create_request": {"key": base64_of("w/"), "range_end": base64_of("w0")}})
        return (f"POST /v3/watch HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\n"
                f"Content-Length: {len(body)}\r\n\r\n{body}").encode()

    everyday = [("POST", "/v3/kv/range", {"key": base64_of("probe")}),
                ("POST", "/v3/kv/range", {"key": base64_of("w/"), "range_end": base64_of("w0")}),
                ("POST", "/v3/kv/put", {"key": base64_of("alone"), "value": base64_of("x")})]
    news = b'"events"'
    begun = b'"created":true'
