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

    def start(self, program=AGENT):
        flags = ["--gateway", "off", "--face", f"marathon=127.0.0.1:{self.marathon},write"]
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


if __name__ == "__main__":
    main()
