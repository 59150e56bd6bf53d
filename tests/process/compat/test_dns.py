"""Resolvers find services by name. What containers see is in containerd/test_name_server.py."""
from faces import FacesTest
from harness import free_port, main, until


class Dns(FacesTest):
    def test_names_lead_to_services_replicas_and_nodes(self):
        a, b = self.begin()
        # The name server hears of a replica a moment after the API does.
        until(lambda: len(self.dig(b, "SRV", "web.shop.shoal.internal")) == 2, "both have a name", b)
        self.assertEqual(self.dig(b, "web.shop.shoal.internal"), ["127.0.0.1"])
        places = self.dig(b, "SRV", "_http._tcp.web.shop.shoal.internal")
        self.assertEqual([place.split()[3] for place in places],
                         ["0.web.shop.shoal.internal.", "1.web.shop.shoal.internal."])
        self.assertEqual(self.dig(b, "+tcp", "0.web.shop.shoal.internal", "A", "a.node.shoal.internal", "A"),
                         ["127.0.0.1", "127.0.0.1"])
        self.assertEqual(self.dig(b, "shop-web.service.consul"), ["127.0.0.1"])
        self.assertEqual(self.dig(b, "nobody.shop.shoal.internal"), [])
        a.kill()
        until(lambda: len(self.dig(b, "SRV", "web.shop.shoal.internal")) == 1, "one is left", b)

    def test_services_of_one_name_in_two_projects_are_told_apart(self):
        a, = self.with_faces("a")
        for project, port, labels in (("shop", 8081, ""), ("blog", 8082, ""), ("wiki", 8083, "shoal.name: pages")):
            file = "services: {web: {image: web, ports: ['%d:80'], labels: {%s}}}" % (port, labels)
            ran = a.cli("up", "-", "-p", project, "-y", "-d", stdin=file.encode())
            self.assertEqual(ran.code, 0, ran)

        def ports(name):
            return [place.split()[2] for place in self.dig(a, "SRV", name + ".service.consul")]
        for name, port in (("shop-web", "8081"), ("blog-web", "8082"), ("pages", "8083")):  # The last is a label's.
            until(lambda: ports(name) == [port], f"{name} leads to port {port}", a)
        self.assertEqual(ports("web"), [])

    def test_a_service_that_names_its_host_is_found(self):
        a, = self.with_faces("a")
        self.register(a, "users", address="app.example")
        self.register(a, "billing", address="192.0.2.9")
        self.register(a, "orders", address="a")
        until(lambda: self.dig(a, "orders.shoal.internal") == ["127.0.0.1"], "a node's name is its address", a)
        self.assertEqual(self.dig(a, "CNAME", "users.service.consul"), ["app.example."])
        self.assertEqual(self.dig(a, "SRV", "users.shoal.internal"), ["0 1 9000 app.example."])
        self.assertEqual(self.dig(a, "-x", "192.0.2.9"), ["billing.shoal.internal."])

    def test_the_spellings_of_consul_are_known(self):
        a, = self.with_faces("a")
        self.register(a, "billing", address="192.0.2.9", tags=["v1"])
        second = {"name": "billing", "address": "192.0.2.10", "port": 9002}
        self.assertEqual(a.api("PUT", "/v1/services/billing-2", second)[0], 200)
        until(lambda: len(self.dig(a, "billing.service.dc1.consul")) == 2, "both have a name", a)
        self.assertEqual(self.dig(a, "v1.billing.service.consul"), ["192.0.2.9"])
        self.assertEqual(self.dig(a, "a.node.consul"), ["127.0.0.1"])
        self.assertEqual(self.dig(a, "NS", "shoal.internal"), ["a.node.shoal.internal."])
        for name, ports in (("_billing._tcp", ["9000", "9002"]), ("_billing._v1", ["9000"])):
            self.assertEqual([place.split()[2] for place in self.dig(a, "SRV", name + ".service.consul")], ports)

    def test_a_node_without_a_cluster_reports_no_name_as_missing(self):
        a = self.node("a")
        a.dns = free_port()
        a.start("--face", f"dns=127.0.0.1:{a.dns}")

        def header():
            return " ".join(self.dig(a, "+noshort", "+noall", "+comments", "nothing.shoal.internal"))
        until(lambda: "status: SERVFAIL" in header(), "resolvers are sent to another server", a)
        self.assertEqual(a.cli("init").code, 0)
        until(lambda: "status: NXDOMAIN" in header(), "a member knows that the name does not exist", a)

    def test_names_go_with_their_job(self):
        a, = self.with_faces("a")
        for name in ("shop/web", "shop/db"):
            self.apply(a, name=name, image="example/web")
        until(lambda: self.dig(a, "web.shop.shoal.internal", "db.shop.shoal.internal") == ["127.0.0.1"] * 2,
              "both have a name", a)
        self.assertEqual(a.api("DELETE", "/v1/jobs/shop%2Fweb")[0], 200)
        until(lambda: not self.dig(a, "web.shop.shoal.internal"), "one is gone", a)
        self.assertEqual(self.dig(a, "db.shop.shoal.internal"), ["127.0.0.1"])

    def test_a_resolver_goes_on_at_the_next_node_when_the_first_is_killed(self):
        a, b = self.with_faces("a", "b")
        self.register(b, "users", port=9001)
        client = self.follower("dns", a.dns, b.dns)
        until(lambda: "found 9001" in client.read_log(), "it finds the service", client)
        a.kill()
        self.register(b, "users", port=9002)
        until(lambda: "found 9002" in client.read_log(), "and follows it", client, b)


if __name__ == "__main__":
    main()
