"""Finds records on the disks and in the backups, without asking shoal where they are."""
import contextlib
import functools
import os
import pathlib
import subprocess

from data.checker import records_in

PASSWORD = "password of the test"


def on_disks(project):
    found, name = set(), f"{project.name}.records"
    for top in [project.directory, *(node.data for node in project.fleet.nodes)]:
        for directory, _, files in os.walk(top):
            if name in files:
                with contextlib.suppress(FileNotFoundError):
                    found.update(records_in(pathlib.Path(directory, name).read_bytes()))
    return found


@functools.cache
def in_snapshot(path):
    command = ["restic", "--no-cache", "--no-lock", "-r", path.parent.parent, "dump", path.name, "/"]
    ran = subprocess.run(command, env={**os.environ, "RESTIC_PASSWORD": PASSWORD}, capture_output=True, check=False)
    assert ran.returncode == 0, f"Complete copies: restic cannot read {path}: {ran.stderr}"
    return records_in(ran.stdout)


def stored(project, checker, target):
    """Reading a backup is slow, so that is done only for records that no disk has."""
    found = on_disks(project)
    if checker.missing_from(found):
        for path in target.glob(f"*/{project.name}[._]*/snapshots/{'?' * 64}"):
            found.update(in_snapshot(path))
    return found
