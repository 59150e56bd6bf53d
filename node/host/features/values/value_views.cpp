#include "node/host/features/values/value_views.h"

#include "node/agent/facts.h"
#include "node/api/content.h"
#include "node/host/core/node_names.h"
#include "node/platform/sys/clock.h"

#include <utility>

namespace shoal::host {
namespace {

using nlohmann::json;

bool is_json_text(ByteView bytes) {
    try {
        (void)json(to_text(bytes)).dump();  // Throws at what is not UTF-8.
        return true;
    } catch (const json::exception&) {
        return false;
    }
}

json describe_value(const ClusterView& cluster, const std::string& key,
                    const store::Version& version) {
    return {{"key", key.substr(agent::kKvPrefix.size())},
            {"generation", version.gen},
            {"author", display_name(cluster, version.author)},
            {"at", show_time(version.wall)},
            {"conflict", cluster.store().map().conflict(key)}};
}

void add_value(const store::Version& version, json& out) {
    if (is_json_text(version.body.view())) {
        out["value"] = to_text(version.body.view());
    } else {
        out["value_base64"] = api::to_base64(to_text(version.body.view()));
    }
}

}  // namespace

json view_values(const ClusterView& cluster, const std::string& prefix) {
    json out = json::array();
    const auto& map = cluster.store().map();
    const std::string from = std::string{agent::kKvPrefix} + prefix;
    for (auto at = map.all().lower_bound(from);
         at != map.all().end() && at->first.starts_with(from); ++at) {
        const auto* version = map.find(at->first);
        if (version == nullptr || version->tombstone) continue;
        auto one = describe_value(cluster, at->first, *version);
        one["size"] = version->body.size();
        out.push_back(std::move(one));
    }
    return out;
}

std::optional<json> view_value(const ClusterView& cluster, const std::string& key) {
    const std::string full = std::string{agent::kKvPrefix} + key;
    const auto* version = cluster.store().find(full);
    if (version == nullptr || version->tombstone) return std::nullopt;
    auto out = describe_value(cluster, full, *version);
    add_value(*version, out);
    return out;
}

json view_version(const ClusterView& cluster, const std::string& key,
                  const store::Version& version) {
    json out{{"generation", version.gen},
             {"author", display_name(cluster, version.author)},
             {"at", show_time(version.wall)},
             {"deleted", version.tombstone}};
    const auto* now = cluster.store().find(key);
    out["current"] = now != nullptr && *now == version;
    if (!version.bare && !version.tombstone) add_value(version, out);
    return out;
}

}  // namespace shoal::host
