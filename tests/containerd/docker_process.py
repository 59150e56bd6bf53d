"""Debian's dockerd, with its own socket and directories, on the containerd of a test."""
import glob
import json
import os
import pathlib
import subprocess

from harness import DEADLINE, until

ENGINE = os.path.join(os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache"), "shoal/engine")


class Dockerd:
    def __init__(self, containerd):
        assert os.path.exists(f"{ENGINE}/usr/sbin/dockerd"), "dockerd is missing; run: ./dev setup test"
        # Containerd.remove() cleans up this directory, and the cgroups with this prefix.
        self.dir = pathlib.Path(containerd.root, "d")
        name_space = containerd.name_space + "d"
        self.dir.mkdir()
        self.name = "dockerd"
        self.process = None
        host = f"unix://{self.dir}/s"
        self.config = self.dir / "daemon.json"
        self.config.write_text(json.dumps({
            "hosts": [host], "data-root": f"{self.dir}/root", "exec-root": f"{self.dir}/x",
            "pidfile": f"{self.dir}/pid", "deprecated-key-path": f"{self.dir}/key.json", "storage-driver": "vfs",
            "containerd": containerd.socket, "containerd-namespace": name_space,
            "containerd-plugins-namespace": name_space + "p", "bridge": "none", "iptables": False,
            "cgroup-parent": f"/shoal/{name_space}", "exec-opts": ["native.cgroupdriver=cgroupfs"]}))
        self.environment = {
            "PATH": f"{ENGINE}/usr/sbin:{ENGINE}/usr/bin:{os.environ['PATH']}", "DOCKER_HOST": host,
            "LD_LIBRARY_PATH": ":".join(glob.glob(f"{ENGINE}/lib/*-linux-gnu")), "HOME": str(self.dir),
            "SHOAL_RUN": os.environ["SHOAL_RUN"],
            "container": "lab"}  # Otherwise dockerd loads its AppArmor profile into the machine's kernel.

    def start(self):
        with open(self.dir / "log", "ab") as log:
            self.process = subprocess.Popen(["dockerd", "--config-file", self.config], stdin=subprocess.DEVNULL,
                                            stdout=log, stderr=log, env=self.environment)
        until(lambda: "API listen on" in self.read_log(), "dockerd listens", self)

    def read_log(self):
        return (self.dir / "log").read_text(errors="replace")

    def shell(self, line):
        """Runs a command line in which `docker` talks to this daemon."""
        subprocess.run(line, shell=True, env=self.environment, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
                       check=True, timeout=DEADLINE)

    def kill(self):
        if self.process:
            self.process.kill()
            self.process.wait()
