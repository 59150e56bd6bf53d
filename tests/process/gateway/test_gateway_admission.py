"""No action on a stored job takes the ports of the gateway, or the route of another job."""
import json

import releases
from faces import FacesTest
from harness import AGENT, free_port, main, until

CONFLICT = "job shop/proxy publishes port 80, which the gateway needs"


def routed(name):
    return {"name": name, "image": "example/web", "routes": [{"host": "blog.test", "port": 9000, "tls": "off"}]}


def proxy(**more):
    return {"name": "shop/proxy", "image": "example/proxy", "ports": ["80:9000"], **more}


class GatewayAdmission(FacesTest):
    def setUp(self):
        super().setUp()
        self.marathon = free_port()

    def start(self, program=AGENT, gateway="off"):
        flags = ["--gateway", gateway, "--face", f"marathon=127.0.0.1:{self.marathon},write"]
        self.a, = self.joined(self.node("a", program=program, flags=flags))

    def shoal(self, words, code=0, stdin=""):
        ran = self.a.cli(*words.split(), stdin=stdin.encode())
        self.assertEqual(ran.code, code, ran)
        return ran

    def refused(self, words, message=CONFLICT):
        self.assertIn(message, " ".join(self.shoal(words, code=6).err.split()))

    def replicas(self):
        return self.job(self.a, "shop/proxy")["replicas"]

    def test_a_job_without_replicas_gets_none_on_a_port_of_the_gateway(self):
        self.start()
        self.apply(self.a, **proxy(replicas=1))
        self.apply(self.a, **proxy(replicas=1, ports=["8080:9000"]))
        self.apply(self.a, **routed("blog/web"))
        self.refused("rollback -y -d shop/proxy")
        self.apply(self.a, **proxy(replicas=0))
        self.refused("scale -d shop/proxy=1")
        self.refused("start -d shop/proxy")
        token = self.shoal("access add ci --role deploy --project shop").out.strip()
        status, text, _ = self.ask(self.marathon, "PUT", "/v2/apps/shop/proxy", json.dumps({"instances": 1}),
                                   {"Authorization": "Bearer " + token, "Content-Type": "application/json"})
        self.assertEqual((status, CONFLICT in text), (409, True), text)
        self.assertEqual(self.a.api("POST", "/v1/jobs/shop/proxy/restart", {})[0], 200)
        self.assertEqual(self.replicas(), 0)
        self.shoal("rm -y blog/web")
        self.shoal("start shop/proxy")
        self.assertEqual(self.replicas(), 1)

    def test_a_stopped_manual_job_neither_starts_nor_runs_on_such_a_port(self):
        self.start()
        self.apply(self.a, **proxy(manual="only", restart="never"))
        self.shoal("stop shop/proxy")
        self.apply(self.a, **routed("blog/web"))
        self.refused("start shop/proxy")
        self.refused("job run shop/proxy", "is stopped")

    def test_the_routes_of_its_own_project_count_too(self):
        self.start()
        services = {"proxy": {"image": "example/proxy", "ports": ["80:9000"], "scale": 0},
                    "web": {"image": "example/web"}}
        self.shoal("up -y -p shop -f -", stdin=json.dumps({"services": services}))
        self.apply(self.a, **routed("shop/site"))
        self.refused("scale -d shop/proxy=1")

    def test_resume_takes_no_port_and_no_route_that_was_free_when_the_release_failed(self):
        self.start()
        update = {"monitor_ms": 1000, "failure_action": "rollback"}
        for failing in (proxy(), {**routed("shop/site"), "routes": [{"host": "blog.test", "port": 1, "tls": "off"}]}):
            name = failing["name"]
            self.apply(self.a, name=name, image="example/web", update=update)
            until(lambda: self.job(self.a, name)["release"]["steady"], "the first release is steady", self.a)
            self.apply(self.a, **{**failing, "image": "fake/exit:1", "update": update})
            until(lambda: self.job(self.a, name)["release"]["state"] == "rolled-back", "it is rolled back", self.a)
        self.apply(self.a, **routed("blog/web"))
        for name, message in (("shop/proxy", CONFLICT), ("shop/site", "job blog/web has this route")):
            status, answer = self.a.api("POST", f"/v1/jobs/{name}/resume", {})
            self.assertEqual((status, message in json.dumps(answer)), (409, True), answer)

    def test_a_job_that_is_already_in_conflict_can_be_scaled_restarted_and_stopped(self):
        self.start(releases.unpack("0.3.0", self.root))
        self.apply(self.a, **routed("blog/web"))
        self.apply(self.a, **proxy(replicas=0))
        self.shoal("scale -d shop/proxy=2")
        self.a.terminate()
        self.a.program = AGENT
        self.a.start()
        for words in ("scale -d shop/proxy=3", "scale -d shop/proxy=1", "restart -d shop/proxy",
                      "scale -d blog/web=2", "stop blog/web", "start -d blog/web", "stop shop/proxy"):
            self.shoal(words)
        self.refused("start -d shop/proxy")

    def start_with_gateway(self, program=AGENT):
        """Returns the HTTP port of the gateway."""
        self.start(program, gateway="127.0.0.1")
        port = free_port()
        self.shoal(f"gateway set ports={port},{free_port()}")
        return port

    def await_proxy(self):
        def slots():
            return self.job(self.a, "shop/proxy")["slots"]
        until(lambda: [(one["state"], bool(one.get("outdated"))) for one in slots()] == [("healthy", False)],
              "the proxy runs", self.a)
        return slots()[0]

    def test_an_automatic_rollback_waits_for_a_port_of_the_gateway(self):
        port = self.start_with_gateway()
        self.apply(self.a, **proxy(ports=[f"{port}:9000"]))
        until(lambda: self.job(self.a, "shop/proxy")["release"]["steady"], "the first release is steady", self.a)
        update = {"monitor_ms": 3_600_000, "order": "stop-first", "failure_action": "pause"}
        self.apply(self.a, **proxy(ports=[], update=update))
        self.await_proxy()
        self.apply(self.a, **routed("blog/web"))
        self.apply(self.a, **proxy(ports=[], image="fake/exit:1", update={**update, "failure_action": "rollback"}))
        self.shows(self.a, ["explain", "shop/proxy"], f"host port {port} is taken by the gateway")
        self.shows(self.a, ["status"], f"a conflict of shop/proxy: it publishes port {port}")
        self.apply(self.a, **routed("blog/next"))
        self.shoal("rm -y blog/web blog/next")
        self.assertEqual(self.await_proxy()["ports"], [port])

    def test_a_range_skips_the_ports_of_the_gateway_before_its_first_route(self):
        port = self.start_with_gateway()
        self.apply(self.a, **proxy(ports=[f"{port - 1}-{port + 2}:{inside}" for inside in (1, 2)]))
        self.assertNotIn(port, self.await_proxy()["ports"])

    def test_a_project_replaces_its_routes_by_a_proxy(self):
        port = self.start_with_gateway()
        for more in ({"x-shoal": {"routes": routed("")["routes"]}}, {"ports": [f"{port}:9000"]}):
            self.shoal("up -y -p shop -f -", stdin=json.dumps({"services": {"proxy": {"image": "web", **more}}}))
        self.assertEqual(self.await_proxy()["ports"], [port])

    def test_a_replica_keeps_a_port_of_the_gateway_through_an_upgrade_and_a_restart(self):
        port = self.start_with_gateway(releases.unpack("0.3.0", self.root))
        self.apply(self.a, **routed("blog/web"))
        self.apply(self.a, **proxy(replicas=0, ports=[f"{port}:9000"]))
        self.shoal("scale -d shop/proxy=1")
        epoch = self.await_proxy()["epoch"]
        self.a.terminate()
        self.a.program = AGENT
        self.a.start()
        self.assertEqual(self.await_proxy()["epoch"], epoch)
        self.shoal("restart -d shop/proxy")
        self.assertGreater(self.await_proxy()["epoch"], epoch)


if __name__ == "__main__":
    main()
