"""The gateway reaches real containers on all nodes, and loses no request when they move.

It runs in a world of its own (scripts/lab), on three of the demo's hosts.
"""
import contextlib
import http.client
import json
import os
import pathlib
import subprocess
import threading
from collections import Counter

from harness import SHOAL, Ran, main
from wired import EXPOSED, Wired, compose, server

WEB = f"trap exit INT TERM; echo $$V > /tmp/index.html; httpd -f -p {EXPOSED} -h /tmp & wait"


def shop(version):
    web = server(replicas=3, command=["sh", "-c", WEB], environment={"V": version}, networks=["back"],
                 healthcheck={"test": f"wget -q -O - http://127.0.0.1:{EXPOSED}/", "interval": "5s",
                              "start_period": "1m", "start_interval": "250ms"})
    web["deploy"]["update_config"] = {"monitor": "1s"}
    web["x-shoal"] = {"routes": [{"host": "shop.test", "tls": "off"}]}
    return compose("shop", {"back": {"internal": True}}, web=web)


def page(member):
    try:
        with contextlib.closing(http.client.HTTPConnection(member.host.address, timeout=60)) as connection:
            connection.request("GET", "/", headers={"host": "shop.test"})
            response = connection.getresponse()
            return response.read().decode().strip() if response.status == 200 else response.status
    except (OSError, http.client.HTTPException) as error:
        return repr(error)


