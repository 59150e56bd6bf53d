"""clang-tidy over some files, many at a time; `./dev lint` names them.

    changed.py unknown VERDICTS SINCE <FILES               those whose verdict is not remembered, each after the
                                                           commit since which its lines count
    changed.py check VERDICTS SINCE BUILD SECONDS <FILES   findings in FILES, in lines that changed since that
                                                           commit; 1 if there are any

Among FILES, a line `unlinted COMMIT PATH` is a file that an earlier change has left unread. Those are read first, and
then new files. What is not read within SECONDS is listed, and is no failure.

Most of clang-tidy's time goes into headers that all sources share. So some files are read as one, which
takes a third of the time; those whose names collide go into the next round. The analyser looks less deep
than by itself; what it finds then must come true for the file alone, looked at in full.
"""
import collections
import concurrent.futures
import math
import os
import re
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterable, Iterator, Sequence

from changes import Changes
from tree import CONFIG, TOOL, Compiled, Flags, Lines, Verdicts, closure

COMPILER = "clang++-22"
AT_ONCE = 2
TOGETHER_MAX = 10
SHALLOW = ("-Xclang", "-analyzer-config", "-Xclang", "mode=shallow")
FINDING = re.compile(r"^(?P<path>/[^:\n]+):(?P<line>\d+):\d+: (?:error|warning|fatal error): .*$", re.MULTILINE)
ANALYSED = "[clang-analyzer-"
BROKEN = "[clang-diagnostic-error]"
OWED = "unlinted "

# path -> what was found in it, each with its notes
Findings = dict[str, list[str]]


class Tidy:
    """Looks at files, some at a time; of what it finds in others only that they do not compile counts."""

    def __init__(self, build: str, files: Iterable[str], lines: Lines, deadline: float) -> None:
        self.deadline = deadline
        self.root = os.getcwd()
        self.compiled = Compiled(build)
        self.files = frozenset(files)
        self.lines = lines

    def check(self, paths: Sequence[str]) -> Findings:
        """What is found in these files, including the headers that a source borrows from others of its unit."""
        found = self.look(paths)
        for path in paths:
            if len(paths) > 1 and path.endswith(".cpp") and path not in found:
                flags = self.compiled.own.get(path, self.compiled.flags)
                ran = self._run(COMPILER, "-fsyntax-only", "-w", *flags, path)
                if ran.returncode != 0:
                    found[path] = [f"{path} does not compile by itself:\n{ran.stdout[:2000]}"]
        return found

    def look(self, paths: Sequence[str]) -> Findings:
        """What is found in these files."""
        apart: list[str] = []
        if len(paths) == 1:
            found = self._alone(paths[0], SHALLOW)
        else:
            found, apart = self._together(paths)
        for path, said in list(found.items()):
            if any(ANALYSED in text for text in said):
                found[path] = self._alone(path).get(path, [])
        if apart:
            for path, said in self.look(apart).items():
                found.setdefault(path, []).extend(said)
        return {path: said for path, said in found.items() if said}

    def _alone(self, path: str, more: Flags = ()) -> Findings:
        """A header: through a source that includes it. Without one it would be read as C."""
        source = path if path.endswith(".cpp") else self.compiled.user(path)
        language = () if source.endswith(".cpp") else ("-xc++", "-Wno-pragma-once-outside-header")
        flags = self.compiled.own.get(source, self.compiled.flags)
        return self._tidy(os.path.join(self.root, source), (*flags, *more, *language))

    def _together(self, paths: Sequence[str]) -> tuple[Findings, list[str]]:
        with tempfile.TemporaryDirectory(prefix="shoal-tidy-") as folder:
            # By this name the analyser knows that what is included are sources.
            source = os.path.join(folder, "UnifiedSource.cpp")
            self._unite(source, paths)
            wrong = self._colliding(source, paths)
            # One stays in any case, or this would never end.
            fit = [path for path in paths if path not in wrong] or [paths[0]]
            apart = [path for path in paths if path not in fit]
            if len(fit) == 1:
                return self._alone(fit[0], SHALLOW), apart
            self._unite(source, fit)
            found = self._tidy(source, (*self.compiled.flags, *SHALLOW))
        # The compiler does not name every file that collides.
        if any(BROKEN in text for said in found.values() for text in said):
            return self.look(fit[::2]), apart + fit[1::2]
        return found, apart

    def _unite(self, source: str, paths: Iterable[str]) -> None:
        with open(source, "w", encoding="utf-8") as file:
            file.writelines(f'#include "{self.root}/{path}"\n' for path in paths)

    def _colliding(self, source: str, paths: Sequence[str]) -> Sequence[str]:
        """Those that do not compile after the others before them."""
        ran = self._run(COMPILER, "-fsyntax-only", "-ferror-limit=0", "-w", *self.compiled.flags, source)
        if ran.returncode == 0:
            return []
        # Each error comes after the lines that say through which includes it was reached.
        reached = re.findall(re.escape(source) + r":(\d+):\n(?:In file .*\n)*.*error: ", ran.stdout)
        return [paths[number] for number in sorted({int(line) - 1 for line in reached})] or paths

    def _tidy(self, source: str, flags: Flags) -> Findings:
        ran = self._run(TOOL, "--quiet", f"--config-file={CONFIG}", "--checks=-bugprone-suspicious-include",
                        "--header-filter=.*", source, "--", *flags)
        found: Findings = collections.defaultdict(list)
        starts = list(FINDING.finditer(ran.stdout))
        ends = [start.start() for start in starts[1:]] + [len(ran.stdout)]
        for start, end in zip(starts, ends):
            path = os.path.relpath(os.path.realpath(start["path"]))
            if BROKEN in start[0] or self._counts(path, int(start["line"])):
                # Notes count what a function's complexity is made of; of the analyser they are the way to the bug.
                said = (ran.stdout[start.start():end] if ANALYSED in start[0] else start[0])
                said = said.replace(",-warnings-as-errors]", "]")
                found[path].append(said.replace(self.root + "/", "").rstrip())
        if ran.returncode != 0 and not starts:
            found[source].append(f"{source}: {TOOL} ended with {ran.returncode}: {ran.stdout[-2000:]}")
        return found

    def _counts(self, path: str, line: int) -> bool:
        return path in self.files and (path not in self.lines or line in self.lines[path])

    def _run(self, *words: str) -> subprocess.CompletedProcess[str]:
        left = self.deadline - time.monotonic()
        if left <= 0:
            raise subprocess.TimeoutExpired(words, 0)
        return subprocess.run(words, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                              errors="replace", check=False, timeout=None if math.isinf(left) else left)


