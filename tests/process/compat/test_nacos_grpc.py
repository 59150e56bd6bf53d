"""The gRPC protocol of Nacos 2 and 3."""
import hashlib
import socket

from harness import main, until
from nacos_client import NacosClient, framed, message
from compat.test_nacos import APP, ORDERS, NacosTest

SERVICE = {"namespace": "public", "groupName": "DEFAULT_GROUP", "serviceName": "orders"}
MAPPING = {"dataId": "org.example.Greeter", "group": "mapping", "tenant": ""}
NOTICE = "ConfigChangeNotifyRequest"


def instance(port, **more):
    return {"ip": "192.0.2.1", "port": port, "weight": 1.0, "healthy": True, "enabled": True, "ephemeral": True,
            "metadata": {"unset": None}, **more}


def registration(port, name="orders", **more):
    return {**SERVICE, "serviceName": name, "type": "registerInstance", "instance": instance(port, **more)}


def dubbo_interface(replica, number):
    name = f"com.example.shop.orders.api.OrderQueryService{number}"
    return registration(50051, f"providers:{name}:1.0.0:", ip=f"10.201.100.{replica}", metadata={
        "application": "shop-order-service", "background": "false", "category": "providers", "deprecated": "false",
        "dubbo": "2.0.2", "dynamic": "true", "generic": "false", "interface": name, "path": name, "anyhost": "true",
        "methods": "cancelOrder,countOrders,createOrder,findByCustomer,findById,listRecent,refundOrder,updateStatus",
        "prefer.serialization": "hessian2,fastjson2", "protocol": "tri", "release": "3.3.6", "revision": "1.0.0",
        "executor-management-mode": "isolation", "file-cache": "true", "pid": "7", "service-name-mapping": "true",
        "side": "provider", "timeout": "3000", "timestamp": "1798765432100", "version": "1.0.0"})


def pushed_ports(client):
    """The healthy ports of each list that was pushed."""
    return [sorted(host["port"] for host in push["serviceInfo"]["hosts"] if host["healthy"])
            for push in client.pushed("NotifySubscriberRequest")]


class GrpcTest(NacosTest):
    def connect(self, port, token=""):
        client = NacosClient(port, token)
        self.addCleanup(client.close)
        return client

    def client(self, port, token=""):
        return self.connect(port, token).set_up()

    def provider(self, node, port, **more):
        client = self.client(node.nacos)
        self.assertEqual(client.ok("InstanceRequest", **registration(port, **more))["type"], "registerInstance")
        return client

    def subscriber(self, port, token="", **more):
        client = self.client(port, token)
        client.ok("SubscribeServiceRequest", subscribe=True, **SERVICE, **more)
        return client

    def hears(self, client, *ports):
        until(lambda: pushed_ports(client)[-1:] == [list(ports)], f"{ports} are pushed", *self.nodes)

    def refused(self, response, code, text=""):
        self.assertEqual((response["resultCode"], response["errorCode"], response["success"]), (500, code, False))
        self.assertIn(text, response["message"])


