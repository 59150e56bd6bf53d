"""The ways to set a priority: flags, Compose files and manifests, and the limit of a deploy token."""
import json

from harness import BRIEF_UPDATE, BRIEF_WATCH, ProcessTest, main

MANIFESTS = b"""
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 1000, preemptionPolicy: Never}
---
apiVersion: v1
kind: Pod
metadata: {name: web}
spec: {priorityClassName: high, containers: [{name: web, image: example/web}]}
"""


def service(version=1, **keys):
    return {"image": f"example/web:{version}", "restart": "always", "deploy": {"update_config": BRIEF_UPDATE}, **keys}


def shop(priority=None, **services):
    extension = {} if priority is None else {"x-shoal": {"priority": priority}}
    return json.dumps({"name": "shop", **extension, "services": services or {"web": service()}}).encode()


class PrioritySettings(ProcessTest):
    cli_environment = BRIEF_WATCH

    def ran(self, node, *words, code=0, token=None, stdin=b""):
        ran = node.cli(*words, stdin=stdin, env={"SHOAL_API_TOKEN": token} if token else None)
        self.assertEqual(ran.code, code, ran)
        return " ".join((ran.out + ran.err).split())

    def up(self, node, text, *flags, **options):
        return self.ran(node, "up", "-y", *flags, "-f", "-", stdin=text, **options)

    def token(self, node, *flags):
        ran = node.cli("access", "add", "ci", "--role", "deploy", "--project", "shop", *flags)
        self.assertEqual(ran.code, 0, ran)
        return ran.out.strip()

    def priority(self, node, name="shop/web"):
        return self.job(node, name).get("priority", 0)

    def epochs(self, node):
        return {job["name"]: [slot["epoch"] for slot in self.job(node, job["name"])["slots"]]
                for job in node.api("GET", "/v1/jobs")[1]}

    def test_run_takes_a_priority_that_scale_keeps(self):
        a, = self.cluster("a")
        self.ran(a, "run", "-d", "--name", "web", "--priority", "-10", "example/web")
        self.ran(a, "scale", "-d", "web=2")
        self.assertIn("priority -10", self.ran(a, "inspect", "web"))
        self.ran(a, "run", "-d", "--priority", "high", "example/web", code=2)

    def test_a_new_priority_is_planned_and_restarts_nothing(self):
        a, = self.cluster("a")
        services = {"web": service(pre_start=[{"image": "fake/exit:0"}]),
                    "reports": service(**{"x-shoal": {"priority": -10}}), "seed": {"image": "fake/exit:0"}}
        self.up(a, shop(**services))
        epochs = self.epochs(a)
        plan = self.up(a, shop(100, **services), "--dry-run")
        self.assertIn("priority: added 100", plan)
        self.assertNotIn("replaced", plan)
        self.assertEqual(self.priority(a), 0)
        self.up(a, shop(100, **services))
        self.assertIn("priority: 100 -> -5", self.up(a, shop(100, **services), "--priority", "-5"))
        self.assertEqual((self.priority(a), self.priority(a, "shop/reports")), (-5, -10))
        self.assertIn("priority: removed -5", self.up(a, shop(**services)))
        self.assertEqual(self.epochs(a), epochs)
        self.up(a, shop(), "--priority", "high", code=2)

    def test_a_rollback_keeps_the_priority(self):
        a, = self.cluster("a")
        self.up(a, shop())
        self.up(a, shop(100, web=service(2)))
        self.assertIn("keeps its current priority", self.ran(a, "rollback", "-y", "shop", "--to", "1"))
        self.assertEqual((self.job(a, "shop/web")["image"], self.priority(a)), ("example/web:1", 100))

    def test_priority_classes_apply_only_on_request(self):
        a, = self.cluster("a")
        self.assertIn("only with --priority-classes", self.up(a, MANIFESTS, "-d", "-p", "shop"))
        self.assertEqual(self.priority(a), 0)
        self.up(a, MANIFESTS, "-d", "-p", "shop", "--priority-classes", "--priority", "5")
        self.assertEqual((self.priority(a), self.job(a, "shop/web")["preempts"]), (1000, False))
        self.assertIn("priority: 1000", self.ran(a, "config", "--priority-classes", "-p", "shop", "-", stdin=MANIFESTS))
        self.up(a, shop(), "--priority-classes", code=2)

    def test_a_token_cannot_exceed_its_limit_by_any_route(self):
        a, = self.cluster("a")
        token = self.token(a, "--max-priority", "10")
        bearer = {"Authorization": "Bearer " + token}
        self.assertEqual(a.api("GET", "/v1/access")[1][0]["max_priority"], 10)
        self.assertIn("MAX PRIORITY", self.ran(a, "access", "ls"))
        job = {"name": "shop/task", "image": "example/web", "priority": 11}
        self.assertEqual(a.api("PUT", "/v1/jobs/shop%2Ftask", job, bearer)[0], 403)
        self.assertEqual(a.api("POST", "/v1/offers/a/accept", job, bearer)[0], 403)
        for flags in ([], ["--dry-run"]):
            self.assertIn("--max-priority is 10", self.up(a, shop(11), *flags, token=token, code=1))
        self.assertEqual(self.epochs(a), {})
        self.up(a, shop(10), token=token)
        self.assertEqual(self.priority(a), 10)
        code = a.api("POST", "/v1/sessions/codes", {}, bearer)[1]["code"]
        session = {"Authorization": "Bearer " + a.api("POST", "/v1/sessions", {"code": code})[1]["token"]}
        self.assertEqual(a.api("GET", "/v1/sessions/current", headers=session)[1]["max_priority"], 10)
        for body in ({"role": "read", "max_priority": 1},
                     {"role": "deploy", "projects": ["shop"], "max_priority": -2**31 - 1}):
            self.assertEqual(a.api("POST", "/v1/access/other", body)[0], 400)

    def test_a_token_keeps_a_higher_priority_but_cannot_use_it_for_more_room(self):
        a, = self.cluster("a")
        token = self.token(a)
        self.up(a, shop(100))
        for stated in (None, 100):
            self.assertNotIn("priority", self.up(a, shop(stated), "--dry-run", token=token))
        self.assertIn("keeps the priority 100", self.up(a, shop(-1, web=service(2)), token=token))
        self.ran(a, "rollback", "-y", "shop", "--to", "1", token=token)
        self.ran(a, "stop", "shop/web", token=token)
        self.ran(a, "start", "shop/web", token=token)
        self.assertIn("--max-priority is 0", self.ran(a, "scale", "shop/web=2", token=token, code=1))
        self.assertIn("--max-priority is 0", self.up(a, shop(web=service(mem_limit="128m")), token=token, code=1))
        self.assertIn("--max-priority is 0",
                      self.ran(a, "run-service", "-f", "-", "web", "true", stdin=shop(), token=token, code=1))
        job = json.dumps({"name": "shop/web", "image": "example/web:3"}).encode()
        self.ran(a, "job", "apply", "-", stdin=job, token=token)
        self.assertEqual((self.priority(a), self.job(a, "shop/web")["replicas"]), (100, 1))

    def test_a_negative_limit_is_the_default_of_its_jobs(self):
        a, = self.cluster("a")
        token = self.token(a, "--max-priority", "-10")
        self.up(a, shop(), token=token)
        self.assertEqual(self.priority(a), -10)
        self.assertNotIn("priority", self.up(a, shop(), "--dry-run", token=token))
        self.up(a, shop(-5), token=token, code=1)


if __name__ == "__main__":
    main()
