"""Every route that the agent lists: whom it answers, with what, and that the manual's examples agree."""
import glob
import json
import os
import re
import urllib.request

from data_routes import DataRouteExamples
from debian import PASSWORD, PASSWORDS, Registry
from documents import Image
from harness import UnixConnection, free_port, main, until
from nacos_client import NacosClient
from release_routes import ReleaseRouteExamples
from route_list import IN_A_CLUSTER, WITH_CONTAINERS, RouteTest
from test_ui import serve_documents
from webhook_receiver import Receiver

try:
    from openapi_spec_validator import validate
except ImportError:
    validate = None  # Debian has none; RouteList.unsound() looks for the faults that are likely.

MANUAL = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../../docs/reference/api.md")
# Shapes that take a partition, a truncated log, a compatible API, or real containers and images.
ELSEWHERE = {"RouteSettings",
             "AuditEntry", "Losing", "LogGap", "Usage", "DiskUse", "LoneImage", "Network", "SharedPort",
             "LegacyAccess", "ServiceCall"}


def manual_examples(text, routes):
    """(operation, schema, value, introduction) of each answer or body that docs/reference/api.md shows in full."""
    for found in re.finditer(r"```json\n(.*?)```", text, re.S):
        before = text[:found.start()]
        method, path = re.findall(r"`(GET|PUT|POST|DELETE) (/v1/[^`? ]*)", before)[-1]
        operation = next(one for one in routes.operations
                         if re.fullmatch(re.sub(r"\{\w+\}", "[A-Z]+", one), f"{method} {path}"))
        body = routes.operations[operation].get("requestBody")
        schema = next(iter(body["content"].values()))["schema"] if body else routes.schema(operation)
        yield operation, schema, json.loads(found[1]), before.strip().split("\n\n")[-1]


