#!/usr/bin/env python3
"""What the ways to a container cost: `./dev bench network [--quick]`.

In a world of its own, as the demo. ways.py has what is measured, traffic.py how.
"""
import os
import sys

HERE = os.path.dirname(os.path.abspath(__file__))
ROOT = os.path.dirname(os.path.dirname(HERE))
PATHS = [HERE] + [os.path.join(ROOT, part) for part in ("scripts/lab", "scripts/demo", "tests/process",
                                                        "tests/containerd")]
# Rounds, and seconds of each sample.
SIZES = {"": (30, 0.2), "--quick": (6, 0.2), "--smoke": (1, 0.02)}

sys.path[:0] = PATHS
from world import World, describe  # noqa: E402  pylint: disable=wrong-import-position


def main(arguments: list[str]) -> None:
    size = (arguments or [""])[0]
    if size not in SIZES or len(arguments) > 1:
        sys.exit("bench network takes nothing or --quick")
    if os.geteuid() != 0:
        sys.exit("bench: real containers need root. Run: sudo ./dev bench network")
    world = World()
    shoal = os.environ.get("SHOAL", f"{ROOT}/build/release/cli/shoal")
    code = world.carry_out([sys.executable, os.path.join(HERE, "ways.py"), *map(str, SIZES[size])],
                           env={"SHOAL": shoal, "PYTHONPATH": ":".join(PATHS), "PYTHONDONTWRITEBYTECODE": "1"})
    if world.left:
        sys.exit(f"bench: left behind {describe(world.left)}")
    sys.exit(code)


if __name__ == "__main__":
    main(sys.argv[1:])
