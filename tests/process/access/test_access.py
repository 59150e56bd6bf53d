"""Access tokens: every route and every compatible API with every role, projects, relays and strict permits."""
import base64
import http.client
import json
import os
import pathlib
import re
import urllib.parse

import releases
from data_files import readable_files_with
from faces import FacesTest
from harness import free_port, main, until
from route_list import RouteList
from webhook_receiver import Receiver

ROLES = {"admin": [], "deploy": ["--project", "shop", "--kv", "shop/"], "read": [], "service": ["--kv", "app/"]}
# The routes of the roles other than admin. A route that is not named here must be refused for them.
STATUS = re.compile(r"GET /v1/(openapi.json|version|status|ready|events|watch|links|nodes.*|jobs.*|releases/.*|slots"
                    r"|timeline|stats|services|backup|.*volumes|images.*|timezones/.*|routes|blocks|certificates.*"
                    r"|callers|gateway|rollouts/.*|runs/.*|apis.*|ui/.*|offers|failover)|\w+ /v1/sessions.*")
DEPLOY = re.compile(r"\w+ /v1/(jobs.*|diffs/.*|rollbacks/.*|logs.*|slots/.*|kv.*|history/.*|pulls.*|uploads.*"
                    r"|releases/.*|secrets.*|routes/.*|offers/.*)|DELETE /v1/volumes/.*|POST /v1/volumes/.*/restore"
                    r"|POST /v1/backup/(now|list)")
OF_A_PROJECT = re.compile(r"/(jobs|runs|diffs|rollbacks|rollouts|releases|logs|slots|kv|history|volumes|secrets)/")
# These routes admit and revoke nodes, or inspect the host, which no token may do.
SOCKET_ONLY = re.compile(r"\w+ /v1/(token.*|cluster/.*|docker/.*|imports.*)")
# An administrator's request would end the test's cluster.
NOT_FOR_ADMIN = re.compile(r"\w+ /v1/(leave|reset|shutdown/.*)")
# It takes a code instead of a token.
LOGIN = "POST /v1/sessions"
EUREKA_INSTANCE = {"instance": {"instanceId": "u1", "app": "USERS", "hostName": "u1", "ipAddr": "127.0.0.1",
                                "status": "UP", "port": {"$": 9000, "@enabled": "true"}}}


def secret_job(project):
    """A job with a different marker in each field that can hold a password."""
    return {"name": f"{project}/web", "image": "example/web", "environment": {"PASSWORD": f"{project}-variable"},
            "command": ["serve", f"{project}-argument"], "health": {"test": ["CMD", "check", f"{project}-check"]},
            "files": [{"target": "/run/secrets/key", "content": "content-of-a-secret", "secret": True}],
            "mounts": [{"type": "volume", "source": f"{project}_data", "target": "/data"}],
            "routes": [{"host": f"{project}.test", "port": 80, "tls": "off",
                        "request_headers": {"key": f"{project}-variable"}}]}


def spellings(secret):
    return secret, base64.b64encode(secret.encode()).decode().rstrip("=")


def bearer(token):
    return {"Authorization": "Bearer " + token}


