"""Which folder may include which, and how many sources a folder may have. rules.py lists these rules."""
import collections
import os
import re

from sources import SOURCES, files, within

# The parts of the real agent, from the bottom up. Each may include those before it, and the libraries of BELOW_DAEMON.
DAEMON_PARTS = tuple(f"node/{name}/" for name in
                     "platform network volumes runtime images containerd host compat daemon".split())
BELOW_DAEMON = ("membership/", "store/", "placement/", "trust/",
                *(f"node/{name}/" for name in "base os job agent catalog gateway access api".split()))
OPERATOR_EVIDENCE = tuple(f"chaos/operator/{name}" for name in ("oracles/", "declared.", "knowledge.", "world."))

# Each folder and the folders of ours it may include; the longest match counts.
LAYERS = {
    "node/base/": ("node/base/",),
    "node/os/": ("node/os/", "node/base/"),
    "membership/": ("membership/", "node/base/"),
    "store/": ("store/", "node/base/"),
    "node/job/": ("node/job/", "node/base/"),
    "placement/": ("placement/", "node/job/", "node/base/"),
    "trust/": ("trust/", "node/base/"),
    "node/agent/": ("node/agent/", "membership/", "store/", "placement/", "trust/", "node/job/", "node/base/"),
    "node/catalog/": ("node/catalog/", "placement/", "node/job/", "node/base/"),
    "node/gateway/": ("node/gateway/", "node/catalog/", "placement/", "node/job/", "node/base/"),
    "node/access/": ("node/access/", "placement/", "node/job/", "node/base/"),
    "node/api/": ("node/api/", "node/job/", "node/base/"),
    "node/compose/": ("node/compose/", "node/api/", "node/job/", "node/base/"),
    "node/manifests/": ("node/manifests/", "node/compose/", "node/api/", "node/job/", "node/base/"),
    **{part: BELOW_DAEMON + DAEMON_PARTS[:index + 1] for index, part in enumerate(DAEMON_PARTS)},
    "node/host/features/ui/page": (*BELOW_DAEMON, "node/platform/", "node/host/", "ui/assets.h"),
    "node/volumes/copier/": ("node/volumes/copier/", "node/os/", "node/base/"),
    "chaos/": ("chaos/", "node/agent/", "node/catalog/", "membership/", "store/", "placement/", "node/job/",
               "trust/", "node/base/"),
    # The oracles of the operator, and what they read, use none of the product's rules.
    **dict.fromkeys(OPERATOR_EVIDENCE, (*OPERATOR_EVIDENCE, "chaos/operator/action.h", "chaos/operator/sequence.h",
                                        "chaos/cluster.h", "chaos/oracles.h", "chaos/scenarios/volume_oracle.h",
                                        "placement/model/availability.h", "placement/model/copy_records.h")),
    "cli/": ("cli/", "node/api/", "node/compose/", "node/manifests/", "node/job/", "node/os/", "node/base/"),
    "cli/main": ("cli/", "node/volumes/copier/copier.h", "node/containerd/mounts/share_child.h"),
    # The one command that starts the daemon; it knows no more of the host than that door, and hands
    # it the runtime the host does not link.
    "cli/agent_command": ("cli/", "node/base/", "node/daemon/", "node/containerd/make_"),
}

# The machines: no clock, no socket, no thread, no chance. What is not listed is not allowed.
PURE = ("node/base/", "node/job/", "membership/", "store/", "placement/", "trust/", "node/agent/", "node/catalog/",
        "node/gateway/", "node/access/")
PURE_HEADERS = set("""algorithm array bit bitset cctype charconv chrono cinttypes cmath compare concepts
    cstddef cstdint cstdio cstdlib cstring deque expected functional initializer_list iterator limits list map
    memory numeric optional queue set span stdexcept string string_view tuple type_traits utility
    variant vector""".split())
