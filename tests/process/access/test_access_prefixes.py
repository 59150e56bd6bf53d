"""Access tokens for a prefix of project names."""
import releases
from harness import ProcessTest, main


class Prefixes(ProcessTest):
    def token(self, node, project):
        ran = node.cli("access", "add", "ci", "--role", "deploy", "--project", project)
        self.assertEqual(ran.code, 0, ran)
        return {"Authorization": "Bearer " + ran.out.strip()}

    def put(self, node, token, name, **more):
        job = {"name": name, "image": "example/web", **more}
        return node.api("PUT", "/v1/jobs/" + name.replace("/", "%2F"), job, headers=token)[0]

    def test_a_prefix_covers_only_its_projects(self):
        a, = self.cluster("a")
        for wrong in ("pr*", "*-pr", "-*", "pr-**", "p*-*", "shop/pr-*"):
            self.assertIn("ends with a dash", a.cli("access", "add", "x", "--role", "read", f"--project={wrong}").err)
        token = self.token(a, "shop-pr-*")
        for name in ("shop/web", "shop-prod/web", "shop-pr/web", "shop-pr-alone"):
            self.apply(a, name=name, image="example/web")
            self.assertEqual(self.put(a, token, name), 403, name)
        for kind, source, status in (("volume", "shop-pr-1_data", 200), ("volume", "shop_data", 403),
                                     ("volume", "shop-prod_data", 403), ("docker-socket", "shop", 403),
                                     ("docker-socket", "", 200)):
            mounts = [{"type": kind, "source": source, "target": "/mounted"}]
            self.assertEqual(self.put(a, token, "shop-pr-1/web", mounts=mounts), status, source)
        self.assertEqual(self.job(a, "shop-pr-1/web")["mounts"][0]["source"], "shop-pr-1")
        self.assertEqual([one["name"] for one in a.api("GET", "/v1/jobs", headers=token)[1]], ["shop-pr-1/web"])
        for path in ("jobs", "releases", "logs"):
            self.assertIn(a.api("GET", f"/v1/{path}/shop-pr-alone", headers=token)[0], (403, 404), path)

    def test_a_star_covers_no_job_outside_projects(self):
        a, = self.cluster("a")
        token = self.token(a, "*")
        self.assertEqual([self.put(a, token, name) for name in ("any/web", "web")], [200, 403])

    def test_an_older_node_refuses_the_token(self):
        a, = self.cluster("a")
        token = self.token(a, "pr-*")
        old = self.node("old", program=releases.unpack("0.3.0", self.root)).start()
        self.assertEqual(old.cli("join", a.address, "--token-file", "-", stdin=self.token_of(a).encode()).code, 0)
        self.all_see([a], old, "alive")
        self.assertEqual(a.api("GET", "/v1/jobs?node=old", headers=token)[0], 409)
        self.assertEqual(old.api("GET", "/v1/jobs", headers=token)[0], 401)
        self.assertEqual(a.cli("access", "add", "more", "--role", "read", "--project", "pr-*").code, 6)
        self.assertEqual(a.cli("access", "add", "more", "--role", "read", "--project", "pr-1").code, 0)
        self.assertEqual(old.cli("image", "prune", "--all", "-y").code, 6)


if __name__ == "__main__":
    main()
