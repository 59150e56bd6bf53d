"""The rules of the house that no compiler knows, as functions from a folder to a list of complaints.

A rule that is only written down is kept until the first busy week. Each complaint names the file, the
line and what to do instead. test_rules.py plants a violation of every rule and demands it is found.
"""
import os
import re

import classes
from endpoints import complete_tables, path_literals, routed_endpoints, write_permissions
from layers import DAEMON_PARTS, PURE, agent_users, floors, folder_sizes, impure_by_design, layers, writers
from sources import SOURCES, files, within

LINES_MAX = 500
GENERATED = (".gen.ts", ".ci/landing")
READS_BY_NAME_MAX = 100
_READ_BY_NAME = re.compile(r"\b(?:(?:texts?|count|items|number)_at|member|is_set|texts_of)\(")
# Words of others, kept as they wrote them.
STRANGERS = ("tests/fixtures/", "node/compose/specification/")
# A name without a registry means one that the program has to know. This file spells it for all others.
REGISTRY_NAMED = "node/api/default_registry.h"
# What a run must not depend on, spelt in code; the simulator shares the ban.
DETERMINISM = {
    r"_clock::now": "take an Instant as a parameter",
    r"std::random_device|std::mt19937|\b_distribution\b": "take a Random as a parameter",
    r"std::unordered_": "use std::map: iteration order reaches the wire",
    r"std::(thread|mutex|async|atomic)\b": "the machines are single-threaded",
    r"\bgetenv\b": "take it as a parameter",
}

# The loop of the agent proves it alive, so nothing there may wait for a disk. Only these sources of the host
# touch files at all. A new one is listed only if all its work on files goes through Disks
# (node/platform/sys/disks.h). Each with where it runs.
ON_A_THREAD = """
    containerd/common/gateway_connections.cpp containerd/common/log_files.cpp
    containerd/common/root_paths.cpp containerd/images/blob_files.cpp containerd/images/image_archive.cpp
    containerd/images/image_fetch.cpp containerd/images/layer_check.cpp
    containerd/mounts/root_files.cpp containerd/mounts/root_folder.cpp
    containerd/names/name_files.cpp host/copies/copy_files.cpp host/copies/file_edits.cpp
    host/copies/originals.cpp host/core/audit_files.cpp host/core/member_images.cpp host/core/space_watch.cpp
    host/features/backups/backup.cpp host/features/backups/image_export.cpp host/features/backups/install.cpp
    host/features/backups/link_targets.cpp host/features/backups/restic.cpp host/features/backups/restore.cpp
    host/features/backups/source.cpp host/features/backups/worker.cpp host/features/gateway/master.cpp
    host/features/imports/docker_check.cpp host/features/imports/docker_daemon.cpp
    host/features/imports/host_paths.cpp host/features/imports/host_paths.h host/features/imports/records.cpp
    host/features/imports/steps.cpp host/features/imports/survey.cpp host/features/imports/transfer.cpp
    host/providers/provider.cpp images/downloads.cpp images/look_up.cpp images/puller.cpp
    images/registry/endpoints.cpp images/registry/hosts_file.cpp images/spool.cpp images/spool.h
    images/tag_checker.cpp images/uploads.cpp network/dns/propagation.cpp network/netlink/files.cpp
    network/netlink/namespaces.cpp network/port_probe.cpp runtime/logs/keeper.cpp runtime/logs/layout.cpp
    runtime/logs/log_stream.cpp runtime/logs/rotation.cpp runtime/logs/sweep.cpp runtime/logs/time_index.cpp
    runtime/oci/blob_file.cpp runtime/oci/vendor.cpp volumes/directories.cpp volumes/group_access.cpp
    volumes/host_paths.cpp volumes/identity.cpp volumes/scratch.cpp volumes/trash.cpp""".split()
# Before the loop turns, after it has, or when somebody changes which cluster a node is in.
AT_A_START = """
    containerd/helper_files.cpp containerd/make_containerd_runtime.cpp containerd/parting.cpp
    daemon/agent_main.cpp daemon/options_file.cpp host/core/journal.cpp host/core/node.cpp host/core/upgrade_check.cpp
    network/netlink/program.cpp network/netlink/wire.cpp platform/http/unix_socket.cpp
    platform/identity/data_directory.cpp platform/identity/disk_encryption.cpp platform/identity/disk_key.cpp
    platform/identity/disk_key.h platform/identity/migration.cpp platform/identity/token.cpp
    platform/identity/unfinished.cpp platform/net/advertise.cpp platform/sys/files.cpp platform/sys/files.h
    runtime/oci/cgroup_parent.cpp""".split()
