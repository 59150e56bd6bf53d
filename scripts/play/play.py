#!/usr/bin/env python3
"""A shell beside N real nodes (3) with real containers, in a world of its own. `./dev play` builds and runs it.

    play.py [--servers] [--docker] [N] [-- COMMAND...]

Whatever ends this process ends the world: nothing of this machine's containers, rules, bridges, settings
or /var/lib/shoal is seen or changed, and nothing is left. With COMMAND that runs instead of a shell, and
its exit status is this one's.
"""
import os
import shutil
import subprocess
import sys
from typing import NamedTuple, NoReturn

HERE = os.path.dirname(os.path.abspath(__file__))
ROOT = os.path.dirname(os.path.dirname(HERE))
PATHS = [HERE] + [os.path.join(ROOT, part) for part in (
    "scripts/demo", "scripts/lab", "tests/process", "tests/containerd")]
PROGRAMS = {"containerd": "containerd", "ctr": "containerd", "runc": "runc", "nft": "nftables", "ip": "iproute2",
            "setpriv": "util-linux", "unshare": "util-linux", "nsenter": "util-linux", "busybox": "busybox-static"}
IMAGES = os.path.join(ROOT, "tests/images/real_images.py")
NODES = "3"
NODES_MAX = 10
USAGE = f"""\
usage: ./dev play [--servers] [--docker] [N] [-- COMMAND...]

Opens a shell with N nodes that run real containers (default {NODES}, at most {NODES_MAX}). Needs root.
In that shell, `help` lists the commands that stop, start and disconnect nodes.

  --servers    also load images of nginx, redis, postgres and other servers
  --docker     also run a private Docker on n1, with the same images; needs ./dev setup ci
  -- COMMAND   run COMMAND instead of a shell, and exit with its status

With SHOAL=PATH in the environment, the nodes run that program, and nothing is built."""

sys.path[:0] = PATHS
from terminal import Terminal  # noqa: E402  pylint: disable=wrong-import-position
from world import World, describe  # noqa: E402  pylint: disable=wrong-import-position


class Wish(NamedTuple):
    nodes: int
    servers: bool
    command: list[str]
    docker: bool


def refuse(text: str, code: int = 2) -> NoReturn:
    print(f"play: {text}", file=sys.stderr)
    sys.exit(code)


def parse(words: list[str]) -> Wish:
    command: list[str] = []
    if "--" in words:
        at = words.index("--")
        words, command = words[:at], words[at + 1:]
        if not command:
            refuse("expected a command after --; omit -- to get a shell")
    servers = "--servers" in words
    numbers = [word for word in words if word not in ("--servers", "--docker")] or [NODES]
    count = numbers[0]
    if count not in map(str, range(1, NODES_MAX + 1)):
        refuse(f"'{count}' is not a valid number of nodes; expected 1 to {NODES_MAX}, such as: ./dev play 3")
    if numbers[1:]:
        refuse(f"unexpected argument '{numbers[1]}'; put a command after --: ./dev play {count} -- {numbers[1]}")
    return Wish(int(count), servers, command, "--docker" in words)


def refuse_early(shoal: str) -> None:
    if os.geteuid() != 0:
        refuse("real containers and networks need root. Run: sudo ./dev play\n"
               "play: without root, with simulated containers: scripts/three-nodes up", 1)
    missing = {package for program, package in PROGRAMS.items() if not shutil.which(program)}
    if missing:
        refuse(f"not installed: {' '.join(sorted(missing))}. Run: ./dev setup run", 1)
    if not os.access(shoal, os.X_OK):
        refuse(f"there is no {shoal}. Run: ./dev build dev", 1)


def servers_archive(make: bool) -> str:
    """The archive with the images of real servers, or nothing where it was never made."""
    ran = subprocess.run([IMAGES] + ([] if make else ["--cached"]), stdout=subprocess.PIPE,
                         stderr=None if make else subprocess.DEVNULL, text=True, check=False)
    if make and ran.returncode != 0:
        refuse("the server images could not be built, so no nodes were started", 1)
    return ran.stdout.strip()


def main(words: list[str]) -> int:
    if words[:1] == ["--help"]:
        print(USAGE)
        return 0
    if words[:1] == ["--check"]:  # Are the others understood?
        parse(words[1:])
        return 0
    wish = parse(words)
    shoal = os.environ.get("SHOAL") or os.path.join(ROOT, "build/dev/cli/shoal")
    refuse_early(shoal)
    archive = servers_archive(make=wish.servers)
    # What ssh does: a terminal where a person sits, and plain files for scripts.
    terminal = Terminal() if all(os.isatty(number) for number in (0, 1, 2)) else None
    try:
        world = World(os.environ.get("SHOAL_PLAY_RUN"))
        source = terminal.inner if terminal else os.dup(0)
        code = world.carry_out(
            [sys.executable, os.path.join(HERE, "inside.py"), str(wish.nodes), str(source),
             "terminal" if terminal else "files", "load" if wish.servers else "offer", archive, *wish.command],
            pass_fds=[source],
            env={"SHOAL": os.path.abspath(shoal), "PYTHONPATH": ":".join(PATHS), "PYTHONDONTWRITEBYTECODE": "1",
                 "PLAY_DOCKER": "yes" if wish.docker else ""})
    finally:
        if terminal:
            terminal.give_back()
    if world.left:
        refuse(f"LEFT BEHIND {describe(world.left)}", 1)
    return int(code)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
