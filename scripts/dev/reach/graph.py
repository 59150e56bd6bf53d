"""What a configured build directory knows: the files that each target is made of, and the tests.

Nothing needs to have been compiled. Ninja's log of headers exists only after a build, so includes are followed here.
"""
import os
import re
import shlex
import subprocess
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

from tree import INCLUDE, closure, text

COMPILED = (".cpp", ".cxx", ".h", ".hxx")
ARGUMENT = re.compile(r'"((?:\\.|[^"\\])*)"|\[=+\[(.*?)\]=+\]|([^\s()]+)')


@dataclass
class Test:
    """`words` are its command and its environment. `pattern` matches its names in ctest."""
    name: str
    pattern: str
    words: list[str]
    labels: set[str] = field(default_factory=set)


def arguments(command: str) -> list[str]:
    """Splits a command of CMake into its name and its arguments."""
    return ["".join(groups) for groups in ARGUMENT.findall(command)]


class Graph:
    def __init__(self, directory: str) -> None:
        self.directory = os.path.realpath(directory)
        self.targets = {line.rpartition(": ")[0] for line in self._ninja("targets", "all").splitlines()}
        self._sources: dict[str, frozenset[str]] = {}

    def _ninja(self, *words: str) -> str:
        return subprocess.run(("ninja", "-t", *words), cwd=self.directory, stdout=subprocess.PIPE, text=True,
                              check=True).stdout

    def target_at(self, path: str) -> str | None:
        """Returns the target with this absolute path. The build directory itself stands for all targets."""
        name = os.path.relpath(os.path.realpath(path), self.directory)
        if name == ".":
            return "all"
        return name if name in self.targets and not name.startswith("..") else None

    def sources(self, target: str) -> frozenset[str]:
        """Returns the files that the target is made of, as paths from the root of the tree."""
        if target not in self._sources:
            found: set[str] = set()
            for name in shlex.split(self._ninja("inputs", target)):
                path = os.path.relpath(os.path.realpath(os.path.join(self.directory, name)))
                found.add(path)
                if path.endswith(COMPILED) and os.path.isfile(path):
                    found |= closure(path)
                    # A unit includes its sources by absolute paths.
                    for source in map(os.fsdecode, INCLUDE.findall(text(path))):
                        if os.path.isabs(source) and os.path.isfile(source):
                            found |= closure(os.path.relpath(os.path.realpath(source)))
            self._sources[target] = frozenset(found)
        return self._sources[target]

    def tests(self) -> list[Test]:
        """ctest does not show the command of a test whose program is missing, so this reads its files."""
        return [*self._listed_tests(), *self._discovered_tests()]

    def _listed_tests(self) -> Iterator[Test]:
        for file in sorted(Path(self.directory).rglob("CTestTestfile.cmake")):
            tests: dict[str, Test] = {}
            for line in file.read_text().splitlines():
                match arguments(line):
                    case ["add_test", name, *command]:
                        tests[name] = Test(name, f"^{re.escape(name)}$", command)
                    case ["set_tests_properties", name, "PROPERTIES", *rest]:
                        properties = dict(zip(rest[::2], rest[1::2]))
                        tests[name].labels = set(properties.get("LABELS", "").split(";"))
                        lists = f"{properties.get('ENVIRONMENT', '')};{properties.get('REQUIRED_FILES', '')}"
                        tests[name].words += re.split("[;:=]", re.sub("PYTHONPATH=[^;]*", "", lists))
            yield from tests.values()

    def _discovered_tests(self) -> Iterator[Test]:
        """The cases of a program of gtest_discover_tests() count as one test, because only it knows their names."""
        for file in sorted(Path(self.directory).rglob("*_discovery.cmake")):
            words = arguments(file.read_text())
            program, prefix = (words[words.index(key) + 1] for key in ("TEST_TARGET", "TEST_PREFIX"))
            yield Test(f"{prefix}*.*", rf"^{re.escape(prefix)}.*\.|^{program}_NOT_BUILT$",
                       words[words.index("TEST_EXECUTABLE"):words.index("TEST_WORKING_DIR")])
