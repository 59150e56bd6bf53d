"""The demo's last step: a service's data survives the power cut of its node."""
import time

import make_image
from cluster import Cluster, Failed

AFTER_SECONDS = 5
ORDER = "order 1: three herrings"
COMPOSE = f"""
name: shop
services:
  db:
    image: {make_image.NAME}
    command: [sh, -c, "trap exit INT TERM; sleep 86400 & wait"]
    restart: always
    volumes: ["data:/data"]
    x-shoal:
      on_volume_node_loss: standby
      standby: {{after: {AFTER_SECONDS}s}}
volumes:
  data:
"""


def survive_power_cut(cluster: Cluster) -> str:
    """Returns a sentence about what happened. The node is back afterwards, and the project is removed."""
    first, by_name = cluster.members[0], {member.name: member for member in cluster.members}
    first.shoal("up", "-y", "-d", "-", stdin=COMPOSE.encode())
    cluster.wait("the service runs and has a standby", lambda: bool(cluster.healthy(first, job="shop/db")) and any(
        copy["state"] == "ready" for volume in first.ask("volume", "ls") for copy in volume["standbys"]))
    first.shoal("exec", "shop/db", "--", "sh", "-c", f"echo {ORDER} >/data/orders")
    first.shoal("volume", "sync", "shop_data")
    print(first.shoal("volume", "ls").out.rstrip(), flush=True)
    volume, = first.ask("volume", "ls")
    holder, standby = by_name[volume["node"]], by_name[volume["standbys"][0]["node"]]

    began = time.monotonic()
    holder.cut_power()
    cluster.wait("the standby takes over", lambda: bool(cluster.healthy(standby, without=holder, job="shop/db")))
    took = time.monotonic() - began
    orders = standby.shoal("exec", "-q", "shop/db", "--", "cat", "/data/orders").out.strip()
    if orders != ORDER:
        raise Failed(f"after the takeover, the volume has '{orders}' instead of '{ORDER}'")

    holder.host.heal()
    holder.agent.start()
    cluster.wait(f"{holder.name} is back", cluster.all_alive)
    standby.shoal("down", "-y", "-p", "shop")
    return (f"{holder.name}: power cut; shop/db runs on its standby {standby.name} after {took:.1f} s "
            f"(after: {AFTER_SECONDS}s), and still has '{orders}'")
