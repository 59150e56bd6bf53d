"""Runs the commands of docs/guides/backup.md. The first host is the cluster, and the second one replaces it."""
import tempfile

from guide_case import SHOP_IMAGES, GuideTest
from guide_reader import DATABASE, SHOP, WEB
from harness import main

NOT_RUN = {"shoal backup init s3:https://HOST/BUCKET --env-file keys": "it needs an S3 server",
           "shoal backup init sftp:USER@HOST:PATH --ssh-key FILE --known-hosts FILE": "it needs an SFTP server"}


class Backup(GuideTest):
    HOSTS = 2

    def test_the_guide(self):
        old, new = self.members
        self.start(SHOP_IMAGES, members=[old])
        replace = {"/mnt/backup": tempfile.mkdtemp()}
        with self.reading("backup.md", replace=replace, not_run=NOT_RUN) as guide:
            guide.follow("shoal backup init")
            guide.save(guide.output().split()[1], "password")
            # A nightly backup would add a row if the test ran at 03:00.
            rarely = "x-shoal: {backup: {schedule: '0 0 29 2 *'}}"
            guide.save(SHOP + WEB + DATABASE.replace("x-shoal: {standby: true}", rarely))
            guide.check("shoal up")
            guide.follow("shoal backup now", "shoal backup try", "shoal backup ls", "shoal backup restore")
            guide.wait_for("shoal volume ls", "kept copy")
            guide.mentioned("shoal volume ls")
            guide.mentioned("shoal volume rm shop_data --kept --all")

            guide.check("shoal down -v")
            guide.wait("the volume is gone", lambda: not guide.ask("volume", "ls"))
            guide.follow("shoal backup restore -y --job")
            guide.mentioned("shoal backup ls --state")

            old.cut_power()
            self.start({}, members=[new])
            guide.node = new.agent
            guide.follow("shoal backup restore --all")


if __name__ == "__main__":
    main()
