"""Builds a commit in a temporary copy without the compiler cache, and prints the CPU seconds of each library."""
import argparse
import collections
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import NamedTuple

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[2]
CENTRAL_HEADER = "node/job/spec.h"


class Unit(NamedTuple):
    output: str
    seconds: float
    memory_kib: int

    def library(self) -> str:
        return self.output.rpartition("CMakeFiles/")[2].partition(".dir/")[0].removeprefix("shoal_")


def run(*command: str | Path, cwd: Path) -> str:
    ran = subprocess.run(command, cwd=cwd, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    if ran.returncode != 0:
        sys.exit(f"{ran.stdout[-4000:]}\nbench build: {command[0]} failed")
    return ran.stdout


def export(commit: str, tree: Path) -> None:
    run("git", "archive", "--output", tree / "sources.tar", commit, cwd=ROOT)
    run("tar", "-xf", "sources.tar", cwd=tree)
    (tree / "build").mkdir()
    for path in ("build/protos", "ui/node_modules"):
        (tree / path).symlink_to((ROOT / path).resolve())


def build(tree: Path, preset: str, target: str, jobs: str) -> list[Unit]:
    log = tree / f"{preset}.times"
    launcher = f"{sys.executable};{HERE / 'timed.py'};{log}"
    run("cmake", "--preset", preset, f"-DCMAKE_CXX_COMPILER_LAUNCHER={launcher}", cwd=tree)
    run("ninja", "-j", jobs, target, cwd=tree / "build" / preset)
    rows = (line.split() for line in log.read_text(encoding="utf-8").splitlines())
    return [Unit(output, float(seconds), int(memory)) for output, seconds, memory in rows]


def outdated_after_change(tree: Path, preset: str, target: str) -> set[str]:
    """The files that ninja would compile again after a change of the central header."""
    os.utime(tree / CENTRAL_HEADER)
    directory = tree / "build" / preset
    # In a dry run of build.ninja itself, ninja would only check whether CMake has to run again.
    (directory / "dry.ninja").write_text("include build.ninja\n", encoding="utf-8")
    return set(re.findall(r"Building CXX object (\S+)", run("ninja", "-f", "dry.ninja", "-n", target, cwd=directory)))


def print_table(units: list[Unit], outdated: set[str]) -> None:
    libraries = collections.defaultdict(list)
    for unit in units:
        libraries[unit.library()].append(unit)
    rows = sorted(libraries.items(), key=lambda row: -sum(unit.seconds for unit in row[1]))
    print(f"{'library':24}{'units':>6}{'cold s':>9}{'after spec.h':>14}{'peak MiB':>10}")
    for name, own in [*rows, ("total", units)]:
        print(f"{name:24}{len(own):6}{sum(unit.seconds for unit in own):9.0f}"
              f"{sum(unit.seconds for unit in own if unit.output in outdated):14.0f}"
              f"{max(unit.memory_kib for unit in own) // 1024:10}", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(prog="./dev bench build", description=__doc__)
    parser.add_argument("presets", nargs="*", default=["dev", "release"], metavar="PRESET")
    parser.add_argument("--commit", default="HEAD")
    parser.add_argument("--target", default="shoal", help="./dev test builds quick_test_programs")
    parser.add_argument("--jobs", default="1")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="shoal-build-") as directory:
        tree = Path(directory)
        export(options.commit, tree)
        for preset in options.presets:
            print(f"\n{options.target} of {options.commit}, preset {preset}", flush=True)
            units = build(tree, preset, options.target, options.jobs)
            print_table(units, outdated_after_change(tree, preset, options.target))


if __name__ == "__main__":
    main()
