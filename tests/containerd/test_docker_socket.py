"""The Docker socket in real containers: it is mounted, shows its projects, and outlasts its agent."""
import contextlib
import json
import os
import pathlib
import re
import signal

from containerd_process import Containerd
from docker_api import Docker, filters
from harness import ProcessTest, UnixConnection, main, until

IMAGE = "test/busybox:1"
SLEEP = {"image": IMAGE, "command": ["sleep", "1000"], "stop_grace_ms": 0}


def listed(pid, target):
    """Asks the socket that this process has at the target."""
    with contextlib.closing(UnixConnection(f"/proc/{pid}/root{target}")) as connection:
        connection.request("GET", "/containers/json")
        return {one["Names"][0]: one["Id"] for one in json.load(connection.getresponse())}


def mounts_of(pid):
    return pathlib.Path(f"/proc/{pid}/mountinfo").read_text(encoding="utf-8")


class DockerSocket(ProcessTest):
    def test_it_is_mounted_repaired_after_each_restart_and_removed(self):
        containerd = Containerd()
        self.addCleanup(containerd.remove)
        containerd.start()
        containerd.ctr("images", "import", os.environ["SHOAL_TEST_IMAGE"])
        agent = self.node("a", flags=containerd.flags()).start()
        self.assertEqual(agent.cli("init").code, 0)
        mount = {"type": "docker-socket", "source": "shop", "target": "/run/docker.sock"}
        self.apply(agent, name="blog/web", **SLEEP)
        self.apply(agent, name="shop/proxy", **SLEEP, process={"user": "fish", "read_only": True},
                   mounts=[{**mount, "read_only": True}, {**mount, "target": "/with blank/api"}])
        self.apply(agent, name="shop/pod", **SLEEP, container_name="app", mounts=[{**mount, "container": "side"}],
                   containers=[{"name": "side", "role": "sidecar", "image": IMAGE, "command": ["sleep", "1000"]}])
        for name in ("blog/web", "shop/proxy", "shop/pod"):
            until(lambda: self.healthy_on(agent, name), f"{name} runs", agent)
        pids = containerd.pids()
        (proxy,) = (pid for name, pid in pids.items() if name.startswith("shop-proxy"))
        (side,) = (pid for pid in pids.values() if pid != proxy and "docker.sock" in mounts_of(pid))

        def await_answers():
            for pid, target in ((proxy, "/run/docker.sock"), (proxy, "/with blank/api"), (side, "/run/docker.sock")):
                until(lambda: set(listed(pid, target)) == {"/shop-proxy-0", "/shop-pod-0", "/shop-pod-0-side"},
                      f"{target} lists the project", agent)

        await_answers()
        self.assertEqual(agent.cli("exec", "shop/proxy", "test", "-w", "/with blank/api").code, 0)
        (own_id,) = re.findall(r"/containers/(\w{64})/hosts /etc/hosts ", mounts_of(proxy))
        self.assertEqual(own_id, listed(proxy, "/run/docker.sock")["/shop-proxy-0"])

        for end in (agent.kill, agent.terminate):
            end()
            agent.start()
            await_answers()
        self.assertEqual(containerd.pids(), pids)
        self.assertEqual(mounts_of(proxy).count("/docker.d/"), 2, "no old mount stays")

        self.assertEqual(agent.cli("rm", "-y", "shop/proxy", "shop/pod").code, 0)
        until(lambda: not os.listdir(os.path.join(agent.dir, "docker.d")), "the sockets are removed", agent)

    def test_container_name_is_the_name_of_a_single_replica(self):
        containerd = Containerd()
        self.addCleanup(containerd.remove)
        containerd.start()
        containerd.ctr("images", "import", os.environ["SHOAL_TEST_IMAGE"])
        docker = Docker(os.path.join(self.root, "docker.sock"))
        agent = self.node("a", flags=[*containerd.flags(), "--face", "docker=" + docker.path]).start()
        self.assertEqual(agent.cli("init").code, 0)
        keys = {"db": {"container_name": "database"},
                "side": {"container_name": "helper", "network_mode": "service:db"},
                "twin": {"container_name": "twins", "scale": 2},
                "rival": {"container_name": "shop-db-0", "network_mode": "none"}}
        base = {"image": IMAGE, "command": ["sleep", "1000"], "stop_grace_period": "0s"}
        file = {"name": "shop", "services": {name: {**base, **more} for name, more in keys.items()}}
        ran = agent.cli("up", "-y", "-", stdin=json.dumps(file).encode())
        self.assertEqual(ran.code, 0, ran)
        names = {"/database", "/helper", "/shop-twin-0", "/shop-twin-1", "/shop-db-0"}
        until(lambda: {one["Names"][0] for one in docker.get("/containers/json")} == names, "all are listed", agent)
        for asked in ("database", "shop-db-0"):
            self.assertEqual(docker.get(f"/containers/{asked}/json")["Name"], "/database")
        self.assertEqual(docker.get("/containers/shop-rival-0/json")["HostConfig"]["NetworkMode"], "none")

    def test_each_crash_is_one_death_and_one_start_and_has_its_cause(self):
        containerd = Containerd()
        self.addCleanup(containerd.remove)
        containerd.start()
        containerd.ctr("images", "import", os.environ["SHOAL_TEST_IMAGE"])
        docker = Docker(os.path.join(self.root, "docker.sock"))
        agent = self.node("a", flags=[*containerd.flags(), "--face", "docker=" + docker.path]).start()
        self.assertEqual(agent.cli("init").code, 0)
        with docker.open("/events?" + filters(event=["start", "die", "destroy"])) as events:
            def next_action():
                return json.loads(events.readline())["Action"]
            self.apply(agent, name="web", **SLEEP)
            self.assertEqual(next_action(), "start")
            for restarts in range(3):
                until(lambda: [(one["state"], one["restarts"]) for one in self.job(agent, "web")["slots"]]
                      == [("healthy", restarts)], "it runs", agent)
                if restarts < 2:
                    os.kill(*containerd.pids().values(), signal.SIGKILL)
            # Events come from snapshots, so the job must exist until one has shown its last start.
            self.assertEqual([next_action() for _ in range(4)], ["die", "start", "die", "start"])
            self.assertEqual(agent.cli("rm", "-y", "web").code, 0)
            self.assertEqual(list(iter(next_action, "destroy")), ["die"])
        for name, script, killed in (("hungry", "x=aaaaaaaa; while :; do x=$x$x; done", True),
                                     ("plain", "exit 137", False)):
            self.apply(agent, name=name, image=IMAGE, memory="16MiB", restart="never", command=["sh", "-c", script])
            until(lambda: f"/{name}-0" in docker.names(filters(status=["exited"])), f"{name} has exited", agent)
            state = docker.get(f"/containers/{name}-0/json")["State"]
            self.assertEqual((state["ExitCode"], state["OOMKilled"]), (137, killed))

        def started_at():
            until(lambda: self.healthy_on(agent, "steady") and "/steady-0" in docker.names(""), "it runs", agent)
            return docker.get("/containers/steady-0/json")["State"]["StartedAt"]
        self.apply(agent, name="steady", **SLEEP)
        started = started_at()
        agent.terminate()
        agent.start()
        self.assertEqual(started_at(), started)


if __name__ == "__main__":
    main()
