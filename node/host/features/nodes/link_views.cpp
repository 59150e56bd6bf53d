#include "node/host/features/nodes/link_views.h"

#include "node/host/core/network_views.h"
#include "node/host/core/node_names.h"
#include "node/host/core/verdict.h"

#include <algorithm>
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

namespace shoal::host {
namespace {

using nlohmann::json;

constexpr std::size_t kAbsentShown = 16;

double seconds(Duration duration) {
    return static_cast<double>(duration.count()) / 1e6;
}

std::string blocked_way(const Sight& sight, const NodeId& node) {
    const auto found = sight.blocked.find(node);
    if (found == sight.blocked.end()) return "";
    return found->second == Blocked::In ? "in" : "out";
}

bool is_other(const Sight& sight, const membership::Member& member) {
    return member.claim.about != sight.cluster.self() && member.standing != Standing::Left;
}

}  // namespace

json view_link(const Sight& sight, const membership::Member& member) {
    const bool measured = member.rtt != Duration{};
    const bool heard = member.heard != Instant{};
    json out{{"standing", std::string{to_string(member.standing)}},
             {"standing_s", seconds(sight.now - member.since)},
             {"answer", std::string{to_string(member.link)}},
             {"heard_s", heard ? json(seconds(sight.now - member.heard)) : json(nullptr)},
             {"local_health", member.health},
             {"announced", member.announced},
             {"rtt_ms", measured ? json(seconds(member.rtt) * 1e3) : json(nullptr)},
             {"udp_blocked", blocked_way(sight, member.claim.about)},
             {"tcp_blocked", member.streams_blocked ? "out" : ""}};
    out.update(view_way(sight, member.claim.about));
    return out;
}

json view_links(const Sight& sight) {
    json links = json::array();
    for (const membership::Member& member : sight.cluster.membership().members()) {
        if (!is_other(sight, member)) continue;
        auto link = view_link(sight, member);
        link["id"] = to_hex(member.claim.about);
        links.push_back(std::move(link));
    }
    const auto self = sight.cluster.self();
    return {{"node", display_name(sight.cluster, self)},
            {"id", to_hex(self)},
            {"links", std::move(links)}};
}

json view_absent(const Sight& sight) {
    std::vector<membership::Member> absent;
    for (const membership::Member& member : sight.cluster.membership().members()) {
        if (is_other(sight, member) && member.standing != Standing::Alive) absent.push_back(member);
    }
    std::stable_sort(
        absent.begin(), absent.end(),
        [](const membership::Member& a, const membership::Member& b) { return a.since > b.since; });
    absent.resize(std::min(absent.size(), kAbsentShown));
    json out = json::array();
    for (const membership::Member& member : absent) {
        out.push_back({{"name", display_name(sight.cluster, member.claim.about)},
                       {"standing", std::string{to_string(member.standing)}},
                       {"standing_s", seconds(sight.now - member.since)}});
    }
    return out;
}

}  // namespace shoal::host
