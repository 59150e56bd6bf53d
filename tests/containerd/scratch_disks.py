"""File systems that belong to one test, so that it does not matter how full this machine's disk is.

Each function directs the temporary directories created from then on, and so the files of agents and of
containerd, to the new file system.
"""
import contextlib
import os
import shutil
import subprocess
import tempfile
from unittest import mock

import kernel


@contextlib.contextmanager
def _mounted(*source):
    directory = tempfile.mkdtemp(prefix="", dir=os.environ["TMPDIR"])
    subprocess.run(["mount", *source, directory], check=True)
    try:
        with mock.patch.object(tempfile, "tempdir", directory):
            yield directory
    finally:
        kernel.unmount(directory)


def in_memory():
    return _mounted("-t", "tmpfs", "-o", "size=8g,mode=755", "tmpfs")


@contextlib.contextmanager
def in_sparse_file(gibibytes, mkfs, options="loop"):
    with tempfile.NamedTemporaryFile(dir=os.environ["TMPDIR"]) as image:
        image.truncate(gibibytes << 30)
        subprocess.run([*mkfs, "-q", image.name], check=True)
        with _mounted("-o", options, image.name) as directory:
            yield directory


@contextlib.contextmanager
def nearly_full(gibibytes, free_gibibytes):
    """The blocks that fill it are never written, so they take no space on this machine."""
    mkfs = ["mkfs.ext4", "-m", "0", "-N", "50000", "-O", "^has_journal"]
    with in_sparse_file(gibibytes, mkfs, "loop,noinit_itable") as directory:
        filler = shutil.disk_usage(directory).free - (free_gibibytes << 30)
        subprocess.run(["fallocate", "-l", str(filler), os.path.join(directory, "filler")], check=True)
        yield directory
