"""The project `shop` in a real Docker, beside a node that reaches Docker through a proxy of the test."""
import contextlib
import json
import os
import pathlib
import re
import socket
import socketserver
import subprocess
import tempfile
import threading
import unittest

import lab
from cluster import Cluster, Member
from containerd_process import Containerd
from docker_process import Dockerd
from harness import SHOAL, until


class Relay(socketserver.BaseRequestHandler):
    def handle(self):
        request = self.request.recv(65536)  # The agent writes each request at once.
        with contextlib.suppress(ConnectionError), socket.socket(socket.AF_UNIX) as docker:
            if self.server.intercept(request.decode().split(" HTTP")[0]):
                return
            docker.connect(self.server.docker)
            docker.sendall(request)
            while data := docker.recv(1 << 20):
                self.request.sendall(data)


class Proxy(socketserver.ThreadingUnixStreamServer):
    daemon_threads = True

    def __init__(self, docker):
        super().__init__(str(docker.dir / "p"), Relay)
        self.docker = str(docker.dir / "s")
        self.config = docker.dir / "proxy.json"
        self.config.write_text(docker.config.read_text().replace(f'{self.docker}"', f'{self.server_address}"'))
        self.awaited, self.action = [], None
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def on(self, awaited, action):
        """Calls `action` before the last of these requests. If it returns True, that request fails."""
        self.awaited, self.action = list(awaited), action

    def intercept(self, request):
        if not self.awaited or self.awaited[0] not in request:
            return False
        del self.awaited[0]
        return not self.awaited and self.action() is True


AFTER_STOP = ("/stop", "/containers/json")
AFTER_LAST_COPY = (*AFTER_STOP, "/containers/json")


class DockerProject(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        containerd = Containerd()
        cls.addClassCleanup(containerd.remove)
        containerd.start()
        cls.host, = lab.make(os.environ["SHOAL_RUN"], ["n1"])
        cls.docker = Dockerd(containerd, cls.host)
        cls.addClassCleanup(cls.docker.kill)
        cls.docker.start()
        cls.proxy = Proxy(cls.docker)
        member = Member(cls.host, containerd, os.environ["TMPDIR"], containerd.name_space)
        cls.addClassCleanup(member.cut_power)
        cls.agent = member.agent
        cls.agent.inside += ["env", f"SHOAL_DOCKER_CONFIG={cls.proxy.config}"]
        Cluster([member]).boot()
        cls.docker.environment["SHOAL_ADDR"] = "unix://" + cls.agent.socket

    def setUp(self):
        self.file = pathlib.Path(tempfile.mkdtemp(), "compose.yaml")
        self.up = ("up", "-y", "-f", str(self.file))
        self.addCleanup(self.docker.shell, "docker ps -aq | xargs -r docker rm -f && docker volume prune -f")
        self.addCleanup(self.remove_from_shoal)

    def write(self, **services):
        self.file.write_text(json.dumps({"name": "shop", "services": services, "volumes": {"data": {}}}))

    def run_service(self, service, words):
        self.docker.shell(f"docker run -d --pull never --name shop-{service}-1 -l com.docker.compose.project=shop "
                          f"-l com.docker.compose.service={service} {words}")

    def state(self, service):
        return self.docker.shell("docker inspect -f '{{.State.Status}} {{.HostConfig.RestartPolicy.Name}}' "
                                 f"shop-{service}-1")

    def shoal(self, code, *words):
        ran = self.agent.cli(*words, timeout=400)
        self.assertEqual(ran.code, code, ran)
        return ran.out + ran.err

    def take_over(self, code, *flags):
        return self.shoal(code, *self.up, "--from-docker", *flags)

    def begin_takeover(self):
        return subprocess.Popen([SHOAL, *self.up, "--from-docker"], env={"SHOAL_ADDR": "unix://" + self.agent.socket},
                                stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    def go_back(self, output):
        self.docker.shell(SHOAL + re.findall(r"^  shoal( down .*)", output, re.M)[-1])

    def volumes(self):
        return sorted(volume["name"] for volume in self.agent.api("GET", "/v1/volumes")[1])

    def is_unfinished(self):
        return "import of shop is unfinished" in repr(self.agent.cli("status"))

    def remove_from_shoal(self):
        self.agent.cli("volume", "import", "--cancel", "shop")
        self.agent.cli("down", "-y", "-p", "shop")
        until(lambda: not [self.agent.cli("volume", "rm", "-y", name) for name in self.volumes()],
              "the volumes are removed", self.agent)
