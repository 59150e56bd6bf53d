"""COMPOSE_PROJECT_NAME separates the volumes of projects, and a project keeps the volume that it has used."""
import releases
from harness import AGENT, BRIEF_WATCH, ProcessTest, main, until

FILE = """
services: {db: {image: db, restart: always, stop_grace_period: 1s, volumes: ["data:/data"]}}
volumes: {data: {name: "%s_data"}}
"""
WITH_VARIABLE = FILE % "${COMPOSE_PROJECT_NAME:-dev}"


class ProjectName(ProcessTest):
    cli_environment = BRIEF_WATCH

    def test_a_project_keeps_its_volume_until_it_is_moved(self):
        (a,) = self.cluster("a")

        def shoal(*words, file=WITH_VARIABLE, **env):
            ran = a.cli(*words, stdin=file.encode(), env=env)
            self.assertEqual(ran.code, 0, ran)
            return " ".join(ran.err.split())

        def up(project, **options):
            said = shoal("up", "-d", "-y", "-p", project, "-", **options)
            until(lambda: self.healthy_on(a, f"{project}/db"), f"{project} runs", a)
            return self.job(a, f"{project}/db")["mounts"][0]["source"], said

        up("prod", file=FILE % "dev")
        shoal("down", "-y", "-p", "prod")
        self.assertEqual([one["projects"] for one in a.api("GET", "/v1/volumes")[1]], [["prod"]])
        self.assertEqual(up("staging")[0], "staging_data")
        volume, said = up("prod")
        self.assertEqual(volume, "dev_data")
        self.assertIn("'shoal volume restore dev_data.0 --as prod_data'", said)

        shoal("down", "-y", "-p", "prod")
        shoal("volume", "restore", "-y", "dev_data.0", "--as", "prod_data")
        self.assertEqual(up("prod", COMPOSE_PROJECT_NAME="prod")[0], "prod_data")
        volume, said = up("prod")
        self.assertEqual(volume, "prod_data")
        self.assertNotIn("warning", said)

    def test_down_removes_the_kept_volume_after_an_earlier_down(self):
        (a,) = self.cluster("a")
        for words, file in ((["up", "-d"], FILE % "dev"), (["down"], WITH_VARIABLE), (["down", "-v"], WITH_VARIABLE)):
            ran = a.cli(*words, "-y", "-", stdin=f"name: prod{file}".encode())
            self.assertEqual(ran.code, 0, ran)
            if words[0] == "up":
                until(lambda: self.healthy_on(a, "prod/db"), "it runs", a)
        until(lambda: a.api("GET", "/v1/volumes")[1] == [], "the volume is gone", a)

    def shoal(self, node, line, **options):
        ran = node.cli(*line.split(), stdin=f"name: new{WITH_VARIABLE}".encode(), **options)
        self.assertEqual(ran.code, 0, ran)
        return ran.err

    def down_leaves(self, node, expected):
        """A removed volume stays in the list until its node has synced the removal."""
        ran = node.cli("down", "-y", "-v", "-", stdin=f"name: new{WITH_VARIABLE}".encode())
        self.assertEqual(ran.code, 0, ran)
        self.assertNotIn("volume 'dev_data", ran.out)
        until(lambda: [one["volume"] for one in node.api("GET", "/v1/volumes")[1]] == expected, "it is listed", node)

    def test_a_volume_of_this_version_is_no_leftover(self):
        (a,) = self.cluster("a")
        self.shoal(a, "run --rm -v dev_data:/d fake/exit:0")
        self.assertNotIn("0.4.0", self.shoal(a, "up -y -"))
        self.down_leaves(a, ["dev_data"])

    def test_the_volume_of_another_project_draws_a_warning(self):
        (a,) = self.cluster("a")
        text = WITH_VARIABLE.replace("${COMPOSE_PROJECT_NAME:-dev}", "prod").encode()
        errors = [a.cli("up", "-y", "-p", name, "-", stdin=text).err for name in ("prod", "prod", "test")]
        warning = "volume prod_data has the data of project prod"
        self.assertEqual([warning in one for one in errors], [False, False, True])

    def test_a_leftover_is_adopted_but_never_deleted(self):
        (a,) = self.joined(self.node("a", program=releases.unpack("0.4.0", self.root)))
        for line in ("up -y -", "down -y -"):
            self.shoal(a, line, program=a.program)
        a.terminate()
        a.program = AGENT
        a.start()
        self.shoal(a, "run --rm -v dev_data:/d fake/exit:0")
        for line in ("up -y -", "run-service -d -f - db"):
            for _ in range(2):
                self.assertIn("keeps volume dev_data", self.shoal(a, line))
            self.assertIn("volume dev_data stays", self.shoal(a, "down -y -v -p new"))
        self.down_leaves(a, ["dev_data"])
        # Only this project has used the second replica's volume, which has the same name.
        for line in ("up -y -", "scale new/db=2 --separate-volumes", "down -y -"):
            self.shoal(a, line)
        self.down_leaves(a, ["dev_data"] * 2)


if __name__ == "__main__":
    main()
