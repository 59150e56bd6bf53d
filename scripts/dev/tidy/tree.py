"""Sources and headers as clang-tidy needs them: what each includes, the flags it is compiled with, and a
verdict that is remembered for as long as neither changes.
"""
import functools
import hashlib
import json
import os
import re
import shlex
import shutil
import subprocess
import time
from collections.abc import Iterable, Iterator

TOOL = "clang-tidy-22"
CONFIG = ".clang-tidy"
REMEMBERED_DAYS = 60
INCLUDE = re.compile(rb'^\s*#\s*include\s+["<]([^">]+)[">]', re.MULTILINE)
# Followed by a word of their own.
WITH_WORD = ("-include", "-isystem")
PLANTED_BUGS = "-DSHOAL_MUTANTS"

Flags = tuple[str, ...]
# path -> lines that count; of a file that is not in it, all do
Lines = dict[str, set[int]]


@functools.cache
def text(path: str) -> bytes:
    with open(path, "rb") as file:
        return file.read()


@functools.cache
def included(path: str) -> tuple[str, ...]:
    """Files of this tree that one includes itself, by the root or beside it."""
    out = []
    for name in INCLUDE.findall(text(path)):
        for at in (name.decode(), os.path.join(os.path.dirname(path), name.decode())):
            if not os.path.isabs(at) and os.path.isfile(at):
                out.append(os.path.normpath(at))
                break
    return tuple(out)


@functools.cache
def closure(path: str) -> frozenset[str]:
    """The file and all of this tree that comes with it."""
    seen, found = {path}, [path]
    while found:
        new = set(included(found.pop())) - seen
        seen |= new
        found += new
    return frozenset(seen)


class Verdicts:
    """Files that were clean, by a hash of all that was read and of the lines that counted; every clone of a
    user shares them."""

    def __init__(self, folder: str, lines: Lines) -> None:
        self.folder = folder
        self.lines = lines
        # Part of every key: verdicts of another tool are no verdicts.
        self.tool = shutil.which(TOOL) and subprocess.run((TOOL, "--version"), stdout=subprocess.PIPE, text=True,
                                                          check=True).stdout
        os.makedirs(folder, exist_ok=True)

    def _place(self, path: str) -> str:
        counted = sorted(self.lines[path]) if path in self.lines else "all"
        key = hashlib.sha256(f"{self.tool}\0{path}\0{counted}\0".encode())
        for part in (CONFIG, *sorted(closure(path))):
            key.update(hashlib.sha256(text(part)).digest())
        return os.path.join(self.folder, key.hexdigest())

    def clean(self, path: str) -> bool:
        try:
            os.utime(self._place(path))
            return True
        except FileNotFoundError:
            return False

    def remember(self, paths: Iterable[str]) -> None:
        for path in paths:
            with open(self._place(path), "w", encoding="ascii"):
                pass

    def forget_old(self) -> None:
        for entry in os.scandir(self.folder):
            if entry.stat().st_mtime < time.time() - REMEMBERED_DAYS * 86400:
                os.unlink(entry.path)


def meant_for_clang(command: str) -> Iterator[Flags]:
    """What g++ is told of the language and of where things are: no warnings, no optimising, and none of
    its precompiled headers, which clang cannot read."""
    words = iter(shlex.split(command))
    for word in words:
        if word in WITH_WORD:
            value = next(words)
            if not value.endswith("cmake_pch.hxx"):
                yield word, value
        elif word.startswith(("-D", "-I", "-std=")) or word == "-pthread":
            yield (word,)


def library_of_gcc() -> Flags:
    """Makes clang read the C++ library of the `g++` in PATH, as cmake/clang.cmake does."""
    libgcc = subprocess.run(("g++", "-print-libgcc-file-name"), stdout=subprocess.PIPE, text=True, check=True).stdout
    return (f"--gcc-install-dir={os.path.dirname(libgcc)}",)


class Compiled:
    """What CMake's compile_commands.json says of all sources: which there are, and one set of flags that fits
    every one of them, so that any can be read together."""

    def __init__(self, build: str) -> None:
        with open(os.path.join(build, "compile_commands.json"), encoding="utf-8") as file:
            entries = json.load(file)
        library = library_of_gcc()
        # For a source that fits no others.
        self.own: dict[str, Flags] = {}
        flags: dict[str, Flags] = {}
        for entry in entries:
            parts = list(meant_for_clang(entry["command"]))
            self.own.setdefault(os.path.relpath(os.path.realpath(entry["file"])),
                                tuple(word for flag in parts for word in flag) + library)
            for flag in parts:
                # A macro has the value that was seen first.
                flags.setdefault(" ".join(flag).partition("=")[0], flag)
        flags.pop(PLANTED_BUGS, None)
        self.flags = tuple(word for flag in flags.values() for word in flag) + library

    def user(self, header: str) -> str:
        """A source that includes the header: its own, or one beside it, before others. Or itself."""
        stem, folder = os.path.splitext(header)[0], os.path.dirname(header)

        def distance(path: str) -> tuple[bool, bool, int, str]:
            return os.path.splitext(path)[0] != stem, os.path.dirname(path) != folder, len(closure(path)), path

        sources = filter(os.path.isfile, self.own)
        return min((path for path in sources if header in closure(path)), key=distance, default=header)
