"""Opens a shell, or runs a command, beside three blank machines. All of it is deleted afterwards.

`ssh n1`, `ssh n2` and `ssh n3` log in as ann, who has sudo. The addresses are 10.99.0.1 to 10.99.0.3.
Her home on n1 has `release`, `old-release` (0.5.0), and `busybox.tar` with the image busybox:1.
The machines have no internet and no Docker, and a script stands in for systemd.
"""
import argparse
import os
import subprocess
import sys

import make_image
from hosts import start_machines
from releases import old_release, release
from terminal import Terminal
from world import World, describe


def put_busybox(machine):
    layers = [make_image.layer(make_image.programs), make_image.layer(make_image.files)]
    make_image.oci(machine.root / "home/ann/busybox.tar", [("busybox:1", make_image.config(layers, ""))], layers)


def inside(options):
    first = start_machines()[0]
    first.put(options.release or release(), "release")
    first.put(old_release(), "old-release")
    put_busybox(first)
    programs = first.root.parent / "bin"
    programs.mkdir()
    for name in ("ssh", "scp"):
        (programs / name).write_text(f'#!/bin/sh\nexec /usr/bin/{name} -F {first.shared}/ssh_config "$@"\n')
        (programs / name).chmod(0o755)
    if not options.command:
        print(__doc__.partition("\n\n")[2], file=sys.stderr, flush=True)
    output = options.input if options.terminal else None
    return subprocess.call(["setsid", "--ctty"] * options.terminal + (options.command or ["bash", "--norc"]),
                           stdin=options.input, stdout=output, stderr=output,
                           env={**os.environ, "PATH": f"{programs}:{os.environ['PATH']}", "PS1": "hosts$ "})


def main():
    parser = argparse.ArgumentParser("./dev hosts", description=__doc__)
    parser.add_argument("--from", dest="release", help="a directory of ./dev release (default: a package around SHOAL)")
    parser.add_argument("--input", type=int, help=argparse.SUPPRESS)
    parser.add_argument("--terminal", action="store_true", help=argparse.SUPPRESS)
    parser.add_argument("command", nargs="*", help="after --")
    options = parser.parse_args()
    if options.input is not None:
        return inside(options)
    if options.release and not os.path.isfile(os.path.join(options.release, "SHA256SUMS")):
        parser.error(f"{options.release} has no SHA256SUMS")
    terminal = Terminal() if all(os.isatty(number) for number in (0, 1, 2)) else None
    source = terminal.inner if terminal else os.dup(0)
    try:
        world = World()
        code = world.carry_out([sys.executable, __file__, f"--input={source}", *["--terminal"] * bool(terminal),
                                *sys.argv[1:]], pass_fds=[source])
    finally:
        if terminal:
            terminal.give_back()
    return f"left behind: {describe(world.left)}" if world.left else code


if __name__ == "__main__":
    sys.exit(main())
