"""The released programs (tests/fixtures/released), for tests of clusters and data of several versions."""
import lzma
import os
import shlex

FOLDER = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../fixtures/released")
COMMITS = {"0.1.0": "3075345", "0.2.0": "6a1e761", "0.3.0": "e74303e"}
# The first two load libraries of Debian 12, which `./dev setup test` unpacks here.
LIBRARIES = os.path.join(os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache"),
                         "shoal/released/usr/lib/x86_64-linux-gnu")


def unpack(version, folder):
    """Returns the path of a program in the folder that runs this release."""
    program = os.path.join(folder, "shoal-" + version)
    with lzma.open(os.path.join(FOLDER, f"shoal-{COMMITS[version]}.xz")) as packed, open(program + ".bin", "wb") as out:
        out.write(packed.read())
    with open(program, "w", encoding="utf-8") as out:
        out.write(f'#!/bin/sh\nLD_LIBRARY_PATH={shlex.quote(LIBRARIES)} exec "$0.bin" "$@"\n')
    for path in (program, program + ".bin"):
        os.chmod(path, 0o700)
    return program
