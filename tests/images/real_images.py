#!/usr/bin/env python3
"""Images of real servers without a registry: Debian's own packages, laid out as the official images are.

    tests/images/real_images.py            make them if need be, and print where the archive is
    tests/images/real_images.py --cached   print where it is, or fail at once
    tests/images/real_images.py NAME       make the archive of an application of clustered.py instead

Made once for every clone of the same user (root, the network, 1 GB of memory, some minutes) and kept in
~/.cache/shoal/images; `shoal image load` takes the archive. It is made anew when a file of this folder
changes; remove that folder for newer packages.
"""
import fcntl
import glob
import hashlib
import os
import shutil
import subprocess
import sys
import time

import archive
import clustered
import servers

HERE = os.path.dirname(os.path.abspath(__file__))
# What decides what is in the images, besides the folders of their servers.
DEFINITION = ("servers.py", "archive.py", "debian.sh")
COMMON = "servers"
ARCHIVES = {COMMON: servers.IMAGES, **clustered.APPLICATIONS}
UNUSED_SECONDS_MAX = 30 * 24 * 3600


class CannotMake(Exception):
    """Says what went wrong and where to read on."""


def folder() -> str:
    cache = os.environ.get("XDG_CACHE_HOME") or os.path.join(os.path.expanduser("~"), ".cache")
    return os.path.join(cache, "shoal", "images")


def place(which: str = COMMON) -> str:
    """Where the archive of today's definition is, or will be."""
    parts = {*DEFINITION, *(name.partition(":")[0] + "/*" for name in ARCHIVES[which])}
    if which != COMMON:
        parts.add("clustered.py")
    key = hashlib.sha256()
    for path in sorted(path for part in parts for path in glob.glob(os.path.join(HERE, part))):
        with open(path, "rb") as file:
            key.update(f"{os.path.relpath(path, HERE)}\0".encode() + file.read() + b"\0")
    return os.path.join(folder(), f"{which}-{key.hexdigest()[:16]}.tar")


def _run(log: str, *words: str) -> None:
    with open(log, "ab") as out:
        ran = subprocess.run(words, stdin=subprocess.DEVNULL, stdout=out, stderr=out, check=False)
    if ran.returncode != 0:
        with open(log, encoding="utf-8", errors="replace") as file:
            last = "".join(file.readlines()[-20:])
        raise CannotMake(f"{last}{' '.join(words)} failed; all it said is in {log}")


def _install(server: str, packages: tuple[str, ...], root: str, log: str) -> None:
    """What the official image of this server adds to a Debian."""
    _run(log, os.path.join(HERE, "debian.sh"), "install", root, *packages)
    setup, entrypoint = (os.path.join(HERE, server, name) for name in ("setup", servers.ENTRYPOINT))
    if os.path.exists(setup):
        _run(log, os.path.join(HERE, "debian.sh"), "run", root, setup)
    if os.path.exists(entrypoint):
        shutil.copy(entrypoint, os.path.join(root, "usr/local/bin"))


def _make(which: str, path: str, work: str) -> None:
    """In a mount namespace that ends with this process, so that no memory stays taken."""
    log = os.path.join(folder(), "log")
    with open(log, "wb"):
        pass
    # A disk would have to write, sync and delete a hundred thousand files for nothing.
    _run(log, "mount", "-t", "tmpfs", "tmpfs", work)
    base = os.path.join(work, "debian")
    _run(log, os.path.join(HERE, "debian.sh"), "new", base)
    lowest = archive.make_layer(base, None, os.path.join(work, "debian.layer"))
    out = archive.Archive(os.path.join(work, "archive"))
    layers: dict[str, list[archive.Layer]] = {}  # The tags of a server share them.
    for name, image in ARCHIVES[which].items():
        server = name.partition(":")[0]
        if image.packages and server not in layers:
            print(f"images: {name}", file=sys.stderr, flush=True)
            root = os.path.join(work, server)
            _run(log, "cp", "-a", base, root)
            _install(server, image.packages, root, log)
            layers[server] = [lowest, archive.make_layer(root, base, os.path.join(work, server + ".layer"))]
            shutil.rmtree(root)
        out.add_image(name, image.config, layers.get(server, [lowest]))
    out.close()
    shutil.copy(os.path.join(work, "archive"), path + ".new")
    os.rename(path + ".new", path)


def _remove_unused() -> None:
    """Archives of definitions that no clone has any more."""
    for path in glob.glob(os.path.join(folder(), "*.tar")):
        if time.time() - os.path.getmtime(path) > UNUSED_SECONDS_MAX:
            os.unlink(path)


def _make_once(which: str, path: str) -> None:
    if os.geteuid() != 0:
        raise CannotMake("making a Debian needs root; with sudo, or as root")
    os.makedirs(folder(), exist_ok=True)
    with open(os.path.join(folder(), "lock"), "w", encoding="ascii") as lock:
        # One at a time; who comes second finds it made.
        fcntl.flock(lock, fcntl.LOCK_EX)
        if os.path.exists(path):
            return
        print(f"images: making those of real servers in {folder()}, once; this takes minutes", file=sys.stderr)
        work = os.path.join(folder(), "work")
        os.makedirs(work, exist_ok=True)
        # It holds the lock too: killed, this process would leave it at work.
        ran = subprocess.run(["unshare", "--mount", sys.executable, __file__, "--make", which, path, work],
                             check=False, pass_fds=[lock.fileno()])
        if ran.returncode != 0:
            raise CannotMake("there are none")
        _remove_unused()


def ensure(which: str = COMMON) -> str:
    """The archive's path; made first if there is none."""
    path = place(which)
    if not os.path.exists(path):
        _make_once(which, path)
    try:
        os.utime(path)
    except PermissionError:
        pass  # Made with sudo, and asked for without: it may go the sooner, and is made again.
    return path


def main(arguments: list[str]) -> None:
    if arguments == ["--cached"]:
        if not os.path.exists(place()):
            sys.exit(f"images: not made yet; that takes minutes: sudo {os.path.join(HERE, 'real_images.py')}")
        print(place())
        return
    try:
        if arguments[:1] == ["--make"]:
            _make(*arguments[1:])
        elif len(arguments) > 1 or not set(arguments) <= set(ARCHIVES):
            sys.exit(__doc__)
        else:
            print(ensure(*arguments))
    except CannotMake as wrong:
        sys.exit(f"images: {wrong}")


if __name__ == "__main__":
    main(sys.argv[1:])
