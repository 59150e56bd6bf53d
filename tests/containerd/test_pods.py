"""Replicas with several real containers, on a node where containers have networks of their own."""
import json
import os
import signal
import socket
import subprocess

from containerd_process import Containerd
from docker_api import Docker
from harness import ProcessTest, free_port, main, until

IMAGE = "test/busybox:1"


def shell(script):
    return ["sh", "-c", script]


def pod():
    """The init container writes the page that the sidecar serves at the pod's only port."""
    prepare = "echo hello > /data/index.html; echo shared > /dev/shm/note; echo prepared"
    return {"name": "web", "image": IMAGE, "container_name": "app", "ports": ["8000"], "stop_grace_ms": 300,
            "command": shell("echo app runs; exec sleep 1000"), "memory": "32MiB",
            "containers": [
                {"name": "prepare", "role": "init", "image": IMAGE, "command": shell(prepare)},
                {"name": "proxy", "role": "sidecar", "image": IMAGE, "environment": {"WHO": "proxy"}, "memory": "16MiB",
                 "command": shell("echo proxy runs; exec httpd -f -p 8000 -h /srv")}],
            "mounts": [{"type": "volume", "source": "site", "target": "/data", "container": "prepare"},
                       {"type": "volume", "source": "site", "target": "/srv", "container": "proxy"}],
            "files": [{"target": "/etc/who", "content": "app"},
                      {"target": "/etc/who", "content": "proxy", "container": "proxy"}]}


def page_at(port):
    with socket.create_connection(("127.0.0.1", port), timeout=5) as connection:
        connection.sendall(b"GET / HTTP/1.0\r\n\r\n")
        return connection.makefile().read()


