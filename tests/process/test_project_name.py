"""COMPOSE_PROJECT_NAME separates the volumes of projects, and a project keeps the volume that it has used."""
from harness import BRIEF_WATCH, ProcessTest, main, until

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


if __name__ == "__main__":
    main()