# A library, and the only places that may include it.
THIRD_PARTY = {
    "msgpack": ("node/base/wire.", "tests/"),
    "rocksdb/": ("store/rocks_", "tests/rocks/"),
    "asio": (*DAEMON_PARTS, "tests/"),
    "sodium": (*DAEMON_PARTS, "tests/"),
    "grpc": ("node/containerd/", "tests/containerd/fake_containerd.", "tests/containerd/probe_client_test."),
    # Generated at build time, and slow to compile.
    "github.com/containerd/": tuple(f"node/containerd/client/{name}" for name in ("client", "stream", "stubs")),
    "google/protobuf": ("node/containerd/",),
    "absl/": ("node/host/features/jobs/time_zones.cpp", "node/containerd/client/connection.cpp"),
    "archive": ("node/containerd/images/archive.",),
    "spdlog/": (*DAEMON_PARTS, "cmake/libraries/spdlog.", "tests/fuzz/", "tests/host/core/access_test."),
    "ldns/": ("node/network/dns/records.",),
    "xxhash": ("node/volumes/copier/frames.cpp",),
    "http_parser": ("node/platform/http/",),
    "nghttp2/": ("node/platform/http/grpc_connection.cpp",),
    "yaml-cpp/": (*DAEMON_PARTS, "node/compose/", "cli/", "tests/"),
    "valijson/": ("node/compose/loader/schema.",),
    "nlohmann/": (*DAEMON_PARTS, "node/api/", "node/compose/", "cli/", "tests/", "cmake/libraries/json.",
                  "chaos/operator/main."),
    "CLI/": ("cli/", "chaos/", "node/daemon/"),
    "curl/": ("cli/", "node/images/registry/", "node/containerd/common/probe_"),
    "toml++/": ("node/images/registry/toml.h",),
}

# The folders inside each key of FLOORS, from the lowest floor up. A folder includes only itself and lower floors, so
# no cycle is possible. "*" stands for each folder at that place, and "" for the top folder.
FLOORS = {
    "node/platform/": ("sys", "http identity net view"),
    "node/volumes/": ("copier", ""),
    "node/runtime/": ("logs oci", ""),
    "node/images/": ("registry", ""),
    "node/host/": ("copies", "core", "providers router", "features/*"),
    "node/compat/": ("", "*"),
    "placement/": ("model", "rules", "coordinator executor", "addresses controllers copies", "failover", ""),
    "node/containerd/": ("client helpers", "common", "images mounts", "exec names", ""),
    "node/network/": ("rules", "netlink", "", "dns"),
    "node/compose/": ("yaml", "loader", "fields labels", ""),
    "cli/": ("text", "client", "frame", "data", "jobs", "copy images input manifests", "nodes", "gateway install",
             "deploy", "one_off", ""),
}
# The only includes within a floor: each of these may include those before it.
FEATURE_ORDER = ("features/gateway", "features/addresses", "features/services", "features/ui", "features/secrets",
                 "features/images", "features/jobs", "features/offers", "features/nodes", "features/backups",
                 "features/imports", "features/audit", "features/replicas", "features/timeline",
                 "features/callers")

# The host reads the agent through ClusterView, so a private change in these headers recompiles only two sources.
AGENT_HEADERS = ("node/agent/agent.h", "placement/placement.h", "placement/coordinator/coordinator.h",
                 "store/store.h", "store/acks.h", "membership/membership.h")
AGENT_USERS = ("node/host/core/machine.cpp", "node/platform/view/cluster_view.cpp")

# The functions of Member and of Leases that change the cluster state.
_WRITE = re.compile(r"(?:\.|->)(write|submit|publish|set_volume|restart_replica"
                    r"|hear|drop|revoke|set_maintenance|take)\(")
_NO_WRITERS = ("node/host/core/", "node/host/router/", "node/compat/", "node/daemon/")
# These call functions of other classes that have the same names.
_OWN_WRITES = {("node/host/core/member.cpp", "write"), ("node/host/core/machine.cpp", "take"),
               ("node/host/core/call_backs.cpp", "write"), ("node/host/core/token_call.cpp", "write"),  # to pipes
               ("node/host/core/member_trust.cpp", "write"), ("node/host/core/access_tokens.cpp", "write")}

FOLDER_SOURCES_MAX = 40