class Pods(ProcessTest):
    def setUp(self):
        super().setUp()
        self.containerd = Containerd()
        self.addCleanup(self.containerd.remove)
        self.containerd.start()
        self.containerd.ctr("images", "import", os.environ["SHOAL_TEST_IMAGE"])
        self.metrics_port = free_port()
        self.docker = Docker(os.path.join(self.root, "docker.sock"))
        self.agent = self.node("a", flags=[*self.containerd.flags(), "--face", "docker=" + self.docker.path, "--face",
                                           f"prometheus=127.0.0.1:{self.metrics_port}"])
        self.agent.start()
        self.assertEqual(self.agent.cli("init").code, 0)

    def output(self, *words):
        ran = self.agent.cli(*words)
        self.assertEqual(ran.code, 0, ran)
        return ran.out

    def serves(self):
        """Waits until the sidecar answers the main container and the node, and returns the replica."""
        until(lambda: self.healthy_on(self.agent, "web") == ["a"], "the pod is healthy", self.agent)
        until(lambda: self.agent.cli("exec", "web", "wget", "-qO-", "http://localhost:8000/").out == "hello\n",
              "the sidecar answers at localhost", self.agent)
        replica, = self.job(self.agent, "web")["slots"]
        self.assertIn("hello", page_at(replica["ports"][0]))
        return replica

    def pid_of(self, prefix):
        return next((int(pid) for name, pid in self.containerd.pids().items() if name.startswith(prefix)), None)

    def survives_the_death_of(self, prefix):
        before = self.containerd.pids()
        killed = self.pid_of(prefix)
        os.kill(killed, signal.SIGKILL)
        until(lambda: self.pid_of(prefix) not in (None, 0, killed), f"{prefix} is started again", self.agent)
        self.serves()
        self.assertEqual(len(before.items() - self.containerd.pids().items()), 1, "the other container runs on")
        self.assertEqual(self.output("exec", "web", "cat", "/dev/shm/note"), "shared\n")

    def check_containers_by_name(self):
        for flags, line in (((), "app runs"), (("-c", "app"), "app runs"), (("-c", "proxy"), "proxy runs"),
                            (("--container", "prepare"), "prepared")):
            until(lambda: self.output("logs", "web", *flags).split(None, 2)[-1:] == [line + "\n"],
                  f"logs {flags} shows only '{line}'", self.agent)
        who = shell("cat /etc/who; echo /$WHO")
        self.assertEqual(self.output("exec", "-c", "app", "web", *who), "app/\n")
        self.assertEqual(self.output("exec", "web", "-c", "proxy", *who), "proxy/proxy\n")
        self.assertIn("hello", self.output("cp", "-c", "proxy", "web:/srv/index.html", "-"))
        for words in (("logs", "web"), ("stats", "web"), ("exec", "web", "true")):
            ran = self.agent.cli(words[0], "-c", "nobody", *words[1:])
            self.assertEqual(ran.code, 1, ran)
            self.assertIn("no container 'nobody'; it has app, prepare, proxy", " ".join(ran.err.split()))
        for query, mebibytes in (("", 48), ("&container=app", 32), ("&container=proxy", 16)):
            usage, = self.agent.api("GET", "/v1/stats?nodes=all&job=web" + query)[1]["containers"]
            self.assertEqual(usage["memory_limit_bytes"], mebibytes << 20)
        with socket.create_connection(("127.0.0.1", self.metrics_port), timeout=30) as connection:
            connection.sendall(b"GET /metrics HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")
            metrics = connection.makefile().read()
        for name in ("app", "proxy"):
            self.assertRegex(metrics, f'container_processes{{.*container="{name}"')
        self.shows(self.agent, ["inspect", "web"], "proxy (sidecar): test/busybox:1", "volume site at /srv, in proxy")

    def check_docker_api(self, replica):
        self.assertEqual(self.docker.names(), ["/web-0", "/web-0-proxy"])
        self.assertEqual(self.docker.logs("/containers/web-0-prepare/logs?stdout=1"), [(1, b"prepared\n")])
        networks = self.docker.get("/containers/web-0/json")["NetworkSettings"]["Networks"]
        self.assertEqual(networks["bridge"]["IPAddress"], replica["address"])
        stats = self.docker.get("/containers/web-0-proxy/stats?stream=false")
        self.assertEqual(stats["memory_stats"]["limit"], 16 << 20)
        self.assertGreater(stats["cpu_stats"]["cpu_usage"]["total_usage"], 0)
        self.assertGreater(stats["cpu_stats"]["system_cpu_usage"], stats["precpu_stats"]["system_cpu_usage"])

    def network_mounts(self):
        mounts = subprocess.check_output(["mount"], text=True).splitlines()
        return [mount for mount in mounts if self.root in mount and "/network/files/" in mount]

    def test_containers_share_a_network_that_outlives_each_of_them(self):
        self.apply(self.agent, **pod())
        first = self.serves()
        self.check_containers_by_name()
        self.check_docker_api(first)
        self.survives_the_death_of("web-proxy.")

        pids = self.containerd.pids()
        self.agent.kill()
        self.agent.start()
        self.serves()
        self.assertEqual(self.containerd.pids(), pids)
        self.survives_the_death_of("web.")
        last = self.serves()
        for key in ("epoch", "address", "ports"):
            self.assertEqual(last[key], first[key])
        self.assertEqual(self.output("logs", "web", "-c", "prepare").count("prepared"), 1)

        self.assertTrue(self.network_mounts())
        self.output("job", "rm", "web", "-y")
        until(lambda: self.containerd.ctr("containers", "list", "-q").split() == [], "nothing is left", self.agent)
        link = "v" + self.agent.api("GET", "/v1/status")[1]["id"][:8]
        until(lambda: link not in subprocess.check_output(["ip", "-br", "link"], text=True), "no link is left",
              self.agent)
        until(lambda: not self.network_mounts(), "no mount is left", self.agent)

    def test_a_failing_init_container_keeps_its_logs_and_holds_back_the_others(self):
        job = pod()
        job["containers"][0]["command"] = shell("echo no database; exit 3")
        self.apply(self.agent, **job)
        self.shows(self.agent, ["logs", "web", "-c", "prepare"], "no database")
        self.assertEqual(self.output("logs", "web"), "")
        self.shows(self.agent, ["explain", "web"], "init container prepare: exited with status 3", "| no database")

    def test_a_second_up_changes_nothing(self):
        sleeps = {"image": IMAGE, "command": ["sleep", "1000"], "stop_grace_period": "300ms"}
        file = json.dumps({"name": "shop", "services": {
            "web": sleeps, "proxy": {**sleeps, "network_mode": "service:web"}}}).encode()
        for _ in range(2):
            ran = self.agent.cli("up", "-y", "-d", "-", stdin=file)
            self.assertEqual(ran.code, 0, ran)
        job = self.job(self.agent, "shop%2Fweb")
        self.assertEqual(job["generation"], 1)
        self.assertIn("@sha256:", job["containers"][0]["image"])

    def test_depends_on_holds_through_the_life_of_a_project(self):
        ask = "wget -qO- http://db:8000/answer"
        database = "echo served > /tmp/answer; httpd -p 8000 -h /tmp; trap 'exit 0' INT; while :; do sleep 0.1; done"
        app = f"trap 'sleep 1; {ask} >> /log/app; exit 0' INT; {ask} >> /log/app; while :; do sleep 0.1; done"
        common = {"image": IMAGE, "volumes": [f"{self.root}/log:/log"]}
        os.mkdir(f"{self.root}/log")
        file = json.dumps({"name": "shop", "services": {
            "db": {**common, "restart": "always", "command": shell(f"sleep 1; {database}"), "healthcheck": {
                "test": "wget -qO- http://localhost:8000/answer", "start_period": "1m", "start_interval": "200ms"}},
            "seed": {**common, "network_mode": "service:db", "depends_on": {"db": {"condition": "service_healthy"}},
                     "command": shell("wget -qO- http://localhost:8000/answer >> /log/seed")},
            "app": {**common, "command": shell(app),
                    "depends_on": {"seed": {"condition": "service_completed_successfully"}}}}}).encode()

        def answers(name):
            with open(f"{self.root}/log/{name}", "a+", encoding="utf-8") as log:
                log.seek(0)
                return log.read().split().count("served")

        def app_is_served(count):
            until(lambda: answers("app") == count, f"the database has served {count} requests", self.agent)

        self.assertEqual(self.agent.cli("up", "-y", "-d", "-", stdin=file).code, 0)
        app_is_served(1)
        self.assertEqual(self.agent.terminate(), 0)
        environment = {k: v for k, v in os.environ.items() if not k.startswith("SHOAL_")}
        subprocess.run(self.agent.command("--end-containers"), stdin=subprocess.DEVNULL, env=environment, check=True)
        self.assertEqual(answers("app"), 2, "a shutdown")
        self.agent.start()
        app_is_served(3)
        self.assertEqual(answers("seed"), 1)
        self.output("stop", "shop")
        self.assertEqual(answers("app"), 4, "stop")
        self.output("start", "-d", "shop")
        app_is_served(5)
        self.output("down", "-y", "-p", "shop")
        self.assertEqual(answers("app"), 6, "down")


if __name__ == "__main__":
    main()