class Gateway(Wired):
    HOSTS = 3

    @contextlib.contextmanager
    def without_loss(self, members):
        stop, pages = threading.Event(), {member: Counter() for member in members}

        def load(member):
            while not stop.wait(0.02) or not pages[member]:
                pages[member][page(member)] += 1

        threads = [threading.Thread(target=load, args=(member,)) for member in members]
        for thread in threads:
            thread.start()
        try:
            yield
        finally:
            stop.set()
            for thread in threads:
                thread.join()
        for member, counts in pages.items():
            self.assertLessEqual(set(counts), {"old", "new"}, f"{member.name}: {counts}")

    def await_replicas(self, members):
        """Waits until the gateways of these members use three replicas, all on these members."""
        names = {member.name for member in members}

        def is_ready(member):
            route, = (one for one in member.ask("route", "ls") if one["host"] == "shop.test")
            return len(route["replicas"]) == 3 and {one["node"] for one in route["replicas"]} <= names

        self.until(lambda: all(is_ready(member) for member in self.members if member.agent.process),
                   f"three replicas serve on {names}")

    def check_exec_over_https(self, member):
        """The member has no replica, so it relays the command."""
        member.shoal("gateway", "set", "ui=api.localhost")
        self.until(lambda: [one["state"] for one in member.ask("route", "inspect", "api.localhost")["nodes"]]
                   == ["serving"] * 3,
                   "the API has its certificate")
        ca = pathlib.Path(member.agent.dir, "ca.pem")
        ca.write_text(member.shoal("cert", "ca").out, encoding="ascii")
        environment = {"SHOAL_ADDR": "https://api.localhost", "SHOAL_CA_FILE": str(ca),
                       "SHOAL_API_TOKEN": member.shoal("access", "add", "ops", "--role", "admin", "-q").out.strip()}
        ran = Ran(subprocess.run([*member.host.inside, SHOAL, "exec", "-i", "shop/web.0", "--", "sh", "-c",
                                  "echo é $(cat)"],
                                 input=b"x\n", env={**os.environ, **environment}, capture_output=True, check=False))
        self.assertEqual((ran.code, ran.out), (0, "é x\n"), ran)

    def check_a_single_server_is_renamed_upgraded_and_moved(self):
        def site(name, version, *volumes):
            web = server(command=["sh", "-c", "sleep 2; " + WEB], environment={"V": version}, volumes=volumes,
                         stop_grace_period="10s")
            web["deploy"]["update_config"] = {"monitor": "1s"}
            web["x-shoal"] = {"routes": [{"host": "shop.test", "tls": "off"}]}
            return json.dumps({"name": "shop", "services": {name: web}, "volumes": {"data": {}}}).encode()

        def await_page(text):
            self.until(lambda: all(page(member) == text for member in self.members), f"all gateways serve {text}")

        n1 = self.members[0]
        n1.shoal("up", "-y", "-", stdin=site("first", "new"))
        await_page("new")
        with self.without_loss(self.members):
            n1.shoal("up", "-y", "-", stdin=site("web", "old", "data:/data"))
            await_page("old")
            n1.shoal("up", "-y", "-", stdin=site("web", "new", "data:/data"))
            await_page("new")
            holder = n1.ask("ps", "shop/web")[0]["node"]
            n1.shoal("node", "drain", "-y", "--volumes", holder)
            await_page("new")
        self.assertNotEqual(n1.ask("ps", "shop/web")[0]["node"], holder)
        n1.shoal("node", "uncordon", holder)
        n1.shoal("down", "-y", "-p", "shop")

    def check_requests_in_progress(self, home, other):
        """The server has a volume and dies of its stop signal. It responds when the whole body has arrived."""
        script = ("mkdir /tmp/cgi-bin; printf '#!/bin/sh\\ntouch /tmp/begun; a=$$(head -c 2); echo; echo $$V$$a' "
                  f"> /tmp/cgi-bin/slow; chmod +x /tmp/cgi-bin/slow; exec httpd -f -p {EXPOSED} -h /tmp")

        def release(version):
            web = server(home, command=["sh", "-c", script], environment={"V": str(version)}, init=True,
                         volumes=["/data"], stop_grace_period="1h")
            web["x-shoal"] = {"routes": [{"host": "slow.test", "tls": "off"}]}
            home.shoal("up", "-y", "-d", "-", stdin=compose("slow", web=web))

        def connect(member):
            return contextlib.closing(http.client.HTTPConnection(member.host.address, timeout=60))

        def post(member):
            with connect(member) as connection:
                connection.request("POST", "/cgi-bin/slow", b"ab", {"host": "slow.test"})
                return connection.getresponse().read().decode().strip()

        release(0)
        for version, member in enumerate((home, other)):
            self.until(lambda: post(member) == f"{version}ab", f"version {version} serves")
            home.shoal("exec", "slow/web", "--", "busybox", "rm", "/tmp/begun")
            with connect(member) as connection:
                connection.request("POST", "/cgi-bin/slow", b"a", {"host": "slow.test", "content-length": "2"})
                self.until(lambda: "begun" in home.shoal("exec", "slow/web", "--", "ls", "/tmp").out, "it has arrived")
                release(version + 1)
                self.until(lambda: "requests in progress" in home.shoal("ps", "slow/web").out, "the stop waits")
                connection.send(b"b")
                self.assertEqual(connection.getresponse().read().decode().strip(), f"{version}ab")
            self.until(lambda: home.ask("ps", "slow/web")[0]["state"] == "healthy", "the successor runs")

    def test_release_drain_and_power_cut(self):
        self.boot()
        self.check_a_single_server_is_renamed_upgraded_and_moved()
        n1, n2, n3 = self.members
        self.assertIn("http://shop.test/", n1.shoal("up", "-y", "-", stdin=shop("old")).out)
        self.await_replicas(self.members)
        with self.without_loss(self.members):
            n1.shoal("up", "-y", "-d", "--canary", "1", "--weight", "10", "-", stdin=shop("new"))
            for member in self.members:
                self.until(lambda: 8 <= Counter(page(member) for _ in range(100))["new"] <= 12,
                           "the canary has a tenth")
            n1.shoal("promote", "shop/web")
            self.until(lambda: n1.ask("job", "inspect", "shop/web")["release"]["state"] == "current",
                       "the release is done")
            self.assertEqual({page(n2) for _ in range(6)}, {"new"})
            n1.shoal("node", "drain", "-y", "n2")
            self.await_replicas([n1, n3])
        n1.shoal("node", "undrain", "n2")
        self.check_exec_over_https(n2)
        self.check_requests_in_progress(n1, n2)
        self.assertIn("n3", [one["node"] for one in n1.ask("ps", "shop/web")])
        with self.without_loss([n1, n2]):
            n3.cut_power()
            self.await_replicas([n1, n2])


if __name__ == "__main__":
    main()
