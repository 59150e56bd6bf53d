"""Real clients of Consul find and register services unchanged."""
import json
import socket
import threading

from clients import consul, node_program
from faces import FacesTest
from harness import free_port, main, until


class Consul(FacesTest):
    def test_vmagent_finds_services_as_in_consul(self):
        a, _ = self.begin()
        relabel = [{"source_labels": ["__meta_consul_node"], "target_label": "node"}]
        seen = self.scraper("vmagent", [{"job_name": "consul", "relabel_configs": relabel, "consul_sd_configs": [
            {"server": f"127.0.0.1:{a.consul}", "services": ["shop-web"]}]}])
        until(lambda: seen.targets().keys() == {("consul", "a"), ("consul", "b")}, "it finds both replicas", a)

    def test_a_client_of_consul_reads_waits_and_writes(self):
        a, b = self.begin()
        there, here = (consul().Consul("127.0.0.1", node.consul) for node in (a, b))
        self.assertEqual(here.catalog.services()[1], {"shop-web": ["traefik.enable=true"]})
        index, found = here.health.service("shop-web", passing=True, tag="traefik.enable=true")
        self.assertEqual(sorted(one["Node"]["Node"] for one in found), ["a", "b"])
        self.assertEqual(here.health.service("nobody")[1], [])

        # Whoever waits hears of the change, and of nothing before it.
        heard = []
        waiting = threading.Thread(target=lambda: heard.append(here.health.service(
            "shop-web", index=index, wait="50s", passing=True)))
        waiting.start()
        self.assertEqual(a.api("POST", "/v1/jobs/shop%2Fweb/scale", {"replicas": 1})[0], 200)
        waiting.join()
        self.assertGreater(int(heard[0][0]), int(index))

        self.assertTrue(there.kv.put("config/app/color", "blue"))
        until(lambda: here.kv.get("config/app/color")[1], "the other node has it", b)
        self.assertEqual(here.kv.get("config/", recurse=True)[1][0]["Value"], b"blue")
        self.assertEqual(here.kv.get("config/", keys=True, separator="/")[1], ["config/app/"])
        self.assertEqual(a.cli("kv", "get", "config/app/color").out, "blue")
        self.assertTrue(there.kv.delete("config/", recurse=True))
        self.assertEqual(there.kv.get("config/app/color")[1], None)

    def test_a_service_registers_and_says_how_it_is_as_with_consul(self):
        a, b = self.begin()
        agent = consul().Consul("127.0.0.1", a.consul).agent
        agent.service.register("users", "users-1", "127.0.0.1", 9000, ["v2"],
                               check=consul().Check.ttl("60s"))
        until(lambda: self.services(b) == {("users", "users-1"): "critical"}, "the other node knows it", b)
        self.assertTrue(agent.check.ttl_pass("service:users-1"))
        until(lambda: self.services(b) == {("users", "users-1"): "passing"}, "and that it is well", b)
        found = consul().Consul("127.0.0.1", b.consul).health.service("users", passing=True)[1]
        self.assertEqual([(one["Service"]["Port"], one["Service"]["Tags"]) for one in found], [(9000, ["v2"])])
        known = json.loads(self.ask(a.consul, "GET", "/v1/agent/service/users-1")[1])
        self.assertEqual((known["Service"], known["Port"]), ("users", 9000))
        self.assertEqual(self.ask(b.consul, "GET", "/v1/agent/service/users-1")[0], 404, "it is not of that node")
        # Clients register again where they are not known.
        self.assertEqual(self.ask(b.consul, "PUT", "/v1/agent/check/pass/service:users-1")[0], 404)
        status, text, _ = self.ask(a.consul, "PUT", "/v1/agent/service/register", json.dumps({"Name": "shop-web"}))
        self.assertEqual((status, text), (409, "a job has the name 'shop-web'; choose another"))
        # It is there again after a restart of its node, and ends with it.
        a.terminate()
        a.start()
        until(lambda: ("users", "users-1") in self.services(a), "its node remembers it", a)
        self.assertEqual(agent.service.deregister("users-1"), True)
        until(lambda: self.services(b) == {}, "and forgets it when told to", b)

    def test_a_client_that_goes_to_another_node_is_known_there_alone(self):
        a, b = self.begin()
        own = {"ID": "u1", "Name": "users", "Address": "127.0.0.1", "Port": 9000, "Check": {"TTL": "60s"}}
        for node in (b, a):
            self.assertEqual(self.ask(node.consul, "PUT", "/v1/agent/service/register", json.dumps(own))[0], 200)
            self.assertEqual(self.ask(node.consul, "PUT", "/v1/agent/check/pass/service:u1")[0], 200)
            until(lambda: self.services(b) == self.services(a) == {("users", "u1"): "passing"}, "both know it", a, b)
        until(lambda: self.ask(b.consul, "PUT", "/v1/agent/check/pass/service:u1")[0] == 404, "it was here", b)
        self.assertEqual(self.ask(a.consul, "PUT", "/v1/agent/check/pass/service:u1")[0], 200)
        self.assertEqual(self.services(b), {("users", "u1"): "passing"})

    def test_a_program_of_node_js_registers_finds_and_leaves(self):
        a, _ = self.begin()
        code, said = node_program("consul.js", str(a.consul))
        self.assertEqual(code, 0, said)
        until(lambda: self.services(a) == {}, "it has gone", a)

    def test_a_watch_goes_on_when_its_node_is_killed_and_comes_back(self):
        a, b = self.with_faces("a", "b")
        self.register(b, "users", port=9001)
        client = self.follower("consul", a.consul)
        until(lambda: "found 9001" in client.read_log(), "it finds the service", client)
        a.kill()
        self.register(b, "users", port=9002)
        a.start()
        until(lambda: "found 9002" in client.read_log(), "and hears what it has missed", client, a)

    def test_writes_are_logged_without_their_values(self):
        a, = self.with_faces("a")
        self.send(a.consul, "PUT", "/v1/kv/app/password", "hunter2")
        self.send(a.consul, "DELETE", "/v1/kv/app/?recurse")
        self.send(a.consul, "PUT", "/v1/agent/service/register", {"Name": "users", "Check": {"TTL": "60s"}})
        for _ in range(3):  # Only the first heartbeat changes something.
            self.send(a.consul, "PUT", "/v1/agent/check/pass/service:users")
        self.send(a.consul, "PUT", "/v1/agent/service/deregister/users")
        self.assertEqual(self.logged_writes(a, "consul"), [
            "PUT /v1/kv/app/password", "DELETE /v1/kv/app/password", "PUT /v1/services/users",
            "POST /v1/services/users/health", "DELETE /v1/services/users"])
        self.assertNotIn("hunter2", a.read_log())

    def test_times_are_read_as_go_writes_them(self):
        a, = self.with_faces("a")
        consul().Consul("127.0.0.1", a.consul).agent.service.register("users", check={"ttl": "1m30s"})
        until(lambda: self.services(a) == {("users", "users"): "critical"}, "it has a check, and has said nothing", a)
        fast = {"TCP": f"127.0.0.1:{a.consul}", "Interval": "500ms", "Timeout": "1.5s"}
        self.assertEqual(self.put(a, "service/register", Name="fast", Check=fast), (200, ""))
        status, text = self.put(a, "service/register", Name="vague", Check={"TTL": "soon"})
        self.assertEqual((status, text), (400, "check: ttl: expected a time, as 10s or 1m30s"))

    def put(self, node, what, **body):
        return self.ask(node.consul, "PUT", "/v1/agent/" + what, json.dumps(body))[:2]

    def is_found(self, node, name, state):
        until(lambda: self.services(node).get((name, name)) == state, f"{name} is {state}", node)

    def test_a_service_is_as_well_as_the_worst_of_its_checks(self):
        a, = self.with_faces("a")
        door = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        checks = [{"TCP": f"localhost:{door.getsockname()[1]}", "Interval": "1s"}, {"TTL": "1h"}]
        self.assertEqual(self.put(a, "service/register", Name="users", Checks=checks), (200, ""))
        self.assertEqual(self.put(a, "check/pass/service:users:2")[0], 200)
        self.is_found(a, "users", "passing")
        self.assertEqual(self.put(a, "check/warn/service:users:2")[0], 200)
        self.is_found(a, "users", "warning")
        self.assertEqual(self.put(a, "check/pass/service:users:3")[0], 404)
        # One that comes later stands beside the others, also after a restart.
        self.assertEqual(self.put(a, "check/register", ServiceID="users", Name="disk", TTL="1h"), (200, ""))
        self.is_found(a, "users", "critical")
        a.terminate()
        a.start()
        for name in ("disk", "service:users:2"):
            until(lambda name=name: self.put(a, "check/pass/" + name)[0] == 200, f"{name} is known", a)
        self.is_found(a, "users", "passing")
        door.close()
        self.is_found(a, "users", "critical")
        self.assertEqual(self.put(a, "check/pass/disk")[0], 200)
        self.assertEqual(self.services(a), {("users", "users"): "critical"})

    def test_no_check_is_dropped_without_a_word(self):
        a, = self.with_faces("a")
        for name, port, state in (("up", a.consul, "passing"), ("down", free_port(), "critical")):
            check = {"GRPC": f"127.0.0.1:{port}/health", "Interval": "1s"}
            self.assertEqual(self.put(a, "service/register", Name=name, Check=check), (200, ""))
            self.is_found(a, name, state)
        status, text = self.put(a, "service/register", Name="x", Check={"Args": ["true"], "Interval": "1s"})
        self.assertEqual((status, text), (400, "check: args: no node runs such a check; use http, tcp, grpc or ttl"))
        status, text = self.put(a, "service/register", Name="x", Checks=[{"TTL": "1s"}] * 9)
        self.assertEqual((status, text), (400, "checks: expected at most 8"))


if __name__ == "__main__":
    main()
