"""Runs the process tests of a release, taken from the history, against the programs of this tree.

It runs in the root of the repository, with the variables that tests/process/CMakeLists.txt sets for the programs.
"""
import argparse
import os
import re
import runpy
import shutil
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

import exception_list
from exception_list import Excepted, Unusable

RUN_SECONDS_MAX = 1200
# A case that must fail often does so by waiting for its deadline, so it gets a short one.
FAILING_DEADLINE_SECONDS = 10
LIST_CASES = """
import sys, unittest
for suite in unittest.defaultTestLoader.loadTestsFromModule(__import__(sys.argv[1])):
    for case in suite:
        print(f"{sys.argv[1]}.{type(case).__name__}.{case.id().rpartition('.')[2]}")
"""
# The released tests were written for Debian's Python. They unpack data directories with their modes, and call
# os.pidfd_open, which not every build of Python has. subprocess is imported first, so it does not use the substitute.
SITE_CUSTOMIZATION = """
import ctypes, os, subprocess, tarfile
tarfile.TarFile.extraction_filter = staticmethod(tarfile.tar_filter)
vars(os).setdefault("pidfd_open", lambda pid: ctypes.CDLL(None).pidfd_open(pid, 0))
"""
FAILED_CASE = re.compile(r"^(?:FAIL|ERROR): (test\w+) \(__main__\.(\w+)", re.MULTILINE)


@dataclass(frozen=True)
class Run:
    """One process that runs cases of one file."""
    name: str
    script: Path
    cases: list[str]  # CLASS.METHOD
    must_fail: bool = False


class Suite:
    """The exported tree of a release, and the logs of its tests."""

    def __init__(self, release: str, commit: str) -> None:
        self.release = release
        self.tree = Path("build/released", release).absolute()
        self.tests = self.tree / "tests/process"
        self.logs = self.tree / "logs"
        self.environment = {**os.environ, "PYTHONPATH": str(self.tree / "tests/registry"),
                            "PYTHONDONTWRITEBYTECODE": "1"}
        # The explicit directory keeps git from using a repository above an exported tree.
        archive = subprocess.run(["git", "--git-dir=.git", "archive", commit], capture_output=True, check=False)
        if archive.returncode != 0:
            raise Unusable(f"the tests of release {release} are in commit {commit}, which git cannot read here. "
                           "Use a full clone, or run: git fetch --unshallow\n" + archive.stderr.decode().strip())
        shutil.rmtree(self.tree, ignore_errors=True)
        self.logs.mkdir(parents=True)
        subprocess.run(["tar", "-x", "--no-same-owner", "-C", self.tree], input=archive.stdout, check=True)
        (self.tree / "tests/registry").mkdir(parents=True, exist_ok=True)
        (self.tree / "tests/registry/sitecustomize.py").write_text(SITE_CUSTOMIZATION, encoding="utf-8")

    def cases_of(self, module: str) -> list[str]:
        listed = subprocess.run([sys.executable, "-c", LIST_CASES, module], cwd=self.tests, env=self.environment,
                                capture_output=True, text=True, check=False)
        if listed.returncode != 0 or not listed.stdout:
            raise Unusable(f"cannot list the cases of {module}.py of release {self.release}\n{listed.stderr}")
        return listed.stdout.split()

    def runs_of(self, module: str, exceptions: dict[str, Excepted]) -> tuple[list[Run], list[str]]:
        """Returns the runs of a file, and the problems of its exceptions."""
        script = self.tests / f"{module}.py"
        cases = self.cases_of(module)
        ordinary = [name.partition(".")[2] for name in cases if name not in exceptions]
        runs = [Run(module, script, ordinary)] if ordinary else []
        problems = []
        for name, excepted in exceptions.items():
            if name.partition(".")[0] != module:
                continue
            if name not in cases:
                problems.append(f"the exception {name} names no test")
                continue
            case = [name.partition(".")[2]]
            if excepted.must_fail:
                runs.append(Run(f"{name}.unchanged", script, case, must_fail=True))
            text = script.read_text(encoding="utf-8")
            for old, new in excepted.replacements:
                if old not in text:
                    problems.append(f"the exception {name} replaces {old!r}, which is not in {script.name}")
                text = text.replace(old, new)
            if not excepted.whole:
                amended = self.tests / f"amended.{name}.py"
                amended.write_text(text, encoding="utf-8")
                runs.append(Run(name, amended, case))
        return runs, problems

    def passes(self, run: Run, cases: list[str], log: Path) -> bool:
        deadline = {"SHOAL_TEST_DEADLINE": str(FAILING_DEADLINE_SECONDS)} if run.must_fail else {}
        with log.open("wb") as out:
            # `timeout` also ends the agents that the test has started.
            return subprocess.run(["timeout", "--verbose", "--kill-after=10", str(RUN_SECONDS_MAX), sys.executable,
                                   str(run.script), *cases], cwd=self.tests, env={**self.environment, **deadline},
                                  stdin=subprocess.DEVNULL, stdout=out, stderr=out, check=False).returncode == 0

    def problems_of(self, run: Run) -> list[str]:
        log = self.logs / f"{run.name}.log"
        passed = self.passes(run, run.cases, log)
        if run.must_fail:
            name = run.name.removesuffix(".unchanged")
            return [f"{name} passes unchanged, so remove its exception"] if passed else []
        if passed:
            for line in log.read_text(errors="replace").splitlines():
                if " ... skipped " in line:
                    print(f"{run.name}: {line}", flush=True)
            return []
        # A race in a released test cannot be repaired, so a failed case gets a second attempt.
        text = log.read_text(errors="replace")
        failed = sorted({f"{group}.{method}" for method, group in FAILED_CASE.findall(text)})
        if failed and len(FAILED_CASE.findall(text)) == len(re.findall(r"^(?:FAIL|ERROR): ", text, re.MULTILINE)):
            if self.passes(run, failed, log.with_suffix(".again.log")):
                print(f"{run.name}: passed only at the second attempt: {' '.join(failed)}; see {log}", flush=True)
                return []
        print(f"== {log}\n{text[-6000:]}", flush=True)
        return [f"{run.name} failed: {' '.join(failed) or 'no case is named'}; see {log}"]


