#!/usr/bin/env python3
"""What README.md promises, with real containers and nobody watching. `./dev demo` builds and runs it.

A containerd, a network and three hosts of its own, in a world that scripts/lab makes and ends: nothing
of this machine's containers, rules, bridges, settings or /var/lib/shoal is seen or changed. ^C at any
time ends it and leaves nothing.
"""
import json
import os
import shutil
import sys
from collections.abc import Mapping

HERE = os.path.dirname(os.path.abspath(__file__))
ROOT = os.path.dirname(os.path.dirname(HERE))
PATHS = [HERE] + [os.path.join(ROOT, part) for part in ("scripts/lab", "tests/process", "tests/containerd")]
PROGRAMS = {"containerd": "containerd", "ctr": "containerd", "runc": "runc", "nft": "nftables", "ip": "iproute2",
            "setpriv": "util-linux", "unshare": "util-linux", "nsenter": "util-linux", "busybox": "busybox-static",
            "wg": "wireguard-tools", "wireguard-go": "wireguard-go"}
REPLICAS = 6

sys.path[:0] = PATHS
from world import World, describe  # noqa: E402  pylint: disable=wrong-import-position


def refuse_early(shoal: str) -> None:
    if os.geteuid() != 0:
        sys.exit("demo: real containers and networks need root. Run: sudo ./dev demo\n"
                 "demo: without root, with simulated containers: scripts/three-nodes up")
    missing = {package for program, package in PROGRAMS.items() if not shutil.which(program)}
    if missing:
        sys.exit(f"demo: not installed: {' '.join(sorted(missing))}. Run: ./dev setup run")
    if not os.access(shoal, os.X_OK):
        sys.exit(f"demo: there is no {shoal}. Run: ./dev build dev")


def verdict(figures: Mapping[str, float], left: int) -> tuple[bool, str]:
    """The last line, and whether it is good."""
    last = f", the last one started after {figures['last']:.1f} s" if figures["failed"] else ""
    good = figures["running"] == REPLICAS and figures["pages"] == REPLICAS and left == 0
    return good, (f"demo: {figures['running']}/{REPLICAS} running, "
                  f"process tree killed: replaced in {figures['tree']:.1f} s, "
                  f"host partitioned: replaced in {figures['cut']:.1f} s, "
                  f"{figures['failed']} of {figures['begun']} requests failed{last}, "
                  f"{figures['lost']} of {figures['visits']} lost at port 8080, "
                  f"pages {figures['pages']}/{REPLICAS}, left {left} resources")


def main() -> None:
    shoal = os.environ.get("SHOAL", os.path.join(ROOT, "build/dev/cli/shoal"))
    refuse_early(shoal)
    world = World(os.environ.get("SHOAL_DEMO_RUN"))
    if world.swept:
        print(f"demo: cleaned up after killed runs: {' '.join(world.swept)}")
    print(f"demo: run {world.id}, all files are in {world.folder}", flush=True)
    reading, writing = os.pipe()
    code = world.carry_out([sys.executable, os.path.join(HERE, "play.py"), str(writing)], pass_fds=[writing],
                           env={"SHOAL": shoal, "PYTHONPATH": ":".join(PATHS), "PYTHONDONTWRITEBYTECODE": "1"})
    os.close(writing)
    with os.fdopen(reading) as told:
        text = told.read()
    left = sum(len(things) for things in world.left.values())
    if world.left:
        print(f"demo: LEFT BEHIND {describe(world.left)}")
    if code != 0 or not text:
        print(f"demo: {'stopped' if code > 128 else 'failed'}, left {left} resources")
        sys.exit(code or 1)
    figures = json.loads(text)
    good, line = verdict(figures, left + figures["left"])
    print(line)
    sys.exit(0 if good else 1)


if __name__ == "__main__":
    main()
