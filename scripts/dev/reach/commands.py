"""Which commands of the CLI a change of a file in cli/ can affect."""
import functools
import re
from collections.abc import Iterable

from tree import closure, included, text

# Every command runs these.
SHARED = re.compile(r"cli/((frame|client|text)/|[^/]*$)")
# These print the texts of all commands. So does the help, which the unit tests of the CLI check.
HELP = frozenset(("__complete", "__manual"))
# The name is empty if it is not a literal.
TOP_LEVEL = re.compile(rb'(?:program\s*\.group\(|\.command\(\s*(?:program\.root\(\)|root),)\s*(?:"([\w-]+)")?')
ANONYMOUS = re.compile(rb"^namespace \{$.*?^\}  // namespace", re.MULTILINE | re.DOTALL)
# A function, or a class with a member function, whose definition begins in the first column.
DEFINED = re.compile(rb"^(?=[\w\[])(?:[^(=\n]*?[ &*])?(\w+)(?:::[\w~]+)*(?:\(| = |\{)", re.MULTILINE)


def defined_commands(path: str) -> set[str]:
    """A computed name may be any literal word of the file. If the file has none, the name is empty."""
    names = TOP_LEVEL.findall(text(path))
    if b"" in names:
        names = re.findall(rb'"([a-z][a-z-]*)"', text(path)) or names
    return {name.decode() for name in names}


class Commands:
    def __init__(self, files: Iterable[str]) -> None:
        self.files = [path for path in files if path.startswith("cli/") and path.endswith((".h", ".cpp"))]

    @functools.cache
    def users(self, path: str) -> set[str]:
        """Returns the files that include a header, or the headers that declare what a source defines."""
        if path.endswith(".h"):
            return {user for user in self.files if path in included(user)}
        names = set(DEFINED.findall(ANONYMOUS.sub(b"", text(path))))
        own = path.removesuffix(".cpp") + ".h"
        return {header for header in closure(path).intersection(self.files) - {path}
                if header == own or not names.isdisjoint(declared(header))}

    @functools.cache
    def reached_by(self, path: str) -> frozenset[str] | None:
        """Returns the top-level commands that use this file, or None if any use of the program may do so."""
        if path not in self.files:
            return None
        names, seen, waiting = set(HELP), {path}, [path]
        while waiting:
            file = waiting.pop()
            own = defined_commands(file)
            if SHARED.match(file) or "" in own or not (own or self.users(file)):
                return None
            names |= own
            waiting += self.users(file) - seen
            seen |= self.users(file)
        return frozenset(names)


@functools.cache
def declared(header: str) -> frozenset[bytes]:
    """Returns the names of the functions, variables and classes that a header declares outside of any class."""
    classes = re.findall(rb"^(?:class|struct) (\w+)", text(header), re.MULTILINE)
    variables = re.findall(rb"^extern .*?(\w+);", text(header), re.MULTILINE)
    return frozenset((*DEFINED.findall(text(header)), *classes, *variables))
