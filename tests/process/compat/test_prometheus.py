"""Prometheus finds services and nodes, and reads their numbers."""
import json
import os
import shutil

from clients import promtool
from faces import FacesTest
from harness import main, until


class Prometheus(FacesTest):
    def test_prometheus_finds_nodes_and_services_and_sees_a_node_die(self):
        a, b = self.begin()
        lists = [{"url": f"http://127.0.0.1:{a.prometheus}/targets", "refresh_interval": "1s"}]
        nodes = [{"targets": [f"127.0.0.1:{one.prometheus}"], "labels": {"node": one.name}} for one in (a, b)]
        seen = self.scraper("prometheus", [{"job_name": "services", "http_sd_configs": lists},
                                           {"job_name": "nodes", "static_configs": nodes}])

        def of(job):
            return {node: health for (which, node), health in seen.targets().items() if which == job}
        until(lambda: of("services").keys() == {"a", "b"}, "it finds both replicas", a)
        until(lambda: of("nodes") == {"a": "up", "b": "up"}, "it reads the numbers of both nodes", a, b)
        b.kill()
        until(lambda: of("nodes")["b"] == "down", "it misses the node", a)
        # Its agent is gone, its containers may run: they are asked only where no other is left.
        until(lambda: of("services").keys() == {"a"}, "and asks the other replica alone", a)
        _, known, _ = self.ask(a.prometheus, "GET", "/targets/nodes")
        self.assertEqual({one["labels"]["node"]: one["targets"] for one in json.loads(known)},
                         {name: [f"127.0.0.1:{a.prometheus}"] for name in ("a", "b")})

    def test_the_numbers_are_as_prometheus_wants_them_and_the_rules_find_what_is_wrong(self):
        a, _ = self.begin()
        status, text, _ = self.ask(a.prometheus, "GET", "/metrics")
        self.assertEqual((status, promtool("check", "metrics", stdin=text.encode())), (200, ""))
        here = os.path.dirname(os.path.abspath(__file__))
        shutil.copy(os.path.join(here, "../../../docs/examples/shoal-rules.yml"), self.root)
        tests = shutil.copy(os.path.join(here, "../../fixtures/prometheus/rules_test.yml"), self.root)
        self.assertEqual(promtool("test", "rules", tests), "")

    def test_prometheus_goes_on_when_a_node_that_it_asks_is_killed(self):
        a, b = self.with_faces("a", "b")
        self.register(a, "users", port=a.prometheus)
        lists = [{"url": f"http://127.0.0.1:{one.prometheus}/targets/all", "refresh_interval": "1s"} for one in (a, b)]
        seen = self.scraper("prometheus", [{"job_name": "all", "http_sd_configs": lists}])
        until(lambda: seen.targets() == {("all", "a"): "up"}, "it scrapes the first", a)
        a.kill()
        self.register(b, "orders", port=b.prometheus)
        until(lambda: seen.targets().get(("all", "b")) == "up", "and what comes afterwards", b)


if __name__ == "__main__":
    main()
