"""Runs the commands of docs/guides/releases.md. One node and a shorter check interval save time."""
from guide_case import WEB_SERVER, GuideTest
from harness import main
from page_commands import ANY_NODE

BROKEN = "echo 'error: PAYMENT_URL is not set' >&2; exit 1"


class Releases(GuideTest):
    HOSTS = 1

    def test_the_guide(self):
        self.start({"shop:1": WEB_SERVER, "shop:2": WEB_SERVER, "shop:3": BROKEN, "shop:4": WEB_SERVER})
        with self.reading("releases.md", replace={"ann@": "root@", "interval: 5s": "interval: 1s"},
                          varying=[ANY_NODE]) as guide:
            project = guide.block("name: shop")
            guide.save(project)
            guide.mentioned("shoal up --no-rollback")
            guide.save(project.replace("shop:1", "shop:2"))
            guide.follow("shoal up", excerpt=True)
            guide.save(project.replace("shop:1", "shop:3"))
            guide.follow("shoal up", code=4)
            guide.mentioned("shoal explain shop/web")
            guide.follow("shoal history", eventually=True)
            guide.follow("shoal rollback")
            guide.save(project.replace("shop:1", "shop:4"))
            guide.follow("shoal up -y --canary", excerpt=True)
            guide.mentioned("shoal pause shop")
            guide.mentioned("shoal resume shop", "-d")
            guide.follow("shoal promote", excerpt=True)
            guide.mentioned("shoal restart shop/web", "-d")


if __name__ == "__main__":
    main()
