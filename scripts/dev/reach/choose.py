"""Chooses the tests and stages that a change reaches. It runs in the root of the tree, and reads the changed paths.

It prints rows of four fields, separated by tabs: `stage` or `test`, the name, `run` or `skip`, and a remark. The remark
is the reason to run, or the regular expression for a skipped test. The single row `all` means that everything runs.
"""
import argparse
import os
import re
import subprocess
import sys
from collections.abc import Iterable, Iterator
from dataclasses import dataclass

from commands import Commands
from graph import Graph, Test
from mentions import PAGE, Mentions, commands_in
from tree import closure

# The kinds of files whose readers can be found. The build's and the gate's own files are not among them.
TRACEABLE = re.compile(r"(?!cmake/|scripts/dev/|.*CMakeLists\.txt$)((docs|tests|scripts|ui/(src|static|tests))/"
                       r"|.*\.(h|cpp|md)$)")
PROGRAM = "cli/shoal"
# A test with this label reads all files, so it always runs. It accounts only for its own modules.
WHOLE_TREE = "tree"
DAILY = {"unit", "house", "quick"}

Row = tuple[str, str, str, str]
EVERYTHING = ("all", "all", "run")


@dataclass
class Inputs:
    """The targets that a test or a stage needs, and the files that it reads when it runs."""
    targets: set[str]
    files: set[str]


class Change:
    def __init__(self, paths: list[str], graph: Graph, files: list[str]) -> None:
        self.paths = paths
        self.graph = graph
        self.mentions = Mentions(filter(TRACEABLE.match, files))
        self.commands = Commands(files)
        self.files = set(files)
        self.explained = set(filter(PAGE.match, paths))

    def inputs_of_test(self, test: Test) -> Inputs:
        paths = list(filter(os.path.isabs, test.words))
        targets = {target for path in paths if (target := self.graph.target_at(path))}
        scripts = self.files.intersection(os.path.relpath(os.path.realpath(path)) for path in paths)
        files = self.mentions.files_of(filter(TRACEABLE.match, scripts))
        for target in targets - {"all"}:
            for source in self.graph.sources(target) & self.files:
                if source.startswith("tests/"):
                    files |= self.mentions.read_by_source(source)
        return Inputs(targets, files)

    def inputs_of_stage(self, words: Iterable[str]) -> Inputs:
        """Each word is a target, a C++ source, a script, or a folder of data with a slash at its end."""
        inputs = Inputs(set(), set())
        for word in words:
            if word.endswith("/"):
                inputs.files |= self.mentions.named(word)
            elif word.endswith(".cpp"):
                inputs.files |= closure(word)
            elif word.endswith(".py"):
                inputs.files |= self.mentions.files_of(self.mentions.named(word))
            else:
                inputs.targets.add(word)
        return inputs

    def reason(self, inputs: Inputs) -> str:
        """Returns why the change reaches something with these inputs, or an empty string."""
        reasons = {path: reason for path in self.paths if (reason := self._reason(path, inputs))}
        self.explained.update(reasons)
        return next(iter(reasons.values()), "")

    def _reason(self, path: str, inputs: Inputs) -> str:
        if path in inputs.files:
            return f"it reads {path}"
        # The build only compresses pages.
        targets = [] if PAGE.match(path) else [one for one in sorted(inputs.targets) if path in self.graph.sources(one)]
        if targets == [PROGRAM] and (commands := self.commands.reached_by(path)) is not None:
            named = sorted({name for file in inputs.files for name in commands & commands_in(file)})
            return f"it names `{named[0]}`, which uses {path}" if named else ""
        return f"{path} is part of {targets[0]}" if targets else ""


def tree_files() -> list[str]:
    listed = subprocess.run(("git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"),
                            stdout=subprocess.PIPE, text=True, check=True).stdout
    return list(filter(os.path.isfile, listed.split("\0")))


def untraceable(paths: list[str]) -> Iterator[Row]:
    for path in paths:
        if not os.path.isfile(path):
            yield *EVERYTHING, f"{path} was removed"
        elif not TRACEABLE.match(path):
            yield *EVERYTHING, f"{path} can affect anything"


def choose(paths: list[str], graph: Graph, stages: dict[str, list[str]]) -> list[Row]:
    if configuring := graph.sources("build.ninja").intersection(paths):
        return [(*EVERYTHING, f"{min(configuring)} configures the build")]
    tests = graph.tests()
    if not tests:
        return [(*EVERYTHING, "the build has no tests")]
    change = Change(paths, graph, tree_files())
    rows: list[Row] = []
    reasons = {name: change.reason(change.inputs_of_stage(words)) for name, words in stages.items()}
    builds = {"release": "", "dev": ""}
    for test in tests:
        inputs = change.inputs_of_test(test)
        if WHOLE_TREE in test.labels or not (inputs.targets or inputs.files):
            reason = "it always runs"
            change.explained |= {path for path in inputs.files if path.startswith("tests/house/")}
        else:
            reason = change.reason(inputs)
        if "deep" in test.labels:
            continue
        rows.append(("test", test.name, "run", reason) if reason else ("test", test.name, "skip", test.pattern))
        if reason and inputs.targets:
            for preset in ("release", "dev") if test.labels & DAILY else ("release",):
                builds[preset] = builds[preset] or f"{test.name} needs it"
    if unknown := set(paths) - change.explained:
        return [(*EVERYTHING, f"no test is known to read {min(unknown)}")]
    return [("stage", name, "run" if reason else "skip", reason) for name, reason in (builds | reasons).items()] + rows


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--build", help="a configured build directory; without it, only the row `all` can be printed")
    parser.add_argument("--stage", action="append", nargs="+", default=[], metavar="WORD",
                        help="the name of a stage, and what it reads")
    arguments = parser.parse_args()
    paths = sorted(set(sys.stdin.read().splitlines()) - {""})
    rows = list(untraceable(paths))[:1]
    if not rows and arguments.build:
        rows = choose(paths, Graph(arguments.build), {name: words for name, *words in arguments.stage})
    for row in rows:
        print(*row, sep="\t")


if __name__ == "__main__":
    main()
