"""What the tests of guides with real containers share. tests/process/guide_reader.py runs the commands.

Each image that a page names is this machine's busybox with a few scripts.
"""
import os

import make_image
from cluster import Cluster
from guide_reader import reading
from wired import Wired

IDLE = "trap exit INT TERM; sleep 1000 & wait"
WEB_SERVER = "trap exit INT TERM; echo shop > index.html; httpd -f -p 8000 & wait"
SHOP_IMAGES = {"shop:1": WEB_SERVER, "postgres:15": "echo rows > /var/lib/postgresql/data/table; " + IDLE}


def image_archive(images, programs=None):
    """`images` maps names to their commands, and `programs` maps names in /bin to their scripts."""
    def scripts(tar):
        for name, script in (programs or {}).items():
            make_image.add(tar, f"bin/{name}", f"#!/bin/sh\n{script}\n".encode(), 0o755)

    path = os.path.join(os.environ["TMPDIR"], "images.tar")
    layers = [make_image.layer(fill) for fill in (make_image.programs, make_image.files, scripts)]
    make_image.oci(path, [(name, make_image.config(layers, "", Cmd=["sh", "-c", command, name], ExposedPorts={}))
                          for name, command in images.items()], layers)
    return path


class GuideTest(Wired):
    HOSTS = 3

    def start(self, images, programs=None, members=None):
        cluster = Cluster(members or self.members)
        cluster.boot()
        if images:
            archive = image_archive(images, programs)
            for member in cluster.members:
                member.load(archive)
        cluster.all_go_by("tunnel")
        cluster.wait("all take work", lambda: all(member.ask("status")["settled"] for member in cluster.members))

    def reading(self, name, **options):
        return reading(name, [member.agent for member in self.members if member.agent.process], **options)
