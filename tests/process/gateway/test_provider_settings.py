"""The setting `acme-dns` and the secrets of providers. No provider is installed, so nothing is ordered."""
from backup_case import BackupTest
from harness import free_port, main, until

ZONES = "shop.example:absent"
WILDCARD = ("run", "-d", "--name", "web", "--route", "*.shop.example:80", "example/web")
MOUNTS = {"image": "example/web", "secrets": [{"source": "provider:absent", "target": "/key"}]}


class ProviderSettings(BackupTest):
    agent_flags = ["--gateway", "off"]

    def ok(self, node, *words):
        ran = node.cli(*words, stdin=b"TOKEN=value")
        self.assertEqual(ran.code, 0, ran)
        return ran.out + ran.err

    def fails(self, node, text, *words):
        ran = node.cli(*words)
        self.assertNotEqual(ran.code, 0, ran)
        self.assertIn(text, " ".join(ran.err.split()))

    def set_zones(self, node):
        self.ok(node, "gateway", "set", f"acme-dns={ZONES}", f"acme-directory=https://127.0.0.1:{free_port()}/dir")

    def test_a_wildcard_needs_its_zone_also_in_a_rollback_and_after_a_restore(self):
        a, new = (self.cluster(name)[0] for name in ("a", "new"))
        for value in ("a.example", "a.example:../sh", "*.a.example:p", "a.example:p:", "a.example:p,A.example:q"):
            self.fails(a, "expected ZONE:PROVIDER", "gateway", "set", "acme-dns=" + value)
        self.fails(a, "private name", "gateway", "set", "acme-dns=shop.lan:p")
        self.assertIn("warning: on a, the provider 'p' is not installed",
                      self.ok(a, "gateway", "set", "acme-dns=hop.example:p"))
        self.fails(a, "acme-dns=ZONE:PROVIDER", *WILDCARD)
        self.set_zones(a)
        self.ok(a, *WILDCARD)
        self.fails(a, "job web needs a wildcard", "gateway", "set", "acme-dns=")

        self.ok(a, "secret", "put", "provider:absent")
        self.init(a, self.target)
        self.backup(a, "now")
        self.backup(new, "restore", "--all", "--from", self.target, "--password-file", "-")
        self.assertIn(ZONES, self.ok(new, "gateway", "show"))
        self.assertIn("provider:absent", self.ok(new, "secret", "ls"))
        self.assertIn("*.shop.example", self.ok(new, "route", "ls"))

        self.apply(a, name="web", image="example/web")
        until(lambda: a.cli("gateway", "set", "acme-dns=").code == 0, "no route needs the zone", a)
        self.fails(a, "acme-dns=ZONE:PROVIDER", "rollback", "web", "-y")

    def test_the_credentials_are_for_no_job_and_no_team_and_a_revocation_lists_them(self):
        a, _ = self.cluster("a", "b")
        self.set_zones(a)
        token = a.cli("access", "add", "team", "--role", "deploy", "--project", "shop").out.strip()

        def as_team(path, body):
            return a.api("PUT", path, body, {"Authorization": "Bearer " + token})[0]

        self.assertEqual(as_team("/v1/secrets/provider:absent?project=shop", {"value": "x"}), 403)
        self.ok(a, "secret", "put", "provider:absent")
        self.assertEqual(as_team("/v1/secrets/provider:absent?project=shop", {"value": "x"}), 403)
        for host, status in (("*.shop.example", 403), ("www.shop.example", 200)):
            job = {"name": "shop/web", "image": "example/web", "routes": [{"host": host, "port": 80}]}
            self.assertEqual(as_team("/v1/jobs/shop%2Fweb", job), status)
        self.assertIn("reserved for a provider", str(a.api("PUT", "/v1/jobs/web", {"name": "web", **MOUNTS})))

        self.ok(a, "secret", "rm", "provider:absent")
        self.assertEqual(a.api("PUT", "/v1/secrets/provider:absent?project=shop", {"value": "x"})[0], 403)

        self.ok(a, "secret", "put", "provider:other")
        self.ok(a, "cluster", "secure", "-y")
        self.assertIn("provider:other", self.ok(a, "node", "revoke", "b", "-y"))


if __name__ == "__main__":
    main()
