"""Runs the commands of docs/guides/standbys.md."""
from copy_fixtures import ready_standbys, volume
from guide_case import SHOP_IMAGES, GuideTest
from guide_reader import SHOP
from harness import main


class Standbys(GuideTest):
    def test_the_guide(self):
        n1, n2, _ = self.members
        self.start(SHOP_IMAGES)
        with self.reading("standbys.md") as guide:
            guide.node = n2.agent
            project = SHOP + guide.block("standby: true") + "volumes: {data: {}}"
            guide.save(project.replace("x-shoal: {standby: true}", ""))
            with guide.cordoned("n1", "n3"):
                guide.check("shoal up")
            guide.follow("shoal volume mv")
            guide.save(project)
            guide.mentioned("shoal up")
            guide.wait("n2 has the standby", lambda: ready_standbys(n2.agent, "shop_data.0") == ["n2"])
            guide.follow("shoal volume sync")
            guide.follow("shoal volume ls", eventually=True)

            n1.cut_power()
            guide.wait_for("shoal status", "1 dead")
            guide.mentioned("shoal status")
            guide.follow("shoal volume use")
            guide.wait("n3 has the standby", lambda: ready_standbys(n2.agent, "shop_data.0") == ["n3"])
            n1.host.heal()
            n1.agent.start()
            guide.follow("shoal volume ls", eventually=True)
            guide.mentioned("shoal volume inspect shop_data --node n1")
            kept, = volume(n2.agent, "shop_data.0")["kept"]
            guide.mentioned("shoal volume use shop_data --node n1 --copy ID --force", fill={"ID": kept["id"]})
            guide.wait_for("shoal volume ls", "kept copy on n2")
            guide.mentioned("shoal volume rm shop_data --node n1 --kept", fill={"n1": "n2"})


if __name__ == "__main__":
    main()
