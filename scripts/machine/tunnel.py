"""The installed agent and a second one in a network namespace of its own, with the kernel's WireGuard between."""
import json
from typing import Any

import make_image
from guest import PATIENCE, Failed, Guest, wait

HERE, THERE = "10.99.0.1", "10.99.0.2"
INSIDE = "nsenter --net=/run/netns/second"
CABLE = f"""set -e
ip netns add second
ip link add cable type veth peer name eth0 netns second
ip address add {HERE}/24 dev cable
ip link set cable up
{INSIDE} sh -ec 'ip address add {THERE}/24 dev eth0; ip link set eth0 up; ip link set lo up'"""
AGENT = (f"shoal agent --config /dev/null --name second --advertise {THERE} --runtime containerd "
         "--containerd-namespace second --data-dir /root/second --socket /run/second/s")
SECOND = "SHOAL_ADDR=unix:///run/second/s shoal"
MEBIBYTES = 1000 // PATIENCE
# To whoever connects, at a port that nothing exposes.
SOURCE = f"trap exit INT TERM; nc -ll -p 81 -e dd if=/dev/zero bs=1M count={MEBIBYTES} status=none & wait"
SINK = "dd of=/dev/null bs=1M iflag=fullblock 2>/tmp/count"
PROJECT = {"name": "pair", "services": {
    name: {"image": make_image.NAME, "command": ["sh", "-c", SOURCE],
           "deploy": {"placement": {"constraints": [f"node.name{where}second"]}}}
    for name, where in (("caller", "!="), ("near", "!="), ("far", "=="))}}


def _ask(guest: Guest, command: str) -> Any:
    return json.loads(guest.run(f"{command} -o json", check=False) or "{}")


def prepare(guest: Guest) -> None:
    """Before the installed agent is in a cluster."""
    guest.run(CABLE)
    guest.run(f"echo 'advertise: {HERE}' >> /etc/shoal/agent.yaml && systemctl restart shoal")
    guest.run(f"systemd-run --unit second {INSIDE} {AGENT}")
    wait("the second agent answers", lambda: bool(_ask(guest, f"{SECOND} status").get("state") == "idle"))


def join(guest: Guest, project: object = PROJECT) -> None:
    # On an emulated machine it may take longer than the client waits, and happens all the same.
    guest.run(f"shoal token -q | {SECOND} join {HERE} --token-file -", check=PATIENCE == 1)
    wait("both have the kernel's tunnel", lambda: all(
        _ask(guest, f"{shoal} status").get("network", {}).get("tunnel") == "kernel" for shoal in ("shoal", SECOND)))
    guest.run(f"shoal up -y --timeout {2 * PATIENCE}m -", stdin=json.dumps(project).encode(), timeout=180)


def _received(guest: Guest) -> int:
    return sum(int(peer.split()[2]) for peer in guest.run("wg show all transfer").splitlines())


def _gigabits(guest: Guest, service: str) -> float:
    """The median of three streams, by the machine's own clock."""
    fetch = (f"shoal exec -q pair/caller sh -c ': >/tmp/count; cat /proc/uptime; nc {service} 81 -e sh -c \"{SINK}\"; "
             "cat /proc/uptime /tmp/count'")

    def whole() -> float:
        words = guest.run(fetch, check=False).split()
        return float(words[2]) - float(words[0]) if words[4:5] == [f"{MEBIBYTES}+0"] else 0

    seconds = sorted(wait(f"all that {service} sends arrives", whole) for _ in range(3))[1]
    return (MEBIBYTES << 23) / seconds / 1e9


def measure(guest: Guest) -> str:
    before = _received(guest)
    near, far = _gigabits(guest, "near"), _gigabits(guest, "far")
    if _received(guest) - before < 3 * (MEBIBYTES << 20):
        raise Failed("the streams did not pass the tunnel")
    return f"{far:.2f} Gbit/s through the kernel's WireGuard, {near:.2f} on one node"


def end_second(guest: Guest) -> None:
    """It stays a member, so the installed one keeps its tunnel and routes for the removal of the package to end."""
    guest.run("shoal rm -y front && systemctl disable --now second && ip netns delete second")
    if not guest.run("wg show interfaces") or not guest.run("ip route show proto 115"):
        raise Failed("there is no tunnel, or no route, for the removal of the package to end")
