#!/usr/bin/env python3
"""The package on a machine of its own, with systemd and cgroup v2 alone. `./dev vm` builds and runs it.

    scripts/machine/vm.py FOLDER DEB [tunnel|shares|arm64 TARBALL|host STEP.. [--from DEB]]

FOLDER holds the Debian that `./dev vm` keeps. The machine is virtual and ends with this process, however
that ends; it runs in a world that scripts/lab makes, so its ports and files are nobody else's. With `tunnel`
only the last act is played: two agents and the kernel's WireGuard. With `shares` only a backup and NFS and CIFS
volumes are tested, which needs a FOLDER with their servers. With `arm64`, FOLDER and DEB are for that architecture.
With `host`, the steps of host.py run, which need a FOLDER with Docker, ufw and needrestart.
"""
import os
import sys

HERE = os.path.dirname(os.path.abspath(__file__))
ROOT = os.path.dirname(os.path.dirname(HERE))
PATHS = [HERE] + [os.path.join(ROOT, part) for part in ("scripts/lab", "tests/containerd", "tests/images")]

sys.path[:0] = PATHS
import real_images  # noqa: E402  pylint: disable=wrong-import-position
from world import World, describe  # noqa: E402  pylint: disable=wrong-import-position


def main() -> None:
    arm64 = len(sys.argv) == 5 and sys.argv[3] == "arm64"
    host = sys.argv[3:4] == ["host"]
    if len(sys.argv) < 3 or not (arm64 or host or sys.argv[3:] in ([], ["tunnel"], ["shares"])):
        sys.exit(__doc__)
    try:
        if sys.argv[3:] in ([], ["tunnel"]):
            real_images.ensure()  # Out here, where there is a network.
    except real_images.CannotMake as wrong:
        sys.exit(f"vm: {wrong}")
    world = World()
    paths = [os.path.abspath(path) for path in sys.argv[1:3]]
    script, steps = ("host.py", sys.argv[4:]) if host else ("play.py", sys.argv[3:])
    code = world.carry_out([sys.executable, os.path.join(HERE, script), *paths, *steps],
                           env={"PYTHONPATH": ":".join(PATHS), "PYTHONDONTWRITEBYTECODE": "1",
                                "SHOAL_VM_ARCH": "arm64" if arm64 else "amd64"})
    if world.left:
        sys.exit(f"vm: LEFT BEHIND {describe(world.left)}")
    sys.exit(code)


if __name__ == "__main__":
    main()