class Access(FacesTest):
    def add(self, node, name, role, *flags):
        ran = node.cli("access", "add", name, "--role", role, *flags)
        self.assertEqual(ran.code, 0, ran)
        self.assertRegex(ran.out, rf"\Ashoal-access-{name}-[0-9a-f]{{64}}\n\Z")
        return ran.out.strip()

    def with_token_faces(self, *names, **options):
        nodes = [self.node(name, **options) for name in names]
        for node in nodes:
            node.consul, node.eureka, node.nacos, node.prometheus, node.http = (free_port(1000) for _ in range(5))
            node.flags += ["--face", f"consul=127.0.0.1:{node.consul},token,write",
                           "--face", f"eureka=127.0.0.1:{node.eureka},write,token",
                           "--face", f"nacos=127.0.0.1:{node.nacos},write,token",
                           "--face", f"prometheus=127.0.0.1:{node.prometheus},token",
                           "--http", f"127.0.0.1:{node.http}", "--gateway", "off"]
        return self.joined(*nodes)

    def populate(self, node):
        """Returns a token for each role, and for each role the texts that it must never get."""
        tokens = {role: self.add(node, role, role, *flags) for role, flags in ROLES.items()}
        for project in ("shop", "blog"):
            self.apply(node, **secret_job(project))
        until(lambda: len(node.api("GET", "/v1/volumes")[1]) == 2, "both jobs are placed", node)
        for key in ("shop", "blog", "app"):
            self.assertEqual(node.api("PUT", f"/v1/kv/{key}/web", {"value": f"{key}-value"})[0], 200)
        url = Receiver(self).url + "/webhook-password"
        self.assertEqual(node.api("PUT", "/v1/notify/ops", {"url": url})[0], 200)
        digest = {project: self.job(node, f"{project}/web")["files"][0]["digest"] for project in ("shop", "blog")}
        always = ["content-of-a-secret", "webhook-password", self.token_of(node), *(t[-64:] for t in tokens.values())]
        shop, blog = ([f"{name}-{part}" for part in ("variable", "argument", "check", "value")]
                      for name in ("shop", "blog"))
        return tokens, {"admin": always, "deploy": [*always, *blog, "app-value"],
                        "read": [*always, *shop, *blog, "app-value", digest["shop"]],
                        "service": [*always, *shop, *blog, digest["shop"]]}

    def assert_hides(self, secrets, text):
        self.assertEqual([one for secret in secrets for one in spellings(secret) if one in text], [])

    def call(self, port, token, method, path, body=None):
        headers = {"Content-Type": "application/json", **(bearer(token) if token else {})}
        return self.ask(port, method, path, None if body is None else json.dumps(body), headers)[:2]

    def test_every_route_with_every_role(self):
        a, = self.with_token_faces("a")
        tokens, hidden = self.populate(a)
        routes = RouteList(a.api("GET", "/v1/openapi.json")[1])
        # Reads come first, while the jobs exist, and admin's writes last.
        calls = sorted(((operation, role) for operation in routes.operations for role in ROLES),
                       key=lambda one: (not one[0].startswith("GET"), one[1] == "admin", one[0].startswith("DELETE")))
        for operation, role in calls:
            if operation == LOGIN or (role == "admin" and NOT_FOR_ADMIN.fullmatch(operation)):
                continue
            method, pattern = operation.split(" ")
            views = bool(STATUS.fullmatch(operation))
            takes_tokens = not SOCKET_ONLY.fullmatch(operation) and operation != "GET /v1/rounds/{id}"
            allowed = {"admin": takes_tokens, "read": views, "service": False,
                       "deploy": views or bool(DEPLOY.fullmatch(operation))}[role]
            for project in ("shop", "blog"):
                name = f"{project}_data.0" if "volumes" in pattern else f"{project}/web"
                name = project if re.match("POST /v1/releases/|GET /v1/rollouts/", operation) else name
                path = re.sub(r"\{\w+\}", urllib.parse.quote(name), pattern) + f"?project={project}&show_values=1"
                with self.subTest(operation=operation, role=role, project=project):
                    status, text = self.call(a.http, tokens[role], method, path, {} if method[0] == "P" else None)
                    self.assert_hides(hidden[role], text)
                    self.assertNotIn(status, (401, 500), text)
                    if role != "deploy" or project == "shop":
                        self.assertEqual(status != 403, allowed, text)
                    elif OF_A_PROJECT.search(pattern):
                        self.assertEqual(status, 404 if views and re.search("/(jobs|runs)/", pattern) else 403, text)
                    elif status == 200:
                        self.assertNotIn("blog/web", text)
        for operation in routes.operations:
            method, pattern = operation.split(" ")
            body = {"code": "x"} if operation == LOGIN else None
            self.assertEqual(self.call(a.http, None, method, re.sub(r"\{\w+\}", "x", pattern), body)[0], 401, operation)
        self.assert_hides(hidden["admin"], a.read_log())
        for token in tokens.values():
            for spelling in spellings(token[-64:]):
                self.assertEqual(readable_files_with(a.data, spelling.encode()), [])

    def test_the_audit_log_names_the_token_and_has_its_refusals(self):
        a, = self.with_token_faces("a")
        token = self.add(a, "ci", "deploy", "--project", "shop")
        self.assertEqual(a.api("PUT", "/v1/secrets/key?project=blog", {"value": "x"})[0], 200)
        job = {"name": "shop/web", "image": "example/web", "secrets": [{"source": "key"}]}
        for port, sent, method, path, body, status in (
                (a.http, token, "PUT", "/v1/secrets/own?project=shop", {"value": "y"}, 200),
                (a.http, token, "PUT", "/v1/secrets/key?project=shop", {"value": "y"}, 409),
                (a.http, token, "DELETE", "/v1/secrets/key?project=shop", None, 404),
                (a.http, token, "PUT", "/v1/jobs/shop/web", job, 403),
                (a.consul, token, "GET", "/v1/kv/color", None, 403),
                (a.consul, "wrong", "GET", "/v1/kv/color", None, 401)):
            self.assertEqual(self.call(port, sent, method, path, body)[0], status, path)
        entries = a.cli("audit", "-o", "json").json()["entries"]
        self.assertCountEqual(
            [" ".join(entry[field] for field in ("who", "action", "object", "result"))
             for entry in entries if not entry["who"].startswith("uid:")],
            ["ci PUT /v1/secrets/own ok", "ci PUT /v1/secrets/key failed", "ci DELETE /v1/secrets/key failed",
             "ci PUT /v1/jobs/shop/web denied", "ci GET /v1/kv/color denied", "anonymous GET /v1/kv/color denied"])

    def test_every_compatible_api_with_every_role(self):
        a, = self.with_token_faces("a")
        tokens, hidden = self.populate(a)
        self.assertEqual(a.api("GET", "/v1/status")[1]["warnings"], [])
        everybody, registers = " ".join(ROLES), "admin service"
        reads = ("agent/self agent/version agent/members agent/services agent/service/x agent/checks "
                 "agent/health/service/id/x agent/health/service/name/x catalog/datacenters catalog/nodes "
                 "catalog/services catalog/service/shop-web catalog/node/a catalog/node-services/a "
                 "health/service/shop-web health/checks/shop-web health/node/a health/state/any status/leader "
                 "status/peers")
        writes = ("service/register service/deregister/x service/maintenance/x check/register check/deregister/x "
                  "check/update/x check/pass/x check/warn/x check/fail/x")
        calls = [(a.consul, "GET", f"/v1/{path}", everybody) for path in reads.split()]
        calls += [(a.consul, method, f"/v1/agent/{path}", registers)
                  for path in writes.split() for method in ("PUT", "GET")]
        calls += [(a.consul, "GET", f"/v1/kv/?{query}", "admin deploy service") for query in ("recurse", "keys")]
        calls += [(a.consul, "GET", "//v1/kv//blog/web?raw", "admin"), (a.consul, "PUT", "/v1/session/create", "")]
        calls += [(a.consul, method, f"/v1/kv/{key}/web", roles) for method in ("GET", "PUT", "DELETE")
                  for key, roles in (("shop", "admin deploy"), ("app", "admin service"), ("blog", "admin"))]
        calls += [(a.consul, "DELETE", "/v1/kv/?recurse", "admin")]
        calls += [(a.eureka, "GET", f"/eureka/{path}", everybody)
                  for path in ("apps", "apps/X", "apps/X/x", "instances/x", "vips/x", "svips/x")]
        calls += [(a.eureka, method, f"/eureka/apps/X{rest}", registers) for method, rest in (
            ("POST", ""), ("PUT", "/x"), ("DELETE", "/x"), ("PUT", "/x/status"), ("PUT", "/x/metadata"))]
        calls += [(a.prometheus, "GET", path, everybody)
                  for path in ("/targets", "/targets/all", "/targets/nodes", "/v1/ready")]
        calls += [(a.prometheus, "GET", "/metrics", "admin deploy read")]
        for port, method, path, roles in calls:
            for wrong in (None, tokens["admin"][:-64] + "0" * 64):
                self.assertEqual(self.call(port, wrong, method, path)[0], 401, path)
            for role, token in tokens.items():
                with self.subTest(method=method, path=path, role=role):
                    status, text = self.call(port, token, method, path, None if method == "GET" else {})
                    self.assertNotIn(status, (401, 500), text)
                    self.assertEqual(status != 403, role in roles, text)
                    self.assert_hides(hidden[role], text)
        basic = base64.b64encode(f"any:{tokens['service']}".encode()).decode()
        for port, path, headers in ((a.consul, "/v1/catalog/nodes", {"X-Consul-Token": tokens["service"]}),
                                    (a.consul, "/v1/catalog/nodes?token=" + tokens["service"], {}),
                                    (a.eureka, "/eureka/apps", {"Authorization": "Basic " + basic})):
            self.assertEqual(self.ask(port, "GET", path, headers=headers)[0], 200, headers)
        self.assert_hides(hidden["admin"], a.read_log())

    def test_a_blocking_query_returns_no_value_after_its_token_was_removed(self):
        a, = self.with_token_faces("a")
        headers = bearer(self.add(a, "app", "service", "--kv", "app/"))
        a.api("PUT", "/v1/kv/app/key", {"value": "old"})
        index = self.ask(a.consul, "GET", "/v1/kv/app/key", headers=headers)[2]["X-Consul-Index"]
        waiting = http.client.HTTPConnection("127.0.0.1", a.consul, timeout=90)
        self.addCleanup(waiting.close)
        waiting.request("GET", f"/v1/kv/app/key?raw&index={index}&wait=55s", headers=headers)
        self.assertEqual(a.cli("access", "rm", "app").code, 0)
        a.api("PUT", "/v1/kv/app/key", {"value": "new"})
        self.assertEqual(waiting.getresponse().status, 401)

    def test_a_service_token_changes_only_its_own_registrations(self):
        a, b = self.with_token_faces("a", "b")
        own, other = (self.add(a, name, "service") for name in ("own", "other"))
        service = {"Name": "billing", "Address": "127.0.0.1", "Port": 9001}
        self.assertEqual(self.call(a.eureka, own, "POST", "/eureka/apps/USERS", EUREKA_INSTANCE)[0], 204)
        self.assertEqual(self.call(a.consul, own, "PUT", "/v1/agent/service/register", service)[0], 200)
        until(lambda: len(self.services(b)) == 2 and len(b.api("GET", "/v1/access")[1]) == 2, "b knows all", b)
        for node in (a, b):
            self.assertEqual(self.call(node.eureka, other, "POST", "/eureka/apps/USERS", EUREKA_INSTANCE)[0], 403)
            self.assertEqual(self.call(node.eureka, other, "DELETE", "/eureka/apps/USERS/u1")[0], 403)
            self.assertEqual(self.call(node.eureka, own, "PUT", "/eureka/apps/USERS/u1/metadata?a=b")[0], 200)
        for token, status in ((other, 403), (own, 200)):
            self.assertEqual(self.call(a.consul, token, "PUT", "/v1/agent/service/register", service)[0], status)
            self.assertEqual(self.call(a.consul, token, "PUT", "/v1/agent/service/deregister/billing")[0], status)
        unused, used = (a.cli("access", "rm", name) for name in ("other", "own"))
        self.assertEqual((unused.code, unused.err, used.code), (0, "", 0))
        self.assertIn("this token has registered users; instances that send heartbeats will drop out", used.err)

    def test_an_ended_service_token_sends_heartbeats_for_a_day_or_until_it_is_removed(self):
        day = pathlib.Path(self.root, "day")
        shifted = ["env", "LD_PRELOAD=" + os.environ["SHOAL_DAY_LATER"], f"DAY_LATER_FILE={day}", "DAY_LATER_WALL=1"]
        a, b, _ = self.with_token_faces("a", "b", "c", inside=shifted)
        token, lost = (self.add(a, name, "service") for name in ("app", "lost"))
        self.assertEqual(self.call(a.eureka, token, "POST", "/eureka/apps/USERS", EUREKA_INSTANCE)[0], 204)
        orders = ('?serviceName=orders&ip=192.0.2.1&port=1&metadata={"preserved.heart.beat.timeout":900000,'
                  '"preserved.ip.delete.timeout":900000}')
        self.assertEqual(self.call(a.nacos, token, "POST", "/nacos/v1/ns/instance" + orders)[0], 200)
        until(lambda: len(self.services(b)) == 2 and len(b.api("GET", "/v1/access")[1]) == 2, "b knows all", b)
        for words in (["cluster", "secure", "-y"], ["node", "revoke", "c", "-y"]):
            ran = a.cli(*words)
            self.assertEqual(ran.code, 0, ran)
        until(lambda: b.api("GET", "/v1/access")[1] == [], "b knows that the tokens have ended", b)

        def heartbeat(node, sent, rest=""):
            return self.call(node.eureka, sent, "PUT", "/eureka/apps/USERS/u1" + rest)[0]
        for node in (a, b):
            self.assertEqual((heartbeat(node, token), heartbeat(node, token, "/metadata?a=b")), (200, 403))
            self.assertEqual([self.call(node.nacos, token, "PUT", f"/nacos/v1/ns/{path}{orders}")[0]
                              for path in ("instance/beat", "instance")], [200, 403])
        self.assertEqual(heartbeat(a, lost), 403)
        self.assertEqual(a.cli("access", "rm", "lost").code, 0)
        self.assertEqual(heartbeat(a, lost), 401)
        day.touch()
        self.assertEqual((heartbeat(a, token), heartbeat(b, token)), (401, 401))

    def test_a_read_token_gets_no_output_of_a_health_check(self):
        a, = self.cluster("a")
        headers = bearer(self.add(a, "view", "read"))
        health = {"test": ["CMD", "test", "-e", "/missing/password-in-output"], "retries": 1,
                  "interval_ms": 100, "start_interval_ms": 100}
        self.apply(a, name="shop/web", image="example/web", restart="never", health=health)
        for path in ("jobs/shop/web", "slots", "nodes/a", "services"):
            until(lambda: "password-in-output" in str(a.api("GET", f"/v1/{path}")[1]), f"root sees it in {path}", a)
            status, answer = a.api("GET", f"/v1/{path}", headers=headers)
            self.assertEqual(status, 200, answer)
            self.assertNotIn("password-in-output", str(answer))

    def test_the_socket_refuses_credentials_that_are_no_token_of_shoal(self):
        a, = self.with_token_faces("a")
        with open(os.path.join(a.data, "api-token"), encoding="utf-8") as file:
            api_token = file.read().strip()
        for header, status in (("Basic x", 401), ("Bearer of-another-cluster", 401), (f"Bearer {api_token}", 403),
                               ("Bearer " + self.add(a, "ops", "admin"), 403), ("Bearer shoal-access-ops-01", 401)):
            self.assertEqual(a.api("GET", "/v1/token", headers={"Authorization": header})[0], status, header)
        self.assertEqual(self.call(a.http, "of-another-cluster", "GET", "/v1/jobs")[0], 401)

    def test_a_consul_api_without_a_token_serves_the_keys_of_its_option(self):
        a, limited, unlimited = self.node("a"), free_port(), free_port()
        a.flags += ["--face", f"consul=127.0.0.1:{limited},write,kv=app/",
                    "--face", f"consul=127.0.0.1:{unlimited},kv=*"]
        self.joined(a)
        a.api("PUT", "/v1/kv/private", {"value": "x"})
        self.send(limited, "PUT", "/v1/kv/app/a", "1")
        for method in ("GET", "PUT", "DELETE"):
            self.send(limited, method, "/v1/kv/private", status=403)
        self.assertEqual(self.send(limited, "GET", "/v1/kv/?keys"), ["app/a"])
        self.assertEqual(self.send(unlimited, "GET", "/v1/kv/?keys"), ["app/a", "private"])

    def test_a_token_is_added_listed_removed_and_expires(self):
        a, b = self.cluster("a", "b")
        token = self.add(a, "ci", "deploy", "--project", "shop", "--for", "90d")
        until(lambda: b.api("GET", "/v1/jobs", headers=bearer(token))[0] == 200, "b knows the token", b)
        self.assertRegex(b.cli("access", "ls").out, r"NAME +ROLE +PROJECTS +KV +EXPIRES\nci +deploy +shop .*\dZ\n")
        self.assertEqual(a.cli("access", "add", "ci", "--role", "read").code, 6)
        for flags in (["deploy"], ["admin", "--project", "x"], ["read", "--kv", "x"], ["read", "--for", "0"]):
            self.assertNotEqual(a.cli("access", "add", "wrong", "--role", *flags).code, 0, flags)
        self.assertEqual(a.cli("access", "ls", "-q").out, "ci\n")
        self.assertEqual(a.cli("access", "rm", "ci").code, 0)
        until(lambda: b.api("GET", "/v1/jobs", headers=bearer(token))[0] == 401, "b refuses the token", b)
        brief = self.add(a, "brief", "admin", "--for", "1ms")
        until(lambda: a.api("GET", "/v1/jobs", headers=bearer(brief))[0] == 401, "the token expires", a)

    def test_a_deploy_token_stays_in_its_project_also_through_a_relay(self):
        a, b = self.cluster("a", "b")
        self.apply(a, **secret_job("blog"))
        token = self.add(a, "ci", "deploy", "--project", "shop")
        env = {"SHOAL_API_TOKEN": token}
        text = b"services: {db: {image: example/db, restart: always, volumes: ['data:/data']}}\nvolumes: {data: {}}\n"
        for _ in range(2):  # The volume is still the project's after its job was removed.
            for words in (["up", "-y", "-p", "shop", "-"], ["logs", "shop/db"], ["rm", "-y", "shop/db"]):
                ran = a.cli(*words, stdin=text, env=env)
                self.assertEqual(ran.code, 0, ran)
        ran = a.cli("up", "-y", "-p", "blog", "-", stdin=text, env=env)
        self.assertEqual(ran.code, 1, ran)
        self.assertIn("'ci' (role deploy)", ran.err)
        until(lambda: self.job(b, "blog/web"), "b knows the job", b)
        for query in ("", "?node=b"):
            self.assertEqual(a.api("GET", "/v1/jobs" + query, headers=bearer(token))[0], 200)
            self.assertNotIn("blog", str(a.api("GET", "/v1/jobs" + query, headers=bearer(token))[1]))
            for more in ({"process": {"privileged": True}}, {"networks": ["blog_default"]},
                         {"mounts": secret_job("blog")["mounts"]}):
                job = {"name": "shop/x", "image": "example/x", **more}
                self.assertEqual(a.api("PUT", "/v1/jobs/shop/x" + query, job, bearer(token))[0], 403, more)
        self.assertRegex(b.read_log(), r"PUT /v1/jobs/shop/x by node \w+ with token ci: denied")

    def test_a_warning_about_a_hidden_service_stays_in_its_project(self):
        a, = self.cluster("a")
        token = self.add(a, "ci", "read", "--project", "shop")
        for project in ("shop", "blog"):
            self.assertEqual(a.cli("service", "register", f"{project}-web", "--port", "9", "--ttl", "1h").code, 0)
            self.apply(a, name=f"{project}/web", image="example/web")

        def hiding_jobs(headers):
            warnings = a.api("GET", "/v1/status", headers=headers)[1]["warnings"]
            return [text.split()[1] for text in warnings if " hides " in text]
        until(lambda: hiding_jobs({}) == ["blog/web", "shop/web"], "both jobs hide a service", a)
        self.assertEqual(hiding_jobs(bearer(token)), ["shop/web"])

    def test_commands_resolve_short_names_and_report_refusals(self):
        a, = self.cluster("a")
        text = b"services: {web: {image: example/web, restart: always, command: [serve]}}\n"
        self.assertEqual(a.cli("up", "-d", "-p", "shop", "-", stdin=text).code, 0)
        for name in ("blog/web", "shop/report", "shop/mail"):
            self.apply(a, name=name, image="example/web")
        tokens = {role: self.add(a, role, role, "--project", "shop") for role in ("deploy", "read")}
        for role, command, code, message in (
                ("read", "logs shop/web", 1, "read their logs"),
                ("read", "logs -f web", 1, "read their logs"),
                ("read", "up --dry-run -p shop -", 1, "cannot compare job 'shop/web'"),
                ("read", "down -y -p shop", 1, "may not change jobs"),
                ("deploy", "up --dry-run -p shop -", 0, "dry run"),
                ("deploy", "up --dry-run -p blog -", 1, "may not see 'blog'"),
                ("deploy", "down -y -p blog", 1, "may not see 'blog'"),
                ("deploy", "ps blog", 1, "in the projects of this access token"),
                ("deploy", "logs blog", 1, "in the projects of this access token"),
                ("deploy", "image prune", 1, "may not"),
                ("deploy", "secret put key", 1, "--project"),
                ("deploy", "scale -d web=3", 0, "job 'shop/web' scaled to 3"),
                ("deploy", "rm -y report", 0, "job 'shop/report' deleted"),
                ("deploy", "job rm -y mail", 1, "name a job as PROJECT/NAME"),
                ("deploy", "job rm -y shop/mail", 0, "job 'shop/mail' deleted"),
                ("deploy", "rm -y blog/web", 1, "outside its projects"),
                ("deploy", "down -d -y -p shop", 0, "job 'shop/web' removed"),
                ("deploy", "down -d -y -p shop", 0, "nothing of project 'shop' runs")):
            with self.subTest(role=role, command=command):
                ran = a.cli(*command.split(), stdin=text, env={"SHOAL_API_TOKEN": tokens[role]})
                self.assertEqual(ran.code, code, ran)
                self.assertIn(message, ran.out + ran.err)
                self.assertNotRegex(ran.err, "cannot be queried|run the same command again")
        self.assertEqual(a.cli("ls", "-q").out, "blog/web\n")

    def test_only_admin_is_relayed_to_an_older_node(self):
        a, = self.cluster("a")
        tokens = {role: self.add(a, role, role) for role in ("admin", "read")}
        old = self.node("old", program=releases.unpack("0.4.0", self.root)).start()
        self.assertEqual(old.cli("join", a.address, "--token-file", "-", stdin=self.token_of(a).encode()).code, 0)
        self.all_see([a], old, "alive")
        for role, status in (("admin", 200), ("read", 409)):
            self.assertEqual(a.api("GET", "/v1/jobs?node=old", headers=bearer(tokens[role]))[0], status)

    def test_a_strict_permit_is_for_one_template(self):
        a, = self.joined(self.node("a", flags=["--strict-permits"]))
        headers = bearer(self.add(a, "ops", "admin"))
        job = {"name": "agent", "image": "example/first", "process": {"privileged": True}}
        self.apply(a, **job)
        until(lambda: self.healthy_on(a, "agent"), "the job runs", a)
        self.assertEqual(a.api("PUT", "/v1/jobs/agent", {**job, "image": "example/second"}, headers)[0], 200)
        self.shows(a, ("explain", "agent"), "--strict-permits")
        self.assertTrue(self.job(a, "agent")["slots"][0]["outdated"])
        self.apply(a, **{**job, "image": "example/third"})
        until(lambda: self.healthy_on(a, "agent") and not self.job(a, "agent")["slots"][0].get("outdated"),
              "the version from the socket runs", a)


if __name__ == "__main__":
    main()
