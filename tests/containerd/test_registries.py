"""Registries that refuse, limit, or speak plain HTTP, and unusual indexes: what the user is told, and who is served."""
import base64
import http.server
import json
import os
import pwd
import subprocess
import tempfile
import threading

import make_image
from containerd_process import Containerd
from documents import INDEX, MANIFEST, digest
from harness import ProcessTest, main, until

# An address of this test's own network that is not loopback, where plain HTTP needs --insecure.
REMOTE = "192.0.2.1"
BASIC = "Basic " + base64.b64encode(b"ann:secret").decode()
AMD64 = {"os": "linux", "architecture": "amd64"}
CONFIG = "application/vnd.oci.image.config.v1+json"


class Handler(http.server.BaseHTTPRequestHandler):
    def handle(self):
        if self.rfile.peek(1).startswith(b"\x16"):  # TLS
            self.wfile.write(b"HTTP/1.1 400 Bad Request\r\n\r\n")
        else:
            super().handle()

    def serve(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        data = self.server.content.get(self.path.rpartition("/")[2])
        kind = json.loads(data)["mediaType"] if data and "/manifests/" in self.path else "application/octet-stream"
        found = (404, b"", {}) if data is None else (200, data, {"Content-Type": kind})
        status, body, headers = self.server.refusal(self) or found
        self.send_response(status)
        for name, value in {"Content-Length": len(body), **headers}.items():
            self.send_header(name, str(value))
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body)

    do_GET = do_HEAD = do_POST = serve

    def log_message(self, *_):
        pass


class MockRegistry(http.server.ThreadingHTTPServer):
    """Has one image in every repository. `refusal` returns (status, body, headers) to answer otherwise."""

    def __init__(self, address, refusal):
        super().__init__((address, 0), Handler)
        self.host = f"{address}:{self.server_port}"
        self.refusal = refusal
        self.content = {"": b""}
        layer = make_image.layer(make_image.programs)
        self.manifest = self.add(MANIFEST, config=self.put(CONFIG, make_image.config([layer], "")),
                                 layers=[self.put("application/vnd.oci.image.layer.v1.tar", layer)])
        self.tag("1", self.manifest)
        threading.Thread(target=self.serve_forever, kwargs={"poll_interval": 0.02}, daemon=True).start()

    def put(self, kind, data):
        self.content[digest(data)] = data
        return {"mediaType": kind, "digest": digest(data), "size": len(data)}

    def add(self, kind, **members):
        return self.put(kind, json.dumps({"schemaVersion": 2, "mediaType": kind, **members}).encode())

    def tag(self, name, descriptor):
        self.content[name] = self.content[descriptor["digest"]]


def needs_password(request):
    if request.headers["Authorization"] == BASIC:
        return None
    return 401, b"", {"WWW-Authenticate": 'Basic realm="r"'}


def errors(message):
    return json.dumps({"errors": [{"code": "DENIED", "message": message}]}).encode()


def docker_login(host):
    return {"DOCKER_AUTH_CONFIG": json.dumps({"auths": {host: {"auth": BASIC.split()[1]}}})}


class RegistryTest(ProcessTest):
    def registry(self, refusal=lambda request: None, address="127.0.0.1"):
        if address == REMOTE:
            subprocess.run(["ip", "address", "replace", REMOTE + "/32", "dev", "lo"], check=True)
        registry = MockRegistry(address, refusal)
        self.addCleanup(registry.server_close)
        self.addCleanup(registry.shutdown)
        return registry

    def ends(self, code, *words, node=None, **options):
        """What the command wrote to standard error, on one line."""
        ran = (node or self.nodes[0]).cli(*words, timeout=120, **options)
        self.assertEqual(ran.code, code, ran)
        return " ".join(ran.err.split())

    def log_in(self, host, *flags, code=0):
        return self.ends(code, "login", host, "-u", "ann", "--password-stdin", *flags, stdin=b"secret")


