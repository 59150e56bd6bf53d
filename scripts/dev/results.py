"""Summarises the JUnit file that ctest has written."""
import argparse
import re
import sys
from collections import Counter
from dataclasses import dataclass
from pathlib import Path
from xml.etree import ElementTree

KINDS = ("unit tests", "house tests", "simulator seeds", "process tests")
RECORDED_SECONDS_MIN = 30
FAILED_CASE = re.compile(r"^(?:\[  FAILED  \] ([\w/]+\.[\w/]+)|(?:FAIL|ERROR): (\w+ \(.*?\))|(seed \d+): VIOLATED)",
                         re.MULTILINE)
FIRST_FAILURE = re.compile(r"^(?:FAIL|ERROR): |^\S+: Failure$", re.MULTILINE)
EXCERPT_LINES = 24


@dataclass(frozen=True)
class Entry:
    """One test of ctest, which usually is a program with many cases."""
    name: str
    seconds: float
    succeeded: bool
    output: str

    def kind(self) -> str:
        if self.name.endswith(".unit"):
            return "unit tests"
        return {"process": "process tests", "sim": "simulator seeds"}.get(self.name.partition(".")[0], "house tests")

    def total(self, pattern: str) -> int:
        """Adds the numbers that the pattern captures."""
        return sum(int(number) for number in re.findall(pattern, self.output, re.MULTILINE))

    def cases(self) -> Counter[str]:
        """Counts the cases by the closing lines of GoogleTest, of Python's unittest and of the simulator."""
        ran = self.total(r"^(?:Ran|\[=+\]) (\d+) tests? ") + len(re.findall(r"^seed \d+: ", self.output, re.MULTILINE))
        skipped = self.total(r"^(?:\[  SKIPPED \] |(?:OK|FAILED) \(.*skipped=)(\d+)")
        failed = 0
        if not self.succeeded:
            # A failed case can be named several times, and a program that has crashed names none.
            failed = max(1, len(set(FAILED_CASE.findall(self.output))))
        return Counter(passed=max(0, ran - skipped - failed), failed=failed, skipped=skipped)

    def excerpt(self) -> list[str]:
        """The lines from the first failed case on, or else the last ones."""
        first = FIRST_FAILURE.search(self.output)
        if first is None:
            return self.output.splitlines()[-EXCERPT_LINES:]
        return self.output[first.start():].splitlines()[:EXCERPT_LINES]


def read(path: Path) -> list[Entry]:
    return [Entry(case.attrib["name"], float(case.attrib["time"]), case.get("status") == "run",
                  case.findtext("system-out", "")) for case in ElementTree.parse(path).iter("testcase")]


def print_counts(entries: list[Entry]) -> None:
    def text(group: list[Entry]) -> str:
        cases = sum((entry.cases() for entry in group), Counter[str]())
        skipped = f", {cases['skipped']} skipped" if cases["skipped"] else ""
        return f"{cases['passed']} passed, {cases['failed']} failed{skipped}"

    for kind in KINDS:
        print(f"{kind + ':':<17}{text([entry for entry in entries if entry.kind() == kind])}")
    print(f"{'total:':<17}{text(entries)}")


def print_seconds(entries: list[Entry]) -> None:
    for entry in sorted(entries, key=lambda entry: -entry.seconds):
        if entry.seconds >= RECORDED_SECONDS_MIN:
            print(f"{entry.seconds:.0f} {entry.name}")


def print_failures(entries: list[Entry]) -> None:
    for entry in entries:
        if not entry.succeeded:
            print(f"\n== {entry.name} has failed", *entry.excerpt(), sep="\n")


def main() -> None:
    summaries = {"counts": print_counts, "seconds": print_seconds, "failures": print_failures}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("summary", choices=summaries, help="the cases by kind, the slow tests, or the failed ones")
    parser.add_argument("file", type=Path)
    arguments = parser.parse_args()
    try:
        entries = read(arguments.file)
    except (OSError, ElementTree.ParseError) as error:
        sys.exit(f"ctest has left no readable results: {error}")
    summaries[arguments.summary](entries)


if __name__ == "__main__":
    main()
