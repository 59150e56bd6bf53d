"""Runs the commands of docs/guides/secrets.md."""
from guide_case import IDLE, GuideTest
from harness import main


class Secrets(GuideTest):
    def test_the_guide(self):
        self.start({"postgres:17": IDLE})
        with self.reading("secrets.md") as guide:
            for name in ("password.txt", "new-password.txt", "key.pem"):
                guide.save(f"the content of {name}", name)
            guide.save(guide.block("name: shop"))
            guide.follow("shoal secret put", "shoal up", "shoal exec", "shoal secret put", "shoal restart")
            guide.check("shoal exec db cat /run/secrets/db-password", "the content of new-password.txt")
            guide.follow("shoal node label")
            guide.wait_for("shoal node inspect n2", "vault")
            guide.follow("shoal secret put")
            guide.mentioned("shoal secret ls")
            guide.mentioned("shoal explain JOB", fill={"JOB": "shop/db"})
            guide.mentioned("shoal secret rm", "db-password", code=6)


if __name__ == "__main__":
    main()
