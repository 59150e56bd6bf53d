"""The API of Nacos 1, with the npm client, with Dubbo, and beside the other APIs."""
import concurrent.futures
import hashlib
import json
import os
import unittest.mock
import urllib.parse

from clients import NodeProgram, node_program
from compat.test_face_tables import examples
from faces import WEB, FacesTest
from harness import AGENT, free_port, main, until

ORDERS = {"serviceName": "orders", "ip": "192.0.2.1", "port": 9100}
APP = {"dataId": "app.yml", "group": "DEFAULT_GROUP"}
# An instance with this metadata outlives a slow test without beats.
LASTING = {"preserved.heart.beat.timeout": "900000", "preserved.ip.delete.timeout": "900000"}


class NacosTest(FacesTest):
    def setUp(self):
        super().setUp()
        cache = unittest.mock.patch.dict(os.environ, NACOS_CACHE=os.path.join(self.root, "cache"))
        cache.start()
        self.addCleanup(cache.stop)

    def node(self, name, **options):
        node = super().node(name, program=AGENT, **options)
        node.nacos, node.read_only, node.guarded = (free_port(1000) for _ in range(3))
        node.flags += ["--face", f"nacos=127.0.0.1:{node.nacos},write,kv=nacos/",
                       "--face", f"nacos=127.0.0.1:{node.read_only},kv=nacos/public/",
                       "--face", f"nacos=127.0.0.1:{node.guarded},write,token"]
        return node

    def call(self, port, request, status=200, /, **parameters):
        method, path = request.split()
        return self.send(port, method, f"/nacos/v1/{path}?{urllib.parse.urlencode(parameters)}", status=status)

    def add(self, node, metadata=None, **more):
        text = json.dumps({**LASTING, **(metadata or {})})
        self.assertEqual(self.call(node.nacos, "POST ns/instance", **{**ORDERS, "metadata": text, **more}), "ok")

    def hosts(self, node, name="orders", **more):
        return self.call(node.nacos, "GET ns/instance/list", serviceName=name, **more)["hosts"]

    def ports(self, node, name="orders", **more):
        return sorted(host["port"] for host in self.hosts(node, name, **more))

    def holders(self, node, name="orders"):
        return [one["node"] for service in node.api("GET", "/v1/services")[1]["services"]
                for one in service["instances"] if service["name"] == name]

    def listen(self, port, entries, wait_ms, **more):
        form = urllib.parse.urlencode({"Listening-Configs": entries, **more})
        return self.ask(port, "POST", "/nacos/v1/cs/configs/listener", form, {"Long-Pulling-Timeout": wait_ms})[:2]

    def program(self, *words):
        out = NodeProgram(self.root, *words)
        self.addCleanup(out.close)
        return out


class Clients(NacosTest):
    def test_the_npm_client_and_dubbo_work_and_go_on_when_a_node_is_killed(self):
        a, b = self.with_faces("a", "b")
        self.assertEqual(node_program("nacos.js", "once", str(a.nacos)), (0, ""))
        self.assertEqual(self.hosts(a), [])

        provider = self.program("dubbo.js", "provider", str(a.nacos))
        until(lambda: self.hosts(b, "org.example.Greeter", namespaceId="default"), "b lists the provider", provider)
        self.assertEqual(node_program("dubbo.js", "consumer", str(b.nacos)), (0, "hello, shoal\n"))

        self.register(b, "users")
        client = self.program("nacos.js", "follow", f"{a.nacos},{b.nacos}")
        until(lambda: "found 9000" in client.read_log() and "configured null" in client.read_log(), "it runs", client)
        until(lambda: self.holders(a), "a lists the client", a)
        self.add(a)
        until(lambda: self.holders(b) == ["a"], "a holds the instance", a, b)
        a.kill()
        self.register(b, "users", port=9001)
        self.call(b.nacos, "POST cs/configs", content="new", **APP)
        until(lambda: "found 9001" in client.read_log() and "configured new" in client.read_log(), "it goes on", client)
        until(lambda: self.holders(b) == ["b"], "a beat moves the instance", b, client)


