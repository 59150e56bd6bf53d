"""Runs the commands of docs/guides/volumes.md."""
from pathlib import Path

from guide_case import SHOP_IMAGES, GuideTest
from harness import main
from page_commands import ANY_NODE, OTHER_WARNINGS
from wired import IMAGE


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
        member.load(IMAGE)  # Its test/keeping:1 declares a VOLUME.
        with self.reading("volumes.md", varying=[ANY_NODE, OTHER_WARNINGS]) as guide:
            guide.save(guide.block("name: shop"))
            guide.follow("shoal up")
            guide.follow("shoal volume ls", eventually=True)

            guide.save("name: old\nservices: {cache: {image: 'test/keeping:1', init: true}}", "old.yaml")
            guide.check("shoal up -f old.yaml && shoal exec old/cache touch /data/file")
            guide.mentioned("shoal down", "-p old")
            guide.wait("the volume is deleted", lambda: guide.ask("volume", "ls", "--deleted"))
            guide.follow("shoal volume ls --deleted")
            name = guide.output().splitlines()[1].split()[0]
            guide.follow("shoal volume restore", fill={"NAME": name})
            guide.mentioned("shoal volume rm", name, eventually=True)

            boot_without_disk(member)
            guide.follow("shoal status", eventually=True, excerpt=True)
            guide.mentioned("shoal volume accept", "shop_data.0")
            guide.mentioned("shoal down -v")


if __name__ == "__main__":
    main()
