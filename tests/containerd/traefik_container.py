"""The real Traefik in a container routes by labels, through a restart of its agent and the death of another node.

`./dev test deep docker` runs it, in a world of its own (scripts/lab).
"""
import contextlib
import http.client
import os
import pathlib
import re
import subprocess
import tempfile

import make_image
from harness import main
from wired import EXPOSED, Wired, server

PORT = 8080
TRAEFIK = os.path.join(os.environ["SHOAL_TEST_PROGRAMS"], "traefik")


def add_traefik(tar):
    """The program is position-independent, so it needs the loader, and perhaps libraries."""
    needed = subprocess.run(["ldd", TRAEFIK], check=True, capture_output=True, text=True).stdout
    for path in {"/lib64/ld-linux-x86-64.so.2", *re.findall(r"=> (/\S+)", needed)}:
        make_image.add(tar, "lib64/" + os.path.basename(path), pathlib.Path(path).read_bytes(), 0o755)
    make_image.add(tar, "bin/traefik", pathlib.Path(TRAEFIK).read_bytes(), 0o755)


def labels(host):
    return {f"traefik.http.routers.{host}.rule": f"Host(`{host}.test`)", "traefik.enable": "true",
            f"traefik.http.services.{host}.loadbalancer.server.port": str(EXPOSED)}


class Traefik(Wired):
    HOSTS = 3

    def answerer(self, host):
        """The host name of the replica that answers, or else the status."""
        address = self.members[0].host.address
        with contextlib.closing(http.client.HTTPConnection(address, PORT, timeout=2)) as connection:
            connection.request("GET", "/cgi-bin/who", headers={"Host": f"{host}.test"})
            response = connection.getresponse()
            return response.read().decode().split()[0] if response.status == 200 else response.status

    def await_answerers(self, host, *names):
        self.until(lambda: {self.answerer(host) for _ in range(4 * len(names))} == set(names), f"{names} serve {host}")

    def test_it_routes_by_labels_while_a_node_dies(self):
        self.boot()
        first, _, last = self.members
        with tempfile.NamedTemporaryFile(suffix=".tar") as archive:
            layers = [make_image.layer(make_image.programs), make_image.layer(add_traefik)]
            make_image.oci(archive.name, [("test/traefik:1", make_image.config(layers, "65534"))], layers)
            first.load(archive.name)
        proxy = server(first, image="test/traefik:1", ports=[f"{PORT}:{PORT}"], read_only=True,
                       volumes=["/var/run/docker.sock:/var/run/docker.sock:ro"],
                       environment={"LD_LIBRARY_PATH": "/lib64"},
                       command=["traefik", "--providers.docker.exposedByDefault=false",
                                f"--entryPoints.web.address=:{PORT}", "--global.checkNewVersion=false"])
        web = server(replicas=3, labels=labels("web"))
        web["deploy"]["placement"] = {"max_replicas_per_node": 1}
        self.up("shop", proxy=proxy, web=web)
        self.await_answerers("web", "shop-web-0", "shop-web-1", "shop-web-2")

        first.agent.kill()
        first.agent.start()
        self.up("blog", {"shop_default": {"external": True}},
                web=server(first, labels=labels("blog"), networks=["shop_default"]))
        self.await_answerers("blog", "blog-web-0")

        survivors = [f"shop-web-{index}" for index in range(3) if self.replica("shop/web", index).member is not last]
        last.cut_power()
        self.await_answerers("web", *survivors)


if __name__ == "__main__":
    main()