class Naming(NacosTest):
    def test_every_api_finds_what_the_others_register(self):
        a, b = self.begin()
        self.add(a, {"zone": "west"}, weight=3)
        until(lambda: self.hosts(b), "b lists it", b)
        entry, = self.send(b.consul, "GET", "/v1/health/service/orders?passing")
        self.assertEqual([entry["Service"][key] for key in ("Address", "Port", "Meta")],
                         ["192.0.2.1", 9100, {**LASTING, "zone": "west"}])
        instance, = self.send(b.eureka, "GET", "/apps/ORDERS")["application"]["instance"]
        self.assertEqual((instance["ipAddr"], instance["port"]["$"], instance["status"]), ("192.0.2.1", 9100, "UP"))
        self.assertEqual(self.services(b), {("orders", self.hosts(b)[0]["instanceId"]): "passing"})
        self.assertIn(["192.0.2.1:9100"], [one["targets"] for one in self.send(b.prometheus, "GET", "/targets/all")])
        until(lambda: self.dig(b, "orders.shoal.internal") == ["192.0.2.1"], "DNS has it", b)
        self.assertEqual(self.dig(b, "SRV", "orders.shoal.internal")[0].split()[1:3], ["3", "9100"])

        self.send(a.consul, "PUT", "/v1/agent/service/register", {"Name": "db", "Port": 5432, "Meta": {"k": "v"}})
        self.send(a.eureka, "POST", "/apps/PAY", {"instance": {"hostName": "pay.example", "port": 81}}, 204)
        self.register(a, "users")
        names = ["db", "orders", "pay", "shop-web", "users"]
        until(lambda: self.call(b.nacos, "GET ns/service/list") == {"count": 5, "doms": names}, "b lists all", b)
        self.assertEqual(self.call(b.nacos, "GET ns/service/list", pageNo=2, pageSize=2)["doms"], names[2:4])
        self.assertEqual([self.ports(b, name) for name in ("db", "pay", "users")], [[5432], [81], [9000]])
        self.assertEqual(self.hosts(b, "db")[0]["metadata"], {"k": "v"})
        replicas = [one["Service"] for one in self.send(b.consul, "GET", "/v1/health/service/shop-web")]
        hosts = self.hosts(b, "shop-web")
        self.assertEqual([(one["ip"], one["port"], one["healthy"], one["metadata"]) for one in hosts],
                         [(one["Address"], one["Port"], True, WEB["labels"]) for one in replicas])
        self.assertIn("a job has the name", str(self.call(a.nacos, "POST ns/instance", 409,
                                                          **{**ORDERS, "serviceName": "shop-web"})))

    def test_any_node_takes_beats_and_deregistrations(self):
        a, b = self.with_faces("a", "b")

        def beat(node, **parameters):
            return self.call(node.nacos, "PUT ns/instance/beat", **parameters)
        self.assertEqual(beat(b, **ORDERS)["code"], 20404)
        self.add(a, {"preserved.heart.beat.interval": "7000"}, healthy="false")
        until(lambda: self.hosts(b), "b lists it", b)
        self.assertEqual(self.hosts(b, healthyOnly="true"), [])
        self.assertEqual(beat(b, **ORDERS), {"code": 10200, "clientBeatInterval": 7000, "lightBeatEnabled": False})
        self.assertEqual((self.ports(a, healthyOnly="true"), self.holders(a)), ([9100], ["a"]))
        self.call(b.nacos, "DELETE ns/instance", **ORDERS)
        self.assertEqual(self.hosts(a), [])

        # Java's client sends the beat in a form. It registers an unknown instance, which then expires.
        times = {"preserved.heart.beat.interval": "1000", "preserved.heart.beat.timeout": "1000"}
        for port, removal in ((1, "900000"), (2, "2000")):
            sent = {"ip": "192.0.2.2", "port": str(port), "cluster": "east", "weight": 0.5,
                    "metadata": {**times, "preserved.ip.delete.timeout": removal}}
            self.send(a.nacos, "PUT", "/nacos/v1/ns/instance/beat?serviceName=brief",
                      urllib.parse.urlencode({"beat": json.dumps(sent)}))
        until(lambda: [(one["port"], one["healthy"], one["weight"]) for one in self.hosts(a, "brief", clusters="east")]
              == [(1, False, 0.5)], "one is unhealthy and the other removed", a)

        self.add(a, {"long": "x" * 600})
        self.add(a, port=9101)
        until(lambda: self.ports(b) == [9100, 9101], "b lists both", b)
        a.kill()
        beat(b, **ORDERS)
        until(lambda: b.standings()["a"] != "alive", "b misses a", b)
        self.call(b.nacos, "DELETE ns/instance", **{**ORDERS, "port": 9101})
        self.assertEqual((self.holders(b), self.hosts(b)[0]["metadata"]["long"]), (["b"], "x" * 600))

    def test_lists_keep_places_apart(self):
        a, = self.with_faces("a")
        metadata = {"nacos.group": "mine", "long": "x" * 3000, **{f"k{n}": "" for n in range(70)}}
        self.add(a, metadata, port=1)
        self.add(a, port=2, namespaceId="dev")
        self.add(a, port=3, serviceName="G@@orders")
        self.add(a, port=4, clusterName="east")
        self.assertEqual([self.ports(a, **place) for place in (
            {}, {"namespaceId": "dev"}, {"groupName": "G"}, {"clusters": "west,east"}, {"clusters": "DEFAULT"})],
            [[1, 4], [2], [3], [4], [1]])
        self.assertEqual(self.hosts(a, clusters="DEFAULT")[0]["metadata"], {**LASTING, **metadata})
        self.assertEqual(self.call(a.nacos, "GET ns/service/list", namespaceId="other")["doms"], [])

        for change, ports in (({"enabled": "false"}, []), ({}, [2]), ({"weight": 0}, [])):
            self.call(a.nacos, "PUT ns/instance", **{**ORDERS, "port": 2, "namespaceId": "dev", **change})
            self.assertEqual(self.ports(a, namespaceId="dev"), ports)
            self.assertEqual("in maintenance" in self.services(a).values(), not ports)