# Files that no disk has: /proc, /sys, /dev, /run. Or a path as a text.
IN_MEMORY = """
    containerd/client/tasks.cpp containerd/containerd_runtime.cpp containerd/exec/fifo.cpp
    containerd/exec/process_group.cpp containerd/mounts/mounting.cpp containerd/mounts/own_files.cpp
    containerd/mounts/socket_mounts.cpp daemon/docker_sockets.cpp host/core/host_usage.cpp
    host/core/node_setup.cpp host/features/gateway/directory.cpp images/unkept.cpp runtime/oci/devices.cpp
    runtime/oci/spec.cpp runtime/oci/usage.cpp""".split()
# On the loop all the same: to be mended, or for tests alone.
ON_THE_LOOP = """
    containerd/images/unpack.cpp host/core/recorder.cpp images/logins.cpp runtime/fake_runtime.cpp
    runtime/fake_runtime.h""".split()
# In a child process of the agent.
IN_A_CHILD = """
    containerd/mounts/share_child.cpp containerd/mounts/share_content.cpp""".split()
TOUCHES_FILES = {f"node/{name}" for name in ON_A_THREAD + AT_A_START + IN_MEMORY + ON_THE_LOOP + IN_A_CHILD}
_FILE_WORK = re.compile(
    r"std::(filesystem|[io]?fstream)\b|\bfs::\w+\(|(?<!\w)::(access|chmod|chown|fdatasync|fstatat|fsync|ftruncate|link"
    r"|lstat|mkdir|mkfifo|mount|open|openat|opendir|pread|pwrite|readlink|rename|rmdir|stat|statfs|statvfs|symlink"
    r"|truncate|umount2|unlink|utimensat)\(|\b(read_private|write_private|read_small)_file\(|\bsync_directory\("
    r"|\b((read|write)_encrypted_file|sync_file_system|make_directories)\(")

_NO_REGISTRY = "no host name of a registry"
_WORDS = {  # Spelt in halves, so that this file keeps its own rules.
    r"\b(" + "|".join(["TO" "DO", "FIX" "ME", "XX" "X", "HA" "CK"]) + r")\b": "do it, or leave it out",
    r"(?i)\b(" + "|".join(["clau" "de", "anthro" "pic", "open" "ai", "chat" "gpt", "co" "pilot", "ll" "m",
                           "language mo" "del", "ai[- ]gener" "ated", "co-auth" "ored-by", "sub" "agent",
                           "integr" "ator", "(this|previous|earlier|last) ses" "sion"]) +
    r")\b": "the text speaks of the product alone",
    r"(?i)\b(issue|pull request) #?\d": "text must stand without a tracker",
    r"(?<![\w.~-])/(wo" r"rk|works" r"pace|home/\w+)/": "no path of one machine",
    r"(?i)\b(docker" r"\.io|gh" r"cr\.io|qu" r"ay\.io|g" r"cr\.io|mcr\.micro" r"soft\.com|registry"
    r"\.k8s\.io|public\.e" r"cr\.aws)\b": _NO_REGISTRY,
}


def determinism(root):
    for path, lines in files(root, SOURCES):
        if not within(path, PURE + ("chaos/",)) or impure_by_design(path):
            continue
        for number, line in enumerate(lines, 1):
            code = line.split("//")[0]
            for pattern, instead in DETERMINISM.items():
                found = re.search(pattern, code)
                if found:
                    yield f"{path}:{number}: '{found.group()}' does not belong here: {instead}"


def disks(root):
    """The loop waits for no disk."""
    for path, lines in files(root, SOURCES):
        if not within(path, DAEMON_PARTS) or "/helpers/" in path or "/copier/" in path:
            continue
        touches = [number for number, line in enumerate(lines, 1) if _FILE_WORK.search(line.split("//")[0])]
        if touches and path not in TOUCHES_FILES:
            yield f"{path}:{touches[0]}: work on files goes through Disks, from a source that does so already"
        elif not touches and path in TOUCHES_FILES:
            yield f"{path}: touches no file any more: off the list in tests/house/rules.py"


_SEARCHED_SENTENCE = re.compile(r"""\b(happened|detail|sentence|summary|remark)(\.text|"\))?\s*
                                    (\.(find|rfind|starts_with|ends_with)\(\s*("|k[A-Z])|[!=]=\s*"[^"])""", re.X)
# These files read the messages of tar and of gRPC, which have no codes.
READS_OTHER_PROGRAMS = ("cli/copy/copy.cpp", "node/containerd/containerd_runtime.cpp")


def sentences(root):
    """Programs read codes."""
    for path, lines in files(root, SOURCES):
        if within(path, ("tests/", "chaos/")) or path in READS_OTHER_PROGRAMS:
            continue
        for found in _SEARCHED_SENTENCE.finditer("\n".join(lines)):
            yield f"{path}: searches the wording of '{found[1]}'; use a Cause (node/base/cause.h)"


