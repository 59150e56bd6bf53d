"""Runs the commands and the job of docs/guides/deploy-from-ci.md. `git` and `docker` are stand-ins."""
import subprocess

from guide_case import WEB_SERVER, GuideTest, image_archive
from harness import main
from page_commands import ANY_NODE

SETTINGS = "    restart: always\n    deploy: {replicas: 2}\n"


def commit(guide, tag, command):
    archive = image_archive({f"shop-web:{tag}": command})
    guide.save(f"#!/bin/sh\necho {tag}\n", "git", 0o755)
    guide.save(f'#!/bin/sh\n[ "$1" = build ] || cat {archive}\n', "docker", 0o755)


class DeployFromCi(GuideTest):
    HOSTS = 2

    def test_the_guide(self):
        self.start({})
        with self.reading("deploy-from-ci.md", replace={"shoal.example.com": "shoal.test"},
                          not_run={"dpkg -x": "it needs a built package"}, varying=[ANY_NODE]) as guide:
            guide.follow("shoal gateway set", "shoal access add")
            guide.mentioned("shoal cert ls")
            guide.mentioned("shoal cert ca", "> ca.pem", eventually=True)
            # Only this test's world sees the mount.
            guide.save(f"127.0.0.1 localhost\n{self.members[0].host.address} shoal.test\n", "hosts", 0o644)
            subprocess.run(["mount", "--bind", guide.folder / "hosts", "/etc/hosts"], check=True)
            guide.exported = {"SHOAL_ADDR": "https://shoal.test", "SHOAL_CA_FILE": "ca.pem", "TAG": "4f2a9c1",
                              "SHOAL_API_TOKEN": (guide.folder / "ci.token").read_text().strip()}
            guide.check("shoal ls", eventually=True)

            guide.save(guide.block("services:") + SETTINGS)
            job = guide.block("docker build")
            commit(guide, "first", WEB_SERVER)
            guide.check(job)
            commit(guide, "4f2a9c1", WEB_SERVER)
            guide.check(job, guide.block("change web"), excerpt=True)
            guide.mentioned("shoal history shop")
            guide.mentioned("shoal up -p shop --dry-run")
            guide.mentioned("shoal up web", "-p shop")
            commit(guide, "broken", "echo listening on port 8000; exit 1")
            guide.check(job, guide.block("rolled back"), code=4, excerpt=True)
            guide.exported = {}
            guide.mentioned("shoal access rm ci")


if __name__ == "__main__":
    main()