class Naming(GrpcTest):
    def test_subscribers_follow_what_connections_hold(self):
        a, b = self.cluster("a", "b")
        consumer, east = self.subscriber(b.nacos), self.subscriber(b.nacos, clusters="east")
        self.hears(consumer)
        first = self.provider(a, 1)
        self.hears(consumer, 1)
        first.ok("BatchInstanceRequest", type="batchRegisterInstance", **SERVICE,
                 instances=[instance(2), instance(3, clusterName="east")])
        self.hears(consumer, 2, 3)
        self.hears(east, 3)
        found = consumer.ok("ServiceQueryRequest", cluster="east", **SERVICE)["serviceInfo"]
        self.assertEqual({**found, "lastRefTime": 0}, {
            **east.pushed("NotifySubscriberRequest")[-1]["serviceInfo"], "lastRefTime": 0})
        self.assertEqual((found["name"], found["clusters"]), ("orders", "east"))
        self.assertEqual(consumer.ok("ServiceListRequest", pageNo=0, pageSize=9)["serviceNames"], ["orders"])
        east.ok("SubscribeServiceRequest", subscribe=False, clusters="east", **SERVICE)

        newer = self.provider(a, 2)
        first.close()
        self.hears(consumer, 2)
        newer.ok("InstanceRequest", **{**registration(99), "type": "deregisterInstance"})
        self.hears(consumer)
        self.hears(east, 3)
        times = [push["serviceInfo"]["lastRefTime"] for push in consumer.pushed("NotifySubscriberRequest")]
        self.assertEqual(times, sorted(set(times)))

    def test_an_update_over_http_stays_with_the_connection(self):
        a, b = self.cluster("a", "b")
        consumer = self.subscriber(b.nacos)
        self.provider(a, 9100)
        self.hears(consumer, 9100)
        self.call(b.nacos, "PUT ns/instance", enabled="false", **ORDERS)
        self.hears(consumer)
        self.assertEqual(self.holders(b), ["a"])
        self.provider(a, 9100)
        self.assertEqual(self.hosts(a), [], "a reconnection does not enable it")
        self.call(a.nacos, "PUT ns/instance", **ORDERS)
        self.hears(consumer, 9100)

    def test_a_restart_of_an_agent_loses_no_instance(self):
        a, b = self.cluster("a", "b")
        for node, port in ((a, 1), (a, 2), (b, 3)):
            self.provider(node, port)
        until(lambda: self.ports(a) == self.ports(b) == [1, 2, 3], "both list all", a, b)
        consumers = [self.subscriber(a.nacos), self.subscriber(b.nacos)]
        self.hears(consumers[1], 1, 2, 3)
        a.terminate()
        until(lambda: b.standings()["a"] != "alive", "b misses a", b)
        self.provider(b, 4)
        self.hears(consumers[1], 1, 2, 3, 4)
        a.start()
        for kind, code in (("ServiceQueryRequest", 301), ("HealthCheckRequest", 500)):
            self.refused(self.connect(a.nacos).call(kind), code, "not been set up")
        consumers.append(self.subscriber(a.nacos))
        self.hears(consumers[2], 1, 2, 3, 4)
        self.assertEqual({tuple(ports[:3]) for one in consumers for ports in pushed_ports(one)}, {(1, 2, 3)})
        self.assertEqual(pushed_ports(consumers[2])[0], [1, 2, 3, 4])
        self.client(a.nacos).ok("InstanceRequest", **{**registration(1), "type": "deregisterInstance"})
        self.assertEqual(self.ports(a), [2, 3, 4])

        # Without its peer, a node serves before it has settled, while its leases still last.
        b.kill()
        a.kill()
        self.assertIn(2, [host["port"] for host in self.client(a.start().nacos).ok(
            "ServiceQueryRequest", **SERVICE)["serviceInfo"]["hosts"]])

    def test_a_connection_keeps_its_instances_until_it_is_silent(self):
        a, = self.cluster("a")
        self.provider(a, 1, metadata={"preserved.heart.beat.timeout": "1000"})
        self.provider(a, 2, healthy=False)
        self.provider(a, 9100)
        self.call(a.nacos, "DELETE ns/instance", **ORDERS)
        consumer, unused, silent = self.subscriber(a.nacos), self.connect(a.nacos), self.provider(a, 3)
        silent.is_silent = True
        silent.ok("SubscribeServiceRequest", subscribe=True, **SERVICE)
        until(lambda: silent.ended.is_set() and unused.ended.is_set(), "both are closed", a)
        self.hears(consumer, 1, 9100)
        self.assertEqual(self.ports(a), [1, 2, 9100])
        self.assertEqual({ports[0] for ports in pushed_ports(consumer)}, {1})
        self.assertGreater(len(pushed_ports(silent)), 2, "a push is repeated until it is acknowledged")

    def test_20_replicas_with_20_interfaces_fit_and_a_full_node_says_so(self):
        a, = self.cluster("a")
        client = self.client(a.nacos)

        def add_interface(number):
            sent = [dubbo_interface(replica, number) for replica in range(20)]
            for one in sent:  # The registration of a real replica also names its container.
                one["instance"]["metadata"]["container"] = "x" * 160
            return client.call("BatchInstanceRequest", serviceName=sent[0]["serviceName"],
                               type="batchRegisterInstance", instances=[one["instance"] for one in sent])
        responses = [add_interface(number) for number in range(28)]
        # The 21st stands for the name of the application.
        self.assertEqual([one["success"] for one in responses[:21]], [True] * 21)
        self.refused(responses[-1], 413, "1000 or 480 KiB")
        self.shows(a, ["status"], "node a has many registrations", "of 480 KiB")
        consumer = self.client(a.nacos)
        for number in range(20):
            consumer.ok("SubscribeServiceRequest", subscribe=True,
                        serviceName=dubbo_interface(0, number)["serviceName"])
        until(lambda: pushed_ports(consumer)[:20] == [[50051] * 20] * 20, "all lists are pushed", a)
        self.apply(a, name="web", image="example/web")
        until(lambda: self.healthy_on(a, "web"), "replicas still have room", a)


