"""Two teams with deploy tokens on two nodes. Nothing that `shop` does may change what the names of `blog` answer."""
import contextlib
import http.client
import itertools
import os
import subprocess

import make_image
from fleet import Fleet, get, job, put
from teams.actions import ACTIONS
from teams.team import Team, server
from violations import Violation

DNS_PORT = 8600


def page(member, port, host="any.test"):
    with contextlib.closing(http.client.HTTPConnection(member.host.address, port, timeout=20)) as connection:
        connection.request("GET", "/login/", headers={"Host": host})
        return connection.getresponse().read().decode().strip()


def places(member, name):
    ran = subprocess.run(["dig", f"@{member.host.address}", "-p", str(DNS_PORT), "+short", "+tries=1", "SRV", name],
                         capture_output=True, text=True, check=False)
    assert ran.returncode == 0, f"the name server of {member.name} does not answer: {ran}"
    return ran.stdout.splitlines()


class Teams:
    REPORTED = ("route ls",)
    NAMES_OF_DB = ("db", "blog_db", "blog-db-1", "0.db.blog", "tasks.db", "db.blog.shoal.internal")

    def __init__(self, options, counts):
        self.fleet, self.counts, self.script = Fleet(2, machines=2), counts, options.play
        self.minimum_actions, self.numbers = 0, itertools.count(1)
        self.home = self.fleet.members[0]  # It runs `blog`, and has no faults.
        self.archive = os.path.join(os.environ["TMPDIR"], "one-image.tar")
        self.hosts = ["blog.test", "0.blog.test", "web.blog.shoal.internal", "0.web.blog.shoal.internal"]
        self.blog = self.shop = self.chosen_port = None

    def start(self):
        for member in self.fleet.members:
            member.agent.flags += ["--face", f"dns={member.host.address}:{DNS_PORT}"]
        self.fleet.boot()
        layers = [make_image.layer(make_image.files)]
        make_image.oci(self.archive, [("test/built:1", make_image.config(layers, ""))], layers)
        self.blog, self.shop = Team(self.fleet, "blog"), Team(self.fleet, "shop")
        pinned = {"placement": {"constraints": [f"node.hostname=={self.home.name}"]}}
        self.require(self.blog.up(
            db=server("blog/db", ports=["9000"], volumes=["data:/data"], deploy=pinned),
            web=server("blog/web", {}, {"host": "blog.test", "replica_hosts": True}, ports=["8080:9000"],
                       networks=["default", "proxy"], deploy=pinned)))
        self.fleet.eventually(self.home.shoal, "exec", "blog/db", "sh", "-c", "echo blog/db > /data/owner")
        self.chosen_port, = job(self.home, "blog/db")["slots"][0]["ports"]
        self.share_with_shop()
        self.check()

    def share_with_shop(self):
        """An administrator lets `shop` into a network of `blog`, and lets it read a volume."""
        self.require(self.shop.up(as_admin=True,
                                  reader=server("shop/reader", networks=["proxy"], volumes=["data:/data:ro"])))

    def choose(self, number, draw):
        name = self.script[number - 1] if self.script else draw.choice(sorted(ACTIONS))

        def perform():
            # Both use one node at a time, because two nodes can give away the same new name at once.
            self.blog.through = self.shop.through = draw.choice(self.fleet.members)
            ACTIONS[name](self, draw)
            self.check()
        return name, perform

    def finish(self):
        self.require(self.blog.up())

    def new_name(self):
        return f"new{next(self.numbers)}"

    def require(self, ran):
        if ran.code != 0:
            raise Violation("Teams", f"a team cannot use its own names: {ran}")

    def add_host(self, host):
        """`blog` gets a host that `shop` has given up, which waits for the verdict on that release."""
        def deploy():
            ran = self.blog.up(web=self.blog.services["web"])
            assert ran.code == 0, f"Teams: the host {host} does not become free: {ran}"

        self.blog.services["web"]["x-shoal"]["routes"].append({"host": host, "port": 9000, "tls": "off"})
        self.fleet.eventually(deploy)
        self.hosts.append(host)

    def await_shop(self):
        def check():
            for member in self.fleet.members:
                for listed in get(self.shop.through, "/v1/jobs"):
                    one = job(member, listed["name"])
                    states = [(slot["state"], bool(slot.get("outdated"))) for slot in one["slots"]]
                    assert states == [("healthy", False)] * one["replicas"], f"{member.name} sees {one}"

        self.fleet.eventually(check, every=0.2)

    def await_marker(self):
        """Once a new name is served everywhere, so is all that was written before it."""
        name, node = self.new_name(), self.shop.through
        put(node, "/v1/jobs/marker/marker", {
            "name": "marker/marker", "image": make_image.NAME, "replicas": 0, "networks": ["proxy"], "aliases": [name],
            "routes": [{"host": "marker.test", "tls": "off", "respond": {"status": 200, "body": name}}]})
        put(node, f"/v1/services/{name}", {"name": name, "port": 9})

        def check():
            for member in self.fleet.members:
                self.expect(f"port 80 of {member.name}", page(member, 80, "marker.test"), name)
                assert places(member, f"{name}.service.consul"), f"the DNS of {member.name} lacks {name}"
            self.home.shoal("exec", "blog/web", "grep", "-w", name, "/etc/hosts")

        self.fleet.eventually(check, every=0.2)

    def expect(self, name, answer, wanted):
        """An answer from the other team fails at once. Any other wrong answer may be a node that is recovering."""
        if "shop/" in answer:
            raise Violation("Teams", f"{name} answers '{answer}' instead of '{wanted}'")
        assert answer == wanted, f"Teams: {name} answers '{answer}' instead of '{wanted}'"
        self.counts["answers"] += 1

    def check_answers(self):
        for member in self.fleet.members:
            for host in self.hosts:
                self.expect(f"{host} at {member.name}", page(member, 80, host), "blog/web")
            self.expect(f"port 8080 of {member.name}", page(member, 8080), "blog/web")
            for name in ("blog-web.service.consul", "0.blog-web.service.consul", "web.blog.shoal.internal"):
                found = places(member, name)
                if len(found) > 1:
                    raise Violation("Teams", f"{name} has one replica, but {member.name} lists {found}")
                assert found, f"Teams: {member.name} does not resolve {name}"
        self.expect(f"port {self.chosen_port}", page(self.home, self.chosen_port), "blog/db")
        script = "; ".join(f"echo $(wget -qO- http://{name}:9000/)" for name in self.NAMES_OF_DB)
        answers = self.home.shoal("exec", "blog/web", "sh", "-c", script).out.splitlines()
        for name, answer in zip(self.NAMES_OF_DB, answers, strict=True):
            self.expect(f"{name} in blog/web", answer, "blog/db")
        self.expect("blog_data", self.home.shoal("exec", "blog/db", "cat", "/data/owner").out.strip(), "blog/db")

    def check(self):
        self.await_shop()
        self.await_marker()
        self.fleet.eventually(self.check_answers)
