"""Under default settings, nothing is open that the user has not opened."""
import concurrent.futures
import datetime
import json
import time

from faces import FacesTest
from harness import BRIEF_WATCH, DEADLINE, free_port, main, until


def project(name, port="8080:80", **more):
    return json.dumps({"name": name, "services": {"web": {"image": "example/web", "ports": [port]}}, **more}).encode()


class ClosedDefaults(FacesTest):
    cli_environment = BRIEF_WATCH

    def shoal(self, node, *words, code=0, **options):
        ran = node.cli(*words, **options)
        self.assertEqual(ran.code, code, ran)
        return ran

    def join(self, node, seed, token, *flags, code=0):
        return self.shoal(node, "join", seed.address, "--token-file", "-", *flags, stdin=token.encode(), code=code)

    def test_a_new_cluster_has_a_member_list_and_tokens_for_a_day(self):
        a, = self.cluster("a")
        status = a.api("GET", "/v1/status")[1]
        self.assertEqual((status["trust"], status["warnings"]), ("members", []))
        self.shoal(a, "token", "--uses", "1")
        tokens = self.shoal(a, "token", "ls", "-o", "json").json()
        self.assertEqual(len(tokens), 2)
        for token in tokens:
            left = datetime.datetime.fromisoformat(token["expires"]).timestamp() - time.time()
            self.assertAlmostEqual(left, 86400, delta=600)

    def test_the_saved_token_of_a_forgotten_node_is_refused(self):
        a, b = self.cluster("a", "b")
        saved = self.token_of(a)
        self.shoal(b, "leave", "-y")
        b.process.wait(DEADLINE)
        self.shoal(a, "node", "forget", "-y", "b")
        self.join(b.start(), a, saved, code=1)
        self.join(b, a, self.token_of(a))

    def test_a_forgotten_node_returns_only_with_a_new_token_and_keeps_its_volume(self):
        a, b, c = self.cluster("a", "b", "c")
        lasting = self.shoal(a, "token", "--for", "30d", "-q").out
        access = {"SHOAL_API_TOKEN": self.shoal(c, "access", "add", "ci", "--role", "read", "-q").out.strip()}
        self.shoal(a, "run", "--name", "db", "-v", "data:/data", "--constraint", "node.name==c", "example/db")
        c.kill()
        until(lambda: a.cli("node", "forget", "-y", "--abandon-volumes", "c").code == 0, "c is forgotten", a)
        c.start()
        until(lambda: c.api("GET", "/v1/status")[1]["state"] == "excluded", "c is excluded", c)
        self.shoal(b, "ls", env=access)
        self.join(c, a, lasting, "--again", "-y", code=1)
        self.join(self.node("d").start(), a, lasting)
        self.readmit(c, a)
        until(lambda: [one["node"] for one in a.cli("volume", "ls", "-o", "json").json()] == ["c"],
              "it has its volume", a)

    def test_a_node_that_has_forgotten_a_living_member_cannot_join_again(self):
        a, b, c = self.cluster("a", "b", "c")
        c.kill()
        until(lambda: a.cli("node", "forget", "-y", "c").code == 0, "c is forgotten", a)
        for node in (a, b):
            node.terminate()
        c.start()
        until(lambda: c.cli("node", "forget", "-y", "a").code == 0, "c forgets a", c)
        a.start()
        self.all_see([b.start()], a, "alive")
        self.assertIn("shoal reset", self.join(c, b, self.token_of(b), "--again", "-y", code=6).err)
        self.shoal(c, "reset", "-y")
        self.join(c, b, self.token_of(b))

    def test_a_shared_key_is_reported(self):
        a, = self.joined(self.with_shared_key(self.node("a")))
        self.shows(a, ["status"], "sudo shoal cluster secure")
        self.shoal(a, "cluster", "secure", "-y")
        self.assertEqual(a.api("GET", "/v1/status")[1]["warnings"], [])

    def test_a_port_belongs_to_one_project(self):
        a, _ = self.cluster("a", "b")
        self.shoal(a, "up", "-y", "-", stdin=project("shop"))
        for flags in (["--dry-run"], ["-y"]):
            refused = self.shoal(a, "up", *flags, "-", stdin=project("blog"), code=6)
            self.assertIn("belongs to project shop", " ".join(refused.err.split()))
        self.shoal(a, "run", "-p", "8080:80", "example/web", code=6)
        self.shoal(a, "stop", "-y", "shop/web")
        self.shoal(a, "up", "-y", "-", stdin=project("blog"))
        self.assertIn("blog/web", self.shoal(a, "start", "shop/web", code=6).err)

    def test_options_of_a_network_take_effect_or_are_refused(self):
        a, = self.cluster("a")

        def with_option(name, value):
            return project("shop", networks={"default": {"driver_opts": {"com.docker.network.bridge." + name: value}}})

        refused = self.shoal(a, "up", "-y", "-", stdin=with_option("enable_icc", "false"), code=1)
        self.assertIn("enable_icc", refused.err)
        self.assertEqual(a.api("GET", "/v1/jobs")[1], [])
        self.shoal(a, "up", "-y", "-", stdin=project("shop"))
        self.assertIn("next change", self.shoal(a, "up", "-", stdin=with_option("enable_icc", "false")).err)
        self.shoal(a, "up", "-y", "-", stdin=with_option("host_binding_ipv4", "127.0.0.1"))
        self.assertEqual(self.job(a, "shop%2Fweb")["ports"], ["127.0.0.1:8080:80"])

    def test_the_compatible_apis_serve_no_value_without_an_option(self):
        consul, nacos, spring = free_port(), free_port(1000), free_port()
        a, = self.joined(self.node("a", flags=[
            f"--face=consul=127.0.0.1:{consul},write", f"--face=nacos=127.0.0.1:{nacos},write",
            f"--face=spring-config=127.0.0.1:{spring}"]))
        for key in ("prod/PW", "config/app/PW", "nacos/public/G/PW"):
            self.shoal(a, "kv", "put", key, "hunter2")
        for port, method, path in ((consul, "GET", "/v1/kv/prod/PW?raw"), (consul, "PUT", "/v1/kv/prod/PW"),
                                   (nacos, "GET", "/nacos/v1/cs/configs?dataId=PW&group=G"),
                                   (spring, "GET", "/app/default")):
            status, text, _ = self.ask(port, method, path)
            self.assertEqual(status, 403, (path, text))
            self.assertIn(",kv=PREFIX", text)
        self.assertEqual(self.ask(consul, "GET", "/v1/kv/?recurse")[:2], (404, ""))
        self.assertEqual(self.ask(consul, "GET", "/v1/catalog/services")[0], 200)
        self.assertEqual([one["kind"] for one in a.api("GET", "/v1/status")[1]["warning_details"]], ["closed-api"] * 3)

    def test_a_mangled_or_empty_token_is_refused_on_the_socket(self):
        a, = self.cluster("a")
        token = self.shoal(a, "access", "add", "ci", "--role", "read", "-q").out.strip()
        for text in (token, f'"{token}"', "${CI_TOKEN}", "", " "):
            self.shoal(a, "kv", "put", "a", "1", env={"SHOAL_API_TOKEN": text}, code=1)
        self.shoal(a, "kv", "put", "a", "1", env={"SHOAL_API_TOKEN_FILE": ""}, code=1)
        for header in ("Bearer", "Bearer x", "Basic eDp5"):
            self.assertEqual(a.api("PUT", "/v1/kv/a", {"value": "1"}, {"Authorization": header})[0], 401)
        self.assertEqual(a.api("GET", "/v1/kv/a")[0], 404)

    def test_removing_a_token_ends_its_streams_on_every_node(self):
        a, b = self.cluster("a", "b")
        self.shoal(a, "run", "--name", "shop/web", "--constraint", "node.name==a", "fake/talk")
        token = self.shoal(a, "access", "add", "dev", "--role", "admin", "-q").out.strip()
        last = b.api("GET", "/v1/events")[1]["next"]
        with concurrent.futures.ThreadPoolExecutor() as pool:
            logs = pool.submit(b.cli, "logs", "-f", "shop/web", env={"SHOAL_API_TOKEN": token})
            events = pool.submit(b.api, "GET", f"/v1/events?since={last + 1000}&wait_ms=30000",
                                 headers={"Authorization": f"Bearer {token}"}, timeout=60)
            self.shoal(b, "ls", env={"SHOAL_API_TOKEN": token})
            self.shoal(a, "access", "rm", "dev")
            self.assertEqual(events.result()[0], 401)
            self.assertEqual(logs.result().code, 1, logs.result())


if __name__ == "__main__":
    main()