class Requests(NacosTest):
    def test_status_warns_of_a_job_that_hides_a_registered_service(self):
        a, = self.cluster("a")
        self.add(a)

        def warnings():
            return [text for text in a.api("GET", "/v1/status")[1]["warnings"] if "hides" in text]
        self.assertEqual(warnings(), [])
        self.apply(a, name="orders", image="example/orders")
        self.shows(a, ["status"], "job orders hides the registered service 'orders'")
        self.call(a.nacos, "DELETE ns/instance", **ORDERS)
        until(lambda: not warnings(), "the warning ends with the registration", a)

    def test_configuration_is_a_value_that_listeners_wait_for(self):
        a, b = self.with_faces("a", "b")
        self.call(a.nacos, "POST cs/configs", tenant="dev", content="one", **APP)
        until(lambda: b.cli("kv", "get", "nacos/dev/DEFAULT_GROUP/app.yml").out.strip() == "one", "b has it", b)
        known = f"app.yml\2DEFAULT_GROUP\2{hashlib.md5(b'one').hexdigest()}\2dev\1missing\2G\2\1"
        self.assertEqual(self.listen(b.nacos, known, 600), (200, ""))
        with concurrent.futures.ThreadPoolExecutor() as pool:
            waiting = pool.submit(self.listen, b.nacos, known, 60_000)
            for key in ("nacos/dev/DEFAULT_GROUP/other", "nacos/dev/DEFAULT_GROUP/app.yml"):
                self.assertEqual(a.cli("kv", "put", key, "two").code, 0)
            self.assertEqual(waiting.result(), (200, "app.yml%02DEFAULT_GROUP%02dev%01"))
        self.assertEqual(self.call(b.nacos, "GET cs/configs", tenant="dev", **APP), "two")

    def test_the_documented_requests_and_bad_input(self):
        a, = self.with_faces("a")
        for example, treatment in examples("reference/nacos.md", "Requests"):
            with self.subTest(example):
                self.add(a)
                self.call(a.nacos, "POST cs/configs", dataId="a", group="G", content="x")
                method, path, *body = example.replace("INSTANCE", urllib.parse.urlencode(ORDERS)).split(" ")
                status, text, headers = self.ask(a.nacos, method, "/nacos/v1" + path, *body)
                self.assertEqual(status, int(treatment.split()[1]) if "refused" in treatment else 200, text)
                self.assertEqual("X-Shoal-Ignored" in headers, treatment == "ignored")

        for name, values in {
                "serviceName": ("", "G@@"), "ip": ("", "a b", "192.0.2.999"), "port": ("", "-1", "65536"),
                "healthy": ("perhaps",), "weight": ("nan", "-1", "1e9"), "ephemeral": ("2",),
                "metadata": ("a=b", "[]", '{"a": {}}', json.dumps({"a": "x" * 4096}), "[" * 100_000,
                             '{"a":' * 5000 + "1" + "}" * 5000, '{"preserved.heart.beat.timeout": "1000"}')}.items():
            for value in values:
                answer = self.send(a.nacos, "POST", "/nacos/v1/ns/instance",
                                   urllib.parse.urlencode({**ORDERS, name: value}), 400)
                self.assertRegex(answer["error"]["message"], f"^{name}: ")
        self.register(a, "native", address="192.0.2.1")
        for port, status in ((9000, 409), (9001, 200)):
            self.call(a.nacos, "DELETE ns/instance", status, serviceName="native", ip="192.0.2.1", port=port)
        self.call(a.nacos, "PUT ns/instance/beat", 400, beat="{", **ORDERS)
        self.call(a.nacos, "GET ns/service/list", 400, pageSize=0)
        self.call(a.nacos, "GET cs/configs", 400, dataId="x" * 600, group="G")
        for form, status in (("content=%zz", 400), ("content=", 400), ("content=" + "x" * 70_000, 413)):
            self.send(a.nacos, "POST", "/nacos/v1/cs/configs?dataId=a&group=G", form, status)
        self.assertEqual(self.ask(a.nacos, "POST", "/nacos/v1/cs/configs?dataId=a&group=G", "content=y",
                                  {"casMd5": "0"})[0], 501)
        many = "".join(f"{n}\2G\2\1" for n in range(3001))
        for entries, wait in (("", 0), ("a\1", 0), ("a\2G\2\1", "soon"), (many, 0)):
            self.assertEqual(self.listen(a.nacos, entries, wait)[0], 400)
        self.send(a.consul, "PUT", "/v1/kv/nacos/public/G/text", "x")
        self.ask(a.consul, "PUT", "/v1/kv/nacos/public/G/binary", b"\xff")
        self.assertEqual(self.listen(a.nacos, "binary\2G\2\1text\2G\2\1", 0), (200, "text%02G%01"))

    def test_access(self):
        a, b = self.with_faces("a", "b")
        for request, parameters in (("POST ns/instance", ORDERS), ("PUT ns/instance/beat", ORDERS),
                                    ("DELETE ns/instance", ORDERS), ("DELETE cs/configs", APP),
                                    ("POST cs/configs", {"content": "x", **APP}),
                                    ("GET cs/configs", {"tenant": "dev", **APP})):
            self.call(a.read_only, request, 403, **parameters)
        self.assertEqual([self.listen(a.read_only, f"a\2G\2\2{tenant}\1", 0)[0] for tenant in ("", "dev")], [200, 403])

        own, other, reader = (a.cli("access", "add", name, "--role", *flags).out.strip() for name, *flags in (
            ("own", "service", "--kv", "nacos/public/"), ("other", "service"), ("reader", "read")))
        self.assertEqual(node_program("nacos.js", "once", str(a.guarded), own), (0, ""))
        self.call(a.guarded, "POST auth/users/login", 401, password="wrong")
        self.call(a.guarded, "GET ns/service/list", 401)
        login = self.send(a.guarded, "POST", "/nacos/v1/auth/users/login?username=any", f"password={own}")
        self.call(a.guarded, "POST ns/instance", accessToken=login["accessToken"], metadata=json.dumps(LASTING),
                  **ORDERS)
        until(lambda: self.hosts(b) and len(b.api("GET", "/v1/access")[1]) == 3, "b knows all", b)
        self.call(b.guarded, "PUT ns/instance/beat", accessToken=own, **ORDERS)
        for token in (other, reader):
            self.call(b.guarded, "GET ns/service/list", accessToken=token)
            self.call(b.guarded, "GET cs/configs", 403, accessToken=token, **APP)
            for node in (a, b):
                for request in ("POST ns/instance", "PUT ns/instance/beat", "DELETE ns/instance"):
                    self.call(node.guarded, request, 403, accessToken=token, **ORDERS)
        self.call(a.guarded, "POST cs/configs", 403, accessToken=own, tenant="dev", content="x", **APP)

        with concurrent.futures.ThreadPoolExecutor() as pool:
            waiting = pool.submit(self.listen, a.guarded, "a\2G\2\1", 60_000, accessToken=own)
            self.assertEqual(a.cli("access", "rm", "own").code, 0)
            self.call(a.nacos, "POST cs/configs", dataId="a", group="G", content="x")
            self.assertEqual(waiting.result()[0], 401)
        self.assertNotIn(own[-64:], a.read_log() + a.cli("audit").out)


if __name__ == "__main__":
    main()
