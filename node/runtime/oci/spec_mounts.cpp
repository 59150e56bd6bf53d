#include "node/runtime/oci/spec_mounts.h"

#include "node/api/quantities.h"
#include "node/job/shares.h"

#include <algorithm>
#include <utility>

namespace shoal::host::oci {
namespace {

using Json = nlohmann::json;
using job::Mount;
using job::MountKind;

Json of_memory(const Mount& mount) {
    auto options = Json::array({"nosuid", "nodev", "noexec"});
    options.push_back("mode=" + api::octal(mount.mode == 0 ? 01777 : mount.mode));
    if (mount.size_bytes != 0) options.push_back("size=" + std::to_string(mount.size_bytes));
    if (mount.read_only) options.push_back("ro");
    return {{"destination", mount.target},
            {"type", "tmpfs"},
            {"source", "tmpfs"},
            {"options", std::move(options)}};
}

// Device files in a volume do not work. For a path of the host, the device cgroup decides.
Json of_folder(const Mount& mount, const HostFacts& host) {
    auto options = Json::array({"rbind", "rprivate"});
    if (mount.kind == MountKind::Volume || mount.kind == MountKind::Scratch) {
        options.push_back("nodev");
    }
    if (job::is_share(mount)) {
        // The runtime replaces the flags with which the share was mounted.
        options.insert(options.end(), {"nosuid", "nodev"});
        if (job::has_share_option(mount, "noexec")) options.push_back("noexec");
    }
    options.push_back(mount.read_only ? "ro" : "rw");
    // "ro" alone leaves the mounts below the folder writable.
    if (mount.read_only && host.recursive_read_only) options.push_back("rro");
    return {{"destination", mount.target},
            {"type", "bind"},
            {"source", mount.source},
            {"options", std::move(options)}};
}

void put(Json& mounts, Json one) {
    const auto same = std::find_if(mounts.begin(), mounts.end(), [&](const Json& other) {
        return other["destination"] == one["destination"];
    });
    if (same != mounts.end()) mounts.erase(same);
    mounts.push_back(std::move(one));
}

}  // namespace

void add_mounts(Json& mounts, const SpecWish& wish) {
    for (const Mount& mount : wish.container.mounts) {
        put(mounts,
            mount.kind == MountKind::Tmpfs ? of_memory(mount) : of_folder(mount, wish.host));
    }
    for (const FileMount& file : wish.files) {
        put(mounts, {{"destination", file.target},
                     {"type", "bind"},
                     {"source", file.source},
                     {"options", {"bind", "ro", "nosuid", "nodev"}}});
    }
}

}  // namespace shoal::host::oci
