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

api::Link view_link(const Sight& sight, const membership::Member& member) {
    api::Link out;
    out.standing = to_string(member.standing);
    out.standing_s = seconds(sight.now - sight.cluster.status_since(member));
    out.answer = to_string(member.link);
    if (member.heard != Instant{}) out.heard_s = seconds(sight.now - member.heard);
    out.local_health = member.health;
    out.announced = member.announced;
    if (member.rtt != Duration{}) out.rtt_ms = seconds(member.rtt) * 1e3;
    out.udp_blocked = blocked_way(sight, member.claim.about);
    out.tcp_blocked = member.streams_blocked ? "out" : "";
    add_way(sight, member.claim.about, out);
    return out;
}

api::NodeLinks view_links(const Sight& sight) {
    std::vector<api::LinkTo> links;
    for (const membership::Member& member : sight.cluster.membership().members()) {
        if (!is_other(sight, member)) continue;
        links.push_back({view_link(sight, member), to_hex(member.claim.about)});
    }
    const auto self = sight.cluster.self();
    return {
        .node = display_name(sight.cluster, self), .id = to_hex(self), .links = std::move(links)};
}

std::vector<api::Absent> view_absent(const Sight& sight) {
    std::vector<membership::Member> absent;
    for (const membership::Member& member : sight.cluster.membership().members()) {
        if (is_other(sight, member) && member.standing != Standing::Alive) absent.push_back(member);
    }
    std::stable_sort(
        absent.begin(), absent.end(),
        [](const membership::Member& a, const membership::Member& b) { return a.since > b.since; });
    absent.resize(std::min(absent.size(), kAbsentShown));
    std::vector<api::Absent> out;
    for (const membership::Member& member : absent) {
        out.push_back({.name = display_name(sight.cluster, member.claim.about),
                       .standing = std::string{to_string(member.standing)},
                       .standing_s = seconds(sight.now - sight.cluster.status_since(member))});
    }
    return out;
}

}  // namespace shoal::host
