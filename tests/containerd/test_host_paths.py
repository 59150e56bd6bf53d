"""Paths of the host in containers: devices, read-only trees, and links that lead out of an allowed folder."""
import glob
import http.client
import json
import os

import kernel
from containerd_process import Containerd
from harness import ProcessTest, free_port, main, until

IMAGE = os.environ["SHOAL_TEST_IMAGE"]


class HostPaths(ProcessTest):
    def setUp(self):
        super().setUp()
        self.containerd = Containerd()
        self.addCleanup(self.containerd.remove)
        self.containerd.start()
        # The allowed folder is itself a link.
        self.allowed = os.path.join(self.root, "allowed")
        os.symlink(self.folder("real"), self.allowed)
        self.outside = self.folder("outside")
        self.http = free_port()
        self.agent = self.node("a", flags=[*self.containerd.flags(), "--network", "host", "--http",
                                           f"127.0.0.1:{self.http}", "--allow-bind", self.allowed]).start()
        self.assertEqual(self.agent.cli("init").code, 0)
        loaded = self.agent.cli("image", "load", IMAGE)
        self.assertEqual(loaded.code, 0, loaded)

    def folder(self, name):
        path = os.path.join(self.root, name)
        os.makedirs(path)
        with open(os.path.join(path, "name"), "w", encoding="utf-8") as file:
            file.write(name + "\n")
        return path

    def output(self, flags, *command):
        ran = self.agent.cli("run", "--rm", *flags, "test/busybox:1", *command, timeout=120)
        self.assertEqual(ran.code, 0, ran)
        return ran.out

    def submit(self, name, **mount):
        self.apply(self.agent, name=name, image="test/busybox:1", command=["sleep", "1000"],
                   mounts=[{"target": "/data", **mount}])

    def is_refused(self, name, reason):
        until(lambda: any(reason in (slot.get("detail") or "") for slot in self.job(self.agent, name)["slots"]),
              f"{name} is refused: {reason}", self.agent)

    def kill_container(self):
        until(lambda: len(self.containerd.pids()) == 1, "one container runs", self.agent)
        (pid,) = self.containerd.pids().values()
        os.kill(pid, 9)

    def give_over_tcp(self, volume, path):
        with open(os.path.join(self.agent.data, "api-token"), encoding="ascii") as file:
            headers = {"Authorization": "Bearer " + file.read().strip(), "Content-Type": "application/json"}
        connection = http.client.HTTPConnection("127.0.0.1", self.http, timeout=60)
        self.addCleanup(connection.close)
        connection.request("PUT", f"/v1/volumes/{volume}.0", json.dumps({"path": path}), headers)
        return connection.getresponse().status

    def test_devices_work_through_a_bind_mount(self):
        flags = ["-v", "/dev/null:/masked", "-v", "/dev/urandom:/rnd", "-v", "/dev:/hostdev"]
        script = "echo x >/masked; echo x >/hostdev/null; head -c 4 /rnd | wc -c"
        self.assertEqual(self.output(flags, "sh", "-ec", script), "4\n")
        self.assertEqual(self.output(["--privileged", "-v", "/dev:/dev"], "sh", "-ec", "echo x >/dev/null; echo ok"),
                         "ok\n")

    def test_read_only_holds_for_the_mounts_below(self):
        for top in (self.outside, self.folder("allowed/sub")):
            below = os.path.join(top, "disk")
            os.mkdir(below)
            kernel.mount_tmpfs(below)
            os.mkdir(os.path.join(below, "seen"))
            said = self.output(["-v", top + ":/d:ro"], "sh", "-c", "touch /d/disk/written 2>&1; ls /d/disk")
            self.assertEqual(said, "touch: /d/disk/written: Read-only file system\nseen\n")
            self.assertTrue(os.path.ismount(below))
            kernel.unmount(below)

    def test_links_are_followed_only_inside_the_allowed_folder(self):
        inside = self.folder("allowed/inside")
        for name, target in (("relative", "inside"), ("absolute", inside), ("out", self.outside), ("up", "..")):
            os.symlink(target, os.path.join(self.allowed, name))
        flags = [word for i, path in enumerate(("", "/relative", "/absolute", "/absolute/name"))
                 for word in ("-v", f"{self.allowed}{path}:/{i}")]
        self.assertEqual(self.output(flags, "cat", "/0/name", "/1/name", "/2/name", "/3"),
                         "real\n" + "allowed/inside\n" * 3)
        for name, path in (("link", "out"), ("file", "out/name"), ("parent", "up/outside")):
            self.submit(name, type="bind", source=f"{self.allowed}/{path}")
            self.is_refused(name, f"{self.allowed}/{path} leads to {self.outside}")
        self.assertEqual(self.give_over_tcp("out", self.allowed + "/out/new"), 403)
        self.assertEqual(os.listdir(self.outside), ["name"])
        self.assertEqual(os.listdir(os.path.join(self.agent.dir, "pins")), [])

    def test_a_volume_whose_folder_has_become_a_link_is_not_mounted_again(self):
        path = self.allowed + "/given"
        self.assertEqual(self.give_over_tcp("given", path), 200)
        self.submit("web", type="volume", source="given", shared=True, external=True)
        until(lambda: self.healthy_on(self.agent, "web"), "it runs", self.agent)
        os.rmdir(path)
        os.symlink(self.outside, path)
        self.kill_container()
        self.is_refused("web", f"{path} leads to {self.outside}")

    def test_a_folder_that_is_no_longer_allowed_is_not_mounted_again(self):
        self.submit("web", type="bind", source=self.allowed)
        until(lambda: self.healthy_on(self.agent, "web"), "it runs", self.agent)
        self.agent.kill()
        del self.agent.flags[-2:]
        self.agent.start()
        self.kill_container()
        self.is_refused("web", f"does not allow containers to mount {self.allowed}")

    def test_sockets_to_the_kernels_cryptography_and_the_hypervisor_are_refused(self):
        """busybox cannot open them, so the host's Python is mounted."""
        script = """if True:
            import ctypes, errno
            libc = ctypes.CDLL(None, use_errno=True)
            for family in (1, 2, 10, 38, 39, 40, 44, 38 + (1 << 32), 40 + (1 << 32)):
                if libc.syscall(41, ctypes.c_long(family), 5, 0) < 0 and ctypes.get_errno() == errno.EPERM:
                    print(family % (1 << 32))"""
        flags = [word for path in ("/usr", "/lib", "/lib64") for word in ("-v", f"{path}:{path}:ro")]
        self.assertEqual(self.output(flags, "/usr/bin/python3", "-c", script).split(), ["38", "40", "38", "40"])

    def timezone_after(self, command):
        self.agent.terminate()
        # Only the agent sees this /etc, which has no `timezone`.
        self.agent.inside = ["unshare", "--mount", "sh", "-c",
                             f'mount -t tmpfs none /etc && {command} /etc/localtime && exec "$@"', "sh"]
        self.agent.start()
        return self.output(["-u", "1234", "-v", "/etc/timezone:/etc/timezone:ro"], "cat", "/etc/timezone")

    def test_a_missing_timezone_file_is_made_from_the_link(self):
        self.assertEqual(self.timezone_after("ln -s ../usr/share/zoneinfo/Asia/Tokyo"), "Asia/Tokyo\n")

    def test_a_missing_timezone_file_is_empty_without_a_link(self):
        self.assertEqual(self.timezone_after("echo TZif >"), "")

    def test_every_user_of_a_pod_can_write_to_a_claim(self):
        def writer(user):
            return {"name": f"user{user}", "image": "test/busybox:1", "command": ["sh", "-c", f": >/data/{user}"],
                    "securityContext": {"runAsUser": user}, "volumeMounts": [{"name": "data", "mountPath": "/data"}]}
        pod = {"restartPolicy": "Never", "initContainers": [writer(0)], "containers": [writer(1234)],
               "volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": "data"}}]}
        text = "\n---\n".join(json.dumps({"apiVersion": "v1", "kind": kind, "metadata": {"name": "data"}, "spec": spec})
                              for kind, spec in (("PersistentVolumeClaim", {}), ("Pod", pod)))
        ran = self.agent.cli("up", "-y", "-d", "-p", "shop", "-f", "-", stdin=text.encode())
        self.assertEqual(ran.code, 0, ran)
        until(lambda: glob.glob(f"{self.agent.data}/volumes/*/shop_data/0/1234"), "both have written", self.agent)
        self.assertRegex(self.output(["-v", "plain:/data:nocopy"], "ls", "-ld", "/data"), "^drwxr-xr-x")


if __name__ == "__main__":
    main()
