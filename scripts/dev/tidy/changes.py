"""Which lines have changed since a commit, and so which files clang-tidy reads, in which order."""
import re
import subprocess
from collections.abc import Iterable

from tree import Lines

HUNK = re.compile(r"^@@ -\S+ \+(\d+)(?:,\d+)? @@")
# A line that a move of files changes, and in which there is nothing to find.
TRIVIAL = re.compile(r"\+\s*(#\s*include\b.*)?$")


def git(*words: str) -> list[str]:
    return subprocess.run(("git", "-c", "core.quotePath=false", *words), stdout=subprocess.PIPE, text=True,
                          errors="replace", check=True).stdout.split("\n")


class Changes:
    """`lines` has the changed lines of old files; a file that was only moved is old. `new` has the new files.
    `touched` is like `lines`, but also has blank lines and includes."""

    def __init__(self, since: str) -> None:
        diff = ("diff", "--find-renames", "-l0", "--no-color", "--no-ext-diff", "--no-prefix", since)
        self.new = {*git(*diff, "--name-only", "--diff-filter=A"), *git("ls-files", "--others", "--exclude-standard")}
        self.lines: Lines = {}
        self.touched: Lines = {}
        path, number = "", 0
        for line in git(*diff, "--unified=0", "--diff-filter=a"):
            if line.startswith("+++ "):
                path = line[4:]
            elif hunk := HUNK.match(line):
                number = int(hunk[1])
            elif line.startswith("+"):
                self.touched.setdefault(path, set()).add(number)
                if not TRIVIAL.match(line):
                    self.lines.setdefault(path, set()).add(number)
                number += 1

    def worth_reading(self, paths: Iterable[str]) -> list[str]:
        """New files, then the others by how much has changed; the product before its tests."""
        changed = [path for path in paths if path in self.new or path in self.lines]
        return sorted(changed, key=lambda path: (path not in self.new, path.startswith("tests/"),
                                                 -len(self.lines.get(path, ())), path))
