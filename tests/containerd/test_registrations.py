#!/usr/bin/env python3
"""Registrations with Consul, Eureka and Nacos follow the replicas that have made them."""
import os
import re
import signal
import unittest

from cluster import Cluster
from registering import Registering


class Registrations(Registering):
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

    def test_a_preview_with_the_same_names_gets_no_calls_of_production(self):
        def lists_for(client, *wanted):
            for port, path in ((8500, "/v1/health/service/by-consul"), (8761, "/eureka/apps"),
                               (8848, "/nacos/v1/ns/instance/list?serviceName=by-consul")):
                text = client.send("GET", port, path)[1]
                self.assertEqual(tuple(one for one in (shop, preview) if f'"{one.address}"' in text), wanted, path)

        def pushes_to(client, *wanted):
            addresses = sorted(one.address for one in wanted)
            self.eventually(lambda: [sorted(host["ip"] for host in push["serviceInfo"]["hosts"]) for push in
                                     connections[client].pushed("NotifySubscriberRequest")[-1:]] == [addresses],
                            f"{addresses} is pushed")

        def resolves_for(client, *wanted):
            def found(name):
                words = self.inside(client.pid, "/bin/busybox", "nslookup", "-type=a", name).stdout.split()
                return tuple(one for one in (shop, preview) if one.address in words)

            for name in ("by-consul.service.consul", "by-eureka.shoal.internal"):
                self.eventually(lambda name=name: found(name) == wanted, f"{name} leads to {wanted}")

        self.deploy()
        self.deploy("pr-7")
        shop, preview = *self.clients(1), *self.clients(1, "pr-7")
        for client in (preview, shop):
            client.register()
        self.eventually(lambda: len(self.instances("by-eureka")) == 2, "both are listed")
        lists_for(self.outside, shop, preview)
        self.deploy("front", networks=["shop_default"])
        front, = self.clients(1, "front")
        lists_for(front, shop)
        resolves_for(front, shop, preview)
        connections = {}
        for client in (shop, preview):
            lists_for(client, client)
            resolves_for(client, client)
            connections[client] = client.connect_to_nacos()
            self.addCleanup(connections[client].close)
            connections[client].ok("SubscribeServiceRequest", serviceName="by-consul", subscribe=True)
            pushes_to(client, client)
        self.first.shoal("isolation", "allow", "pr-7")
        lists_for(preview, shop, preview)
        pushes_to(preview, shop, preview)
        self.first.shoal("isolation", "rm", "pr-7")
        pushes_to(preview, preview)

    def test_a_canary_is_listed_at_its_address_and_not_at_the_name_of_its_slot(self):
        def hosts():
            text = self.outside.send("GET", 8761, "/eureka/apps/NAMED")[1]
            return sorted(re.findall('"hostName":"(.*?)"', text))

        def warns():
            return "a canary of shop/api gets no calls" in self.second.agent.cli("status").out

        def restart_second(way, *flags):
            self.second.agent.terminate()
            self.second.agent.start(*flags)
            Cluster(self.members).all_go_by(way)

        self.deploy(wait=True)
        old, = self.clients(1)
        self.deploy(environment={"EDITION": "2"}, flags=["--canary", "1"])
        canary, = set(self.clients(2)) - {old}
        for client in (old, canary):
            client.consul("service/register", {"Name": "named", "Address": "shop-api-0"})
            client.send("POST", 8761, "/eureka/apps/NAMED",
                        {"instance": {"hostName": "shop-api-0", "ipAddr": client.address}})
        self.eventually(lambda: hosts() == [canary.address] * 2 + ["shop-api-0"] * 2, "both replicas get calls")
        self.assertFalse(warns())
        self.addCleanup(restart_second, "tunnel")
        restart_second("none", "--tunnel-port", "0")
        canary.consul("service/register", {"Name": "named", "Address": "shop-api-0"})
        self.eventually(warns, "the status says that the name leads to the old replica")

    def test_a_renamed_service_is_replaced_in_the_same_order(self):
        settings = {"ports": [], "x-shoal": {"linger": "1h"}}
        body = {"Name": "renamed"}
        self.deploy(wait=True, **settings)
        old, = self.clients(1)
        old.consul("service/register", {**body, "Address": old.address})
        self.eventually(lambda: self.instances("renamed"), "the old name is listed")
        self.deploy(name="api2", **settings)
        new, = set(self.clients(2)) - {old}
        self.eventually(lambda: "waits until it is registered" in self.first.shoal("ps", "shop").out, "it waits")
        new.consul("service/register", {**body, "Address": new.address})
        self.eventually(lambda: "lingers" in str(self.first.agent.api("GET", "/v1/slots?ending=1")), "it lingers")
        self.eventually(lambda: [one["address"] for one in self.instances("renamed")] == [new.address], "it has left")
        self.first.shoal("down", "-y", "-p", "shop")
        self.clients(0)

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
