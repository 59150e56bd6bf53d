"""What `backup restore --all` makes of finished jobs and of the gateway's state. No cluster has a volume."""
from backup_case import BackupTest
from harness import free_port, main, until


class ClusterRestore(BackupTest):
    def ok(self, node, *words):
        ran = node.cli(*words)
        self.assertEqual(ran.code, 0, ran)
        return ran

    def save(self, node):
        self.backup(node, "init", self.target, "--password-file", "-")
        self.assertIn("secrets have no backup", self.backup(node, "ls").err)
        self.assertIn("secrets are saved, but no volume", self.backup(node, "now").err)
        self.assertIn("secrets were saved at", self.backup(node, "ls").err)

    def restore(self, node):
        return self.backup(node, "restore", "--all", "--from", self.target, "--password-file", "-").err

    def gateway(self, name, *settings):
        """A cluster of one node with a member list."""
        node = self.node(name, flags=["--gateway", "127.0.0.1"]).start()
        self.ok(node, "init", "--secure")
        self.ok(node, "gateway", "set", f"ports={free_port()},{free_port()}",
                f"acme-directory=https://127.0.0.1:{free_port()}/dir", *settings)
        return node

    def revoke_a_node(self, node):
        stolen = self.node(f"stolen{len(self.nodes)}").start()
        ran = stolen.cli("join", node.address, "--token-file", "-", stdin=self.token_of(node).encode())
        self.assertEqual(ran.code, 0, ran)
        self.all_see([node], stolen, "alive")
        self.ok(node, "node", "revoke", stolen.name, "-y")
        stolen.kill()

    def ca(self, node):
        return node.cli("cert", "ca").out

    def await_certificate(self, node):
        until(lambda: "shoal cluster CA" in node.cli("cert", "ls").out, "the route has a certificate", node)

    def test_a_job_that_has_ended_does_not_run_again(self):
        old, new = (self.cluster(name)[0] for name in ("old", "new"))
        ended = {"done": ("fake/exit:0", "on-failure"), "failed": ("fake/exit:3", "never")}
        for name, (image, restart) in ended.items():
            self.apply(old, name=name, image=image, restart=restart)
            until(lambda: any("exit_code" in slot for slot in self.job(old, name)["slots"]), f"{name} ends", old)
        self.apply(old, name="server", image="example/web", restart="on-failure")
        until(lambda: self.healthy_on(old, "server"), "the server runs", old)
        self.save(old)
        notes = self.restore(new)
        self.assertEqual({job["name"]: job["replicas"] for job in new.api("GET", "/v1/jobs")[1]},
                         {"done": 0, "failed": 0, "server": 1})
        for name in ended:
            self.assertIn(f"job {name} had finished", notes)

    def test_the_ca_the_settings_and_the_weights_return(self):
        old = self.gateway("old", "ca-names=corp.example", "acme-email=old@example.com")
        self.revoke_a_node(old)
        self.ok(old, "run", "-d", "--name", "web", "--route", "web.corp.example:80", "example/web")
        self.ok(old, "route", "weight", "web=7")
        self.await_certificate(old)
        self.save(old)

        new = self.gateway("new", "acme-email=new@example.com")
        for _ in range(2):
            notes = self.restore(new)
            self.assertIn("gateway setting acme-email differs from the backup, and is left as it is; "
                          "the backup has 'old@example.com'", notes)
            self.assertNotIn("job web differs", notes)
            self.assertNotIn("another CA", notes)
            self.await_certificate(new)
            self.assertEqual(self.ca(new), self.ca(old))
        settings = self.ok(new, "gateway", "show").out
        for value in ("corp.example", "new@example.com"):
            self.assertIn(value, settings)
        self.assertEqual(new.api("GET", "/v1/routes")[1][0]["services"][0]["weight"], 7)

        self.revoke_a_node(new)
        until(lambda: self.ca(new) != self.ca(old), "a revocation replaces the restored CA", new)
        self.assertIn("this cluster has another CA", self.restore(new))


if __name__ == "__main__":
    main()