class LookUps(RegistryTest):
    """On a node that only looks names up."""

    def setUp(self):
        super().setUp()
        self.agent = self.node("a", flags=["--runtime", "none"]).start("--init")

    def test_a_refusal_says_whether_a_login_was_sent(self):
        host = self.registry(needs_password).host
        said = self.ends(1, "pull", f"{host}/x:1")
        self.assertIn(f"no login was sent: shoal login {host}", said)
        self.assertNotIn("image load", said)
        self.log_in(host)
        self.assertIn(f"shoal image load FILE --name {host}/x:none", self.ends(1, "pull", f"{host}/x:none"))

    def test_the_reason_for_a_403_is_shown(self):
        registry = self.registry(needs_password)
        host = registry.host
        self.log_in(host)
        registry.refusal = lambda request: needs_password(request) or (
            (404, b"", {}) if "/blobs/" in request.path else (403, errors("token has expired"), {}))
        for name in ("x:1", "x@" + registry.manifest["digest"]):
            self.assertIn(f"token has expired); the login of ann was sent; to replace it: shoal login {host}",
                          self.ends(1, "pull", f"{host}/{name}"))
        self.assertIn(f"docker login {host}", self.ends(1, "pull", f"{host}/x:1", env=docker_login(host)))
        registry.refusal = lambda request: (403, b"wrong network\n", {"Content-Type": "text/plain"})
        self.assertIn("(wrong network); it did not ask for the login of ann", self.ends(1, "pull", f"{host}/y:1"))

    def test_a_limit_without_an_end_fails_at_once_and_a_login_lifts_it(self):
        limited = []

        def refusal(request):
            if request.headers["Authorization"] == BASIC:
                return None
            if request.path == "/v2/" or limited:
                return needs_password(request)
            limited.append(request.path)
            return 429, b"", wait

        for wait, told in (({}, "too many requests; no login"), ({"Retry-After": 3600}, "UTC; no login")):
            limited.clear()
            host = self.registry(refusal).host
            said = self.ends(1, "pull", f"{host}/x:1")
            self.assertIn(f"{told} was sent, and a login may raise the limit: shoal login {host}", said)
            self.log_in(host)
            self.ends(0, "pull", f"{host}/x:1")

    def test_a_refusal_of_a_known_image_fails_only_a_requested_pull(self):
        registry = self.registry()
        registry.tag("latest", registry.manifest)

        def up(code, *flags, **keys):
            file = {"name": "shop", "services": {"web": {"image": f"{registry.host}/x", **keys}}}
            return self.ends(code, "up", "-y", "-d", "-f", "-", *flags, stdin=json.dumps(file).encode())
        up(0)
        for status in (403, 429):
            registry.refusal = lambda request: (status, b"", {})
            self.assertIn("using the image that is already known", up(0))
            self.assertIn("leave out --pull", up(1, "--pull"))
            up(1, pull_policy="always", environment={"A": "b"})
        self.assertEqual(self.job(self.agent, "shop%2Fweb")["environment"], {})
        registry.shutdown()
        registry.server_close()
        self.assertIn("leave out --pull", up(7, "--pull"))
        self.assertIn("using the image that is already known", up(0))

    def test_only_a_restart_with_pull_follows_the_tags(self):
        registry = self.registry()
        old = registry.manifest["digest"]
        names = [f"{registry.host}/{name}" for name in ("x:1", "y:1", "z")]
        self.apply(self.agent, name="web", image=names[0], replicas=0, ttl_ms=3_600_000,
                   containers=[{"name": "tagged", "image": names[1]}, {"name": "fixed", "image": f"{names[2]}@{old}"}])
        new = registry.add(MANIFEST, **json.loads(registry.content[old]), annotations={"version": "2"})
        registry.tag("1", new)
        expires = self.job(self.agent, "web")["expires"]

        def digests_after(code, *words):
            self.ends(code, *words, "-d", "web")
            job = self.job(self.agent, "web")
            self.assertEqual(job["expires"], expires, words)
            return [one["image"].partition("@")[2] for one in (job, *job["containers"])]
        self.assertEqual(digests_after(0, "restart"), [old] * 3)
        self.assertEqual(digests_after(0, "restart", "--pull"), [new["digest"], new["digest"], old])
        self.assertEqual(digests_after(0, "rollback", "-y"), [old] * 3)
        registry.refusal = lambda request: (403, b"", {})
        self.assertEqual(digests_after(1, "restart", "--pull"), [old] * 3)

    def test_a_wait_is_shown(self):
        host = self.registry(lambda request: (429, b"", {"Retry-After": 50})).host
        pull = self.agent.api("POST", "/v1/pulls", {"image": f"{host}/x:1"})[1]["id"]
        until(lambda: "asks to wait until" in self.agent.api("GET", f"/v1/pulls/{pull}")[1].get("progress", ""),
              "the wait is shown", self.agent)

    def test_a_password_reaches_token_servers_that_fail_on_post(self):
        def refusal(request):
            if request.path.startswith("/token"):
                return post if request.command == "POST" else needs_password(request) or (200, b'{"token": "t"}', {})
            challenge = {"WWW-Authenticate": f'Bearer realm="http://{request.server.host}/token"'}
            return None if request.headers["Authorization"] == "Bearer t" else (401, b"", challenge)

        for post in ((403, b"", {}), (500, b"", {}), (200, b"<html>", {})):
            host = self.registry(refusal).host
            self.ends(0, "pull", f"{host}/x:1", env=docker_login(host))

    def test_what_comes_with_one_pull_serves_no_other(self):
        host = self.registry(needs_password).host
        self.ends(0, "pull", f"{host}/x:1", env=docker_login(host))
        for name in ("y:1", "x:1"):
            self.assertIn("no login was sent", self.ends(1, "pull", f"{host}/{name}"))
        host = self.registry(address=REMOTE).host
        self.ends(0, "pull", "--insecure", f"{host}/x:1")
        self.assertIn(f"shoal pull --insecure {host}/y:1", self.ends(1, "pull", f"{host}/y:1"))

    def test_a_login_that_a_release_stored_is_used(self):
        host = self.registry(needs_password).host
        with open(os.open(os.path.join(self.agent.data, "registry-logins"), os.O_WRONLY | os.O_CREAT, 0o600), "w",
                  encoding="utf-8") as file:
            json.dump({host: {"user": "ann", "password": "secret", "identity_token": ""}}, file)
        self.agent.kill()
        self.agent.start()  # The upgrade.
        self.ends(0, "pull", f"{host}/x:1")

    def test_under_sudo_the_login_of_the_invoking_user_is_found(self):
        host = self.registry(needs_password).host
        with tempfile.TemporaryDirectory(dir="/run") as home:  # The user cannot enter the test's folder.
            os.chmod(home, 0o755)
            for folder in (".docker", "bin"):
                os.mkdir(os.path.join(home, folder))
            with open(os.path.join(home, "bin/docker-credential-ring"), "w", encoding="utf-8") as file:
                file.write(f'#!/bin/sh\n[ "$(id -u) $HOME" = "{pwd.getpwnam("nobody").pw_uid} {home}" ] &&\n'
                           """echo '{"Username": "ann", "Secret": "secret"}'\n""")
                os.chmod(file.fileno(), 0o755)
            for config in (docker_login(host)["DOCKER_AUTH_CONFIG"], '{"credsStore": "ring"}'):
                with open(os.path.join(home, ".docker/config.json"), "w", encoding="utf-8") as file:
                    file.write(config)
                self.ends(0, "pull", f"{host}/x:1", env={"HOME": self.root, "SUDO_USER": "nobody", "SUDO_HOME": home})


