"""Runs the commands of docs/guides/nodes.md. The fourth host is the machine that replaces n1."""
from cluster import Cluster
from copy_fixtures import ready_standbys
from guide_case import SHOP_IMAGES, GuideTest
from guide_reader import DATABASE, SHOP, WEB
from harness import main
from page_commands import OTHER_WARNINGS

NOT_RUN = {"systemctl status shoal": "the hosts have no systemd",
           "shoal backup restore shop_data --node n2": "it is the alternative to the standby, which the page uses"}


class Nodes(GuideTest):
    HOSTS = 4

    def test_the_guide(self):
        n1, n2, n3, n4 = self.members
        self.start(SHOP_IMAGES, members=[n1, n2, n3])
        with self.reading("nodes.md", not_run=NOT_RUN, varying=[OTHER_WARNINGS]) as guide:
            guide.node = n2.agent
            guide.save(SHOP + WEB + DATABASE)
            with guide.cordoned("n2", "n3"):
                guide.check("shoal up db && shoal node uncordon n2")
                guide.wait("n2 has the standby", lambda: ready_standbys(n2.agent, "shop_data.0") == ["n2"])
            guide.check("shoal up")
            guide.mentioned("shoal node inspect n1")

            n1.cut_power()
            guide.follow("shoal status", eventually=True)
            guide.mentioned("shoal node ls")
            guide.mentioned("shoal volume ls")
            guide.follow("shoal volume use", "shoal node forget")

            n4.agent.start()
            n4.shoal("join", n2.host.address, "--token-file", "-", stdin=n2.shoal("token", "-q").out.encode())
            Cluster([n2, n3, n4]).all_go_by("tunnel")
            guide.mentioned("shoal rebalance")
            guide.mentioned("shoal doctor --failover", code=4)  # The standby does not take over by itself.
            guide.follow("shoal node reachability", eventually=True)


if __name__ == "__main__":
    main()
