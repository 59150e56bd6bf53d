"""The last good version keeps serving while a new one cannot."""
import json

from harness import ProcessTest, main, until


def shop(image, order="start-first"):
    web = {"image": image, "restart": "always", "expose": ["80"], "x-shoal": {"routes": ["shop.test"]},
           "deploy": {"update_config": {"delay": "0s", "monitor": "0s", "order": order}}}
    return json.dumps({"name": "shop", "services": {"web": web}}).encode()


class Handover(ProcessTest):
    def node(self, name, **options):
        return super().node(name, flags=["--gateway", "off"], **options)

    def slot(self, node):
        return self.job(node, "shop%2Fweb")["slots"][0]

    def deploy(self, node, text, detail=""):
        ran = node.cli("up", "-y", "-d", "-", stdin=text)
        self.assertEqual(ran.code, 0, ran)
        until(lambda: detail in self.slot(node)["detail"] if detail else self.slot(node)["state"] == "healthy",
              detail or "the replica is healthy", node)

    def test_a_missing_image_stops_nothing(self):
        a, = self.cluster("a")
        self.deploy(a, shop("example/web:1"))
        ran = a.cli("up", "-y", "-", stdin=shop("fake/missing", "stop-first"))
        self.assertEqual(ran.code, 4, ran)
        self.assertIn("was rolled back", ran.err)
        self.assertEqual((self.slot(a)["state"], self.slot(a)["epoch"]), ("healthy", 1))

    def test_a_drain_moves_the_last_good_version(self):
        a, _ = self.cluster("a", "b")
        self.deploy(a, shop("example/web:1"))
        self.deploy(a, shop("fake/mute"), "port 80 of its route accepts no connections")
        for _ in range(2):  # One of the two nodes has both replicas.
            name = self.slot(a)["node"]
            ran = a.cli("node", "drain", "-y", "--timeout", "2m", name)
            self.assertEqual(ran.code, 0, ran)
            self.assertEqual((self.slot(a)["state"], self.slot(a)["outdated"]), ("healthy", True))
            self.assertEqual(a.cli("node", "undrain", name).code, 0)
        self.assertEqual(a.cli("rollback", "-y", "-d", "shop").code, 0)
        until(lambda: self.job(a, "shop%2Fweb")["release"]["state"] == "current", "the new replica is gone", a)


if __name__ == "__main__":
    main()
