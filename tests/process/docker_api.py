"""Nodes with a Docker socket, and a client of it that sees the bytes."""
import contextlib
import glob
import json
import os
import struct
import urllib.parse

from harness import ProcessTest, UnixConnection, until

WEB = {"name": "shop/web", "image": "fake/talk", "replicas": 2, "max_replicas_per_node": 1, "ports": ["80"],
       "aliases": ["front"], "labels": {"tier": "front"}, "command": ["serve", "--key=hunter2"],
       "environment": {"PASSWORD": "hunter2", "VIRTUAL_HOST": "shop.test"}}


def filters(**values):
    return "filters=" + urllib.parse.quote(json.dumps({name.replace("_", "-"): one for name, one in values.items()}))


def read_frame(response):
    """(stream, bytes) of the next frame of a log, or None at its end."""
    head = response.read(8)
    if not head:
        return None
    stream, size = struct.unpack(">BxxxI", head)
    return stream, response.read(size)


def read_frames(response):
    return list(iter(lambda: read_frame(response), None))


class Docker:
    def __init__(self, path):
        self.path = path

    @contextlib.contextmanager
    def open(self, target, method="GET"):
        with contextlib.closing(UnixConnection(self.path, 60)) as connection:
            connection.request(method, target)
            with connection.getresponse() as response:
                yield response

    def get(self, target, status=200, method="GET"):
        with self.open(target, method) as response:
            body = response.read()
        assert response.status == status, (target, response.status, body)
        return json.loads(body)

    def names(self, query=""):
        return sorted(one["Names"][0] for one in self.get("/containers/json?" + query))

    def logs(self, target):
        with self.open(target) as response:
            assert response.status == 200, (target, response.status, response.read())
            return read_frames(response)


class DockerTest(ProcessTest):
    def with_sockets(self, *names):
        nodes = [self.node(name) for name in names]
        for node in nodes:
            node.docker = Docker(os.path.join(node.dir, "docker.sock"))
            node.flags += ["--face", "docker=" + node.docker.path]
        return self.joined(*nodes)

    def start(self, **job):
        """Waits until every node sees all replicas healthy."""
        self.apply(self.nodes[0], **job)
        until(lambda: all(len(self.healthy_on(node, job["name"])) == job.get("replicas", 1) for node in self.nodes),
              f"{job['name']} runs", *self.nodes)

    def replica_on(self, node, job):
        """The name of its container, and the file of its standard output."""
        index = next(slot["index"] for slot in self.job(node, job)["slots"] if slot["node"] == node.name)
        path, = glob.glob(f"{node.data}/logs/{job}/{index}-*/stdout")
        return f"{job.replace('/', '-')}-{index}", path
