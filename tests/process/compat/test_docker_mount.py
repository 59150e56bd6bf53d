"""Jobs that mount the Docker socket, with the fake runtime: files, flags, access tokens and older nodes."""
import contextlib
import glob
import json
import os
import socket
import stat

from harness import ProcessTest, UnixConnection, main, until

SOCKET = "/var/run/docker.sock"
MOUNT = {"type": "docker-socket", "target": SOCKET}
MANIFEST = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "logs"}, "spec": {
    "containers": [{"name": "app", "image": "example/logs", "volumeMounts": [{"name": "s", "mountPath": "/s"}]}],
    "volumes": [{"name": "s", "hostPath": {"path": SOCKET, "type": "Socket"}}]}}


def compose(project="shop", **services):
    return json.dumps({"name": project, "services": services}).encode()


def service(*volumes, image="example/proxy", **more):
    return {"image": image, "volumes": list(volumes), **more}


def ask(path, target, method="GET"):
    with contextlib.closing(UnixConnection(path)) as connection:
        connection.request(method, target)
        response = connection.getresponse()
        return response.status, response.read().decode(errors="replace")


def names_at(path):
    return {one["Names"][0] for one in json.loads(ask(path, "/containers/json")[1])}


def sockets_of(node):
    return glob.glob(os.path.join(node.dir, "docker.d", "*"))


