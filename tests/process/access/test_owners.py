"""Every text of the API has a declared owner, and no confidential field of a job leaves its team."""
import json
import pathlib
import re
import tomllib

from harness import main, until
from route_list import RouteList
from team_case import MARKER, TeamTest, leaks_in

DECLARATIONS = pathlib.Path(__file__).with_name("visible_texts.toml")
WORDS = ["test", "-e", "/" + MARKER]
VARIABLES = {"PASSWORD": MARKER}
PROGRAM = {"entrypoint": WORDS, "command": WORDS, "environment": VARIABLES}
HOOKS = [{"command": WORDS, "environment": VARIABLES}]
CHECK = {"test": ["CMD", *WORDS], "interval_ms": 200}
# A job cannot have both `containers` and `on_change`.
JOBS = {
    "pod": {**PROGRAM, "containers": [{"name": "side", "image": "example/side", **PROGRAM}], "post_start": HOOKS,
            "pre_stop": HOOKS, "probes": [{"type": "liveness", **CHECK}],
            "routes": [{"host": "shop.test", "port": 80, "tls": "off", "request_headers": VARIABLES},
                       {"host": "fixed.test", "tls": "off", "respond": {"status": 200, "body": MARKER}}]},
    "site": {"health": CHECK, "files": [{"target": "/site", "content": MARKER}],
             "on_change": {"signal": "HUP", "check": CHECK["test"]},
             "mounts": [{"type": "volume", "source": "shop_data", "target": "/data"}]},
    "waits": {"mounts": [{"type": "volume", "source": "shop_missing", "target": "/data", "external": True}]},
}


def values_at(value, path):
    if isinstance(value, list) and path:
        return [found for item in value for found in values_at(item, path)]
    if not path:
        return [value] if value else []
    return values_at(value.get(path[0], {}), path[1:])


class Owners(TeamTest):
    def test_each_text_that_a_token_can_read_is_declared(self):
        self.start()
        routes = RouteList(self.get("admin", "/v1/openapi.json"))
        found = set()
        for operation in routes.operations:
            method, pattern = operation.split(" ")
            path = re.sub(r"\{\w+\}", "shop/web", pattern)
            if method != "GET" or all(self.b.api(method, path, headers=self.bearer(role))[0] == 403
                                      for role in ("read", "other")):
                continue
            found |= {(kind, shape, ".".join(field)) for shape, field, kind
                      in routes.texts(routes.schema(operation), operation) if kind != "confidential"}
        declared = {(kind, shape, field) for kind, shapes in tomllib.loads(DECLARATIONS.read_text()).items()
                    for shape, fields in shapes.items() for field in fields.split() or [""]}
        self.assertEqual(found, declared, f"mark these texts as confidential, or list them in {DECLARATIONS}")

    def test_a_marker_in_each_confidential_field_stays_in_its_team(self):
        self.start()
        for name, fields in JOBS.items():
            self.deploy(name, fields)
        for path in ("/v1/kv/shop/pod", "/v1/secrets/pod?project=shop"):
            self.assertEqual(self.b.api("PUT", path, {"value": MARKER})[0], 200)
        for name in ("pod", "site"):
            until(lambda: MARKER in self.job(self.b, "shop/" + name)["slots"][0]["detail"], "a command fails", self.a)
        routes = RouteList(self.get("admin", "/v1/openapi.json"))
        own, read = ([self.get(role, "/v1/jobs/shop/" + name) for name in JOBS] for role in ("deploy", "read"))
        fields = [path for _, path, kind in routes.texts({"$ref": "#/components/schemas/NewJob"}, "")
                  if kind == "confidential"]
        self.assertIn(("containers", "environment"), fields)
        for path in fields:
            with self.subTest(path):
                self.assertRegex(json.dumps(values_at(own, path)), MARKER + "|[0-9a-f]{16}", "add it to JOBS")
                self.assertIn("(hidden)", json.dumps(values_at(read, path)))
        self.assertEqual(leaks_in(self.responses("read", JOBS)), [])
        self.assert_other_team_sees_nothing(JOBS)
        for path in ("/v1/status", "/v1/slots", "/v1/events", "/v1/volumes"):
            self.assertEqual(routes.answer("GET " + path, 200, self.get("admin", path + "?node=a")), [])
        self.assertLessEqual({("Cause", "output"), ("Cause", "output_at"), ("Warning", "kind")}, routes.seen)
        warnings = self.get("deploy", "/v1/status")["warning_details"]
        self.assertIn(("volume-missing", "shop/waits"), [(one["kind"], one.get("job")) for one in warnings])
        self.assertEqual(self.get("read", "/v1/jobs/shop/waits/explain")["pending"][0]["cause"], "volume-unavailable")

    def test_errors_have_codes(self):
        self.start()
        job = {"name": "shop/web", "image": "example/web"}
        self.apply(self.b, **job)
        for role, request, body, expected in (
                ("admin", "GET /v1/nothing", None, {"cause": "no-such-route"}),
                ("admin", "GET /v1/jobs/nothing", None, {"cause": "no-such-job"}),
                ("other", "GET /v1/jobs/shop/web", None, {"cause": "no-such-job"}),
                ("admin", "GET /v1/kv/nothing", None, {"cause": "no-such-value"}),
                ("admin", "GET /v1/pulls/nothing", None, {"cause": "no-such-transfer"}),
                ("read", "DELETE /v1/jobs/shop/web", None, {"cause": "token-refused"}),
                ("admin", "PUT /v1/jobs/shop/web?if_absent=1", job, {"cause": "already-exists"}),
                ("admin", "PUT /v1/jobs/shop/web", {**job, "health": {"retries": "x"}}, {"field": "health.retries"})):
            error = self.b.api(*request.split(), body, self.bearer(role))[1]["error"]
            self.assertEqual({key: error[key] for key in ("cause", "field") if key in error}, expected, request)


if __name__ == "__main__":
    main()
