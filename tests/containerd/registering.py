"""Two nodes with Consul, Eureka and Nacos, and clients that register from the networks of containers."""
import concurrent.futures
import json
import os
import subprocess
from typing import NamedTuple

from harness import until
from nacos_client import NacosClient
from two_nodes import SERVER, TwoNodes


class Client(NamedTuple):
    """Sends requests to the node at `server`, from the network of a process."""
    pid: int
    server: str
    address: str = "192.0.2.7"

    def send(self, method, port, path, body=None):
        data = ["--json", json.dumps(body)] if body else []
        text = subprocess.check_output(["nsenter", "--target", str(self.pid), "--net", "curl", "-sS", "--noproxy", "*",
                                        "-X", method, "-H", "Accept: application/json", "-w", "%{http_code}", *data,
                                        f"http://{self.server}:{port}{path}"], text=True, timeout=60)
        return int(text[-3:]), text[:-3]

    def consul(self, path, body=None):
        return self.send("PUT", 8500, "/v1/agent/" + path, body)[0]

    def nacos(self, method):
        """All replicas on a node register the same published port."""
        return self.send(method, 8848, f"/nacos/v1/ns/instance?serviceName=by-nacos&ip={self.server}&port=8080"
                         "&metadata=%7B%22preserved.heart.beat.timeout%22:900000,"
                         "%22preserved.ip.delete.timeout%22:900000%7D")[0]

    def connect_to_nacos(self):
        def connect():
            with open(f"/proc/{self.pid}/ns/net", "rb") as network:
                os.setns(network)
            return NacosClient(8848, host=self.server).set_up()

        with concurrent.futures.ThreadPoolExecutor() as pool:  # Only its thread enters the network.
            return pool.submit(connect).result()

    def register(self):
        consul = {"ID": "one", "Name": "by-consul", "Address": self.address, "Port": 9000,
                  "Check": {"TTL": "15m", "Status": "passing"}}
        eureka = {"instance": {"instanceId": "two", "ipAddr": self.address, "leaseInfo": {"durationInSecs": 900}}}
        statuses = (self.consul("service/register", consul),
                    self.send("POST", 8761, "/eureka/apps/BY-EUREKA", eureka)[0], self.nacos("POST"))
        assert statuses == (200, 204, 200), statuses

    def beat(self):
        return self.consul("check/pass/service:one"), self.send("PUT", 8761, "/eureka/apps/BY-EUREKA/two")[0]

    def deregister(self):
        return (self.consul("service/deregister/one"), self.send("DELETE", 8761, "/eureka/apps/BY-EUREKA/two")[0],
                self.nacos("DELETE"))


class Registering(TwoNodes):
    FLAGS = [word for face in ("consul=0.0.0.0:8500", "eureka=0.0.0.0:8761", "nacos=0.0.0.0:8848")
             for word in ("--face", face + ",write")]

    def setUp(self):
        self.outside = Client(os.getpid(), self.first.host.address)

    def deploy(self, project="shop", replicas=1, node="n1", wait=False, name="api", flags=(), **settings):
        api = {"image": "test/busybox:1", "command": ["sh", "-c", SERVER], "restart": "always",
               "stop_grace_period": "0s", "ports": ["8080:9000"] if project == "shop" else [], **settings,
               "deploy": {"replicas": replicas, "placement": {"constraints": [f"node.name=={node}"]},
                          "update_config": {"delay": "0s", "monitor": "0s"}}}
        networks = {network: {"external": True} for network in settings.get("networks", [])}
        agent = self.first.agent
        file = json.dumps({"name": project, "services": {name: api}, "networks": networks}).encode()
        ran = agent.cli("up", "-y", *([] if wait else ["-d"]), *flags, "-", stdin=file, timeout=180,
                        program=agent.program)
        self.assertEqual(ran.code, 0, ran)
        self.addCleanup(self.first.agent.cli, "down", "-y", "-p", project)

    def eventually(self, condition, what):
        return until(condition, what, self.first.agent)

    def clients(self, count, project="shop", member=None):
        def pids():
            return [pid for name, pid in (member or self.first).containers().items() if f"{project}-api" in name]

        def address_of(pid):
            line = self.inside(pid, "/bin/busybox", "ip", "-o", "-4", "addr", "show", "eth0").stdout
            return line.split()[3].split("/")[0]

        self.eventually(lambda: len(pids()) == count, f"{count} containers run")
        return [Client(pid, self.first.host.address, address_of(pid)) for pid in pids()]

    def instances(self, name):
        services = self.second.agent.api("GET", "/v1/services")[1]["services"]
        return [one for service in services if service["name"] == name for one in service["instances"]]

    def lists(self, *clients, state="passing"):
        def listed(name):
            return sorted((one["address"], one["state"]) for one in self.instances(name))

        wanted = sorted((client.address, state) for client in clients)
        self.eventually(lambda: listed("by-consul") == listed("by-eureka") == wanted and
                        [found for _, found in listed("by-nacos")] == [state] * len(clients), f"n2 lists {wanted}")

    def shows(self, text):
        self.eventually(lambda: text in self.first.shoal("ps", "shop/api").out, f"ps shows {text!r}")
