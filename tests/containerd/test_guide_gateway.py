"""Runs the commands of docs/guides/gateway.md. No route has a public name, so no ACME or DNS server is called."""
from guide_case import IDLE, GuideTest
from harness import main
from page_commands import ANY_NODE, ANY_REPLICA

# The request is repeated until the gateway is ready, and each attempt can be logged.
EARLIER_REQUESTS = (r"(TIME .* GET .*\n)+(?=TIME .* GET )", "")


class Gateway(GuideTest):
    def test_the_guide(self):
        self.start({"busybox:1": IDLE})
        with self.reading("gateway.md", varying=[ANY_NODE, ANY_REPLICA, EARLIER_REQUESTS]) as guide:
            guide.save(guide.block("name: shop"))
            guide.follow("shoal up")
            guide.follow("shoal cert ca", "curl", "shoal route logs", eventually=True)
            guide.save("SERVER=127.0.0.1\nKEY_NAME=shoal\nKEY_SECRET=c2hvYWw=\n", "credentials")
            guide.follow("shoal secret put", "shoal gateway set acme-dns")
            guide.follow("shoal route maintenance", "shoal route maintenance", "shoal gateway set ui")
            guide.follow("shoal route inspect", eventually=True)
            for command in ("shoal cert ls", "shoal route ls", "shoal ps", "shoal gateway set ports=8080,8443"):
                guide.mentioned(command)


if __name__ == "__main__":
    main()
