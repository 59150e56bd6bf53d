#include "node/host/features/nodes/link_views.h"

#include "membership/witnesses.h"
#include "node/host/core/network_views.h"
#include "node/host/features/nodes/node_views.h"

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

// The witnesses who would have to agree that the member is gone, as membership chooses them.
Jury jury_of(const Sight& sight, const membership::Member& member) {
    const auto members = sight.agent.membership().members();
    membership::Roster roster{members.size()};
    for (const auto& one : members) {
        if (one.claim.about != sight.agent.self()) (void)roster.merge(one.claim, one.since);
    }
    const auto& all = roster.entries();
    const auto others = std::count_if(all.begin(), all.end(), [&](const membership::Entry& entry) {
        return membership::counts(entry, sight.now);
    });
    const auto quorum = membership::quorum_of(static_cast<std::size_t>(others) + 1);
    Jury out{.needed = quorum.needed};
    if (quorum.needed == 0) return out;
    for (const auto& witness : membership::witnesses_of(member.claim, roster, quorum, sight.now)) {
        if (!witness.elected) continue;
        out.witnesses.push_back(display_name(sight.agent, witness.node));
        if (present(standing_of(sight.agent, witness.node))) continue;
        out.away.push_back(out.witnesses.back());
    }
    return out;
}

bool is_other(const Sight& sight, const membership::Member& member) {
    return member.claim.about != sight.agent.self() && member.standing != Standing::Left;
}

}  // namespace

std::optional<Verdict> verdict_of(const Sight& sight, const membership::Member& member) {
    const auto& accusation = member.claim.accusation;
    if (!accusation) return std::nullopt;
    Verdict out{display_name(sight.agent, accusation->accuser), {}};
    for (const auto& vote : accusation->votes) {
        const NodeId witness = sight.signer.id_of(vote.witness);
        if (witness == accusation->accuser) continue;  // It is its own witness to nobody.
        out.votes.push_back({display_name(sight.agent, witness), vote.reach});
    }
    return out;
}

std::string detail_of(const Sight& sight, const membership::Member& member) {
    std::optional<Jury> jury;
    if (member.standing == Standing::Unreachable) jury = jury_of(sight, member);
    return detail_of(member.standing, verdict_of(sight, member), jury);
}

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
    for (const membership::Member& member : sight.agent.membership().members()) {
        if (!is_other(sight, member)) continue;
        auto link = view_link(sight, member);
        link["id"] = to_hex(member.claim.about);
        links.push_back(std::move(link));
    }
    const auto self = sight.agent.self();
    return {{"node", display_name(sight.agent, self)},
            {"id", to_hex(self)},
            {"links", std::move(links)}};
}

json view_absent(const Sight& sight) {
    std::vector<membership::Member> absent;
    for (const membership::Member& member : sight.agent.membership().members()) {
        if (is_other(sight, member) && member.standing != Standing::Alive) absent.push_back(member);
    }
    std::stable_sort(
        absent.begin(), absent.end(),
        [](const membership::Member& a, const membership::Member& b) { return a.since > b.since; });
    absent.resize(std::min(absent.size(), kAbsentShown));
    json out = json::array();
    for (const membership::Member& member : absent) {
        out.push_back({{"name", display_name(sight.agent, member.claim.about)},
                       {"standing", std::string{to_string(member.standing)}},
                       {"standing_s", seconds(sight.now - member.since)}});
    }
    return out;
}

}  // namespace shoal::host
