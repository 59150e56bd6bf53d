"""Images out of a registry: for one node, for all of them, by login, and after the registry is gone."""
import math
import os
import random
import socket
import stat
import threading
import time
import urllib.request

import kernel
import make_image
import real_images
import scratch_disks
from containerd_process import Containerd
from data_files import decrypted_file
from debian import PASSWORD, PASSWORDS, Registry
from harness import ProcessTest, main, until

IMAGE = os.environ["SHOAL_TEST_IMAGE"]
NAME = "test/busybox"


class SlowWay:
    """To a server, 20 kB at a time, with a pause after each. A connection that has carried `hold_after` bytes
    waits until `released` is set."""

    def __init__(self, host, pause=0.02, hold_after=math.inf):
        self.passed = 0
        self.hold_after = hold_after
        self.released = threading.Event()
        self.pause = pause
        self.target = host.split(":")
        self.door = socket.create_server(("127.0.0.1", 0))
        self.host = f"127.0.0.1:{self.door.getsockname()[1]}"
        threading.Thread(target=self.serve, daemon=True).start()

    def close(self):
        self.released.set()
        self.door.close()

    def serve(self):
        while True:
            try:
                inner = self.door.accept()[0]
            except OSError:
                return
            outer = socket.create_connection((self.target[0], int(self.target[1])))
            threading.Thread(target=self.copy, args=(inner, outer, False), daemon=True).start()
            threading.Thread(target=self.copy, args=(outer, inner, True), daemon=True).start()

    def copy(self, source, sink, is_slow):
        carried = 0
        try:
            while data := source.recv(20_000):
                sink.sendall(data)
                if is_slow:
                    self.passed += len(data)
                    carried += len(data)
                    if carried >= self.hold_after:
                        self.released.wait()
                    time.sleep(self.pause)
        except OSError:
            pass
        for end in (source, sink):
            end.close()


class PullTest(ProcessTest):
    def disk(self):
        """Free space decides whether a node pulls for others and makes spare copies."""
        return scratch_disks.in_memory()

    def setUp(self):
        self.enterContext(self.disk())
        super().setUp()
        self.stores = {}

    def cluster(self, names, network="host", small_disk=False):
        """Nodes with a containerd each, so that what one has it must have fetched."""
        for name in names:
            store = self.stores[name] = Containerd()
            self.addCleanup(store.remove)
            if small_disk:
                os.mkdir(os.path.join(store.root, "root"))
                kernel.mount_tmpfs(os.path.join(store.root, "root"), "size=64m")
            store.start()
            self.node(name, flags=[*store.flags(), "--network", network]).start()
        first, *others = self.nodes
        self.assertEqual(first.cli("init").code, 0)
        for node in others:
            joined = node.cli("join", first.address, "--token-file", "-", stdin=self.token_of(first).encode())
            self.assertEqual(joined.code, 0, joined)
        for node in self.nodes:
            self.all_see(self.nodes, node, "alive")
        return self.nodes

    def registry(self, **more):
        registry = Registry(self.root, **more)
        self.addCleanup(registry.close)
        return registry

    def image(self, node, name):
        found = [one for one in node.api("GET", "/v1/images")[1] if one["name"] == name]
        return found[0] if found else {"nodes": []}


class ShortOfSpace(PullTest):
    def disk(self):
        return scratch_disks.nearly_full(50, free_gibibytes=4)

    def test_a_node_still_shares_the_image_that_it_downloads(self):
        a, b = self.cluster("ab")
        registry = self.registry()
        manifest, *_ = registry.push_archive(IMAGE, NAME + ":1", NAME)
        slow = SlowWay(registry.host, pause=0, hold_after=100_000)
        self.addCleanup(slow.close)
        name = f"{slow.host}/{NAME}:1"
        a.api("POST", "/v1/pulls", {"image": name})
        until(lambda: slow.passed >= 100_000 and "digest" in self.image(b, name), "a is within a layer", a, b)
        self.assertEqual(a.cli("run", "-d", "--name", "web", "--constraint", "node.name==b", name).code, 0)
        until(lambda: manifest in self.stores["b"].ctr("content", "list", "-q"), "b has the manifest", a, b)
        self.assertEqual(registry.gets(manifest), 1)
        slow.released.set()
        until(lambda: self.healthy_on(a, "web") == ["b"], "it runs", a, b)


