"""A reboot with a drain, beside the second agent of tunnel.py.

That agent runs on the same machine. Its unit is ordered before the installed agent's, so it stops later and takes the
replica, as another host would.
"""
import json

import make_image
import shutdown
import tunnel
from guest import PATIENCE, Failed, Guest, wait

UNIT = f"""[Unit]
Wants=containerd.service
After=containerd.service network.target
Before=shoal.service
[Service]
Type=notify
ExecStartPre=/bin/sh /root/cable
ExecStart=/usr/bin/{tunnel.INSIDE} {tunnel.AGENT}
ExecStopPost=/usr/bin/{tunnel.AGENT} --end-containers
KillMode=process
[Install]
WantedBy=multi-user.target
"""


def _place(guest: Guest) -> list[tuple[str, int]]:
    """The node and the epoch of the replica, if it is healthy."""
    replicas = json.loads(guest.run("shoal ps front -o json", check=False) or "[]")
    return [(replica["node"], replica["epoch"]) for replica in replicas if replica["state"] == "healthy"]


def install_second(guest: Guest) -> None:
    """Replaces the transient unit of the second agent by one that starts at boot."""
    guest.run("cat > /root/cable", stdin=f"test -e /run/netns/second && exit\n{tunnel.CABLE}\n".encode())
    guest.run("systemctl stop second")
    guest.run("cat > /etc/systemd/system/second.service", stdin=UNIT.encode())
    guest.run("systemctl daemon-reload && systemctl enable --now second")
    wait("both nodes are ready", lambda: all(
        node["standing"] == "alive" for node in json.loads(guest.run("shoal node ls -o json"))))


def reboot(guest: Guest) -> str:
    """Returns what the drain said. A restart of the agent before it must not move the replica."""
    guest.run("shoal down -y -p pair")
    install_second(guest)
    guest.run(f"shoal node cordon second && shoal run --timeout {2 * PATIENCE}m --name front {make_image.NAME} "
              "sh -c 'trap exit INT TERM; sleep 1d & wait' && shoal node uncordon second")
    before = _place(guest)
    guest.run(f"echo 'drain-on-shutdown: {30 * PATIENCE}s' >> /etc/shoal/agent.yaml && systemctl restart shoal")
    if wait("the replica is healthy after a restart", lambda: _place(guest)) != before:
        raise Failed(f"a restart of the agent moved the replica from {before} to {_place(guest)}")
    down = shutdown.shut_down(guest)
    guest.booted()
    shutdown.judge(guest, down)
    said = guest.run("journalctl -b -1 -u shoal-drain -o cat --no-pager")
    if "front.0 moved to second" not in said:
        agents = guest.run("journalctl -b -1 -n 60 -u shoal -u second -o cat --no-pager")
        raise Failed(f"the shutdown did not drain the node: {said}\nthe agents before the reboot:\n{agents}")
    wait("the replica runs on the second node", lambda: [node for node, _ in _place(guest)] == ["second"])
    wait("the tunnel is back", lambda: guest.run("wg show interfaces") and guest.run("ip route show proto 115"))
    return said