def check(suite: Suite, exceptions: dict[str, Excepted], only: list[str], jobs: int) -> list[str]:
    """Runs all files of the suite, or only the given ones, and returns the problems."""
    modules = sorted(path.stem for path in suite.tests.glob("test_*.py"))
    if missing := set(only) - set(modules):
        raise Unusable(f"release {suite.release} has no tests named {', '.join(sorted(missing))}")
    if not modules:
        raise Unusable(f"release {suite.release} has no process tests")
    problems = [f"the exception {name} names no test" for name in exceptions if name.partition(".")[0] not in modules]
    runs = []
    with ThreadPoolExecutor(jobs) as pool:
        for more_runs, more_problems in pool.map(lambda module: suite.runs_of(module, exceptions), only or modules):
            runs += more_runs
            problems += more_problems
        unchanged = sum(len(run.cases) for run in runs if run.script.stem == run.name)
        excepted = sum(name.partition(".")[0] in (only or modules) for name in exceptions)
        amended = sum(run.script.name.startswith("amended.") for run in runs)
        print(f"release {suite.release}: {unchanged} cases unchanged, {amended} amended, "
              f"{excepted - amended} left out", flush=True)
        # The longest runs start first, so that all jobs end at about the same time.
        for more_problems in pool.map(suite.problems_of, sorted(runs, key=lambda run: -len(run.cases))):
            problems += more_problems
    return problems


def main() -> int:
    commits: dict[str, str] = runpy.run_path("tests/process/releases.py")["COMMITS"]
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("release", choices=list(commits))
    parser.add_argument("files", nargs="*", help="run only these files, such as test_api")
    parser.add_argument("--jobs", type=int, default=1, help="how many files run at the same time")
    arguments = parser.parse_args()
    try:
        exceptions = exception_list.read(list(commits))[arguments.release]
        suite = Suite(arguments.release, commits[arguments.release])
        problems = check(suite, exceptions, arguments.files, arguments.jobs)
    except Unusable as error:
        print(error, file=sys.stderr)
        return 2
    for problem in problems:
        print(f"release {arguments.release}: {problem}", file=sys.stderr)
    if problems:
        print(f"Restore what the release did. {exception_list.PATH} says which exceptions are allowed.",
              file=sys.stderr)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
