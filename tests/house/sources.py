"""Reads the text files of the repository for the rules."""
import os

SOURCES = (".h", ".cpp")
TEXTS = SOURCES + (".py", ".sh", ".md", ".txt", ".cmake", ".json", ".yaml", ".yml", "")
SKIPPED = {".git", ".cache", "build", "__pycache__", "node_modules"}


def files(root, endings=TEXTS):
    """(path relative to root, lines) of every text file, in a fixed order."""
    for folder, folders, names in os.walk(root):
        folders[:] = sorted(f for f in folders if f not in SKIPPED)
        for name in sorted(names):
            if os.path.splitext(name)[1] not in endings or name == "LICENSE" or name in SKIPPED:
                continue
            path = os.path.join(folder, name)
            with open(path, encoding="utf-8", errors="replace") as file:
                yield os.path.relpath(path, root), file.read().split("\n")


def within(path, folders):
    return any(path.startswith(folder) for folder in folders)
