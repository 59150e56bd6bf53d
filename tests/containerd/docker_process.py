"""Debian's dockerd, with its own socket and directories, on the containerd of a test."""
import glob
import io
import json
import os
import pathlib
import subprocess
import tarfile

from harness import DEADLINE, until

ENGINE = os.path.join(os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache"), "shoal/engine")


class Dockerd:
    def __init__(self, containerd, host=None):
        """On a host of the lab, it has bridges and published ports in that host's network."""
        assert os.path.exists(f"{ENGINE}/usr/sbin/dockerd"), "dockerd is missing; run: ./dev setup ci"
        # Containerd.remove() cleans up this directory, and the cgroups with this prefix.
        self.dir = pathlib.Path(containerd.root, "d")
        name_space = containerd.name_space + "d"
        self.dir.mkdir()
        self.name = "dockerd"
        self.process = None
        self.inside = host.inside if host else []
        address = f"unix://{self.dir}/s"
        self.config = self.dir / "daemon.json"
        self.config.write_text(json.dumps({
            "hosts": [address], "data-root": f"{self.dir}/root", "exec-root": f"{self.dir}/x",
            "pidfile": f"{self.dir}/pid", "deprecated-key-path": f"{self.dir}/key.json", "storage-driver": "vfs",
            "containerd": containerd.socket, "containerd-namespace": name_space,
            "containerd-plugins-namespace": name_space + "p", "bridge": "" if host else "none", "iptables": bool(host),
            "cgroup-parent": f"/shoal/{name_space}", "exec-opts": ["native.cgroupdriver=cgroupfs"]}))
        self.environment = {
            "PATH": f"{ENGINE}/usr/sbin:{ENGINE}/usr/bin:{os.environ['PATH']}", "DOCKER_HOST": address,
            "LD_LIBRARY_PATH": ":".join(glob.glob(f"{ENGINE}/lib/*-linux-gnu")), "HOME": str(self.dir),
            "SHOAL_RUN": os.environ["SHOAL_RUN"],
            "container": "lab"}  # Otherwise dockerd loads its AppArmor profile into the machine's kernel.

    def start(self):
        with open(self.dir / "log", "wb") as log:
            self.process = subprocess.Popen([*self.inside, "dockerd", "--config-file", self.config],
                                            stdin=subprocess.DEVNULL, stdout=log, stderr=log, env=self.environment)
        until(lambda: "API listen on" in self.read_log(), "dockerd listens", self)

    def read_log(self):
        return (self.dir / "log").read_text(errors="replace")

    def shell(self, line):
        """Runs a command line in which `docker` talks to this daemon."""
        return subprocess.check_output(line, shell=True, env=self.environment, stdin=subprocess.DEVNULL, text=True,
                                       timeout=5 * DEADLINE).strip()

    def load(self, archive, *names):
        """Loads these images of an OCI layout, or all. This version of Docker needs a manifest.json for that."""
        def blob(descriptor):
            return "blobs/" + descriptor["digest"].replace(":", "/")

        path, images = self.dir / "images.tar", []
        with tarfile.open(archive) as source, tarfile.open(path, "w") as target:
            for offer in json.load(source.extractfile("index.json"))["manifests"]:
                name = offer["annotations"]["io.containerd.image.name"]
                if name in names or not names:
                    manifest = json.load(source.extractfile(blob(offer)))
                    images.append({"Config": blob(manifest["config"]), "RepoTags": [name],
                                   "Layers": [blob(layer) for layer in manifest["layers"]]})
            for part in {part for image in images for part in (image["Config"], *image["Layers"])}:
                target.addfile(source.getmember(part), source.extractfile(part))
            entry, text = tarfile.TarInfo("manifest.json"), json.dumps(images).encode()
            entry.size = len(text)
            target.addfile(entry, io.BytesIO(text))
        self.shell(f"docker load -i {path}")
        path.unlink()

    def kill(self):
        if self.process:
            self.process.kill()
            self.process.wait()
