"""Three hosts on one bridge: a network namespace each, a cable each, which can be cut.

In the network of the world the demo runs in; where this process stands is "outside".
"""
import os
import subprocess
from collections.abc import Iterable

import run

OUTSIDE = "10.99.0.254"
FLOATING = "10.99.0.100"  # no host has it at first


def ip(*words: str) -> None:
    subprocess.run(["ip", *words], check=True)


class Host:
    def __init__(self, run_id: str, number: int, name: str) -> None:
        self.name = name
        self.address = f"10.99.0.{number}"
        self.namespace = f"{run_id}-{name}"
        self.cable = f"{run_id}-{name}"
        self.network = f"/run/netns/{self.namespace}"
        self.inside = ["nsenter", f"--net={self.network}"]

    def connect(self, bridge: str) -> None:
        ip("netns", "add", self.namespace)
        run.note_namespace(os.environ["TMPDIR"], self.network)
        ip("link", "add", self.cable, "type", "veth", "peer", "name", "eth0", "netns", self.namespace)
        ip("link", "set", self.cable, "master", bridge, "up")
        for words in (("link", "set", "lo", "up"), ("address", "add", f"{self.address}/24", "dev", "eth0"),
                      ("link", "set", "eth0", "up"), ("route", "add", "default", "via", OUTSIDE)):
            ip("-netns", self.namespace, *words)

    def cut(self) -> None:
        ip("link", "set", self.cable, "down")

    def heal(self) -> None:
        ip("link", "set", self.cable, "up")

    def has(self, address: str) -> bool:
        return bool(subprocess.check_output(["ip", "-netns", self.namespace, "address", "show", "to", address]))

    def links(self) -> list[str]:
        """Names of the links in this host. That some came or went meanwhile, as ip complains, is expected."""
        told = subprocess.run(["ip", "-netns", self.namespace, "-brief", "link"], check=True,
                              stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True).stdout
        return [line.split()[0].partition("@")[0] for line in told.splitlines()]


def make(run_id: str, names: Iterable[str]) -> list[Host]:
    bridge = f"lab-{run_id}"
    ip("link", "add", bridge, "type", "bridge")
    ip("address", "add", f"{OUTSIDE}/24", "dev", bridge)
    ip("link", "set", bridge, "up")
    hosts = [Host(run_id, number, name) for number, name in enumerate(names, 1)]
    for host in hosts:
        host.connect(bridge)
    return hosts