class Containers(RegistryTest):
    def start(self, name):
        store = Containerd()
        self.addCleanup(store.remove)
        store.start()
        return self.node(name, flags=[*store.flags(), "--network", "host"])

    def runs(self, image, *flags, **options):
        self.ends(0, "run", "--rm", *flags, image, "true", **options)

    def test_insecure_is_remembered_with_the_login(self):
        a, b = self.joined(self.start("a"), self.start("b"))
        host = self.registry(needs_password, REMOTE).host
        said = self.ends(1, "run", f"{host}/x:1")
        self.assertIn(f"shoal login --insecure {host}", said)
        self.assertNotIn("image load", said)
        self.log_in(host, "--insecure")
        a.kill()
        a.start()
        self.runs(f"{host}/x:1")
        self.ends(0, "pull", f"{host}/y:1", node=b)
        self.assertIn(f"shoal login --insecure {host}", self.log_in(host, code=7))
        until(lambda: a.cli("logout", host).code == 0, "both nodes forget it", a, b)
        self.assertIn("no TLS there", self.ends(1, "pull", f"{host}/z:1"))

    def test_images_with_an_artifact_type_and_in_nested_indexes_run_on_all_nodes(self):
        self.joined(self.start("a"), self.start("b"))
        registry = self.registry()
        arm = {**registry.add(MANIFEST), "platform": {**AMD64, "architecture": "arm64"}, "artifactType": CONFIG}
        amd = {**registry.manifest, "platform": AMD64}
        registry.tag("ko", registry.add(INDEX, manifests=[arm, {**amd, "artifactType": CONFIG}]))
        inner = [registry.add(INDEX, manifests=[one]) for one in (arm, amd)]
        registry.tag("nested", registry.add(INDEX, manifests=inner))
        for tag in ("nested", "ko"):
            self.ends(0, "pull", f"{registry.host}/x:{tag}")
        registry.content.clear()
        for tag in ("nested", "ko"):
            self.runs(f"{registry.host}/x:{tag}", "--constraint", "node.name==b")

    def test_a_login_of_docker_serves_an_image_named_by_digest_and_a_wait_for_a_layer_is_shown(self):
        a = self.start("a").start("--init")
        registry = self.registry(needs_password)
        self.runs(f"{registry.host}/x@{registry.manifest['digest']}", env=docker_login(registry.host))
        layer = registry.put("application/vnd.oci.image.layer.v1.tar", b"held back")
        registry.tag("2", registry.add(MANIFEST, config=registry.put(CONFIG, b"{}"), layers=[layer]))
        registry.refusal = lambda request: (429, b"", {"Retry-After": 50}) if layer["digest"] in request.path else None
        pull = a.api("POST", "/v1/pulls", {"image": f"{registry.host}/x:2"})[1]["id"]
        until(lambda: "asks to wait until" in a.api("GET", f"/v1/pulls/{pull}")[1].get("progress", ""),
              "the wait is shown", a)


if __name__ == "__main__":
    main()