def sizes(root):
    for path, lines in files(root, SOURCES + (".py", ".sh", ".cmake", ".ts", ".tsx", ".css", ".mjs", "")):
        count = len(lines) - (lines[-1] == "")
        if count > LINES_MAX and not path.endswith(GENERATED):
            yield f"{path}: {count} lines have grown too long to hold in the head (at most {LINES_MAX})"


def reads_by_name(root):
    """A misspelt name reads as empty, so the command line reads responses as the structs of node/api/endpoints."""
    count = sum(len(_READ_BY_NAME.findall(line))
                for path, lines in files(root, SOURCES) if path.startswith("cli/") for line in lines)
    if count > READS_BY_NAME_MAX:
        yield f"cli/: reads JSON by name {count} times (at most {READS_BY_NAME_MAX}): use node/api/endpoints"


def class_sizes(root):
    """A class is no boundary for what is inside of it."""
    for path, lines in files(root, SOURCES):
        yield from classes.complaints(path, lines)


def headers(root):
    for path, lines in files(root, (".h",)):
        if not lines[0].startswith("//"):
            yield f"{path}:1: a header opens with what it is and why"
        if "#pragma once" not in lines:
            yield f"{path}: lacks #pragma once"


def words(root):
    for path, lines in files(root):
        if path.startswith(STRANGERS):
            continue
        for number, line in enumerate(lines, 1):
            for pattern, instead in _WORDS.items():
                found = re.search(pattern, line)
                if found and not (path == REGISTRY_NAMED and instead == _NO_REGISTRY):
                    yield f"{path}:{number}: '{found.group()}': {instead}"


def readmes(root):
    for path, lines in files(root, (".txt",)):
        folder = os.path.dirname(path)
        if os.path.basename(path) != "CMakeLists.txt" or not any("shoal_library(" in line for line in lines):
            continue
        if not os.path.exists(os.path.join(root, folder, "README.md")):
            yield f"{folder}/: a library without a README.md"


# A section of a document by its number. The documents of the repository have headings instead.
_SECTION = re.compile(r"(?i)(?<![-\w])(architecture \d[\d.]*|protocol [a-k]\.\d+)")


def references(root):
    """A text says what it needs, or names a page that whoever has the repository can open."""
    pages = {os.path.basename(path) for path, _ in files(root, (".md",))}
    for path, lines in files(root):
        if path.startswith(STRANGERS) or path == "tests/house/test_rules.py":
            continue
        for number, line in enumerate(lines, 1):
            elsewhere = _SECTION.findall(line)
            elsewhere += [page for page in re.findall(r"(?<![\w*-])[\w-]+\.md\b", line) if page not in pages]
            for named in elsewhere:
                yield f"{path}:{number}: '{named}' is not in this repository: say the fact itself"


def _anchors(path):
    with open(path, encoding="utf-8") as file:
        for line in file:
            if line.startswith("#"):
                heading = re.sub(r"[^\w\- ]", "", line.lstrip("#").strip().lower())
                yield heading.replace(" ", "-")


def links(root):
    """Every relative link and every `docs/...` named in prose leads somewhere."""
    for path, lines in files(root, (".md",)):
        for number, line in enumerate(lines, 1):
            where = f"{path}:{number}: "
            for target in re.findall(r"\]\(([^)\s]+)\)", line):
                if re.match(r"[a-z]+:", target):
                    continue
                name, _, anchor = target.partition("#")
                file = os.path.join(root, os.path.dirname(path), name) if name else os.path.join(root, path)
                if not os.path.exists(file):
                    yield f"{where}{target} does not exist"
                elif anchor and anchor not in _anchors(file):
                    yield f"{where}{name or path} has no heading for #{anchor}"
            for named in re.findall(r"`(docs/[\w./-]+\.\w+)`", line):
                if not os.path.exists(os.path.join(root, named)):
                    yield f"{where}{named} does not exist"


def citations(root):
    """Every heading of the manual that a source cites exists. The simulator's oracles justify their exceptions so."""
    for path, lines in files(root, SOURCES):
        for number, line in enumerate(lines, 1):
            for page, anchor in re.findall(r"(docs/[\w/-]+\.md)#([\w-]+)", line):
                file = os.path.join(root, page)
                if not os.path.exists(file) or anchor not in _anchors(file):
                    yield f"{path}:{number}: {page} has no heading for #{anchor}"


ALL = (layers, floors, agent_users, writers, folder_sizes, determinism, disks, sizes, class_sizes, headers, words,
       sentences, readmes, references, links, citations, reads_by_name, path_literals, routed_endpoints,
       write_permissions, complete_tables)