def batches(paths: Sequence[str]) -> Iterator[list[str]]:
    """In the order given, by and large: of what is looked at at once, neighbours are read together."""
    size = min(TOGETHER_MAX, -(-len(paths) // AT_ONCE))
    for start in range(0, len(paths), size * AT_ONCE):
        near = sorted(paths[start:start + size * AT_ONCE])
        yield from (near[first:first + size] for first in range(0, len(near), size))


def check(tidy: Tidy, paths: Sequence[str], verdicts: Verdicts) -> tuple[set[str], set[str]]:
    """Prints what is found. Returns the files it is in, and the files for which no time was left."""
    left: set[str] = set()
    told: set[str] = set()
    wrong: set[str] = set()
    pool = concurrent.futures.ThreadPoolExecutor(AT_ONCE)
    try:
        running = {pool.submit(tidy.check, batch): batch for batch in batches(paths)}
        for done in concurrent.futures.as_completed(running):
            try:
                found = done.result()
            except subprocess.TimeoutExpired:
                left.update(running[done])
                continue
            wrong.update(found)
            # A finding in a header may need the source to be seen: then neither is clean.
            # One outside of the tree, as in a template of the library, may be the fault of any of them.
            if all(any(place in closure(path) for path in running[done]) for place in found):
                verdicts.remember(path for path in running[done] if not closure(path) & found.keys())
            for said in sorted({said for all_said in found.values() for said in all_said} - told):
                print(said, flush=True)
                told.add(said)
    finally:
        pool.shutdown(cancel_futures=True)
    return wrong, left


def main() -> None:
    verb, folder, since, *more = sys.argv[1:]
    changes = Changes(since)
    lines = sys.stdin.read().splitlines()
    changes.add_owed(line.removeprefix(OWED) for line in lines if line.startswith(OWED))
    files = changes.worth_reading(path for path in lines if path)
    verdicts = Verdicts(folder, changes.lines)
    unknown = [path for path in files if not verdicts.clean(path)]
    if verb == "unknown":
        for path in sorted(unknown):
            print(changes.owed.get(path, since), path)
        return
    verdicts.forget_old()
    build, seconds = more
    began = time.monotonic()
    wrong: set[str] = set()
    left: set[str] = set()
    if unknown:  # With nothing to look at, nobody has configured a build.
        wrong, left = check(Tidy(build, files, changes.lines, began + float(seconds)), unknown, verdicts)
    for path in sorted(left, key=unknown.index):
        print(f"clang-tidy: no time was left for {path}")
    print(f"clang-tidy: {len(files)} files changed, {len(files) - len(unknown)} known to be clean, "
          f"{len(unknown) - len(left)} looked at in {time.monotonic() - began:.0f} s, {len(wrong)} with findings"
          + (f"; {len(left)} LEFT for ./dev lint, or for the next change" if left else ""))
    sys.exit(1 if wrong else 0)


if __name__ == "__main__":
    main()
