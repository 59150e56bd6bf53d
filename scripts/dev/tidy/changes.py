"""Which lines have changed since a commit, and so which files clang-tidy reads, in which order."""
import collections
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
    `touched` is like `lines`, but also has blank lines and includes. `owed` has the files that earlier changes have
    left unread, each with the commit since which its lines count."""

    def __init__(self, since: str) -> None:
        diff = ("diff", "--find-renames", "-l0", "--no-color", "--no-ext-diff", "--no-prefix", since)
        self.new = {*git(*diff, "--name-only", "--diff-filter=A"), *git("ls-files", "--others", "--exclude-standard")}
        self.since = since
        self.owed: dict[str, str] = {}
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

    def add_owed(self, records: Iterable[str]) -> None:
        """Each record is a commit and a path. A file that has moved since then is found under its new path."""
        paths: dict[str, set[str]] = collections.defaultdict(set)
        for record in records:
            commit, path = record.split(" ", 1)
            paths[commit].add(path)
        moves = git("diff", "--find-renames", "-l0", "--name-status", "--diff-filter=R", self.since)
        moved = {old: new for _, old, new in (line.split("\t") for line in moves if line)}
        for commit, named in paths.items():
            earlier = Changes(commit)
            for path in earlier.worth_reading(moved.get(path, path) for path in named):
                self.owed[path] = commit
                if path in earlier.new or path in self.new:
                    self.new.add(path)
                    self.lines.pop(path, None)
                else:
                    self.lines[path] = self.lines.get(path, set()) | earlier.lines[path]

    def worth_reading(self, paths: Iterable[str]) -> list[str]:
        """Owed files, new files, then the others by how much has changed; the product before its tests."""
        changed = [path for path in {*paths, *self.owed} if path in self.new or path in self.lines]
        return sorted(changed, key=lambda path: (path not in self.owed, path not in self.new, path.startswith("tests/"),
                                                 -len(self.lines.get(path, ())), path))
