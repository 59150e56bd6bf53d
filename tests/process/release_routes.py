"""The examples of test_routes.py for the routes of a project's release."""


class ReleaseRouteExamples:
    def project_release(self):
        node, = self.joined(self.node("releases", flags=["--gateway", "off"]))

        def release(value, **body):
            secrets = [{"name": "key", "project": "shop", "value_base64": value}]
            self.ask(node, "POST /v1/releases/{name}", "shop", body={"secrets": secrets, **body})
        route = {"host": "shop.test", "port": 80, "tls": "off"}
        web = {"name": "shop/web", "image": "x", "update": {"monitor_ms": 0}, "routes": [route]}
        tick = {"name": "shop/tick", "image": "x", "restart": "never", "schedule": [{"cron": "@yearly"}]}
        release("YQ==", jobs=[web, tick, {**web, "name": "shop/old", "routes": []}])
        self.settles(node, "GET /v1/rollouts/{name}", lambda rollout: rollout["state"] == "succeeded", name="shop")
        web.update(image="y", cpus=1000, routes=[{**route, "allow": ["192.0.2.0/24"]}])
        release("Yg==", jobs=[web, {**tick, "image": "y"}], remove=["shop/old"], rollback=True)
        self.assertTrue(self.ask(node, "GET /v1/jobs/{name}", "shop/tick")["release"]["deferred"])
        self.assertTrue(self.ask(node, "GET /v1/jobs/{name}", "shop/old")["release"]["retires"])
        self.assertEqual(self.ask(node, "GET /v1/rollbacks/{name}", "shop", "?to=1&secrets=true")["secrets"], ["key"])
        self.ask(node, "POST /v1/releases/{name}/abort", "shop", body={})
        self.settles(node, "GET /v1/rollouts/{name}", lambda rollout: "failure" in rollout, name="shop")
        self.assertTrue(self.ask(node, "GET /v1/jobs/{name}", "shop/web")["release"]["removed_guards"])

        database = {"name": "shop/db", "image": "x", "update": {"monitor_ms": 0}, "separate_volumes": True,
                    "mounts": [{"type": "volume", "source": "rows", "target": "/rows"}]}
        release("Yg==", jobs=[database])
        self.settles(node, "GET /v1/rollouts/{name}", lambda rollout: rollout["state"] == "succeeded", name="shop")
        release("Yg==", jobs=[web, {**database, "image": "y"}])
        self.ask(node, "POST /v1/releases/{name}/abort", "shop", body={})
        self.settles(node, "GET /v1/rollouts/{name}", lambda rollout: rollout.get("paused"), name="shop")
        node.kill()