class DockerMount(ProcessTest):
    def shoal(self, node, *words, code=0, **options):
        ran = node.cli(*words, **options)
        self.assertEqual(ran.code, code, ran)
        return ran

    def mounts(self, node, name):
        return [(one["type"], one["source"], one["target"]) for one in self.job(node, name)["mounts"]]

    def token(self, node, name, *projects):
        flags = [word for project in projects for word in ("--project", project)]
        return self.shoal(node, "access", "add", name, "--role", "deploy", *flags).out.strip()

    def test_files_and_flags_mount_it_and_say_what_cannot_work(self):
        (a,) = self.cluster("a")
        file = compose(quiet=service(f"{SOCKET}:{SOCKET}:ro", image="portainer.test:5000/proxy:jenkins"),
                       slashes=service(f"/{SOCKET}:/{SOCKET}"),
                       long=service({"type": "bind", "source": "/run/docker.sock", "target": "/s", "read_only": True}),
                       updater=service(f"{SOCKET}:/s:ro", image="example/watchtower:1"))
        said = " ".join(self.shoal(a, "up", "-d", "-", stdin=file).err.split())
        self.assertIn("slashes.volumes: the Docker socket only reads here: the program sees containers", said)
        self.assertIn("so example/watchtower cannot update containers; use 'shoal up --pull'", said)
        self.assertEqual(said.count("only reads"), 2, said)
        self.assertIn("quiet.volumes: ':ro' does not limit the socket in Docker", said)
        self.assertEqual(self.mounts(a, "shop/slashes"), [("docker-socket", "", SOCKET)])
        self.assertEqual(self.mounts(a, "shop/long"), [("docker-socket", "", "/s")])
        self.assertIn("up to date", self.shoal(a, "up", "-d", "-", stdin=file).out)
        printed = self.shoal(a, "config", "-", stdin=file).out
        self.assertIn("up to date", self.shoal(a, "up", "-d", "-", stdin=printed.encode()).out)

        file = compose("api", on=service(use_api_socket=True), off=service(use_api_socket=False),
                       both=service(f"{SOCKET}:{SOCKET}", use_api_socket=True), left=service(use_api_socket=True))
        ran = self.shoal(a, "up", "-d", "--allow-ignored", "services.left.use_api_socket", "-", stdin=file)
        self.assertRegex(" ".join(ran.err.split()), "on.use_api_socket: the Docker socket only reads.* no registry")
        self.assertEqual([self.mounts(a, "api/" + name) for name in ("on", "both", "off", "left")],
                         [[("docker-socket", "", SOCKET)]] * 2 + [[]] * 2)

        self.shoal(a, "run", "-d", "--name", "logs", "-v", f"{SOCKET}:/s:ro", "example/logs")
        self.assertEqual(self.mounts(a, "logs"), [("docker-socket", "", "/s")])
        self.shoal(a, "up", "-d", "-p", "kube", "-", stdin=json.dumps(MANIFEST).encode())
        self.assertEqual(self.mounts(a, "kube/logs"), [("docker-socket", "", "/s")])

        mistaken = compose(web=service(f"{SOCKET}:/s", labels={"shoal.docker-socket": "write"}))
        self.assertIn("'write' is unknown", self.shoal(a, "config", "-", stdin=mistaken, code=1).err)

    def test_a_token_sees_and_manages_no_more_through_a_socket(self):
        (a,) = self.cluster("a")
        shop, both = self.token(a, "shop", "shop"), self.token(a, "both", "shop", "blog")
        as_shop = {"env": {"SHOAL_API_TOKEN": shop}}
        file = compose(proxy=service(f"{SOCKET}:/s:ro", labels={"shoal.docker-socket": "env"}))
        self.shoal(a, "up", "-y", "-", stdin=file, **as_shop)
        self.assertEqual(self.mounts(a, "shop/proxy"), [("docker-socket", "shop", "/s")])
        for options in (as_shop, {}):
            self.assertIn("up to date", self.shoal(a, "up", "-d", "-", stdin=file, **options).out)
        (path,) = sockets_of(a)

        self.apply(a, name="blog/web", image="example/web")
        self.apply(a, name="shop/web", image="example/web", environment={"A": "own"})
        self.apply(a, name="shop/host", image="example/web", process={"privileged": True})
        self.apply(a, name="shop/all", image="example/web", mounts=[MOUNT])
        wide = {"name": "shop/wide", "image": "example/web", "mounts": [MOUNT]}
        self.assertEqual(a.api("PUT", "/v1/jobs/shop%2Fwide", wide, {"Authorization": "Bearer " + both})[0], 200)
        for name in ("blog/web", "shop/web", "shop/host", "shop/all", "shop/wide"):
            until(lambda: self.healthy_on(a, name), f"{name} runs", a)
        self.assertEqual(names_at(path), {"/shop-proxy-0", "/shop-web-0"})
        self.assertEqual(sorted(len(names_at(one)) for one in sockets_of(a)), [2, 4, 6])
        self.assertIn("A=own", ask(path, "/containers/shop-web-0/json")[1])
        for hidden in ("containers/blog-web-0", "containers/shop-host-0", "services/shop_host", "services/shop_all"):
            self.assertEqual(ask(path, f"/{hidden}/logs?stdout=1")[0], 404, hidden)

        for words in (["logs", "shop/all"], ["exec", "shop/wide", "true"], ["scale", "shop/all=2"]):
            ran = a.cli(*words, **as_shop)
            self.assertIn("Docker socket shows jobs outside its projects", " ".join(ran.err.split()), ran)
        foreign = {"name": "shop/spy", "image": "example/web", "mounts": [{**MOUNT, "source": "blog"}]}
        self.assertEqual(a.api("PUT", "/v1/jobs/shop%2Fspy", foreign, {"Authorization": "Bearer " + shop})[0], 403)

        for _ in range(2):
            self.assertEqual(ask(path, "/containers/shop-web-0/stop", "POST")[0], 403)
        notice = "the Docker socket of shop/proxy.0 only reads"
        events = a.api("GET", "/v1/events", headers={"Authorization": "Bearer " + shop})[1]["events"]
        self.assertEqual([(one["kind"], one["subject"]) for one in events if notice in one["text"]],
                         [("slot", "shop/proxy.0")])
        self.assertNotIn(notice, self.shoal(a, "events", "-o", "json",
                                            env={"SHOAL_API_TOKEN": self.token(a, "blog", "blog")}).out)

    def test_a_replica_has_few_connections_and_its_socket_ends_with_it(self):
        (a,) = self.cluster("a")
        self.apply(a, name="proxy", image="example/proxy", mounts=[MOUNT])
        until(lambda: self.healthy_on(a, "proxy"), "it runs", a)
        (path,) = sockets_of(a)
        self.assertEqual([stat.S_IMODE(os.stat(one).st_mode) for one in (os.path.dirname(path), path)], [0o700, 0o666])
        with contextlib.ExitStack() as stack:
            statuses = []
            for _ in range(257):
                connection = stack.enter_context(contextlib.closing(UnixConnection(path)))
                connection.request("GET", "/_ping")
                statuses.append(connection.getresponse().status)
            self.assertEqual(statuses, [200] * 256 + [503])
            self.assertTrue(a.answers())
        self.shoal(a, "rm", "-y", "proxy")
        until(lambda: not sockets_of(a), "the socket is removed", a)

    def test_the_flag_takes_only_the_path_of_a_socket_that_is_free(self):
        a = self.node("a")
        path = os.path.join(a.dir, "docker.sock")
        for value in ("127.0.0.1:2375", path + ",write", ""):
            self.assertIn("docker=PATH", self.shoal(a, *a.command("--face", "docker=" + value)[1:], code=2).err)
        with socket.socket(socket.AF_UNIX) as other:
            other.bind(path)
            other.listen()
            self.assertIn(f"another process listens on {path}", self.refuses(a, "--face", "docker=" + path))
        a.start("--face", "docker=" + path)
        self.assertEqual(ask(path, "/_ping"), (200, "OK"))
        self.assertEqual(stat.S_IMODE(os.stat(path).st_mode), 0o660)


if __name__ == "__main__":
    main()
