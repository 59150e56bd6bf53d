#!/usr/bin/env python3
"""What a container has registered with release 0.3.0 follows it after the upgrade."""
import unittest

from harness import AGENT
from registering import Registering


class Upgrade(Registering):
    RELEASE = "0.3.0"

    def test_the_first_replacement_waits_for_callers(self):
        self.deploy(wait=True)
        client, = self.clients(1)
        self.assertEqual(client.consul("service/register", {"Name": "old", "Address": client.address}), 200)
        for member in self.members:
            member.agent.terminate()
        for member in self.members:
            member.agent.program = AGENT
            member.agent.start()
        self.eventually(lambda: self.first.agent.api("GET", "/v1/status")[1]["settled"], "n1 bids")
        self.deploy(environment={"EDITION": "2"})
        self.shows("waits until it is registered")
        new, = set(self.clients(2)) - {client}
        new.consul("service/register", {"Name": "old", "Address": new.address})
        self.shows("the previous replica lingers")
        self.eventually(lambda: [(one["replica"], one["address"]) for one in self.instances("old")] ==
                        [("old", new.address)], "the cluster lists only the new replica")


if __name__ == "__main__":
    unittest.main()
