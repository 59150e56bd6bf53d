"""Runs clang-format on the lines that have changed since a commit, so old code keeps its layout.

    formatting.py SINCE OPTION.. <FILES     the options go to clang-format
"""
import subprocess
import sys

from changes import Changes

FORMATTER = "clang-format-22"


def main() -> None:
    since, *options = sys.argv[1:]
    changes = Changes(since)
    failed = False
    for path in sys.stdin.read().splitlines():
        # clang-format takes the whole file if it gets no range.
        ranges = [f"--lines={line}:{line}" for line in sorted(changes.touched.get(path, ()))]
        if ranges or path in changes.new:
            failed |= subprocess.run((FORMATTER, *options, *ranges, path), check=False).returncode != 0
    sys.exit(failed)


if __name__ == "__main__":
    main()