class Configuration(GrpcTest):
    def test_listeners_hear_of_changes_in_their_own_spelling(self):
        a, b = self.cluster("a", "b")
        writer, reader = self.client(a.nacos), self.client(b.nacos)
        self.refused(reader.call("ConfigQueryRequest", **APP), 300)
        self.assertEqual(reader.listen({**APP, "tenant": "", "md5": ""}, {**APP, "tenant": "public"}), [])
        content = "größe: " + "x" * 60_000
        writer.ok("ConfigPublishRequest", content=content, casMd5=None, additionMap={"type": "yaml"}, **APP)
        until(lambda: {one["tenant"] for one in reader.pushed(NOTICE)} == {"", "public"}, "both hear", b)
        found = reader.ok("ConfigQueryRequest", requestId="7", **APP)
        self.assertEqual([found[key] for key in ("content", "md5", "contentType", "requestId")],
                         [content, hashlib.md5(content.encode()).hexdigest(), "yaml", "7"])
        self.assertEqual(reader.listen({**APP, "md5": "old"}, {**APP, "tenant": "public", "md5": found["md5"]}),
                         [{**APP, "tenant": ""}])
        reader.listen(APP, listen=False)
        reader.pushes.clear()
        writer.ok("ConfigRemoveRequest", **APP)
        until(lambda: {one["tenant"] for one in reader.pushed(NOTICE)} == {"public"}, "one hears", b)

    def test_a_mapping_keeps_the_names_of_nodes_that_did_not_see_each_other(self):
        a, b = self.cluster("a", "b")
        for node, other, name in ((a, b, "orders"), (b, a, "billing")):
            other.terminate()
            if node is b:
                b.start()
            until(lambda: node.standings()[other.name] != "alive", "it is alone", node)
            client = self.client(node.nacos)
            self.refused(client.call("ConfigQueryRequest", **MAPPING), 300)
            client.ok("ConfigPublishRequest", content=name, casMd5="", **MAPPING)
        client.listen(MAPPING)
        a.start()
        until(lambda: client.pushed(NOTICE), "the listener hears", a, b)
        self.assertEqual(client.ok("ConfigQueryRequest", **MAPPING)["content"], "billing,orders")
        self.call(b.nacos, "POST cs/configs", content="orders, cart", casMd5="stale", **MAPPING)
        self.assertEqual(b.cli("kv", "rm", "nacos/public/mapping/org.example.Greeter/orders").code, 0)
        self.assertEqual(self.call(b.nacos, "GET cs/configs", **MAPPING), "billing,cart")
        client.ok("ConfigRemoveRequest", **MAPPING)
        for content in ("z,a", "any/text"):  # Over HTTP, it is an ordinary configuration without casMd5.
            self.call(b.nacos, "POST cs/configs", content=content, **MAPPING)
            self.assertEqual(client.ok("ConfigQueryRequest", **MAPPING)["content"], content)


