"""A token gets no name that another project is served at. tests/guarantees/teams does this with real containers."""
import json

import releases
from faces import FacesTest
from harness import AGENT, free_port, main, until


def route(host=None, **more):
    return {"routes": [{"port": 9000, "tls": "off", **({"host": host} if host else {}), **more}]}


def named(name):
    return {"labels": {"shoal.name": name}}


def mount(**more):
    return {"mounts": [{"type": "volume", "source": "blog_data", "target": "/data", "shared": True, **more}]}


class Teams(FacesTest):
    def start(self, program=AGENT):
        self.a = a = self.node("a", program=program)
        a.dns, a.consul = free_port(), free_port()
        a.flags += ["--gateway", "off", "--face", f"dns=127.0.0.1:{a.dns}",
                    "--face", f"consul=127.0.0.1:{a.consul},write,token"]
        self.joined(a)
        self.tokens = {name: self.token(name, "deploy", "--project", name) for name in ("shop", "blog", "wiki")}

    def token(self, name, *role):
        ran = self.a.cli("access", "add", name, "--role", *role)
        self.assertEqual(ran.code, 0, ran)
        return {"Authorization": "Bearer " + ran.out.strip()}

    def call(self, team, request, body=None, status=200):
        got, answer = self.a.api(*request.split(), body, self.tokens[team])
        self.assertEqual(got, status, (request, body, answer))
        return answer

    def put(self, name, status=200, **job):
        job = {"name": name, "image": "example/web", **job}
        return self.call(name.split("/")[0], f"PUT /v1/jobs/{name}", job, status)

    def refused(self, message, name="shop/x", **job):
        with self.subTest(job):
            self.assertIn(message, json.dumps(self.put(name, 403, **job)))

    def running(self, name):
        until(lambda: self.healthy_on(self.a, name) and self.job(self.a, name)["release"]["steady"],
              f"{name} runs", self.a)
        return self.job(self.a, name)["slots"][0]

    def test_hosts_are_compared_as_they_are_served(self):
        self.start()
        self.put("blog/web", **route())
        self.put("blog/replicas", **route("rep.test", replica_hosts=True))
        self.put("blog/one", **route("1.one.test"))
        for host in ("web.blog.shoal.internal", "0.web.blog.shoal.internal", "next.blog.shoal.internal", "0.rep.test"):
            self.refused(f"host '{host}'", **route(host, path="/login"))
        self.refused("host 'N.one.test'", **route("one.test", replica_hosts=True))
        for host in (None, "www.rep.test", "one.test"):
            self.put("shop/x", **route(host))

    def test_service_names_are_compared_as_they_are_served(self):
        self.start()
        self.put("blog/web")
        self.put("blog/api", **named("V1.Pages"))
        for name in ("Blog-Web", "0.blog-web", "blog-next", "blog/web", "v1.pages", "0.v1.pages", "pages"):
            self.refused("service name", **named(name))
        self.put("shop/x", **named("v2.pages"))

    def test_a_registration_gets_no_name_of_a_job_or_a_node(self):
        self.start()
        token = self.token("app", "service")
        self.put("blog/db")
        self.put("blog/stopped", replicas=0, **named("Pages"))

        def register(name, **more):
            body = json.dumps({"Name": name, "Address": "192.0.2.9", "Port": 9, **more})
            return self.ask(self.a.consul, "PUT", "/v1/agent/service/register", body, token)[0]
        names = ("blog-db", "db.blog", "blog/db", "DB.Blog", "0.db.blog", "0.blog-db", "pages")
        self.assertEqual({name: register(name) for name in names}, dict.fromkeys(names, 409))
        for name, instance in (("blog", "db"), ("blog", "stopped"), ("node", "a"), ("last", "last")):
            self.assertEqual(register(name, ID=instance), 200)
        until(lambda: self.dig(self.a, "last.shoal.internal") and self.dig(self.a, "0.db.blog.shoal.internal"),
              "the name server knows all", self.a)
        for name, addresses in (("db.blog", ["127.0.0.1"]), ("stopped.blog", []), ("a.node", ["127.0.0.1"]),
                                ("blog", ["192.0.2.9"])):
            self.assertEqual(self.dig(self.a, name + ".shoal.internal"), addresses, name)

    def test_a_chosen_port_stays_with_its_replica(self):
        self.start()
        self.put("shop/early", replicas=0, ports=["20000:9000"], publish="host")
        self.put("blog/web", ports=["9000", "8080:80", "8100-8110:81"])
        self.assertIn(20000, self.running("blog/web")["ports"])
        for ports in ("20000:9000", "19999-20001:9000", "19990-20010:19990-20010", "8079-8081:80", "8105:80"):
            self.refused("host port", ports=[ports])
        self.call("shop", "POST /v1/jobs/shop/early/scale", {"replicas": 1}, 403)
        self.put("shop/x", ports=["20000:9000/udp", "8100-8110:80"])
        self.call("blog", "DELETE /v1/jobs/blog/web")
        self.call("shop", "POST /v1/jobs/shop/early/scale", {"replicas": 1})

    def test_a_fallback_port_stays_with_its_replica(self):
        self.start()
        self.put("blog/web", **route())
        until(lambda: self.healthy_on(self.a, "blog/web"), "it runs", self.a)
        for replicas in (0, 1):
            self.refused("host port '20000'", replicas=replicas, ports=["20000:8000"])
        self.put("shop/x", ports=["20000:8000/udp"])
        self.put("blog/own", ports=["20000:8000"])

    def test_names_stay_with_a_job_while_it_can_roll_back_to_them(self):
        self.start()
        self.put("blog/web", ports=["8080:80"], **route("old.test"), **named("old"))
        self.running("blog/web")
        self.put("blog/web", update={"monitor_ms": 3_600_000, "failure_action": "rollback"})
        for job in ({"ports": ["8080:80"]}, route("old.test", path="/x"), named("old")):
            self.refused("outside its projects", **job)

    def test_resume_takes_no_name_that_was_free_when_the_release_failed(self):
        self.start()
        update = {"monitor_ms": 1000, "failure_action": "rollback"}
        self.put("shop/x", update=update)
        self.running("shop/x")
        self.put("shop/x", image="fake/exit:1", update=update, **route("new.test", path="/login"))
        until(lambda: self.job(self.a, "shop/x")["release"]["state"] == "rolled-back", "it is rolled back", self.a)
        self.put("blog/web", **route("new.test"))
        self.call("shop", "POST /v1/jobs/shop/x/resume", {}, 403)
        self.call("shop", "POST /v1/jobs/shop/x/stop", {})

    def test_a_removed_job_keeps_its_default_names(self):
        self.start()
        self.put("blog/web", **route())
        self.call("blog", "DELETE /v1/jobs/blog/web")
        self.refused("service name 'blog-web'", **named("blog-web"))
        self.refused("host 'web.blog.shoal.internal'", **route("web.blog.shoal.internal"))
        self.put("blog/web", **route())

    def test_a_new_secret_has_no_prefix_of_another_project(self):
        self.start()
        self.put("blog/web")
        for name, status in (("route.blog.users", 403), ("route.wiki.users", 403), ("blog_key", 403),
                             ("route.shop.users", 200), ("db_key", 200)):
            self.call("shop", f"PUT /v1/secrets/{name}?project=shop", {"value": "x"}, status)

    def test_maintenance_ends_with_the_last_route_of_its_host(self):
        self.start()
        for host, leave in (("a.test", lambda: self.call("shop", "DELETE /v1/jobs/shop/x")),
                            ("b.test", lambda: self.put("shop/x", replicas=0))):
            self.put("shop/x", replicas=0, **route(host))
            self.put("shop/y", **route(host, path="/y"))
            self.call("shop", f"PUT /v1/routes/{host}/maintenance", {"page": "shop"})
            self.call("shop", "DELETE /v1/jobs/shop/y")
            self.put("shop/x", replicas=0, **route(host, path="/moved"))
            self.assertTrue(self.call("shop", "GET /v1/routes")[0]["maintenance"])
            leave()
            self.put("blog/web", **route(host))
            self.assertFalse(self.call("blog", "GET /v1/routes")[0]["maintenance"])

    def test_a_volume_that_is_shared_read_only_stays_so(self):
        self.start()
        self.apply(self.a, name="blog/db", image="example/db", **mount())
        self.running("blog/db")
        self.apply(self.a, name="shop/x", image="example/web", **mount(read_only=True))
        self.refused("read-only", **mount())
        self.refused("read-only", standby={}, on_volume_node_loss="standby", **mount(read_only=True))
        self.assertEqual(self.a.api("DELETE", "/v1/jobs/blog/db")[0], 200)
        self.put("shop/y", **mount(read_only=True))  # As the only user, the project does not become the owner.
        self.refused("read-only", "shop/y", **mount())
        self.call("shop", "DELETE /v1/volumes/blog_data.0", status=403)
        self.apply(self.a, name="shop/x", image="example/web", **mount())
        self.put("shop/y", **mount())

    def test_conflicts_from_an_earlier_release_are_reported_and_block_nobody(self):
        self.start(releases.unpack("0.3.0", self.root))
        jobs = {"blog/web": route(), "shop/host": route("web.blog.shoal.internal", path="/login"),
                "shop/name": named("Blog-Web"), "shop/port": {"ports": ["80:9000"], "replicas": 0}}
        for name in ("wiki/shared", "shop/shared"):
            self.apply(self.a, name=name, image="example/web", **route("shared.test", path="/" + name))
        for name, job in jobs.items():
            self.put(name, **job)
        self.call("shop", "POST /v1/jobs/shop/port/scale", {"replicas": 1})
        self.a.terminate()
        self.a.program = AGENT
        self.a.start()
        for name, job in jobs.items():
            self.put(name, **{**job, "replicas": 2})

        def conflicts(team):
            warnings = self.call(team, "GET /v1/status")["warnings"]
            return sorted(text.split()[3].rstrip(":") for text in warnings if text.startswith("a conflict of "))
        self.assertEqual([conflicts(team) for team in ("blog", "shop", "wiki")],
                         [["blog/web"], ["shop/host", "shop/name", "shop/port"], []])
        for name in conflicts("shop"):
            self.call("shop", f"DELETE /v1/jobs/{name}")
        self.assertEqual(conflicts("blog"), [])


if __name__ == "__main__":
    main()
