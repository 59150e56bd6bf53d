"""The steps on the arm64 machine: a container under the seccomp filter, from the package and then from the tarball."""
import json
import os
from collections.abc import Callable

import make_image
from guest import PATIENCE, Failed, Guest, wait

PORT = 8080
SERVER = "uname -m > /tmp/index.html; exec httpd -f -p 8000 -h /tmp"
# `init` runs the static helper that is embedded in the agent.
PROJECT = {"name": "arm", "services": {
    "web": {"image": make_image.NAME, "command": ["sh", "-c", SERVER], "init": True, "ports": [f"{PORT}:8000"]},
    "free": {"image": make_image.NAME, "init": True, "security_opt": ["seccomp=unconfined"]}}}
# A new user namespace needs no capability, so it is the filter that refuses it. The unfiltered container shows that.
PROBE = "grep ^Seccomp: /proc/self/status; unshare -U true && echo allowed || echo refused"


def image_writer(guest: Guest) -> Callable[[str], None]:
    """Returns a function that writes the test image with the guest's busybox."""
    guest.run("cd /root && dpkg -x /var/cache/apt/archives/busybox-static_*.deb busybox")
    busybox = os.path.join(guest.folder, "busybox")
    guest.get(guest.run("find /root/busybox -type f -path '*bin/busybox'"), busybox)

    def write(path: str) -> None:
        plain = [make_image.layer(lambda tar: make_image.programs(tar, busybox)), make_image.layer(make_image.files)]
        config = {**json.loads(make_image.config(plain, "")), "architecture": "arm64"}
        make_image.oci(path, [(make_image.NAME, json.dumps(config).encode())], plain)

    return write


def _serves(guest: Guest) -> None:
    request = f"exec 3<>/dev/tcp/127.0.0.1/{PORT} && printf 'GET / HTTP/1.0\\r\\n\\r\\n' >&3 && cat <&3"
    wait("the container serves its page", lambda: guest.run(request, check=False).endswith("aarch64"))


def check_filter(guest: Guest) -> str:
    guest.run(f"shoal up -y --timeout {2 * PATIENCE}m -", stdin=json.dumps(PROJECT).encode(), timeout=180)
    _serves(guest)
    for service, expected in (("web", "Seccomp: 2 refused"), ("free", "Seccomp: 0 allowed")):
        found = " ".join(guest.run(f"shoal exec -q arm/{service} sh -c '{PROBE}'").split())
        if found != expected:
            raise Failed(f"seccomp: {service} printed {found!r} instead of {expected!r}")
    return "an arm64 container serves a page; its filter refuses a call that an unfiltered container can make"


def install_tarball(guest: Guest, tarball: str) -> None:
    """Needs the data that the removed package has left."""
    guest.put(tarball, "/root/shoal.tar.gz")
    guest.run("mkdir /root/tarball && tar -C /root/tarball --strip-components=1 -xzf /root/shoal.tar.gz")
    guest.run("/root/tarball/install")
    _serves(guest)
