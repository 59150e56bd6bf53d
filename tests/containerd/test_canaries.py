"""A canary gets its share of the connections at the service's address and at the published port of every node.

It runs in a world of its own (scripts/lab), on two of the demo's hosts.
"""
from collections import Counter

from harness import main
from wired import EXPOSED, OUTSIDE, Wired, call, compose, server

PORT = 8080
CONNECTIONS = 400
# For a weight of 10%, a count outside of this range has a probability below 1e-8. Without weights the canary would
# get a third of the connections, and half or none of them at a node that prefers its own replicas.
TENTH = range(8, 81)
WEB = f"trap exit INT TERM; echo $$V > /tmp/index.html; httpd -f -p {EXPOSED} -h /tmp & wait"


def shop(version):
    web = server(replicas=2, command=["sh", "-c", WEB], environment={"V": version}, ports=[f"{PORT}:{EXPOSED}"],
                 healthcheck={"test": f"wget -q -O - http://127.0.0.1:{EXPOSED}/", "interval": "5s",
                              "start_period": "1m", "start_interval": "250ms"})
    web["deploy"]["update_config"] = {"monitor": "1s"}
    return compose("shop", web=web, client=server())


class Canaries(Wired):
    HOSTS = 2

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.boot()

    def deploy(self, version, *flags):
        self.members[0].shoal("up", "-y", "-d", *flags, "-", stdin=shop(version))

    def count(self, target):
        return Counter(call(*target, path="") for _ in range(CONNECTIONS))

    def test_the_weight_holds_for_every_caller(self):
        self.addCleanup(self.members[0].shoal, "down", "-y", "-d", "-p", "shop")
        self.deploy("old")
        client = self.replica("shop/client")
        self.until(lambda: self.members[0].ask("job", "inspect", "shop/web")["healthy"] == 2, "web is healthy")
        targets = [(client.place, client.finds("web"), EXPOSED),
                   *[(OUTSIDE, member.host.address, PORT) for member in self.members]]

        self.deploy("new", "--canary", "1", "--weight", "10")
        for target in targets:
            self.until(lambda: "new" in self.count(target), f"the canary answers at {target}")
            answers = self.count(target)
            self.assertEqual(set(answers), {"old", "new"}, target)
            self.assertIn(answers["new"], TENTH, target)

        self.deploy("new", "--weight", "90")
        for target in targets:
            self.until(lambda: self.count(target)["new"] > CONNECTIONS - TENTH.stop, f"the weight is 90 at {target}")
            self.assertIn(self.count(target)["old"], TENTH, target)

        self.deploy("old")
        for target in targets:
            self.until(lambda: set(self.count(target)) == {"old"}, f"only the old version answers at {target}")


if __name__ == "__main__":
    main()