def _includes(lines):
    for number, line in enumerate(lines, 1):
        found = re.match(r'\s*#\s*include\s*([<"])([^">]+)', line)
        if found:
            yield number, found.group(1) == '"', found.group(2)


def impure_by_design(path):
    return path.startswith("store/rocks_")


def layers(root):
    """Siblings are strangers; the machines know nothing of the world."""
    for path, lines in files(root, SOURCES):
        layer = max((f for f in LAYERS if path.startswith(f)), key=len, default=None)
        if layer is None and path.startswith("node/"):
            yield f"{path}: its folder has no layer: add it to tests/house/layers.py"
        for number, ours, header in _includes(lines):
            where = f"{path}:{number}: "
            if ours:
                if layer and not within(header, LAYERS[layer]):
                    yield f"{where}{layer} may not include {header}"
                continue
            library = next((name for name in THIRD_PARTY if header.startswith(name)), None)
            if library:
                if not within(path, THIRD_PARTY[library]):
                    yield f"{where}<{header}> belongs in {', '.join(THIRD_PARTY[library])}"
            elif within(path, PURE) and not impure_by_design(path) and header not in PURE_HEADERS:
                yield f"{where}<{header}> does not belong in a machine; return an Effect"


def _floor_of(top, path):
    """(folder, number of its floor) of a file below `top`. The number is None if the folder has no floor."""
    parts = path[len(top):].split("/")[:-1]
    candidates = [("/".join(parts[:2]), parts[0] + "/*")] if len(parts) > 1 else []
    candidates.append(("".join(parts[:1]),) * 2)
    candidates += [(folder, "*") for folder in parts[:1]]
    for folder, row in candidates:
        for number, floor in enumerate(FLOORS[top]):
            if row in floor.split(" "):
                return folder, number
    return "/".join(parts), None


def _may_include(own, other):
    if own[0] in FEATURE_ORDER and other[0] in FEATURE_ORDER:
        return FEATURE_ORDER.index(other[0]) <= FEATURE_ORDER.index(own[0])
    return own == other or (other[1] is not None and other[1] < own[1])


def floors(root):
    """A folder includes only the floors below it, in each folder of FLOORS that contains it."""
    for path, lines in files(root, SOURCES):
        for top in (one for one in FLOORS if path.startswith(one)):
            own = _floor_of(top, path)
            if own[1] is None:
                yield f"{path}: its folder has no floor: give it one in tests/house/layers.py"
                continue
            for number, ours, header in _includes(lines):
                if ours and header.startswith(top) and not _may_include(own, _floor_of(top, header)):
                    yield f"{path}:{number}: {header} is not on a lower floor: move what both need further down"


def agent_users(root):
    """No other file of the host includes the agent, directly or through other headers."""
    includers = collections.defaultdict(list)
    for path, lines in files(root, SOURCES):
        for _, ours, header in _includes(lines):
            if ours:
                includers[header].append(path)
    reached, todo = {}, list(AGENT_HEADERS)
    while todo:
        header = todo.pop()
        for path in includers[header]:
            if path not in reached:
                reached[path] = header
                todo.append(path)
    for path, header in sorted(reached.items()):
        if within(path, DAEMON_PARTS) and path not in AGENT_USERS:
            yield f"{path}: includes the agent or one of its machines through {header}: use ClusterView"


def writers(root):
    """Only features change the cluster state. Others call an operation, which passes allow()."""
    for path, lines in files(root, SOURCES):
        if not within(path, _NO_WRITERS):
            continue
        for number, line in enumerate(lines, 1):
            for name in _WRITE.findall(line.split("//")[0]):
                if (path, name) not in _OWN_WRITES:
                    yield f"{path}:{number}: only features call {name}(): call an operation of a feature"


def folder_sizes(root):
    counts = collections.Counter(os.path.dirname(path) + "/" for path, _ in files(root, (".cpp",)))
    for folder, count in sorted(counts.items()):
        if count > FOLDER_SOURCES_MAX:
            yield f"{folder}: has {count} sources (at most {FOLDER_SOURCES_MAX}): split it by subject"
