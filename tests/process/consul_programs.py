"""Traefik and the command `consul` themselves, out of the folder that SHOAL_TEST_PROGRAMS names.

Debian has neither, so the gate replays their calls (test_consul_conversations.py), and this runs when asked for:
`./dev test deep consul`.
"""
import functools
import http.server
import os
import subprocess
import threading

from faces import FacesTest
from harness import free_port, main, until

PROGRAMS = os.environ["SHOAL_TEST_PROGRAMS"]
SERVICE = """
service {{
  name = "{name}"
  port = {port}
  tags = ["traefik.enable=true", "traefik.http.routers.{name}.rule=Host(`{name}.test`)"]
  checks = [{{http = "http://localhost:{port}/", interval = "500ms"}}, {{tcp = "localhost:{port}", interval = "1s"}}]
}}
"""


class Quiet(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


class Programs(FacesTest):
    def consul(self, node, *words, code=0):
        ran = subprocess.run([os.path.join(PROGRAMS, "consul"), *words], stdout=subprocess.PIPE,
                             stderr=subprocess.STDOUT, text=True, timeout=60, check=False,
                             env={"CONSUL_HTTP_ADDR": f"127.0.0.1:{node.consul}"})
        self.assertEqual(ran.returncode, code, ran.stdout)
        return ran.stdout

    def server(self, node, name):
        """A web server that the command has registered there."""
        out = http.server.ThreadingHTTPServer(("127.0.0.1", 0), functools.partial(Quiet, directory=self.root))
        threading.Thread(target=out.serve_forever, daemon=True).start()
        self.addCleanup(out.server_close)
        self.addCleanup(out.shutdown)
        path = os.path.join(self.root, name + ".hcl")
        with open(path, "w", encoding="utf-8") as file:
            file.write(SERVICE.format(name=name, port=out.server_port))
        self.consul(node, "services", "register", path)
        return out

    def traefik(self, node):
        """Its port."""
        port, face = free_port(), f"127.0.0.1:{node.consul}"
        started = subprocess.Popen([
            os.path.join(PROGRAMS, "traefik"), "--global.checknewversion=false", "--global.sendanonymoususage=false",
            f"--entrypoints.web.address=127.0.0.1:{port}", f"--providers.consulcatalog.endpoint.address={face}",
            "--providers.consulcatalog.exposedbydefault=false", "--providers.consulcatalog.watch=true",
            f"--providers.consul.endpoints={face}"], stdout=subprocess.DEVNULL)
        self.addCleanup(started.wait)
        self.addCleanup(started.kill)
        return port

    def routes(self, port, host, status):
        until(lambda: self.ask(port, "GET", "/", headers={"Host": host})[0] == status, f"{host} is {status}",
              *self.nodes)

    def test_traefik_follows_services_and_values_and_outlives_its_node(self):
        a, b = self.with_faces("a", "b")
        first = self.server(b, "first")
        for key, value in (("routers/own/rule", "Host(`own.test`)"), ("routers/own/service", "first@consulcatalog")):
            self.consul(b, "kv", "put", "traefik/http/" + key, value)
        port = self.traefik(a)
        self.routes(port, "first.test", 200)
        self.routes(port, "own.test", 200)
        a.kill()
        self.assertEqual(self.ask(port, "GET", "/", headers={"Host": "first.test"})[0], 200)
        self.server(b, "second")
        a.start()
        self.routes(port, "second.test", 200)
        first.shutdown()
        first.server_close()
        self.routes(port, "first.test", 404)

    def test_the_command_lists_writes_and_is_refused_a_lock(self):
        a, b = self.begin()
        self.server(a, "users")
        until(lambda: self.services(b) == {("users", "users"): "passing"}, "both checks pass", a, b)
        self.assertEqual(self.consul(b, "catalog", "services").split(), ["shop-web", "users"])
        self.assertIn('"Service": "users"', self.consul(b, "watch", "-type", "service", "-service", "users"))
        self.assertIn("version", self.consul(a, "info"))
        self.consul(a, "maint", "-enable", "-service", "users")
        until(lambda: "users" in self.consul(a, "maint"), "it rests", a)
        self.consul(a, "kv", "put", "app/color", "blue")
        saved = self.consul(a, "kv", "export")
        self.consul(a, "kv", "delete", "-recurse", "app/")
        self.consul(a, "kv", "import", saved)
        self.assertEqual(a.cli("kv", "get", "app/color").out, "blue")
        self.assertIn("need a quorum", self.consul(a, "lock", "leader", "true", code=1))
        b.kill()
        until(lambda: [line.split()[0:3:2] for line in self.consul(a, "members").splitlines()[1:]] ==
              [["a", "alive"], ["b", "failed"]], "a lost member is listed as such", a)


if __name__ == "__main__":
    main()