class Routes(DataRouteExamples, ReleaseRouteExamples, RouteTest):
    def any_call(self, node, operation, query=""):
        method, path = operation.split(" ")
        body = {} if method in ("POST", "PUT") else None
        return node.api(method, re.sub(r"\{\w+\}", "x", path) + query, body)

    def test_the_list_is_sound(self):
        routes = self.routes_of(self.node("a").start())
        self.assertEqual(routes.unsound(), [])
        if validate:
            validate(routes.document)

    def test_the_manual_shows_what_the_list_says(self):
        routes = self.routes_of(self.node("a").start())
        with open(MANUAL, encoding="utf-8") as file:
            examples = list(manual_examples(file.read().split("\n## Routes\n")[1], routes))
        self.assertGreater(len(examples), 5)
        for operation, schema, value, introduction in examples:
            wrong = routes.complaints(value, schema, operation, operation)
            if "as above" in introduction:  # It shows what is not above.
                wrong = [one for one in wrong if ": lacks " not in one]
            self.assertEqual(wrong, [])

    def test_each_answers_whom_it_is_for(self):
        a = self.node("a").start()
        routes = self.routes_of(a)
        for operation in routes.operations:
            if routes.who(operation).startswith(IN_A_CLUSTER):
                status, answer = self.any_call(a, operation)
                self.assertEqual((status, answer["error"]["code"]), (409, "not-member"), operation)
        a, _ = self.cluster("c", "d")
        for operation in routes.operations:
            with self.subTest(operation):
                path = operation.split(" ")[1]
                self.assertEqual(self.any_call(a, f"PATCH {path}")[0], 405)
                status, answer = self.any_call(a, operation, "?node=d") if "leave" not in path else (0, {})
                if routes.who(operation) in ("nodes only", "not from another node", "on the UNIX socket alone"):
                    self.assertEqual((status, answer["error"]["code"]), (403, "forbidden"))
                if routes.who(operation) == WITH_CONTAINERS:
                    self.assertEqual((status, answer["error"]["code"]), (409, "no-runtime"))
                for one in routes.operations[operation]["parameters"]:
                    if "other nodes" in one.get("description", "") and routes.who(operation) == IN_A_CLUSTER:
                        status, answer = self.any_call(a, operation, f"?{one['name']}=1")
                        self.assertEqual((status, answer["error"]["code"]), (403, "forbidden"))
        self.assertEqual(a.api("GET", "/v1/nothing")[0], 404)

    def test_unknown_parameters_are_named_in_a_header(self):
        a, _ = self.cluster("a", "b")
        for name, query, ignored in (("x", "ifabsent=1", "ifabsent"), ("y", "if_absent=1&acks=1&node=a", None),
                                     ("z", "node=b&p=1&q%0D%0A=2", "p, q??")):
            connection = UnixConnection(a.socket)
            self.addCleanup(connection.close)
            connection.request("PUT", f"/v1/jobs/{name}?{query}", json.dumps({"name": name, "image": "example/web"}),
                               {"Content-Type": "application/json"})
            answer = connection.getresponse()
            self.assertEqual((answer.status, answer.headers["X-Shoal-Ignored"]), (200, ignored), answer.read())

    def test_a_dry_run_is_refused_and_changes_nothing(self):
        a, _ = self.cluster("a", "b")
        job = {"name": "web", "image": "example/web"}
        self.assertEqual(a.api("PUT", "/v1/jobs/web?dry_run=false", job)[0], 200)
        for method, target, body in (("PUT", "/v1/jobs/web?dryRun=All", {**job, "replicas": 2}),
                                     ("DELETE", "/v1/jobs/web?dry-run", None),
                                     ("POST", "/v1/jobs/web/scale?node=b&dry_run=1", {"replicas": 2})):
            status, answer = a.api(method, target, body)
            self.assertEqual(status, 400, answer)
            self.assertIn("nothing was changed", answer["error"]["message"])
        self.assertEqual(a.api("GET", "/v1/jobs/web?dry_run=true")[1]["replicas"], 1)

    def test_a_job_may_be_called_as_the_end_of_a_route(self):
        a, = self.cluster("a")
        self.apply(a, name="shop", image="example/web")
        self.assertIn("coordinator", a.api("GET", "/v1/jobs/shop/explain")[1])
        for name in ("shop/explain", "shop/scale"):
            status, answer = a.api("PUT", f"/v1/jobs/{name}", {"name": name, "image": "example/web", "replicas": 2})
            self.assertEqual(status, 200, answer)
            self.assertEqual(a.api("GET", f"/v1/jobs/{name}")[1]["name"], name)
            self.assertEqual(a.api("POST", f"/v1/jobs/{name}/scale", {"replicas": 1})[1]["name"], name)
            self.assertEqual(a.api("DELETE", f"/v1/jobs/{name}")[0], 200)
        self.assertIn("coordinator", a.api("GET", "/v1/jobs/shop/explain")[1])

    def test_each_answers_what_the_list_says(self):
        a, b, c = self.cluster("a", "b", "c")
        self.routes = self.routes_of(a)
        for operation in ("GET /v1/openapi.json", "GET /v1/version", "GET /v1/token", "GET /v1/events",
                          "GET /v1/audit"):
            self.ask(a, operation)
        self.ask(a, "POST /v1/init", body={})
        self.ask(b, "POST /v1/join", body={"seeds": [a.address], "token": self.token_of(a)})
        self.jobs(a)
        self.volume_copies()
        self.deleted_volumes()
        self.originals()
        self.backups()
        self.batches(a)
        self.offers(a)
        self.hooks(a)
        self.history(a)
        self.project_release()
        self.values(a)
        self.webhooks(a)
        self.isolation(a)
        self.access_tokens(a)
        self.web_page(a)
        self.secrets(a)
        self.services(a)
        self.gateway()
        self.docker_check()
        self.images()
        self.member_list()
        self.addresses(a)
        self.maintenance(a, b, c)
        self.nodes_that_go(a, b, c)
        self.routes.asked.add("GET /v1/rounds/{id}")  # Only agents can ask it; see test_volume_faults.py.
        # These are asked of a node with containers by the tests with containerd.
        for operation in self.routes.operations:
            if self.routes.who(operation) == WITH_CONTAINERS:
                self.assertEqual(self.any_call(a, operation)[0], 409)
                self.routes.asked.add(operation)
        self.assertEqual(self.routes.operations.keys() - self.routes.asked, set(), "give an example of it here")
        told = self.routes.told(one for one in self.routes.operations if self.routes.who(one) != WITH_CONTAINERS)
        unseen = {one for one in told - self.routes.seen if "." not in one[0] and one[0] not in ELSEWHERE}
        unseen.remove(("Volume", "target"))  # It needs an image with a VOLUME: see test_volume_recovery.py.
        unseen.remove(("VolumeGroup", "takeover_after_ms"))  # See test_volume_identity.py.
        unseen.remove(("JobSummary", "hook_data"))  # See test_takeovers.py.
        unseen.remove(("Secret", "conflict"))  # See test_safe_defaults.py.
        unseen.remove(("RemainingReplica", "awaits"))  # See test_room_forecast.py.
        unseen -= {("VolumeCopy", "origin"), ("Replica", "port_ranges")}  # They need a kept copy and a port range.
        # They need a job of an earlier release: see test_earlier_defaults.py.
        unseen = {one for one in unseen if one[0] != "OpenAccess" and one != ("JobStatus", "open_access")}
        unseen = {one for one in unseen if one[0] not in ("Cause", "Warning")}  # See test_owners.py.
        unseen = {one for one in unseen if one[0] not in ("TimelineEvent", "NodeGap")}  # See test_timeline.py.
        # See test_failover.py.
        unseen = {one for one in unseen if one[0] not in ("JobFailover", "AddressFailover", "Weakness")}
        self.assertEqual(unseen, set(), "no answer has had these members")

    def jobs(self, a):
        job = {"name": "shop/web", "image": "fake/talk", "replicas": 1, "files": [{"target": "/f", "content": "x"}],
               "memory_reservation": "16MiB", "separate_volumes": True,
               "mounts": [{"type": "volume", "source": "data", "target": "/data"}]}
        self.ask(a, "PUT /v1/jobs/{name}", "shop/web", body=job)
        self.settles(a, "GET /v1/jobs/{name}", lambda job: job["healthy"] == 1, name="shop/web")
        self.ask(a, "GET /v1/jobs")
        holder = self.ask(a, "GET /v1/jobs/{name}", "shop/web")["slots"][0]["node"]
        self.ask(a, "GET /v1/stats", query=f"?node={holder}")
        self.settles(a, "GET /v1/nodes/{name}", lambda node: node["slots"], name=holder)
        self.settles(a, "GET /v1/volumes", lambda volumes: "size" in volumes[0], query=f"?node={holder}")
        for path in glob.glob(f"{self.root}/{holder}/data/logs/**/stdout", recursive=True):
            with open(path, "ab") as file:
                file.write(b"half a line \xff")
            with open(path + ".open", "w", encoding="utf-8") as file:
                file.write("a run")
        self.settles(a, "GET /v1/logs/{name}", lambda logs: any("partial" in line for line in logs["lines"]),
                     name="shop/web", query=f"?node={holder}")
        self.ask(a, "GET /v1/logs", query="?project=shop")
        self.ask(a, "GET /v1/logs/{name}", "shop/web", "?nodes=all")
        self.ask(a, "GET /v1/stats", query="?nodes=all")
        self.ask(a, "GET /v1/callers", query="?nodes=all")
        self.ask(a, "GET /v1/timeline", query="?nodes=all&since=1h")
        self.settles(a, "GET /v1/stats", lambda usage: usage["hosts"][0]["disks"], query="?hosts=true")
        self.ask(a, "POST /v1/jobs/{name}/scale", "shop/web", body={"replicas": 2, "separate_volumes": True})
        for verb in ("restart", "refresh", "stop", "start"):
            self.ask(a, f"POST /v1/jobs/{{name}}/{verb}", "shop/web", body={})
        self.ask(a, "DELETE /v1/jobs/{name}", "shop/web")

        def is_removed():
            """The volume is in use until its replica has stopped."""
            status, answer = a.api("DELETE", f"/v1/volumes/data.0?node={holder}")
            self.assertEqual(self.routes.answer("DELETE /v1/volumes/{name}", status, answer), [], answer)
            self.assertIn(status, (200, 409), answer)
            return status == 200
        until(is_removed, "the volume is removed", a)
        folder = os.path.join(self.root, "folder")
        self.ask(a, "PUT /v1/volumes/{name}", "shop.folder.0", body={"path": folder})
        self.settles(a, "GET /v1/volumes", lambda volumes: folder in [one.get("path") for one in volumes])

        mounts = [{"type": "volume", "source": "scratch", "target": "/scratch"}]
        self.apply(a, name="preview", image="x", ttl_ms=3_600_000, mounts=mounts)
        self.ask(a, "POST /v1/jobs/{name}/renew", "preview", body={"ttl_ms": 7_200_000})
        self.assertEqual(self.ask(a, "GET /v1/jobs/{name}", "preview")["ttl_ms"], 7_200_000)
        self.settles(a, "GET /v1/jobs", lambda jobs: any("expires" in job for job in jobs))
        self.settles(a, "GET /v1/volumes", lambda volumes: any("expires" in one for one in volumes))

        # The old version runs on while the one that is to follow it fails.
        self.ask(a, "PUT /v1/jobs/{name}", "api", body={"name": "api", "image": "example/api"})
        self.settles(a, "GET /v1/jobs/{name}", lambda job: job["healthy"] == 1, name="api")
        self.ask(a, "PUT /v1/jobs/{name}", "api", body={"name": "api", "image": "fake/exit:3"})
        self.settles(a, "GET /v1/slots", lambda slots: any("successor" in slot for slot in slots))
        failing = {"wanted": 1, "updated": 1, "healthy": 0, "steady": False}
        self.settles(a, "GET /v1/jobs/{name}", lambda job: failing.items() <= job["release"].items(), name="api")
        strict = {"name": "api", "image": "fake/exit:3", "update": {"monitor_ms": 1000}}
        self.ask(a, "PUT /v1/jobs/{name}", "api", body=strict)
        self.settles(a, "GET /v1/jobs/{name}", lambda job: "failure" in job["release"], name="api")
        self.ask(a, "GET /v1/jobs")
        self.assertEqual([one["job"] for one in self.ask(a, "GET /v1/status")["releases"]], ["api"])

        self.ask(a, "PUT /v1/jobs/{name}", "once", body={"name": "once", "image": "fake/exit:0", "restart": "never"})
        self.settles(a, "GET /v1/slots", lambda slots: any("exit_code" in slot for slot in slots))
        self.settles(a, "GET /v1/jobs/{name}", lambda job: job["release"]["steady"], name="once")
        large = {"name": "large", "image": "x", "mode": "global", "cpus": 1000}
        self.ask(a, "PUT /v1/jobs/{name}", "large", body=large)
        self.settles(a, "GET /v1/jobs/{name}/explain", lambda why: why["pending"] and why["nodes"], name="large",
                     query="?node=" + self.ask(a, "GET /v1/jobs/{name}/explain", "large")["coordinator"])
        self.apply(a, name="growing", image="x", linger_ms=0, priority=-1, preempts=False)
        self.settles(a, "GET /v1/jobs/{name}", lambda job: job["healthy"], name="growing")
        self.apply(a, name="growing", image="x", memory="900GiB", linger_ms=0)
        self.settles(a, "GET /v1/jobs/{name}/explain", lambda why: why.get("remark"), name="growing",
                     query="?node=" + self.ask(a, "GET /v1/jobs/{name}/explain", "growing")["coordinator"])
        for verb in ("pause", "resume"):
            self.ask(a, f"POST /v1/jobs/{{name}}/{verb}", "growing", body={})
        self.apply(a, name="trying", image="x")
        self.settles(a, "GET /v1/jobs/{name}", lambda job: job["healthy"], name="trying")
        self.apply(a, name="trying", image="y", hold={"canary": 1, "weight": 10})
        self.settles(a, "GET /v1/jobs/{name}", lambda job: "successor" in job["slots"][0], name="trying")
        self.ask(a, "POST /v1/jobs/{name}/promote", "trying", body={})
        slow = {"name": "slow", "image": "fake/stubborn", "mode": "global", "stop_grace_ms": 600_000}
        self.ask(a, "PUT /v1/jobs/{name}", "slow", body=slow)
        self.settles(a, "GET /v1/jobs/{name}", lambda job: job["healthy"] == 3, name="slow")
        self.ask(a, "DELETE /v1/jobs/{name}", "slow")
        self.settles(a, "GET /v1/slots", len, query="?ending=1")

    def offers(self, a):
        node = self.ask(a, "GET /v1/offers", query="?cpus=0.1&memory=64MiB")[0]["node"]
        self.ask(a, "POST /v1/offers/{node}/accept", node, body={"name": "task", "image": "x"})
        self.ask(a, "DELETE /v1/jobs/{name}", "task")
        self.apply(a, name="backlog", image="x", replicas=2, memory="1100MiB", batch={"enabled": True},
                   constraints=[f"node.name == {node}"])
        self.settles(a, "GET /v1/jobs", lambda jobs: any("queued" in job for job in jobs))
        self.settles(a, "GET /v1/jobs/{name}/explain", lambda why: "queued_s" in why, name="backlog",
                     query="?node=" + self.ask(a, "GET /v1/jobs/{name}/explain", "backlog")["coordinator"])
        self.ask(a, "DELETE /v1/jobs/{name}", "backlog")

    def batches(self, a):
        self.ask(a, "GET /v1/timezones/{name}", "Europe/Berlin")
        self.apply(a, name="leap", image="x", schedule=[{"cron": "0 0 29 2 *"}], batch={"retries": 1})
        self.ask(a, "GET /v1/jobs")
        self.ask(a, "GET /v1/jobs/{name}", "leap")
        self.ask(a, "POST /v1/jobs/{name}/run", "leap", body={"at": "2999-01-01T00:00:00Z", "no_deps": True})
        self.apply(a, name="asked", image="fake/exit:0", manual="only")
        self.ask(a, "POST /v1/jobs/{name}/run", "asked", body={})
        self.settles(a, "GET /v1/jobs/{name}", lambda job: "took_ms" in job.get("last_run", {}), name="asked")
        self.apply(a, name="broken", image="fake/exit:3", manual="only")
        for number, body in enumerate(({}, {"resume": True, "repeat_unrecorded": True}), 1):
            self.ask(a, "POST /v1/jobs/{name}/run", "broken", body=body)
            self.settles(a, "GET /v1/jobs/{name}", name="broken",
                         condition=lambda job: [run["state"] for run in job["runs"]] == ["failed"] * number)
        self.ask(a, "GET /v1/runs/{name}", "broken", "?at=failed")
        self.ask(a, "GET /v1/jobs")
        self.ask(a, "GET /v1/jobs/{name}", "leap")
        self.apply(a, name="work", image="fake/exit:0", batch={"enabled": True})
        self.settles(a, "GET /v1/jobs/{name}", lambda job: job["slots"][0]["attempt"] == 1, name="work")

    def hooks(self, a):
        web = {"name": "hooked/web", "image": "x", "update": {"monitor_ms": 0}}
        self.ask(a, "PUT /v1/jobs/{name}", web["name"], body=web)
        self.settles(a, "GET /v1/jobs/{name}", lambda job: job["healthy"], name=web["name"])
        hook = {"name": "hooked/web/pre-1", "image": "fake/exit:3", "batch": {"enabled": True},
                "hooks": {"kind": "pre_start", "revision": 1}}
        web.update(image="y", hooks={"revision": 1}, after=[{"job": hook["name"], "condition": "complete"}])
        for job in (hook, web):
            self.ask(a, "PUT /v1/jobs/{name}", job["name"], body=job)
        self.settles(a, "GET /v1/jobs/{name}", lambda job: "failure" in job["release"], name=web["name"])
        self.ask(a, "GET /v1/jobs")

    def history(self, a):
        for image in ("x", "y"):
            self.ask(a, "PUT /v1/jobs/{name}", "past/web", body={"name": "past/web", "image": image, "replicas": 0})
        for route in ("releases", "diffs", "rollbacks"):
            self.ask(a, f"GET /v1/{route}/{{name}}", "past")
        self.ask(a, "POST /v1/rollbacks/{name}", "past", body={"to": "1"})

    def values(self, a):
        self.ask(a, "PUT /v1/kv/{key}", "a/b", body={"value": "text"})
        self.ask(a, "GET /v1/kv/{key}", "a/b")
        self.ask(a, "PUT /v1/kv/{key}", "a/b", body={"value_base64": "//8="})
        self.ask(a, "GET /v1/kv/{key}", "a/b")
        self.ask(a, "GET /v1/history/{key}", "a/b")
        self.ask(a, "GET /v1/kv")
        self.ask(a, "DELETE /v1/kv/{key}", "a/b")

    def isolation(self, a):
        for kind, name in (("projects", "shop"), ("jobs", "shop/web"), ("metadata", "shop/web")):
            self.ask(a, f"PUT /v1/isolation/{kind}/{{name}}", name, body={})
            self.assertEqual(self.ask(a, "GET /v1/isolation")[kind], [name])
            self.ask(a, f"DELETE /v1/isolation/{kind}/{{name}}", name)
            self.assertEqual(a.api("DELETE", f"/v1/isolation/{kind}/{name}")[0], 404)
            self.assertEqual(a.api("PUT", f"/v1/isolation/{kind}/Shop", {})[0], 400)

    def webhooks(self, a):
        self.ask(a, "PUT /v1/notify/{name}", "ops", body={"url": Receiver(self, status=500).url})
        self.assertFalse(self.ask(a, "POST /v1/notify/{name}/test", "ops", body={})["delivered"])
        self.settles(a, "GET /v1/notify", lambda webhooks: "failure" in webhooks[0])
        self.ask(a, "DELETE /v1/notify/{name}", "ops")

    def access_tokens(self, a):
        body = {"role": "deploy", "projects": ["shop"], "lifetime_ms": "90d", "max_priority": 5}
        token = self.ask(a, "POST /v1/access/{name}", "ci", body=body)["token"]
        self.ask(a, "GET /v1/sessions/current", headers={"Authorization": "Bearer " + token})
        self.ask(a, "GET /v1/access")
        self.ask(a, "DELETE /v1/access/{name}", "ci")

    def web_page(self, a):
        code = self.ask(a, "POST /v1/sessions/codes", body={})["code"]
        headers = {"Authorization": "Bearer " + self.ask(a, "POST /v1/sessions", body={"code": code})["token"]}
        self.ask(a, "GET /v1/sessions/current", headers=headers)
        self.ask(a, "DELETE /v1/sessions/current", headers=headers)
        self.apply(a, name="orders", image="example/web", labels={"shoal.openapi": f"{serve_documents(self)}/api.yaml"})
        until(lambda: a.api("GET", "/v1/apis/orders")[0] == 200, "the document is fetched", a)
        self.ask(a, "GET /v1/apis")
        self.ask(a, "GET /v1/apis/{name}", "orders")
        self.routes.asked.add("GET /v1/ui/connection")  # See test_ui.py.

    def secrets(self, a):
        self.ask(a, "PUT /v1/secrets/{name}", "key", "?project=shop", {"value": "x", "constraints": ["node.name == a"]})
        self.assertEqual(self.ask(a, "GET /v1/secrets", query="?project=shop")[0]["nodes"], ["a"])
        self.ask(a, "DELETE /v1/secrets/{name}", "key", "?project=shop")

    def services(self, a):
        check = {"kind": "ttl", "every_ms": 60_000}
        self.ask(a, "PUT /v1/services/{id}", "billing-1",
                 body={"name": "billing", "port": 9000, "check": check, "more_checks": [check]})
        self.ask(a, "POST /v1/services/{id}/health", "billing-1", body={"health": "passing"})
        self.ask(a, "POST /v1/services/{id}/eureka", "billing-1", body={"change": "metadata", "parameters": {"a": "b"}})
        self.settles(a, "GET /v1/services", lambda known: any(one["registered"] for one in known["services"]))
        self.ask(a, "DELETE /v1/services/{id}", "billing-1")
        self.ask(a, "GET /v1/watch")
        port, instance = free_port(1000), {"serviceName": "orders", "ip": "192.0.2.1", "port": "1"}
        node, = self.joined(self.node("nacos", flags=["--face", f"nacos=127.0.0.1:{port},write,kv=nacos/"]))
        client = NacosClient(port).set_up()
        self.addCleanup(client.close)
        client.ok("InstanceRequest", type="registerInstance", serviceName="orders", instance=instance)
        host, = client.ok("ServiceQueryRequest", serviceName="orders")["serviceInfo"]["hosts"]
        self.ask(node, "POST /v1/services/{id}/nacos", host["instanceId"], body={"parameters": instance})

    def gateway(self):
        node, = self.joined(self.node("proxy", flags=["--gateway", "127.0.0.1", "--allow-privileged"]))
        port = free_port()
        settings = {"ports": f"{port},{free_port()}", "acme-directory": f"https://127.0.0.1:{free_port()}"}
        self.ask(node, "PUT /v1/gateway", body={"settings": {**settings, "acme-dns": ""}})
        routes = [{"host": "a.test", "port": 80}, {"host": "a.example.com", "port": 80},
                  {"host": "*", "tls": "off", "respond": {"status": 200}}]
        self.apply(node, name="web", image="x", process={"network": "host"}, routes=routes)
        self.settles(node, "GET /v1/routes",
                     lambda found: [one["state"] for one in found if one["replicas"]] == ["serving"] * 2)
        urllib.request.urlopen(f"http://127.0.0.1:{port}").close()
        self.settles(node, "GET /v1/routes/logs", lambda log: log["requests"])
        self.ask(node, "POST /v1/jobs/{name}/weights", "web", body={"weights": {"job": 5}, "move_sticky": True})
        self.ask(node, "POST /v1/certificates/{host}/renew", "a.example.com", body={})
        self.ask(node, "PUT /v1/routes/{host}/maintenance", "a.test", body={})
        self.ask(node, "PUT /v1/blocks/{range}", "192.0.2.0/24", body={"for_ms": "1h"})
        for path in ("blocks", "certificates", "certificates/ca", "gateway"):
            self.ask(node, f"GET /v1/{path}")
        self.ask(node, "DELETE /v1/routes/{host}/maintenance", "a.test")
        self.ask(node, "DELETE /v1/blocks/{range}", "192.0.2.0/24")
        node.kill()

    def images(self):
        """On a node that knows what names mean, and holds nothing."""
        passwords = os.path.join(self.root, "htpasswd")
        with open(passwords, "w", encoding="utf-8") as file:
            file.write(PASSWORDS)
        for auth in ({}, {"auth": {"htpasswd": {"realm": "r", "path": passwords}}}):
            registry = Registry(self.root, **auth)  # The second one has what the first one was given.
            self.addCleanup(registry.close)
            if not auth:
                registry.push(Image(b"a layer"))
        image = f"{registry.host}/library/web:1"
        login = {"user": "ann", "password": PASSWORD}
        node = self.node("keyring", flags=["--runtime", "none"]).start()
        self.ask(node, "GET /v1/status")
        self.ask(node, "POST /v1/init", body={})
        self.ask(node, "PUT /v1/logins/{registry}", registry.host, body=login)
        pull = self.ask(node, "POST /v1/pulls", body={"image": image, "login": login})
        self.settles(node, "GET /v1/pulls/{id}", lambda pull: pull["state"] == "done", name=pull["id"])
        self.assertEqual([one["name"] for one in self.ask(node, "GET /v1/images")], [image])
        self.ask(node, "GET /v1/images/disk")
        self.ask(node, "POST /v1/images/prune", body={})
        self.ask(node, "POST /v1/images/prune", body={}, query="?all=true&older_than_ms=1h")
        self.ask(node, "DELETE /v1/images/{name}", image)
        self.apply(node, name="pulled", image=image)
        self.assertEqual([one["state"] for one in self.ask(node, "GET /v1/images/outdated")], ["current"])
        self.ask(node, "DELETE /v1/logins/{registry}", registry.host)
        self.ask(node, "POST /v1/reset", body={})

    def member_list(self):
        """In a cluster of its own, because a revocation ends all tokens."""
        first, second = self.cluster("first", "second")
        self.ask(first, "GET /v1/cluster/plan")
        self.ask(first, "POST /v1/cluster/secure", body={})
        token = self.ask(first, "POST /v1/tokens", body={"lifetime_ms": "1h", "uses": 1})
        self.ask(first, "GET /v1/tokens")
        self.ask(first, "DELETE /v1/tokens/{id}", token["id"])
        self.ask(first, "POST /v1/cluster/revoke", body={"nodes": ["second"]})
        self.ask(first, "POST /v1/cluster/recover", body={})
        for node in (first, second):
            node.kill()

    def addresses(self, a):
        self.ask(a, "PUT /v1/addresses/{name}", "192.0.2.5", body={"constraints": ["node.name == a"]})
        self.ask(a, "GET /v1/addresses")
        self.ask(a, "DELETE /v1/addresses/{name}", "192.0.2.5")

    def maintenance(self, a, b, c):
        self.ask(a, "GET /v1/ready")
        self.ask(a, "POST /v1/nodes/{name}/labels", "b", body={"set": {"gpu": "yes"}})
        self.ask(a, "POST /v1/nodes/{name}/labels", "b", body={"set": {"disk": "ssd"}, "remove": ["gpu"]})
        for node in (b, c):
            self.ask(a, "POST /v1/nodes/{name}/cordon", node.name, body={})
            self.settles(a, "GET /v1/nodes/{name}", lambda seen: seen["applied"], name=node.name)
        self.apply(a, name="pair", image="x", replicas=2)
        self.settles(a, "GET /v1/jobs/{name}", lambda job: job["healthy"] == 2, name="pair")
        self.assertTrue(self.ask(a, "GET /v1/nodes/{name}/drain", "a")["replicas"])
        self.ask(a, "POST /v1/nodes/{name}/drain", "c", body={"deadline_ms": "1h", "volumes": True})
        self.settles(a, "GET /v1/nodes/{name}/drain", lambda drain: drain.get("drain_volumes"), name="c")
        for node in (b, c):
            self.ask(a, "POST /v1/nodes/{name}/uncordon", node.name, body={})
        self.settles(a, "GET /v1/rebalance", lambda plan: plan["moves"], query="?jobs=pair")
        self.ask(a, "POST /v1/rebalance/moves", body=self.ask(a, "GET /v1/rebalance", query="?jobs=pair")["moves"][0])
        self.ask(a, "PUT /v1/rebalance/settings", body={"automatic": False, "after_ms": "5m"})
        self.ask(a, "GET /v1/rebalance/settings")
        self.ask(b, "POST /v1/shutdown/drain", body={"drain_ms": 0})

    def nodes_that_go(self, a, b, c):
        self.ask(a, "GET /v1/nodes")
        self.ask(a, "GET /v1/failover", query="?of=a")
        self.settles(a, "GET /v1/links", lambda here: [one["calls_from"] for one in here["links"]] == ["127.0.0.1"] * 2)
        self.apply(a, name="bound", image="x", constraints=["node.name == c"])
        self.settles(a, "GET /v1/jobs/{name}", lambda job: job["healthy"], name="bound")
        self.ask(c, "PUT /v1/services/{id}", "mail", body={"name": "mail", "check": {"kind": "ttl", "every_ms": "1h"}})
        self.settles(a, "GET /v1/services", lambda known: any(one["name"] == "mail" for one in known["services"]))
        c.kill()
        self.settles(a, "GET /v1/jobs/{name}", lambda job: job["slots"][0].get("last_node") == "c", name="bound")
        self.settles(a, "GET /v1/nodes/{name}", lambda node: node["verdict"] and node["verdict"]["votes"], name="c")
        self.settles(a, "GET /v1/status", lambda status: status["absent"])
        self.ask(a, "DELETE /v1/absent-services/{id}", "mail", "?holder=c")
        self.ask(a, "DELETE /v1/nodes/{name}", "c", "?abandon_volumes=true")
        self.settles(b, "GET /v1/status", lambda status: status["seeds"])
        self.ask(b, "POST /v1/leave", body={"now": True, "abandon_volumes": True})


if __name__ == "__main__":
    main()
