#!/usr/bin/env python3
"""Registrations with Consul, Eureka and Nacos follow the replicas that have made them."""
import concurrent.futures
import ctypes
import json
import os
import signal
import subprocess
import unittest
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
                assert ctypes.CDLL(None).setns(network.fileno(), 0) == 0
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


class Registrations(TwoNodes):
    FLAGS = [word for face in ("consul=0.0.0.0:8500", "eureka=0.0.0.0:8761", "nacos=0.0.0.0:8848")
             for word in ("--face", face + ",write")]

    def setUp(self):
        self.outside = Client(os.getpid(), self.first.host.address)

    def deploy(self, project="shop", replicas=1, node="n1", wait=False, **settings):
        api = {"image": "test/busybox:1", "command": ["sh", "-c", SERVER], "restart": "always",
               "stop_grace_period": "0s", "ports": ["8080:9000"] if project == "shop" else [], **settings,
               "deploy": {"replicas": replicas, "placement": {"constraints": [f"node.name=={node}"]},
                          "update_config": {"delay": "0s", "monitor": "0s"}}}
        self.first.shoal("up", "-y", *([] if wait else ["-d"]), "-",
                         stdin=json.dumps({"name": project, "services": {"api": api}}).encode())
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

    def test_replicas_with_one_id_keep_their_own_registrations(self):
        self.deploy(replicas=2)
        one, other = self.clients(2)
        one.register()
        other.register()
        self.lists(one, other)
        for name, sent in (("by-consul", "one"), ("by-eureka", "two")):
            plain, suffixed = sorted(instance["replica"] for instance in self.instances(name))
            self.assertEqual(plain, sent)
            self.assertRegex(suffixed, sent + r"-\d+")
        self.assertEqual(one.deregister(), (200, 200, 200))
        self.assertEqual(one.deregister()[:2], (404, 404))
        self.assertEqual((one.beat(), other.beat()), ((404, 404), (200, 200)))
        self.lists(other)
        self.assertEqual(self.outside.deregister(), (200, 200, 200))
        self.lists()

    def test_a_crash_removes_only_what_the_container_registered_for_itself(self):
        self.deploy()
        client, = self.clients(1)
        client.register()
        self.assertEqual(client.consul("service/register", {"Name": "printer", "Address": "192.0.2.9"}), 200)
        self.lists(client)
        os.kill(client.pid, signal.SIGKILL)
        self.lists()
        self.assertEqual(self.outside.consul("service/deregister/printer"), 200)

    def test_a_grpc_connection_holds_only_the_instance_of_its_replica(self):
        def pushes(*weights):
            self.eventually(lambda: [sorted(host["weight"] for host in push["serviceInfo"]["hosts"]) for push in
                                     consumer.pushed("NotifySubscriberRequest")[-1:]] == [list(weights)], str(weights))

        self.deploy(replicas=2)
        one, other = self.clients(2)
        far = self.outside._replace(server=self.second.host.address)
        consumer, *providers = connections = [client.connect_to_nacos() for client in (far, one, other)]
        for connection in connections:
            self.addCleanup(connection.close)
        consumer.ok("SubscribeServiceRequest", serviceName="rpc", subscribe=True)
        for weight, provider in enumerate(providers, 1):
            provider.ok("InstanceRequest", type="registerInstance", serviceName="rpc",
                        instance={"ip": one.server, "port": 8080, "weight": weight})
        pushes(1, 2)
        providers[0].close()
        pushes(2)
        update = f"/nacos/v1/ns/instance?serviceName=rpc&ip={one.server}&port=8080&weight=3"
        self.assertEqual([client.send("PUT", 8848, update)[0] for client in (one, far)], [404, 200])
        pushes(3)
        os.kill(other.pid, signal.SIGKILL)
        pushes()

    def test_the_node_checks_the_host_name_of_the_container(self):
        self.deploy(hostname="api-{{.Task.Slot}}")
        client, = self.clients(1)
        name = self.inside(client.pid, "/bin/cat", "/etc/hostname").stdout.strip()
        client.consul("service/register", {"Name": "named", "Address": name, "Checks": [
            {"HTTP": f"http://{name}:9000/", "Interval": "1s"}, {"TCP": f"{name}:81", "Interval": "1s"}]})
        self.eventually(lambda: [one["state"] for one in self.instances("named")] == ["passing"], "the checks pass")

    def test_an_unhealthy_replica_is_critical_until_it_recovers(self):
        self.deploy(restart="no", wait=True, healthcheck={"test": "! test -e /tmp/ill", "interval": "1s", "retries": 1})
        client, = self.clients(1)
        client.register()
        self.inside(client.pid, "/bin/touch", "/tmp/ill")
        self.lists(client, state="critical")
        self.inside(client.pid, "/bin/busybox", "rm", "/tmp/ill")
        self.lists(client)

    def test_another_project_changes_no_bound_registration(self):
        self.deploy(replicas=2)
        self.deploy("near")
        self.deploy("far", node="n2")
        owners = self.clients(2)
        for owner in owners:
            owner.register()
        self.lists(*owners)
        listed_id = max(one["replica"] for one in self.instances("by-consul"))
        near, far = *self.clients(1, "near"), *self.clients(1, "far", self.second)
        for stranger in (near, far, far._replace(server=self.second.host.address)):
            self.assertEqual(stranger.deregister()[:2], (404, 404))
            self.assertEqual(stranger.consul("check/fail/service:one"), 404)
            self.assertEqual(stranger.consul(f"service/deregister/{listed_id}"), 404)
            self.assertEqual(stranger.consul("service/register", {"ID": listed_id, "Name": "by-consul"}), 409)
        self.assertEqual(near.nacos("DELETE"), 409)
        self.lists(*owners)

    def test_a_replacement_registers_and_the_old_replica_lingers(self):
        long = {"x-shoal": {"linger": "1h"}}
        self.deploy(wait=True, **long)
        old, = self.clients(1)
        old.register()
        self.lists(old)
        self.deploy(environment={"EDITION": "2"}, **long)
        new, = set(self.clients(2)) - {old}
        self.shows("waits until it is registered")
        self.lists(old)
        new.register()
        self.deploy(environment={"EDITION": "2"}, wait=True, **long)
        self.lists(new)
        self.assertEqual(old.beat(), (200, 200))

        self.first.agent.terminate()
        self.first.agent.start()
        old.register()
        self.shows("the previous replica lingers on n1")
        self.answers(new.pid, f"{old.address}:9000", "shop-api-0")
        self.lists(new)
        self.assertEqual(old.deregister(), (200, 200, 200))
        self.deploy(environment={"EDITION": "2"}, **{"x-shoal": {"linger": "0s"}})
        self.assertEqual(self.clients(1), [new])
        self.lists(new)
        self.deploy(environment={"EDITION": "2"})
        self.assertNotIn("linger_ms", self.first.agent.api("GET", "/v1/jobs/shop/api")[1])


if __name__ == "__main__":
    unittest.main()
