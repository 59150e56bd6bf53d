"""Configs and secrets that do not fit into their job."""
import base64
import hashlib
import json
import os

from harness import ProcessTest, main, until

MIB = 1 << 20
PROJECT = """
name: shop
services:
  web:
    image: fake/files
    restart: always
    configs: [dashboards, inline, variable]
    secrets: [key]
configs:
  dashboards: {file: ./dashboards}
  inline: {content: INLINE}
  variable: {environment: VARIABLE}
secrets:
  key: {file: ./key}
"""


def content(seed, size):
    """Bytes that are no text, and differ from piece to piece."""
    return hashlib.shake_128(seed.encode()).digest(size)


def job_with(name, *contents):
    files = [{"target": f"/{i}", "content_base64": base64.b64encode(one).decode()} for i, one in enumerate(contents)]
    return {"name": name, "image": "fake/files", "restart": "always", "files": files}


class LargeFiles(ProcessTest):
    def write(self, name, data):
        with open(os.path.join(self.root, name), "wb") as file:
            file.write(data)
        return file.name

    def up(self, node, dashboards):
        self.files = {"/dashboards": dashboards, "/inline": b"i" * 100_000, "/variable": b"v" * 100_000,
                      "/run/secrets/key": b"password" * 10_000}
        self.write("dashboards", dashboards)
        self.write("key", self.files["/run/secrets/key"])
        path = self.write("compose.yaml", PROJECT.encode().replace(b"INLINE", self.files["/inline"]))
        return node.cli("up", "-y", "-f", path, env={"VARIABLE": self.files["/variable"].decode()})

    def is_given(self, node, name, files):
        lines = [f"{target} sha256:{hashlib.sha256(data).hexdigest()}" for target, data in files.items()]
        self.shows(node, ("logs", name), *lines)

    def replica(self, node):
        slot, = self.job(node, "shop/web")["slots"]
        return slot["node"], slot["epoch"]

    def test_they_reach_every_node_and_replace_a_container_only_when_changed(self):
        a, b, c = self.cluster("a", "b", "c")
        since = b.api("GET", "/v1/watch")[1]["next"]
        ran = self.up(a, content("first", MIB))
        self.assertEqual(ran.code, 0, ran)
        self.is_given(a, "shop/web", self.files)
        first = self.replica(a)

        told = {file["target"]: file["size"] for file in self.job(b, "shop/web")["files"]}
        self.assertEqual(told, {target: len(data) for target, data in self.files.items()})
        self.assertLess(len(b.cli("inspect", "shop/web").out), 10_000)
        self.assertEqual(b.api("GET", "/v1/kv")[1], [])
        changed = b.api("GET", f"/v1/watch?since={since}")[1]["changed"]
        self.assertIn("job/shop/web", changed)
        self.assertEqual([key for key in changed if key.startswith("file/")], [])

        generation = self.job(b, "shop/web")["generation"]
        ran = self.up(b, content("first", MIB))
        self.assertEqual(ran.code, 0, ran)
        self.assertEqual((self.job(b, "shop/web")["generation"], self.replica(b)), (generation, first))

        ran = self.up(a, content("first", MIB + 1))
        self.assertEqual(ran.code, 1, ran)
        self.assertRegex(ran.err, "configs.dashboards: .*dashboards is larger than 1 MiB.*1048576 bytes")

        ran = self.up(a, content("first", MIB - 1) + b"!")
        self.assertEqual(ran.code, 0, ran)
        self.assertIn("files./dashboards", ran.out + ran.err)
        self.is_given(a, "shop/web", self.files)
        self.assertNotEqual(self.replica(a), first)

        # The node that survives has neither accepted nor run this version.
        last, other = (c, b) if self.replica(a)[0] == "b" else (b, c)
        a.kill()
        other.kill()
        until(lambda: last.name in self.healthy_on(last, "shop/web"), "the last node runs it", last, deadline=90)
        self.is_given(last, "shop/web", self.files)

    def test_the_api_and_apply_take_them_up_to_their_limits(self):
        a, = self.cluster("a")
        contents = [content(str(i), MIB) for i in range(8)]
        ran = a.cli("job", "apply", self.write("job.json", json.dumps(job_with("web", *contents)).encode()))
        self.assertEqual(ran.code, 0, ran)
        self.is_given(a, "web", {f"/{i}": data for i, data in enumerate(contents)})
        for too_much, message in (([content("", MIB + 1)], "files: '/0' has 1048577 bytes, over the limit of 1 MiB"),
                                  ([*contents, b"x"], "8388609 bytes in total, over the limit of 8 MiB")):
            status, answer = a.api("PUT", "/v1/jobs/other", job_with("other", *too_much))
            self.assertEqual(status, 413, answer)
            self.assertIn(message, answer["error"]["message"])


if __name__ == "__main__":
    main()
