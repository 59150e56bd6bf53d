"""The released programs (tests/fixtures/released), for tests of clusters and data of several versions."""
import fcntl
import lzma
import os
import shlex

FOLDER = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../fixtures/released")
COMMITS = {"0.1.0": "3075345", "0.2.0": "6a1e761", "0.3.0": "e74303e", "0.4.0": "8398092", "0.5.0": "92ac4fa"}
KEPT = os.path.join(os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache"), "shoal")
# The first two load libraries of Debian 12, which `./dev setup ci` unpacks here.
LIBRARIES = os.path.join(KEPT, "released/usr/lib/x86_64-linux-gnu")


def decompressed(version):
    """Returns the path of the release's binary. All tests share it, because decompressing takes a second."""
    name = f"shoal-{COMMITS[version]}"
    path = os.path.join(KEPT, "released-programs", name)
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(os.path.join(FOLDER, name + ".xz"), "rb") as packed, open(path + ".lock", "ab") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not os.path.exists(path):
            with open(path + ".new", "wb") as out:
                out.write(lzma.decompress(packed.read()))
                out.flush()
                os.fsync(out.fileno())
            os.chmod(path + ".new", 0o755)
            os.rename(path + ".new", path)
    return path


def unpack(version, folder):
    """Returns the path of a program in the folder that runs this release."""
    program = os.path.join(folder, "shoal-" + version)
    with open(program, "w", encoding="utf-8") as out:
        out.write(f'#!/bin/sh\nLD_LIBRARY_PATH={shlex.quote(LIBRARIES)} '
                  f'exec {shlex.quote(decompressed(version))} "$@"\n')
    os.chmod(program, 0o700)
    return program
