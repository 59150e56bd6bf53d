"""Which files a test's scripts import or name, and which words they contain.

A name stands for every file or folder whose path ends with it, so an ambiguous name reaches all of them.
"""
import ast
import collections
import functools
import re
from collections.abc import Iterable, Iterator
from pathlib import PurePosixPath

from tree import text

WORD = re.compile(r"[\w./-]+")
PAGE = re.compile(r"(?!tests/fixtures/).*\.md$|docs/.*\.(png|svg)$")
# The name of a folder stands for its data. Pages and code are always named one by one.
CODE = re.compile(r"(?!docs/|tests/fixtures/).*\.(py|h|cpp)$")
SCRIPTS = (".py", ".sh", ".js", ".mjs")


def python_strings(path: str) -> Iterator[str]:
    """Yields the string literals other than docstrings, and the file name of each module that may be imported."""
    nodes = list(ast.walk(ast.parse(text(path), path)))
    docstrings = {node.value for node in nodes if isinstance(node, ast.Expr)}
    for node in nodes:
        if isinstance(node, ast.Constant) and node not in docstrings and isinstance(node.value, str | bytes):
            yield node.value if isinstance(node.value, str) else node.value.decode(errors="replace")
        elif isinstance(node, ast.Import | ast.ImportFrom):
            package = getattr(node, "module", None) or ""
            for module in (package, *(f"{package}.{alias.name}" for alias in node.names)):
                yield module.strip(".").replace(".", "/") + ".py"


@functools.cache
def words_of(path: str) -> frozenset[str]:
    is_module = path.endswith(".py") and CODE.match(path)
    return frozenset(WORD.findall(" ".join(python_strings(path)) if is_module else text(path).decode(errors="replace")))


@functools.cache
def commands_in(path: str) -> frozenset[str]:
    """Returns the words that may be commands. A file that is no script and does not name the program has none."""
    return words_of(path) if path.endswith(SCRIPTS) or b"shoal" in text(path).lower() else frozenset()


class Mentions:
    def __init__(self, files: Iterable[str]) -> None:
        self.by_name: dict[str, set[str]] = collections.defaultdict(set)
        for path in files:
            parts = PurePosixPath(path).parts
            # A top folder, such as `tests`, is only ever the beginning of a path.
            first_end = len(parts) if PAGE.match(path) or CODE.match(path) else 2
            for end in range(first_end, len(parts) + 1):
                for start in range(end):
                    self.by_name["/".join(parts[start:end])].add(path)

    def named(self, name: str) -> set[str]:
        return self.by_name.get(re.sub(r"^(\.*/)+|[./]+$", "", name), set())

    @functools.cache
    def named_in(self, path: str) -> frozenset[str]:
        """A plain word, such as `images`, is a name only if the script lies in its folder or names that folder too."""
        words, found = words_of(path), set[str]()
        folders = {PurePosixPath(name).name for name in (*words, str(PurePosixPath(path).parent))}
        for word in words:
            name, files = word.strip("/"), self.named(word)
            if "." in name or "/" in name:
                found |= files
            elif files:
                found.update(*(self.named(f"{folder}/{name}") for folder in folders - {""}))
        return frozenset(found)

    def files_of(self, scripts: Iterable[str]) -> set[str]:
        """Returns these files and all that they name, directly or through other scripts."""
        seen = set(scripts)
        waiting = list(seen)
        while waiting:
            path = waiting.pop()
            if path.endswith(SCRIPTS) and not path.startswith(("docs/", "tests/fixtures/")):
                waiting += self.named_in(path) - seen
                seen |= self.named_in(path)
        return seen

    @functools.cache
    def read_by_source(self, path: str) -> frozenset[str]:
        """A test in C++ names its files by their whole paths."""
        names = re.findall(rb'"((?:docs|tests)/[\w./-]+)"', re.sub(rb"#include.*", b"", text(path)))
        return frozenset(file for name in names for file in self.named(name.decode()))
