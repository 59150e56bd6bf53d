"""A deploy token restores its own data and manages its kept copies, and gets nothing of another project."""
from harness import main, until
from volume_case import VolumeTest


class TeamData(VolumeTest):
    def setUp(self):
        super().setUp()
        self.a, = self.cluster("a")
        self.tokens = {name: self.shoal(self.a, "access", "add", name, "--role", "deploy", "--project", name).out
                       for name in ("shop", "blog")}
        self.init(self.a, self.target)

    def team(self, name, command, refusal=""):
        ran = self.a.cli(*command.split(), env={"SHOAL_API_TOKEN": self.tokens[name].strip()}, timeout=300)
        self.assertEqual(ran.code, 1 if refusal else 0, ran)
        self.assertIn(refusal, " ".join(ran.err.split()))
        return ran.out

    def assert_refused(self, name, request, body=None):
        status, answer = self.a.api(*request.split(), body, {"Authorization": "Bearer " + self.tokens[name].strip()})
        self.assertEqual(status, 403, answer)

    def test_a_team_goes_back_to_a_backup_and_cleans_up(self):
        a = self.run_job(self.a, "shop/db", ["rows"], {}, restart="always")
        file = self.path(a, "rows") / "file"
        file.write_text("saved")
        self.team("shop", "backup now rows")
        file.write_text("later")
        for command in ("backup now rows", "backup ls rows", "backup restore -y rows"):
            self.team("blog", command, "may not")
        for spelling in ("cluster", "Cluster"):
            body = {"volume": "rows", "as": "shop_other", spelling: "1" * 32}
            self.assert_refused("shop", "POST /v1/backup/restore", body)
        self.team("shop", "backup restore rows --as blog_before", "PROJECT_NAME")
        self.team("blog", "backup restore rows --as blog_before", "an administrator is needed")
        self.team("shop", "backup restore rows --as shop_before")
        self.assertEqual(self.team("blog", "volume ls -q"), "")
        self.assert_refused("blog", "POST /v1/volumes/shop_before.0/restore", {"as": "blog_rows.0"})
        self.team("shop", "volume restore shop_before --as shop_renamed")
        self.team("shop", "volume restore -y shop_renamed --as rows")
        self.assertEqual(file.read_text(), "saved")

        copy = self.row(a, "rows")["kept"][0]["id"]
        self.assert_refused("blog", "DELETE /v1/copies/" + copy)
        self.assert_refused("blog", "POST /v1/volumes/rows.0/use", {"copy": copy})
        self.team("shop", "volume use -y rows --node a")
        self.assertEqual(file.read_text(), "later")

        self.run_job(a, "blog/reader", ["rows"])
        for name in self.tokens:
            self.team(name, "volume rm -y rows --node a --kept", "an administrator is needed")
        self.remove(a, "blog/reader")
        self.team("shop", "rm -y shop/db")
        until(lambda: a.cli("volume", "rm", "-y", "--purge", "rows").code == 0, "the volume is removed", a)
        self.team("shop", "volume rm -y rows --node a --kept")

        # The name is free now, but its backups still have the data of shop.
        self.team("blog", "run --name blog/db -v rows:/rows example/db")
        self.team("blog", "backup restore rows --as blog_before", "was created or replaced")
        self.backup(a, "restore", "rows", "--as", "blog_before")
        self.assertIn("blog_before.0", self.team("blog", "volume ls -q"))
        self.assert_refused("blog", "GET /v1/backup/tasks/" + a.api("POST", "/v1/backup/list", {})[1]["id"])

    def test_a_team_restores_in_place(self):
        a = self.run_job(self.a, "shop/db", ["rows"], restart="always")
        self.saved(a, "rows", "saved")
        (self.path(a, "rows") / "file").write_text("later")
        self.team("shop", "backup restore -y rows")
        self.assertEqual((self.path(a, "rows") / "file").read_text(), "saved")


if __name__ == "__main__":
    main()
