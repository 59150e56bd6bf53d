"""The releases and routes of the five nodes. Each replica answers with its version."""
import contextlib
import http.client
import json
import socket
import ssl
from collections import Counter

import make_image
from fleet import get, job
from visitors import visitors

JOB, REPLICAS = "shop/web", 3
# An unhealthy version serves its page too, so a client notices if it gets traffic.
SERVER = """trap exit INT TERM; [ $$KIND = crashing ] && exit 3
echo $$V > /tmp/index.html; [ $$KIND = good ] && touch /tmp/ok; httpd -f -p 9000 -h /tmp & wait"""


def compose_file(version, kind):
    return json.dumps({"name": "shop", "services": {"web": {
        "image": make_image.NAME, "command": ["sh", "-c", SERVER], "environment": {"V": version, "KIND": kind},
        "restart": "always",
        "healthcheck": {"test": "wget -q -O - http://127.0.0.1:9000/ok", "interval": "3s", "timeout": "30s",
                        "retries": 3, "start_period": "5s", "start_interval": "1s"},
        "deploy": {"replicas": REPLICAS, "update_config": {"delay": "2s", "failure_action": "rollback"}},
        "x-shoal": {"routes": [{"host": "shop.test", "tls": "off"}, {"host": f"{version}.test"}]}}}}).encode()


def page(node, host="shop.test", tls=None):
    """The text of the page, or else a status or an error in brackets."""
    try:
        with contextlib.closing(http.client.HTTPConnection(host, timeout=20)) as connection:
            connection.sock = socket.create_connection((node.host.address, 443 if tls else 80), timeout=20)
            if tls:
                connection.sock = tls.wrap_socket(connection.sock, server_hostname=host)
            connection.request("GET", "/")
            response = connection.getresponse()
            return response.read().decode().strip() if response.status == 200 else f"[{response.status}]"
    except (OSError, http.client.HTTPException) as error:
        return f"[{error!r}]"


class Website:
    def __init__(self, fleet, counts):
        self.fleet, self.counts = fleet, counts
        self.latest = self.good = self.retired = None  # versions; the retired one was good before
        self.generation = 0

    def release(self, through, version, kind):
        self.fleet.note(f"  {through.name}: release of {version}, which is {kind}")
        self.latest = version
        if kind == "good":
            self.retired, self.good = self.good, version
        through.shoal("up", "-y", "-d", "-", stdin=compose_file(version, kind))
        self.generation = job(through, JOB)["generation"]
        self.counts[f"{kind} releases"] += 1

    def nodes_in_release(self, member):
        """Passes once the release has placed a replica, and returns the nodes that it depends on."""
        web = job(member, JOB)
        assert web["generation"] >= self.generation, f"{member.name} lacks the release"
        assert web["release"]["updated"] or "failure" in web["release"], f"nothing is placed: {web['release']}"
        new = [slot["successor"]["node"] for slot in web["slots"] if slot.get("successor", {}).get("node")]
        return [get(member, f"/v1/jobs/{JOB}/explain")["coordinator"], *new]

    def check_served(self, members):
        """The release has its result, and these members serve the last good version from replicas among them."""
        names = {member.name for member in members}
        for member in members:
            web = job(member, JOB)
            release, state = web["release"], "current" if self.latest == self.good else "rolled-back"
            assert (web["generation"], release["state"], release["steady"]) == (self.generation, state, True), \
                f"{member.name}: generation {web['generation']} has {release}; expected: {self.generation}, {state}"
            assert {slot["node"] for slot in web["slots"]} <= names, f"{member.name} sees {web['slots']}"
            tls = ssl.create_default_context(cadata=get(member, "/v1/certificates/ca")["pem"])
            pages = [page(member) for _ in range(2 * REPLICAS)] + [page(member, f"{self.good}.test", tls)]
            assert set(pages) == {self.good}, f"{member.name} serves {pages} instead of {self.good}"
            old = page(member, f"{self.retired}.test")
            assert old == "[404]", f"{member.name} still has the route of {self.retired}: {old}"

    @contextlib.contextmanager
    def visited(self, may_lose):
        """Clients call every member meanwhile. They may see only the good versions from before and after."""
        before = self.good
        with visitors(self.fleet.members, page, 0.25) as clients:
            yield
        for name, client in clients.items():
            pages = Counter(client.result())
            lost = {text for text in pages if text.startswith("[")}
            assert set(pages) - lost <= {before, self.good}, f"{name} has served a wrong version: {pages}"
            assert may_lose or not lost, f"{name} has lost requests: {pages}"
            self.counts["requests"] += pages.total()
            self.counts["requests lost in faults"] += sum(pages[text] for text in lost)
