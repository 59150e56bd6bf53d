"""Two nodes with the tokens of two teams, and every read that a token can make."""
import json
import re
import urllib.parse

from faces import FacesTest
from harness import AGENT, free_port
from route_list import RouteList

MARKER = "swordfish"
FACES = {"consul": ["/v1/health/state/any", "/v1/agent/checks", "/v1/health/node/a", "/v1/catalog/node/a",
                    "/v1/health/service/shop-{}", "/v1/health/checks/shop-{}", "/v1/agent/health/service/name/shop-{}"],
         "marathon": ["/v2/apps", "/v2/tasks", "/v2/deployments", "/v2/apps/shop/{}"],
         "eureka": ["/eureka/apps"], "nacos": ["/nacos/v1/ns/instance/list?serviceName=shop-{}"],
         "prometheus": ["/metrics", "/targets/all"]}


def leaks_in(responses):
    return sorted(request for request, body in responses.items() if MARKER in json.dumps(body))


class TeamTest(FacesTest):
    def start(self, program=AGENT):
        """The jobs run on node a, and node b answers the requests."""
        self.a, self.b = self.node("a", program=program), self.node("b")
        self.ports = {face: free_port(1000) for face in FACES}
        self.open_consul = free_port(1000)
        self.b.flags += [f"--face={face}=127.0.0.1:{port},token" for face, port in self.ports.items()]
        self.b.flags += [f"--face=consul=127.0.0.1:{self.open_consul},kv=*"]
        for node in (self.a, self.b):
            node.flags += ["--gateway", "off"]
        self.joined(self.a, self.b)
        roles = {"admin": ["admin"], "deploy": ["deploy", "--project", "shop"], "read": ["read"],
                 "other": ["deploy", "--project", "blog", "--kv", "blog/"]}
        self.tokens = {role: self.b.cli("access", "add", role, "--role", *flags).out.strip()
                       for role, flags in roles.items()}

    def bearer(self, role):
        return {"Authorization": "Bearer " + self.tokens[role]}

    def get(self, role, path):
        return self.b.api("GET", path, headers=self.bearer(role))[1]

    def deploy(self, name, fields):
        self.apply(self.b, **{"name": "shop/" + name, "image": "example/web", "ports": ["80"],
                              "constraints": ["node.name == a"], **fields})

    def responses(self, role, jobs):
        """Every response to a read that the role can make, by its request."""
        names = ["a", "shop", *("shop/" + name for name in jobs)]
        operations = RouteList(self.b.api("GET", "/v1/openapi.json")[1]).operations
        paths = {re.sub(r"\{\w+\}", urllib.parse.quote(name), operation.removeprefix("GET "))
                 for operation in operations if operation.startswith("GET ") for name in names}
        queries = ("", "?node=a", "?ending=1&show_values=1")
        out = {path + query: self.get(role, path + query) for path in paths for query in queries}
        for face, patterns in FACES.items():
            for path in {pattern.format(name) for pattern in patterns for name in jobs}:
                # Consul's answers are cached, and that of an administrator must not reach the next caller.
                self.ask(self.ports[face], "GET", path, headers=self.bearer("admin"))
                out[f"{face} {path}"] = self.ask(self.ports[face], "GET", path, headers=self.bearer(role))[1]
        out["consul without a token"] = self.ask(self.open_consul, "GET", "/v1/health/state/any")[1]
        return out

    def assert_other_team_sees_nothing(self, jobs):
        """The compatible APIs share one catalog of names. In shoal's own API, even the project's name is hidden."""
        responses = self.responses("other", jobs)
        self.assertEqual(leaks_in(responses), [])
        self.assertEqual({path: body for path, body in responses.items()
                          if path.startswith("/") and "shop" not in path and "shop" in json.dumps(body)}, {})
