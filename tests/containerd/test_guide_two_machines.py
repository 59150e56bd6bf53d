"""Runs the commands of docs/guides/high-availability.md, with a private host name and a stand-in for the cloud."""
from guide_case import SHOP_IMAGES, GuideTest
from harness import main
from knot_fixture import provider_directory
from page_commands import ANY_NODE

PROVIDER = '#!/bin/sh\nif [ "$1" = set ]; then echo "$3" > "$0.target"; else cat "$0.target"; fi\n'


class TwoMachines(GuideTest):
    HOSTS = 2

    def install_provider(self):
        directory = self.enterContext(provider_directory())
        for name, text, mode in (("hetzner", PROVIDER, 0o755), ("hetzner.target", "", 0o666)):
            (directory / name).write_text(text)
            (directory / name).chmod(mode)
        for member in self.members:
            member.agent.flags += ["--provider-dir", str(directory)]

    def test_the_guide(self):
        self.install_provider()
        self.start(SHOP_IMAGES)
        with self.reading("high-availability.md", replace={"10.0.0.": "10.99.0.", "shop.example.com": "shop.test"},
                          varying=[ANY_NODE]) as guide:
            guide.save(guide.block("name: shop"))
            guide.follow("shoal up", any_order=True)
            guide.follow("shoal address add")
            guide.follow("shoal doctor", eventually=True, any_order=True)

            database, = guide.ask("ps", "shop/db")
            survivor, holder = sorted(self.members, key=lambda member: member.name == database["node"])
            guide.node = survivor.agent
            holder.cut_power()
            guide.follow("shoal ps", eventually=True)
            guide.mentioned("shoal status")
            guide.mentioned("shoal address ls")

            holder.host.heal()
            holder.agent.start()
            self.all_go_by("tunnel")
            guide.check("echo TOKEN=none | shoal secret put provider:hetzner")
            guide.follow("shoal node label", "shoal node label", "shoal address add")


if __name__ == "__main__":
    main()
