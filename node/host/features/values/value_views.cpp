#include "node/host/features/values/value_views.h"

#include "node/agent/facts.h"
#include "node/api/content.h"
#include "node/host/core/node_names.h"
#include "node/platform/sys/clock.h"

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

api::ValueFacts describe_value(const ClusterView& cluster, const std::string& key,
                               const store::Version& version) {
    return {.key = key.substr(agent::kKvPrefix.size()),
            .generation = version.gen,
            .author = display_name(cluster, version.author),
            .at = show_time(version.wall),
            .conflict = cluster.store().map().conflict(key)};
}

api::ValueContent value_content(const store::Version& version) {
    const auto bytes = version.body.view();
    if (is_json_text(bytes)) return {.value = to_text(bytes)};
    return {.value_base64 = api::to_base64(to_text(bytes))};
}

}  // namespace

std::vector<api::ValueLine> view_values(const ClusterView& cluster, const std::string& prefix) {
    std::vector<api::ValueLine> out;
    const auto& map = cluster.store().map();
    const std::string from = std::string{agent::kKvPrefix} + prefix;
    for (auto at = map.all().lower_bound(from);
         at != map.all().end() && at->first.starts_with(from); ++at) {
        const auto* version = map.find(at->first);
        if (version == nullptr || version->tombstone) continue;
        out.push_back({describe_value(cluster, at->first, *version), version->body.size()});
    }
    return out;
}

std::optional<api::StoredValue> view_value(const ClusterView& cluster, const std::string& key) {
    const std::string full = std::string{agent::kKvPrefix} + key;
    const auto* version = cluster.store().find(full);
    if (version == nullptr || version->tombstone) return std::nullopt;
    return api::StoredValue{describe_value(cluster, full, *version), value_content(*version)};
}

api::PastValue view_version(const ClusterView& cluster, const std::string& key,
                            const store::Version& version) {
    api::PastValue out{.generation = version.gen,
                       .author = display_name(cluster, version.author),
                       .at = show_time(version.wall),
                       .deleted = version.tombstone};
    const auto* now = cluster.store().find(key);
    out.current = now != nullptr && *now == version;
    if (!version.bare && !version.tombstone) out.content = value_content(version);
    return out;
}

}  // namespace shoal::host
