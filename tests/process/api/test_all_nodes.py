"""What one request returns for all nodes: logs, resource usage, and changes below several prefixes."""
import glob
import shutil

from harness import ProcessTest, main, until


class AllNodes(ProcessTest):
    def talks(self, node, name, place):
        self.apply(node, name=name, image="fake/talk", constraints=[f"node.name == {place}"])
        until(lambda: self.healthy_on(node, name) == [place], f"{name} runs", node)

    def write(self, node, job, text):
        path, = glob.glob(f"{node.data}/logs/**/*{job}/*/stdout", recursive=True)
        with open(path, "a", encoding="utf-8") as file:
            file.write(text)

    def get(self, node, path, headers=None):
        status, answer = node.api("GET", path, headers=headers)
        self.assertEqual(status, 200, answer)
        return answer

    def test_a_cursor_follows_a_project_through_the_outage_of_a_node(self):
        a, b = self.cluster("a", "b")
        for name, place in (("shop/web", "a"), ("shop/db", "b"), ("shopping/cart", "b")):
            self.talks(a, name, place)
        page = self.get(a, "/v1/logs?project=shop")
        self.assertEqual({(line["job"], line["node"]) for line in page["lines"]}, {("shop/web", "a"), ("shop/db", "b")})
        self.assertEqual(page["lines"], sorted(page["lines"], key=lambda line: line["at"]))
        self.assertEqual({line["node"] for line in self.get(a, "/v1/logs/shop/db?nodes=all")["lines"]}, {"b"})

        def next_texts(wait="20s"):
            page.update(self.get(a, f"/v1/logs?project=shop&cursor={page['cursor']}&wait_ms={wait}"))
            return [line["text"] for line in page["lines"]]
        self.assertEqual(next_texts(0), [])
        self.write(b, "db", "one\n")
        self.assertEqual(next_texts(), ["one"])
        b.kill()
        self.write(b, "db", "two\n")
        self.write(a, "web", "three\n")
        self.assertEqual((next_texts(), list(page["missing"])), (["three"], ["b"]))
        b.start()
        self.assertEqual((next_texts()[0], page["missing"]), ("two", {}))
        self.assertEqual(b.api("GET", f"/v1/logs?project=shop&cursor={page['cursor']}")[0], 409)

    def test_a_flood_arrives_whole(self):
        a, b = self.cluster("a", "b")
        self.talks(a, "shop/web", "b")
        page = self.get(a, "/v1/logs?project=shop")
        wanted, texts = [f"line {number}" for number in range(30_000)], []
        self.write(b, "web", "\n".join(wanted) + "\n")
        while len(texts) < len(wanted):
            page = self.get(a, f"/v1/logs?project=shop&cursor={page['cursor']}&wait_ms=20s")
            self.assertTrue(page["lines"], page)
            texts += [line["text"] for line in page["lines"]]
        self.assertEqual(texts, wanted)

    def test_a_token_gets_only_its_projects_also_with_the_cursor_of_another(self):
        a, b = self.cluster("a", "b")
        self.talks(a, "shop/web", "b")
        self.talks(a, "blog/cms", "b")
        token = a.cli("access", "add", "ci", "--role", "deploy", "--project", "shop").out.strip()
        headers = {"Authorization": "Bearer " + token}
        self.assertEqual(a.api("GET", "/v1/logs?project=blog", headers=headers)[0], 403)
        cursor = self.get(a, "/v1/logs?project=blog")["cursor"]
        self.write(b, "cms", "private\n")
        page = self.get(a, f"/v1/logs?project=shop&cursor={cursor}", headers)
        self.assertEqual({line["job"] for line in page["lines"]}, {"shop/web"})

    def test_resource_usage_names_a_node_that_does_not_respond(self):
        a, b = self.cluster("a", "b")
        self.assertEqual(self.get(a, "/v1/stats?nodes=all"), {"containers": [], "missing": {}})
        b.kill()
        until(lambda: list(self.get(a, "/v1/stats?nodes=all")["missing"]) == ["b"], "b is missing", a)

    def test_resource_usage_has_the_hosts_on_request(self):
        a, _ = self.cluster("a", "b")
        hosts = {}

        def have_both_reported():
            hosts.update({one["node"]: one for one in self.get(a, "/v1/stats?nodes=all&hosts=true").get("hosts", [])})
            return [len(one["disks"]) for one in hosts.values()] == [2, 2]

        until(have_both_reported, "both nodes report their disks", a)
        host = hosts["b"]
        self.assertTrue(0 < host["memory_available_bytes"] < host["memory_bytes"], host)
        self.assertEqual([disk["use"] for disk in host["disks"]], ["data", "volumes"])
        for disk in host["disks"]:
            self.assertTrue(0 < disk["free_bytes"] <= disk["size_bytes"] <= shutil.disk_usage(self.root).total, disk)
        self.assertEqual(a.api("GET", "/v1/stats?hosts=some")[0], 400)

    def test_one_watch_has_several_prefixes(self):
        a, = self.cluster("a")
        since = self.get(a, "/v1/watch")["next"]
        for key in ("x/1", "y/1", "z/1"):
            self.assertEqual(a.api("PUT", f"/v1/kv/{key}", {"value": "v"})[0], 200)
        self.assertEqual(self.get(a, f"/v1/watch?prefixes=kv/x/,kv/z/&since={since}")["changed"], ["kv/x/1", "kv/z/1"])

    def test_wrong_parameters_are_refused(self):
        a, _ = self.cluster("a", "b")
        for path in ("logs", "logs?project=A+B", "logs?project=shop&tail=x", "logs?project=shop&node=b",
                     "logs/web?nodes=a", "logs/A%20B?nodes=all", "stats?nodes=b", "stats?nodes=all&node=b",
                     "watch?prefixes=" + ",".join(["kv/"] * 17)):
            self.assertEqual(a.api("GET", "/v1/" + path)[0], 400, path)


if __name__ == "__main__":
    main()
