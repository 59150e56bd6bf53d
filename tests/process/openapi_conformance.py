"""Schemathesis sends generated requests to an agent. It must run in a network namespace: ./dev test deep openapi"""
import os
import socket
import subprocess

from harness import ProcessTest, free_port, main, until

# These routes would end the cluster or the token, or write to a generated path of the machine.
EXCLUDED = r"^/v1/(leave|reset|shutdown/drain|sessions/current|access/.*|backup/(init|restore-all))$"
CHECKS = "status_code_conformance,content_type_conformance,response_schema_conformance,not_a_server_error"
# A write that asks for more copies than there are nodes gets 504, and a relay to an absent node 503.
CONFIGURATION = """
[checks.not_a_server_error]
expected-statuses = ["2xx", "4xx", 503, 504]
[parameters]
"query.node" = "a"
"query.wait_ms" = 1
"query.acks" = 1
"""


class Conformance(ProcessTest):
    def check(self, *role, name=None, paths="^/"):
        self.assertEqual([one for _, one in socket.if_nameindex() if one.startswith(("eth", "en", "wl"))], [])
        a, port = self.node("a"), free_port()
        a.flags += ["--http", f"127.0.0.1:{port}", "--gateway", "off"]
        self.joined(a)
        job = {"name": "shop/web", "image": "example/web", "ports": ["80"],
               "mounts": [{"type": "volume", "source": "shop_data", "target": "/data"}]}
        self.assertEqual(a.api("POST", "/v1/releases/shop", {"jobs": [job]})[0], 200)
        until(lambda: self.healthy_on(a, "shop/web"), "the job runs", a)
        token = a.cli("access", "add", "schemathesis", "--role", *role).out.strip()
        with open(os.path.join(self.root, "schemathesis.toml"), "w", encoding="utf-8") as file:
            file.write(CONFIGURATION + (f'"path.name" = "{name}"\n' if name else ""))
        ran = subprocess.run([os.environ["SCHEMATHESIS"], "run", f"http://127.0.0.1:{port}/v1/openapi.json",
                              "--url", f"http://127.0.0.1:{port}", "--header", f"Authorization: Bearer {token}",
                              "--exclude-path-regex", EXCLUDED, "--checks", CHECKS, "--phases", "fuzzing",
                              "--max-examples", "25", "--suppress-health-check", "all", "--no-shrink",
                              "--include-path-regex", paths, *(["--exclude-method", "DELETE"] if name else [])],
                             cwd=self.root, check=False)
        self.assertEqual(ran.returncode, 0)
        self.assertEqual(a.api("GET", "/v1/status", headers={"Authorization": "Bearer " + token})[0], 200)

    def test_an_administrator_with_generated_names(self):
        self.check("admin")

    def test_a_team_with_its_job(self):
        self.check("deploy", "--project", "shop", name="shop/web")

    def test_a_team_with_the_releases_of_its_project(self):
        self.check("deploy", "--project", "shop", name="shop", paths="^/v1/(releases|rollouts|rollbacks)/")


if __name__ == "__main__":
    main()
