"""`shoal secret`, and the jobs that mount stored secrets."""
import base64
import hashlib
import pathlib

from harness import ProcessTest, main, until

FIRST, SECOND = b"the-first-value-of-the-test\n", b"\x00\xffthe-second-value-of-the-test"
PROJECT = """
name: shop
services:
  web: {image: fake/files, restart: always, secrets: [key], configs: [site]}
secrets: {key: {external: true, name: shop.key}}
configs: {site: {external: true}}
"""


class Secrets(ProcessTest):
    def ends(self, code, node, *words, **options):
        ran = node.cli(*words, **options)
        self.assertEqual(ran.code, code, ran)
        return ran

    def put(self, node, name, value, *flags, code=0):
        return self.ends(code, node, "secret", "put", name, *flags, stdin=value)

    def up(self, code, node, *flags):
        path = pathlib.Path(self.root, "compose.yaml")
        path.write_text(PROJECT, encoding="utf-8")
        return self.ends(code, node, "up", "-y", "-f", str(path), *flags)

    def is_given(self, node, name, target, value):
        self.shows(node, ("logs", name), f"{target} sha256:{hashlib.sha256(value).hexdigest()}")

    def assert_hidden(self, nodes, job, *more):
        said = [ran.out + ran.err for ran in more]
        for node in nodes:
            for words in (("secret", "ls"), ("inspect", job), ("explain", job), ("history", job), ("events",),
                          ("kv", "ls"), ("status",)):
                said.append(self.ends(0, node, *words, "-o", "json").out)
            said.append(node.read_log())
        for text in ("value-of-the-test", base64.b64encode(FIRST).decode(), base64.b64encode(SECOND).decode()):
            self.assertNotIn(text, "".join(said))

    def test_mistakes_are_reported_and_a_scheduled_job_needs_no_restart(self):
        a, = self.cluster("a")
        for project in ("", "Shop"):
            self.assertIn("lower-case", self.put(a, "site", FIRST, "--project", project, code=2).err)
        self.put(a, "site", FIRST)
        warnings = self.up(0, a, "--dry-run").err
        self.assertIn("secret 'shop.key' is not in", warnings)
        self.assertNotIn("secret 'site'", warnings)
        self.apply(a, name="report", image="example/report", secrets=[{"source": "site"}],
                   schedule=[{"cron": "0 0 1 1 *"}])
        self.assertNotIn("restart", self.put(a, "site", SECOND).err)

    def test_a_job_waits_for_its_secret_and_reads_it_at_each_start(self):
        a, b = self.cluster("a", "b")
        self.ends(0, a, "run", "-d", "--name", "db", "--restart", "always", "--secret", "db-password", "fake/files")
        self.shows(b, ("explain", "db"), "lacks secret 'db-password'")
        first = self.put(b, "db-password", FIRST)
        self.assertNotIn("restart", first.err)
        self.is_given(a, "db", "/run/secrets/db-password", FIRST)
        self.shows(a, ("secret", "ls"), "NAME PROJECT NODES USED-BY AGE", "db-password", "all db")

        second = self.put(a, "db-password", SECOND)
        self.assertIn("shoal restart db", second.err)
        self.ends(0, a, "restart", "db")
        self.is_given(a, "db", "/run/secrets/db-password", SECOND)
        self.assert_hidden((a, b), "db", first, second)

        self.assertIn("is used by db", self.ends(6, a, "secret", "rm", "db-password").err)
        self.ends(0, a, "rm", "-y", "db")
        self.ends(0, a, "secret", "rm", "db-password")
        until(lambda: b.api("GET", "/v1/secrets") == (200, []), "the secret is gone from b", b)

    def test_a_replaced_secret_can_be_removed_and_a_rollback_to_it_is_refused(self):
        a, = self.cluster("a")
        for name in ("old", "new"):
            self.put(a, name, FIRST)
            self.apply(a, name="db", image="fake/files", secrets=[{"source": name}], update={"monitor_ms": 1})
            self.is_given(a, "db", "/run/secrets/" + name, FIRST)
            until(lambda: self.job(a, "db")["release"]["steady"], "the release has ended", a)
        until(lambda: a.cli("secret", "rm", "old").code == 0, "the old secret is not in use", a)
        self.ends(6, a, "secret", "rm", "new")
        generation = self.job(a, "db")["generation"]
        for flag in ("--dry-run", "-y"):
            self.assertIn("the secret 'old' no longer exists", self.ends(6, a, "rollback", flag, "db").err)
        self.assertEqual(self.job(a, "db")["generation"], generation)

    def test_a_limited_secret_decides_where_a_job_runs(self):
        a, b = self.joined(self.node("a"), self.node("b", flags=["--label", "vault=yes"]))
        until(lambda: "vault" in str(a.api("GET", "/v1/nodes/b")[1]), "a knows the labels of b", a)
        self.assertIn("no node matches", self.put(a, "key", FIRST, "--constraint", "node.labels.typo", code=6).err)
        self.assertIn("readable only by b", self.put(a, "key", FIRST, "--constraint", "node.labels.vault").out)
        self.apply(a, name="db", image="fake/files", replicas=2, secrets=[{"source": "key"}])
        until(lambda: self.healthy_on(a, "db") == ["b", "b"], "both replicas run on b", a, b)
        self.is_given(a, "db", "/run/secrets/key", FIRST)
        self.apply(a, name="on-a", image="fake/files", secrets=[{"source": "key"}], constraints=["node.name == a"])
        self.shows(a, ("explain", "on-a"), "cannot read secret 'key', which is limited to other nodes")

        self.assertIn("readable only by b", self.put(a, "key", FIRST).out)
        self.put(a, "key", SECOND, "--all-nodes")
        self.is_given(a, "on-a", "/run/secrets/key", SECOND)

    def test_a_project_mounts_external_secrets_and_configs_and_keeps_its_own(self):
        a, = self.cluster("a")
        self.put(a, "shop.key", FIRST, "--project", "shop")
        self.put(a, "site", SECOND)
        plan = self.up(0, a)
        self.is_given(a, "shop/web", "/run/secrets/key", FIRST)
        self.is_given(a, "shop/web", "/site", SECOND)
        generation = self.job(a, "shop/web")["generation"]
        self.up(0, a)
        self.assertEqual(self.job(a, "shop/web")["generation"], generation)
        self.assert_hidden((a,), "shop/web", plan)

        self.apply(a, name="blog/web", image="fake/files", secrets=[{"source": "shop.key"}])
        self.shows(a, ("explain", "blog/web"), "belongs to another project")
        self.put(a, "shop.key", SECOND, "--project", "blog", code=6)
        self.assertEqual(a.api("DELETE", "/v1/secrets/shop.key?project=blog")[0], 404)
        self.assertEqual(a.api("GET", "/v1/secrets?project=blog"), (200, []))
        self.put(a, "shop.key", SECOND)
        listed, = a.api("GET", "/v1/secrets?project=shop")[1]
        self.assertEqual((listed["name"], listed["used_by"]), ("shop.key", ["shop/web"]))

    def test_bad_input_is_refused_and_nothing_is_written(self):
        a, = self.cluster("a")
        for path, body, status, message in (
                ("shoal%2Facme", {"value": "x"}, 400, "is reserved"),
                ("a%20b", {"value": "x"}, 400, "not a valid name"),
                ("key?project=A", {"value": "x"}, 400, "project: expected"),
                ("key", {"value": ""}, 400, "not empty"),
                ("key", {"value_base64": "?"}, 400, "expected base64"),
                ("key", {"value": "x" * 65537}, 413, "at most 64 KiB"),
                ("key", {"value": "x", "constraint": ["node.zone"]}, 400, "unknown field"),
                ("key", {"value": "x", "constraints": ["vault"]}, 400, "constraints: ")):
            answered, answer = a.api("PUT", "/v1/secrets/" + path, body)
            self.assertEqual(answered, status, answer)
            self.assertIn(message, answer["error"]["message"])
        self.assertEqual(a.api("DELETE", "/v1/secrets/shoal%2Facme")[0], 400)
        self.assertIn("the value is empty", self.put(a, "key", b"", code=2).err)
        self.assertNotIn("hunter2", self.put(a, "key", b"", "hunter2", code=2).err)
        self.assertIn("is reserved", a.cli("run", "-d", "--secret", "shoal/acme", "fake/files").err)
        self.assertEqual((a.api("GET", "/v1/secrets")[1], a.api("GET", "/v1/jobs")[1]), ([], []))
        self.put(a, "key", b"x" * 65536, "--constraint", "node.name == a")
        self.apply(a, name="db", image="fake/files", secrets=[{"source": "key"}])
        self.is_given(a, "db", "/run/secrets/key", b"x" * 65536)


if __name__ == "__main__":
    main()
