"""`shoal image outdated` and its alert, against Debian's registry. The nodes resolve tags, and run no containers."""
import json
import os
import pathlib
import shlex

from debian import PASSWORD, PASSWORDS, Registry
from documents import Image, digest
from harness import ProcessTest, main, until
from webhook_receiver import Receiver


def requests_to(registry, method):
    return pathlib.Path(registry.log).read_text(encoding="utf-8").count(f'"{method} /v2/')


class OutdatedImages(ProcessTest):
    agent_flags = ("--runtime", "none")

    def setUp(self):
        super().setUp()
        self.registry = self.start_registry()
        self.web = f"{self.registry.host}/library/web"
        self.first = self.push(b"first")

    def start_registry(self, **more):
        registry = Registry(self.root, **more)
        self.addCleanup(registry.close)
        return registry

    def push(self, layer, tag="1"):
        self.registry.push(Image(layer), tag=tag)
        return digest(Image(layer).index)

    def rows(self, node, code=0):
        ran = node.cli("image", "outdated", "--all", "--json")
        self.assertEqual(ran.code, code, ran)
        return {row["container"] or row["job"]: row for row in ran.json()}

    def states(self, node, code=0):
        return {name: row["state"] for name, row in self.rows(node, code).items()}

    def update(self, node, job):
        ran = node.cli(*shlex.split(self.rows(node)[job]["command"])[1:], "-d")
        self.assertEqual(ran.code, 0, ran)
        until(lambda: self.states(node)[job] == "current", f"{job} is current", node)

    def test_it_reports_each_container_and_changes_nothing(self):
        a, = self.cluster("a")
        self.push(b"stable", "2")
        self.apply(a, name="shop/web", image=self.web + ":1")
        self.apply(a, name="pod", image=self.web + ":2", containers=[{"name": "side", "image": self.web + ":1"}])
        self.apply(a, name="exact", image=f"{self.web}@{self.first}")
        downloads = requests_to(self.registry, "GET")
        self.assertEqual(a.cli("image", "outdated").out, "3 current, 1 pinned\n")
        self.assertEqual(requests_to(self.registry, "GET"), downloads)

        second, images = self.push(b"second"), a.api("GET", "/v1/images")
        self.assertEqual(self.states(a),
                         {"shop/web": "outdated", "pod": "current", "side": "outdated", "exact": "pinned"})
        self.assertEqual([self.rows(a)["side"][key] for key in ("digest", "latest")], [self.first, second])
        self.assertEqual(a.cli("image", "outdated", "-q").out, "pod\nshop/web\n")
        self.assertEqual(a.api("GET", "/v1/images"), images)

        token = a.cli("access", "add", "team", "--role", "read", "--project", "shop").out.strip()
        rows = a.api("GET", "/v1/images/outdated", headers={"Authorization": "Bearer " + token})[1]
        self.assertEqual([row["job"] for row in rows], ["shop/web"])
        self.update(a, "side")

        self.registry.close()
        self.assertEqual(sorted(self.states(a, code=1).values()), ["pinned", "unknown", "unreachable", "unreachable"])

    def test_only_the_platforms_of_the_nodes_count(self):
        def push_variants(**layers):
            index = {**json.loads(Image(b"").index), "manifests": []}
            for architecture, layer in layers.items():
                self.push(layer, "variant")
                index["manifests"].append({**json.loads(Image(layer).index)["manifests"][0],
                                           "platform": {"os": "linux", "architecture": architecture}})
            self.registry.push_index(json.dumps(index).encode(), "library/web")

        a, = self.cluster("a")
        push_variants(amd64=b"1", arm64=b"2")
        self.apply(a, name="web", image=self.web + ":1")
        push_variants(amd64=b"1", arm64=b"3")
        self.assertEqual(self.states(a), {"web": "current"})
        downloads = requests_to(self.registry, "GET")
        self.assertIn("only for other platforms", self.rows(a)["web"]["detail"])
        self.assertEqual(requests_to(self.registry, "GET"), downloads)
        push_variants(amd64=b"4", arm64=b"2")
        self.assertEqual(self.states(a), {"web": "outdated"})
        push_variants(arm64=b"2")
        self.assertIn("no variant for linux/amd64", self.rows(a)["web"]["detail"])

    def test_a_node_without_the_login_asks_one_that_has_it(self):
        passwords = pathlib.Path(self.root, "htpasswd")
        passwords.write_text(PASSWORDS, encoding="utf-8")
        host = self.start_registry(auth={"htpasswd": {"realm": "r", "path": os.fspath(passwords)}}).host
        a, b = self.cluster("a", "b")
        self.assertEqual(a.api("PUT", f"/v1/logins/{host}", {"user": "ann", "password": PASSWORD})[1]["nodes"], ["a"])
        self.apply(a, name="web", image=f"{host}/library/web:1")
        self.push(b"second")
        until(lambda: b.cli("image", "outdated", "-q").out == "web\n", "b reports the job", a, b)
        self.update(b, "web")
        self.assertEqual(a.cli("logout", host).code, 0)
        self.assertIn("needs a login", self.rows(b, code=1)["web"]["detail"])

    def test_one_node_checks_and_each_new_image_raises_one_alert(self):
        nodes = [self.node(name, inside=["env", "SHOAL_TEST_LIMIT_DIVISOR=60"]) for name in "abc"]
        a = self.joined(*nodes)[0]
        for name in ("one", "two"):
            self.apply(a, name=name, image=self.web + ":1")
        default = Receiver(self)
        self.assertEqual(a.api("PUT", "/v1/notify/default", {"url": default.url})[0], 200)

        def subscribe(name):
            """A new subscriber causes a check."""
            receiver = Receiver(self)
            ran = a.cli("notify", "add", name, "--on", "image.outdated", "--url-file", "-", stdin=receiver.url.encode())
            self.assertEqual(ran.code, 0, ran)
            until(lambda: len(receiver.alerts("image.outdated")) == 2, f"{name} has both alerts", *nodes)
            return receiver

        second, checks = self.push(b"second"), requests_to(self.registry, "HEAD")
        first = subscribe("first")
        self.assertIn(second[:19], first.alerts("image.outdated")[0]["message"])
        self.assertCountEqual(subscribe("same").alerts("image.outdated"), first.alerts("image.outdated"))
        self.push(b"third")
        subscribe("later")
        until(lambda: len(first.alerts("image.outdated")) == 4, "the third image is reported", *nodes)
        self.assertEqual(requests_to(self.registry, "HEAD") - checks, 3)
        self.assertEqual(default.alerts("image.outdated"), [])


if __name__ == "__main__":
    main()