class LargeDisk(PullTest):
    def disk(self):
        return scratch_disks.nearly_full(600, free_gibibytes=24)

    def test_four_per_cent_of_it_are_enough_for_work(self):
        a, = self.cluster("a")
        self.assertEqual(a.cli("image", "load", IMAGE).code, 0)
        self.assertNotIn("% free", a.cli("status").out)
        ran = a.cli("run", "--name", "web", NAME + ":1", timeout=120)
        self.assertEqual(ran.code, 0, ran)


class Pulls(PullTest):
    def test_all_nodes_get_it_and_the_registry_is_asked_once(self):
        nodes = self.cluster("abcd")
        registry = self.registry()
        parts = registry.push_archive(IMAGE, NAME + ":1", NAME)
        name = f"{registry.host}/{NAME}:1"
        ran = nodes[1].cli("run", "--name", "web", "--global", name, timeout=120)
        self.assertEqual(ran.code, 0, ran)
        until(lambda: self.healthy_on(nodes[0], "web") == ["a", "b", "c", "d"], "it runs everywhere", *nodes)
        self.assertEqual(self.job(nodes[0], "web")["image"], f"{name}@{parts[0]}")
        # To ask again what the name means costs nothing where registries count pulls.
        self.assertEqual(nodes[0].cli("pull", name).code, 0)
        self.assertEqual({part: registry.gets(part) for part in parts}, {part: 1 for part in parts})
        # Only a pull that is asked for still needs the registry.
        registry.close()
        for flags, code in ((["--pull"], 7), ([], 0)):
            ran = nodes[2].cli("run", "--name", "more", *flags, name, timeout=120)
            self.assertEqual(ran.code, code, ran)

    def test_the_old_replica_runs_until_the_new_image_is_there(self):
        a, = self.cluster("a")
        self.assertEqual(a.cli("image", "load", IMAGE).code, 0)
        registry = self.registry()
        noise = random.Random(0).randbytes(1 << 20)
        name = self.made_image(registry, "test/next", lambda tar: make_image.add(tar, "noise", noise))
        slow = SlowWay(registry.host, pause=0, hold_after=100_000)
        self.addCleanup(slow.close)
        job = {"name": "db", "command": ["sleep", "1000"], "stop_grace_ms": 100,
               "mounts": [{"type": "volume", "source": "data", "target": "/data"}]}

        def slot():
            return self.job(a, "db")["slots"][0]

        self.apply(a, image=NAME + ":1", **job)
        until(lambda: slot()["state"] == "healthy", "the first version runs", a)
        before = self.stores["a"].pids()
        self.apply(a, image=f"{slow.host}/{name}", **job)
        until(lambda: slow.passed >= 100_000 and "is pulling" in slot()["detail"], "the download hangs", a)
        self.assertEqual((slot()["state"], self.stores["a"].pids()), ("healthy", before))
        slow.released.set()
        until(lambda: (slot()["state"], slot()["epoch"]) == ("healthy", 2), "the second version runs", a)

    def test_nginx_by_its_name_alone(self):
        """Docker Hub is elsewhere: this machine has a mirror of it, as companies do."""
        registry = self.registry()
        registry.push_archive(real_images.ensure(), "nginx:1", "library/nginx", "latest")
        kernel.mount_tmpfs("/etc/containerd")  # of this world alone
        hosts = "/etc/containerd/certs.d/_default"
        os.makedirs(hosts)
        with open(os.path.join(hosts, "hosts.toml"), "w", encoding="utf-8") as file:
            file.write(f'[host."http://{registry.host}"]\ncapabilities = ["pull", "resolve"]\n')
        a, = self.cluster("a", network="bridge")
        ran = a.cli("run", "-p", "8080:80", "nginx", timeout=180)
        self.assertEqual(ran.code, 0, ran)
        with urllib.request.urlopen("http://127.0.0.1:8080/", timeout=30) as page:
            self.assertIn(b"nginx", page.read().lower())
        self.assertEqual([one["name"] for one in a.api("GET", "/v1/images")[1]], ["nginx:latest"])

    def test_when_the_one_that_pulls_dies_another_goes_on(self):
        a, b, c = self.cluster("abc")
        registry = self.registry()
        parts = registry.push_archive(IMAGE, NAME + ":1", NAME)
        name = f"{registry.host}/{NAME}:1"
        # a alone has it, as whoever named it.
        self.assertEqual(a.cli("pull", name).code, 0)
        until(lambda: self.image(c, name)["nodes"] == ["a"], "c knows who has it", a, c)
        a.kill()
        self.all_see([b, c], a, "agent-down")
        ran = b.cli("run", "--name", "web", "--replicas", "2", name, timeout=120)
        self.assertEqual(ran.code, 0, ran)
        self.assertEqual({part: registry.gets(part) for part in parts}, {part: 2 for part in parts})

    def test_the_one_that_pulls_is_killed_half_way(self):
        registry = self.registry()
        nodes = self.cluster("abc")
        # After a document, in the middle of a layer, near the end; and the next time another one is killed.
        for round_, bytes_ in enumerate((2_000, 300_000, 900_000)):
            # A layer that no node can have: whoever kept one of an earlier round would spare the registry.
            noise = random.Random(round_).randbytes(1 << 20)
            name = self.made_image(registry, f"test/round{round_}",
                                   lambda tar, noise=noise: make_image.add(tar, "noise", noise))
            slow = SlowWay(registry.host)
            self.addCleanup(slow.close)
            first, *others = nodes[round_:] + nodes[:round_]
            job = f"web{round_}"
            ran = first.cli("run", "-d", "--name", job, "--global", "--stop-timeout", "1s", f"{slow.host}/{name}")
            self.assertEqual(ran.code, 0, ran)
            until(lambda slow=slow, bytes_=bytes_: slow.passed >= bytes_, "it pulls", *nodes)
            first.kill()
            names = sorted(node.name for node in others)
            until(lambda job=job, names=names, at=others[0]: self.healthy_on(at, job) == names, "others go on", *others,
                  deadline=120)
            first.start()
            for node in nodes:
                self.all_see(nodes, node, "alive")
            self.assertEqual(first.cli("rm", job, "-y").code, 0)
            for node in nodes:
                until(lambda node=node: node.cli("image", "prune", "--node", node.name).code == 0 and
                      not self.stores[node.name].ctr("images", "list", "-q"), "nobody has it", node)

    def made_image(self, registry, name, *fills):
        """Programs, and a layer for each of `fills`. Its name at the registry."""
        path = os.path.join(self.root, "made.tar")
        plain = [make_image.layer(fill) for fill in (make_image.programs, *fills)]
        make_image.oci(path, [(name, make_image.config(plain, ""))], plain)
        registry.push_archive(path, name, name)
        return f"{name}:1"

    def test_layers_are_unpacked_while_others_come(self):
        self.check_early_unpacking(pulls_first=False)

    def test_a_replica_that_joins_a_download_has_the_layers_unpacked_that_have_arrived(self):
        self.check_early_unpacking(pulls_first=True)

    def check_early_unpacking(self, pulls_first):
        registry = self.registry()
        name = self.made_image(registry, "test/large",
                               lambda tar: make_image.add(tar, "large", random.Random(1).randbytes(4 << 20)))
        slow = SlowWay(registry.host, pause=0, hold_after=3 << 20)  # That is within the large layer.
        self.addCleanup(slow.close)
        a, = self.cluster("a")
        store = self.stores["a"]
        if pulls_first:
            status, answer = a.api("POST", "/v1/pulls", {"image": f"{slow.host}/{name}"})
            self.assertLess(status, 300, answer)
            until(lambda: len(store.ctr("content", "list", "-q").split()) >= 3,
                  "the manifest, the configuration and the first layer have arrived", a)
        self.assertEqual(a.cli("run", "-d", "--name", "web", f"{slow.host}/{name}").code, 0)
        until(lambda: "Committed" in store.ctr("snapshots", "list"), "the first layer is unpacked", a)
        self.assertEqual(store.ctr("images", "list", "-q"), "", "all had come")
        slow.released.set()
        until(lambda: self.healthy_on(a, "web") == ["a"], "it runs", a)

    def test_a_layer_that_unpacks_to_far_more_than_there_is_room_for(self):
        registry = self.registry()
        registry.push_archive(IMAGE, NAME + ":1", NAME)
        name = self.made_image(registry, "test/bomb",
                               lambda tar: make_image.add(tar, "zeros", bytes(256 << 20)))
        a, = self.cluster("a", small_disk=True)
        disk = os.path.join(self.stores["a"].root, "root")
        self.assertEqual(a.cli("run", "-d", "--name", "bomb", f"{registry.host}/{name}").code, 0)
        self.shows(a, ["explain", "bomb"], "is too large to unpack")
        free = os.statvfs(disk)
        self.assertGreater(free.f_bavail / free.f_blocks, 0.04, "what others on this disk need")
        self.assertEqual(a.cli("rm", "bomb", "-y").code, 0)
        ran = a.cli("run", "--name", "web", f"{registry.host}/{NAME}:1", timeout=120)
        self.assertEqual(ran.code, 0, ran)

    def test_who_waits_is_told_how_far_it_is(self):
        registry = self.registry()
        registry.push_archive(IMAGE, NAME + ":1", NAME)
        slow = SlowWay(registry.host, 0.25)
        self.addCleanup(slow.close)
        a, = self.cluster("a")
        pull = a.api("POST", "/v1/pulls", {"image": f"{slow.host}/{NAME}:1"})[1]["id"]
        until(lambda: "MiB, from 127.0.0.1:" in a.api("GET", f"/v1/pulls/{pull}")[1].get("progress", ""), "it says", a)
        self.assertEqual(a.cli("run", "-d", "--name", "web", f"{slow.host}/{NAME}:1").code, 0)
        self.shows(a, ["ps", "web"], "pulling", "MiB, from 127.0.0.1:")
        self.shows(a, ["explain", "web"], "web.0 pulling on a for ", "MiB, from 127.0.0.1:")
        slow.pause = 0
        until(lambda: self.healthy_on(a, "web") == ["a"], "it runs", a)

    def test_a_job_needs_two_nodes_to_have_its_image(self):
        a, b = self.cluster("ab")
        self.assertEqual(a.cli("image", "load", IMAGE).code, 0)
        ran = a.cli("run", "--name", "web", "--constraint", "node.name==a", NAME + ":1", timeout=120)
        self.assertEqual(ran.code, 0, ran)
        until(lambda: sorted(self.image(b, NAME + ":1")["nodes"]) == ["a", "b"], "b has a copy", a, b, deadline=120)
        a.kill()
        self.all_see([b], a, "agent-down")
        ran = b.cli("run", "--name", "more", NAME + ":1", timeout=120)
        self.assertEqual(ran.code, 0, ran)

    def test_a_login_is_kept_by_two_nodes(self):
        a, b, c = self.cluster("abc")
        self.registry().push_archive(IMAGE, NAME + ":1", NAME)  # The other one has the same storage.
        passwords = os.path.join(self.root, "htpasswd")
        with open(passwords, "w", encoding="utf-8") as file:
            file.write(PASSWORDS)
        host = self.registry(auth={"htpasswd": {"realm": "r", "path": passwords}}).host
        name = f"{host}/{NAME}:1"
        ran = a.cli("run", "--name", "web", name)
        self.assertEqual(ran.code, 1, ran)
        self.assertIn("does not exist, or needs a login", ran.err)

        ran = a.cli("login", host, "-u", "ann", "--password-stdin", stdin=b"wrong\n")
        self.assertEqual(ran.code, 1, ran)
        self.assertIn("does not accept the login of ann", ran.err)
        ran = a.cli("login", host, "-u", "ann", "--password-stdin", "-o", "json", stdin=PASSWORD.encode() + b"\n")
        self.assertEqual(ran.code, 0, ran)
        keepers = ran.json()["nodes"]
        self.assertEqual((keepers[0], len(keepers)), ("a", 2))
        for node in (a, b, c):
            path = os.path.join(node.data, "registry-logins")
            self.assertEqual(os.path.exists(path), node.name in keepers, node.name)
            if node.name in keepers:
                self.assertEqual(stat.S_IMODE(os.stat(path).st_mode), 0o600)
        # Without the one that was asked.
        a.kill()
        others = [b, c]
        self.all_see(others, a, "agent-down")
        keeper, other = sorted(others, key=lambda node: node.name not in keepers)
        ran = keeper.cli("run", "--name", "web", "--replicas", "2", name, timeout=120)
        self.assertEqual(ran.code, 0, ran)
        a.start()
        self.all_see(others, a, "alive")
        until(lambda: other.cli("logout", host).code == 0, "all can be asked to forget it", *self.nodes)
        for node in (node for node in self.nodes if node.name in keepers):
            self.assertEqual(decrypted_file(node.data, "registry-logins").strip(), b"{}")


if __name__ == "__main__":
    main()
