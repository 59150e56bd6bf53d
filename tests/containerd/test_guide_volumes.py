"""Runs the commands of docs/guides/volumes.md."""
from pathlib import Path

from guide_case import SHOP_IMAGES, GuideTest
from harness import main
from page_commands import ANY_NODE, OTHER_WARNINGS


def boot_without_disk(member):
    member.kill_tree()
    volumes = Path(member.agent.data, "volumes")
    volumes.rename(Path(member.agent.dir, "disk"))
    volumes.mkdir()
    member.agent.start()


class Volumes(GuideTest):
    HOSTS = 1

    def test_the_guide(self):
        member, = self.members
        self.start(SHOP_IMAGES)
        with self.reading("volumes.md", varying=[ANY_NODE, OTHER_WARNINGS]) as guide:
            guide.save(guide.block("name: shop"))
            guide.follow("shoal up")
            guide.follow("shoal volume ls", eventually=True)

            guide.check("shoal exec shop/db touch /var/lib/postgresql/data/row")
            guide.mentioned("shoal down -v")
            guide.follow("shoal volume ls --deleted", "shoal volume restore")
            guide.check("shoal up && shoal exec shop/db ls /var/lib/postgresql/data/row")

            boot_without_disk(member)
            guide.follow("shoal status", eventually=True, excerpt=True)
            guide.mentioned("shoal volume accept", "shop_data.0")
            guide.mentioned("shoal down")
            guide.mentioned("shoal volume rm", "shop_data", eventually=True)


if __name__ == "__main__":
    main()
