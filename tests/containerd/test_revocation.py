"""A revoked node loses the tunnel and the ports of other nodes, even if it ignores the revocation.

In a world of its own (scripts/lab), on two of the demo's hosts.
"""
import json
import signal

from harness import main
from wired import EXPOSED, SILENCE, Wired, call, network_of, on_host, server


class Revocation(Wired):
    HOSTS = 2

    def test_a_revoked_node_reaches_no_container(self):
        self.boot()
        first, second = self.members
        self.up("shop", web=server(first), far=server(second))
        web, far = self.replica("shop/web"), self.replica("shop/far")
        self.reaches(far, web)
        subnet = network_of(second)["subnet"]
        listed = on_host(first, "nft", "-j", "list", "ruleset")
        ((_, port),) = [key["concat"] for one in json.loads(listed)["nftables"]
                        if one.get("map", {}).get("name") == "exposed" for key, _ in one["map"]["elem"]]
        self.hears(second.host.network, first.host.address, port, web.name)

        # The stopped agent cannot learn of the revocation, so its side of the tunnel stays.
        second.agent.signal(signal.SIGSTOP)
        first.shoal("node", "revoke", second.name, "-y")
        self.hears(second.host.network, first.host.address, port, SILENCE)
        self.hears(far.place, web.address, EXPOSED, SILENCE)
        self.assertNotIn(f"{subnet} dev {first.link_prefix()}wg ", on_host(first, "ip", "route"))
        self.assertIn(" saw ", call(web.place, "127.0.0.1", EXPOSED))

        second.agent.signal(signal.SIGCONT)
        self.until(lambda: second.ask("status")["state"] == "revoked", "the node learns of it")
        self.assertIn(far.pid, second.containers().values())


if __name__ == "__main__":
    main()
