"""Access tokens for a prefix of project names."""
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


if __name__ == "__main__":
    main()
