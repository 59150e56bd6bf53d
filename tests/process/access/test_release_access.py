"""What the tokens of two teams can do with the release of a project, and what they see of it."""
import base64
import json

from harness import main, until
from team_case import MARKER, TeamTest, leaks_in

RELEASE, ABORT, ROLLOUT = "/v1/releases/shop", "/v1/releases/shop/abort", "/v1/rollouts/shop"


def job(name, **more):
    return {"name": name, "image": "example/web", **more}


def secret(name, **more):
    return {"name": name, "value_base64": base64.b64encode(MARKER.encode() * 4).decode(), **more}


def guarded(host, name):
    return [{"host": host, "port": 80, "tls": "off", "auth": {"bearer": name}}]


class ReleaseAccess(TeamTest):
    def expect(self, status, role, path, body=None):
        found, answer = self.b.api("GET" if body is None else "POST", path, body, self.bearer(role))
        self.assertEqual(found, status, (role, path, body, answer))
        return answer

    def stored(self):
        return ({one["name"]: one["generation"] for one in self.get("admin", "/v1/jobs")},
                {one["name"]: one["updated"] for one in self.get("admin", "/v1/secrets")})

    def test_a_team_releases_and_aborts_only_its_own_project(self):
        self.start()
        since = self.get("other", "/v1/watch")["next"]
        name = "route.shop.tokens"
        web = job("shop/web", routes=guarded("shop.test", name), constraints=["node.name == nowhere"])
        body = {"jobs": [web], "secrets": [secret(name, project="shop")]}
        self.assertEqual(self.expect(200, "deploy", RELEASE + "?acks=2", body)["secrets"], [name])
        by_id = "?id=" + self.expect(200, "read", ROLLOUT)["id"]
        for query in ("", "?node=a"):
            self.expect(403, "other", ROLLOUT + query)
            for role in ("other", "read"):
                self.expect(403, role, RELEASE + query, {"jobs": [job("shop/web")]})
                self.expect(403, role, ABORT + query, {})
        self.expect(404, "other", "/v1/rollouts/blog" + by_id)
        self.expect(404, "other", "/v1/releases/blog/abort" + by_id, {})
        self.assert_other_team_sees_nothing(["web"])
        self.assertEqual(self.get("deploy", ROLLOUT)["state"], "rolling")
        self.expect(200, "deploy", ABORT + by_id, {})
        until(lambda: self.get("deploy", ROLLOUT)["state"] == "failed", "the release is aborted", self.b)
        self.assertNotIn("shop", json.dumps(self.get("other", f"/v1/watch?since={since}&wait_ms=0")["changed"]))

    def test_a_release_cannot_name_the_jobs_or_secrets_of_another_project(self):
        self.start()
        self.expect(200, "other", "/v1/releases/blog",
                    {"jobs": [job("blog/web")], "secrets": [secret("key", project="blog")]})
        before = self.stored()
        own = {"jobs": [job("shop/web")]}
        for status, fields in (
                (400, {"jobs": [job("shop/web"), job("blog/web")]}),
                *((400, {field: ["blog/web"]}) for field in ("remove", "restart", "keep")),
                (403, {"jobs": [job("shop/web", after=[{"job": "blog/web"}])]}),
                (403, {"jobs": [job("shop/web", secrets=[{"source": "key"}])]}),
                (403, {"jobs": [job("shop/web", routes=guarded("shop.test", "key"))]}),
                (400, {"secrets": [secret("key", project="blog")]}),
                (409, {"secrets": [secret("key", project="shop")]}),
                (403, {"secrets": [secret("key")]}),
                (403, {"secrets": [secret("route.blog.tokens", project="shop")]})):
            for dry_run in (True, False):
                with self.subTest(fields=fields, dry_run=dry_run):
                    self.expect(status, "deploy", RELEASE, {**own, **fields, "dry_run": dry_run})
        self.assertEqual(self.stored(), before)
        self.expect(200, "deploy", RELEASE, own)

    def test_a_reader_does_not_see_the_output_that_a_failure_quotes(self):
        self.start()
        strict = {"update": {"monitor_ms": 1000}}
        probe = {"type": "startup", "test": ["CMD", "test", "-e", "/" + MARKER], "interval_ms": 200, "retries": 2}
        for image, probes, state in ("x", [], "succeeded"), ("y", [probe], "rolled-back"):
            jobs = [job("shop/web", probes=probes, **strict), job("shop/api", image=image, **strict)]
            self.expect(200, "deploy", RELEASE, {"jobs": jobs, "rollback": True})
            until(lambda: self.get("deploy", ROLLOUT)["state"] == state, "the release is " + state, self.b)
        self.assertIn(MARKER, self.get("deploy", ROLLOUT)["failure"]["reason"])
        self.assertIn("startup probe failed 2 times: (hidden)", self.get("read", ROLLOUT)["failure"]["reason"])
        # The job that was only rolled back with the other one repeats its failure.
        self.assertIn(MARKER, json.dumps(self.get("deploy", "/v1/jobs/shop/api")))
        self.assertEqual(leaks_in(self.responses("read", ["web", "api"])), [])
        self.assert_other_team_sees_nothing(["web", "api"])


if __name__ == "__main__":
    main()