class Requests(GrpcTest):
    def test_bad_input(self):
        a, = self.cluster("a")
        client = self.client(a.nacos)
        for data, status in ((b"", 3), (framed(b"\x12\x7f"), 3), (framed(b"\xff" * 20), 3), (b"\1\0\0\0\0", 12),
                             (message("InstanceRequest", "[]"), 3), (b"\0\0\x10\0\1", 8)):
            self.assertEqual(client.raw(data), status, data)
        self.assertEqual(client.raw(framed(b""), "/other"), 12)
        deep = '{"type": "registerInstance", "serviceName": "a", "instance": {"ip": "a", "port": 1, "metadata": %s}}'
        self.refused(client.raw(message("InstanceRequest", deep % ("[" * 50_000 + "]" * 50_000))), 400, "metadata")
        batch = {**SERVICE, "type": "batchRegisterInstance", "instances": [instance(1), 7]}
        for kind, body, code, text in (
                ("LockOperation", {}, 302, "not supported"), ("Instance", {}, 400, "type"),
                ("Instance", registration(1, ephemeral=False), 400, "ephemeral"), ("BatchInstance", batch, 400, "ip"),
                ("PersistentInstance", registration(1), 501, "persistent"),
                ("SubscribeService", {"serviceName": "x" * 600}, 400, "serviceName"),
                ("ConfigBatchListen", {"configListenContexts": [{}]}, 400, "group"),
                ("ConfigPublish", {**APP, "content": "x", "casMd5": "0"}, 501, "casMd5"),
                ("ConfigPublish", {**APP, "content": "x", "additionMap": {"betaIps": "a"}}, 501, "betaIps"),
                ("ConfigPublish", {**APP, "content": "x" * 70_000}, 413, "65536"),
                ("ConfigPublish", {**MAPPING, "content": "a/b"}, 400, "Dubbo")):
            self.refused(client.call(kind + "Request", **body), code, text)
        self.assertEqual(self.hosts(a), [])
        self.assertEqual(a.cli("reset", "--yes").code, 0)
        until(lambda: client.ended.is_set(), "the connection ends with the cluster", a)
        self.refused(self.connect(a.nacos).call("ServerCheckRequest"), 300, "no cluster")

    def test_limits_and_a_taken_port(self):
        a = self.node("a", inside=["env", "SHOAL_TEST_LIMIT_DIVISOR=100"])
        with socket.create_server(("127.0.0.1", a.guarded + 1000)):
            self.joined(a)
        clients = [self.client(a.nacos) for _ in range(20)]
        self.refused(self.connect(a.read_only).call("ServerCheckRequest"), 300, "limit of 20 Nacos connections")
        for client in clients[:10]:
            client.listen(*({"group": "G", "dataId": str(number)} for number in range(50)))
            self.refused(client.call("ConfigBatchListenRequest", configListenContexts=[APP]), 413, "50 for a conn")
        self.refused(clients[10].call("SubscribeServiceRequest", subscribe=True, **SERVICE), 413, "500 for a node")
        self.shows(a, ["status"], "20 of 20 connections", "500 of 500 subscriptions", f"{a.guarded + 1000} is in use")
        clients[0].close()
        until(lambda: clients[10].call("SubscribeServiceRequest", subscribe=True, **SERVICE)["success"], "room", a)

    def test_access(self):
        a, = self.cluster("a")
        own, other = (a.cli("access", "add", name, "--role", "service", *flags).out.strip()
                      for name, *flags in (("own", "--kv", "nacos/public/"), ("other",)))
        login = self.send(a.guarded, "POST", "/nacos/v3/auth/user/login?username=any", f"password={own}")
        client, witness = self.subscriber(a.guarded, login["accessToken"]), self.subscriber(a.guarded, other)
        client.ok("InstanceRequest", **registration(1))
        client.listen(APP)
        for stranger in (witness, self.client(a.guarded), self.client(a.read_only)):
            self.refused(stranger.call("InstanceRequest", **registration(1)), 403)
            self.refused(stranger.call("ConfigPublishRequest", content="x", **MAPPING), 403)
            self.refused(stranger.call("ConfigQueryRequest", tenant="dev", **APP), 403)
            self.refused(stranger.call("ConfigBatchListenRequest", configListenContexts=[{**APP, "tenant": "d"}]), 403)
        self.hears(client, 1)
        self.shows(a, ["audit"], "/v1/services/orders-")

        self.assertEqual(a.cli("access", "rm", "own").code, 0)
        self.call(a.nacos, "POST cs/configs", content="x", **APP)
        self.provider(a, 2)
        until(lambda: any(2 in ports for ports in pushed_ports(witness)), "a valid token gets the push", a)
        self.refused(client.call("ServiceQueryRequest", **SERVICE), 403)
        self.assertEqual((pushed_ports(client)[-1], client.pushed(NOTICE)), ([1], []))
        self.assertNotIn(own[-64:], a.read_log() + a.cli("audit").out)


if __name__ == "__main__":
    main()
