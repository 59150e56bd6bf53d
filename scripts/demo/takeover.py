"""The demo's last step: a site on two machines keeps its URL, its certificate and its data through a power cut."""
import http.client
import json
import socket
import ssl
import subprocess
import tempfile
import time
from typing import Any

import lab
import make_image
from cluster import Cluster, Failed, Member

AFTER_SECONDS = 5
HOST = "shop.test"
ORDER = "order 1: three herrings"


def busybox(script: str) -> dict[str, Any]:
    return {"image": make_image.NAME, "command": ["sh", "-c", f"trap exit INT TERM; {script} & wait"]}


class Site:
    """A web server on each node shows what `db` has in its volume."""

    def __init__(self, cluster: Cluster, web: dict[str, Any], db: dict[str, Any], path: str) -> None:
        self.cluster, self.path, self.first = cluster, path, cluster.members[0]
        standby = {"on_volume_node_loss": "standby", "standby": {"after": f"{AFTER_SECONDS}s", "unwitnessed": True}}
        route = {"host": HOST, "port": 9000, "tls": {"cert": "cert", "key": "key"}}
        services = {"db": {"restart": "always", "volumes": ["data:/data"], "x-shoal": standby, **db},
                    "web": {"restart": "always", "deploy": {"mode": "global"}, "x-shoal": {"routes": [route]}, **web}}
        folder = tempfile.mkdtemp()
        subprocess.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "90", "-keyout", "key",
                        "-subj", f"/CN={HOST}", "-addext", f"subjectAltName=DNS:{HOST}", "-out", "cert"],
                       cwd=folder, check=True, capture_output=True)
        project = {"name": "shop", "services": services, "volumes": {"data": {}},
                   "secrets": {name: {"file": f"{folder}/{name}"} for name in ("cert", "key")}}
        self.first.shoal("up", "-y", "-", stdin=json.dumps(project).encode())
        self.first.shoal("address", "add", "-y", lab.FLOATING)
        self.tls = ssl.create_default_context(cafile=f"{folder}/cert")

    def visit(self) -> tuple[str, bytes | None]:
        """Returns the page and the certificate, or the error."""
        try:
            with socket.create_connection((lab.FLOATING, 443), timeout=1) as plain:
                plain.settimeout(3)
                with self.tls.wrap_socket(plain, server_hostname=HOST) as connection:
                    certificate = connection.getpeercert(binary_form=True)
                    connection.sendall(f"GET {self.path} HTTP/1.1\r\nHost: {HOST}\r\n\r\n".encode())
                    with http.client.HTTPResponse(connection) as response:
                        response.begin()
                        return response.read().decode().strip(), certificate
        except (OSError, http.client.HTTPException) as error:
            return repr(error), None

    def is_protected(self, member: Member) -> bool:
        address, = member.ask("address", "ls")
        copies = [copy for volume in member.ask("volume", "ls") for copy in volume["standbys"]]
        return (address["state"] == "up" and all(node["state"] == "fit" for node in address["nodes"])
                and any(copy["state"] == "ready" for copy in copies)
                and len(self.cluster.healthy(member, job="shop/web")) == len(self.cluster.members))

    def sync(self) -> Member:
        """Waits until either node may fail, and returns the one with the data."""
        self.cluster.wait("either node may fail", lambda: all(map(self.is_protected, self.cluster.members)))
        self.first.shoal("volume", "sync", "shop_data")
        node = self.cluster.healthy(self.first, job="shop/db")[0]["node"]
        return next(member for member in self.cluster.members if member.name == node)

    def boot(self, member: Member) -> None:
        member.host.heal()
        member.agent.start()
        self.cluster.wait(f"{member.name} is back", self.cluster.all_alive)

    def await_page(self, page: str) -> bytes | None:
        """Returns the certificate that came with it."""
        visits = []

        def shows_it() -> bool:
            visits.append(self.visit())
            return visits[-1][0] == page

        self.cluster.wait(f"https://{HOST} shows '{page}'", shows_it)
        return visits[-1][1]


def survive_power_cut(three: Cluster) -> str:
    """Returns a sentence about what happened. The last node leaves first, and the project is removed at the end."""
    three.members[-1].shoal("leave", "-y")
    cluster = Cluster(three.members[:-1])
    site = Site(cluster, busybox("nc -ll -p 9000 -e nc db 9000"), busybox("httpd -f -p 9000 -h /data"), "/orders")
    site.first.shoal("exec", "shop/db", "--", "sh", "-c", f"echo {ORDER} >/data/orders")
    holder = site.sync()
    site.first.shoal("address", "mv", lab.FLOATING, holder.name)
    for subject in ("volume", "address"):
        print(site.first.shoal(subject, "ls").out.rstrip(), flush=True)
    certificate, began = site.await_page(ORDER), time.monotonic()
    holder.cut_power()
    if site.await_page(ORDER) != certificate:
        raise Failed("the site has another certificate after the power cut")
    took = time.monotonic() - began
    site.boot(holder)
    site.first.shoal("down", "-y", "-p", "shop")
    return (f"{holder.name}, one of two nodes: power cut; https://{HOST} has the same address, certificate and data "
            f"after {took:.1f} s (after: {AFTER_SECONDS}s)")
