#include "node/host/features/replicas/disk_usage.h"

#include "node/host/core/node_names.h"
#include "node/host/runtime/runtime.h"
#include "node/host/sys/disks.h"

#include <filesystem>

namespace shoal::host {
namespace {

using nlohmann::json;

void add_disk(json& out, const std::string& node, const char* use, std::filesystem::path path) {
    std::error_code failure;
    // The directory of volumes may be created only with the first of them.
    while (path.has_relative_path() && !std::filesystem::exists(path, failure) && !failure) {
        path = path.parent_path();
    }
    const auto space = std::filesystem::space(path, failure);
    if (failure) return;
    out.push_back({{"node", node},
                   {"use", use},
                   {"used_bytes", space.capacity - space.free},
                   {"free_bytes", space.available}});
}

}  // namespace

void measure_disks(Member& member, std::function<void(json)> done) {
    const Images* store = member.runtime() == nullptr ? nullptr : member.runtime()->images();
    const auto measure = [node = display_name(member.cluster(), member.cluster().self()),
                          volumes = member.birth().volume_path,
                          images = store == nullptr ? "" : store->storage()]() -> Result<json> {
        auto out = json::array();
        add_disk(out, node, "volumes", volumes);
        if (!images.empty()) add_disk(out, node, "images", images);
        return out;
    };
    member.birth().disks->run(
        {.place = "free space", .what = "measuring disks", .patience = std::chrono::seconds{1}},
        measure, [done = std::move(done)](const Result<json>& disks) {
            done(disks ? *disks : json::array());
        });
}

}  // namespace shoal::host
