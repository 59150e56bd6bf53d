#include "node/agent/outdated.h"

#include "node/agent/agent.h"
#include "node/base/mutant.h"

#include <algorithm>

namespace shoal::agent {
namespace {

constexpr Duration kOutdatedToldEvery = std::chrono::seconds{10};

bool names_as_outdated(const Message& message, const NodeId& node) {
    const auto* of_store = std::get_if<store::Message>(&message);
    const auto* entry = of_store == nullptr ? nullptr : std::get_if<store::Entry>(of_store);
    return entry != nullptr && entry->key == store::kHorizonKey &&
           std::ranges::count(store::outdated_nodes(entry->version), node) != 0;
}

}  // namespace

OutdatedNodes read_outdated(store::StoreView store) {
    OutdatedNodes out;
    const auto* horizon = store.find(store::kHorizonKey);
    if (horizon == nullptr || SHOAL_MUTANT(AdmitOutdatedNode)) return out;
    for (const NodeId& node : store::outdated_nodes(*horizon)) {
        out.emplace(node, Instant{});
    }
    return out;
}

std::map<NodeId, WallTime> forgotten_nodes(const store::Store& store, const placement::View& view) {
    std::map<NodeId, WallTime> out;
    const auto& all = store.map().all();
    for (auto at = all.lower_bound(std::string{kGravePrefix});
         at != all.end() && at->first.starts_with(kGravePrefix); ++at) {
        const auto grave = parse_grave(at->first);
        if (!grave) continue;
        const NodeId& node = grave->node;
        if (view.peers.contains(node) ? view.has_left(node) : store.log(node) == nullptr)
            out[node] = store.sync_times().saved(node);
    }
    for (const auto& [node, next] : read_outdated(store)) {
        out[node] = {};
    }
    return out;
}

bool refuse_outdated(Instant now, const Input& input, const Agent& agent, OutdatedNodes& outdated,
                     Effects& out) {
    const auto* receive = std::get_if<Receive>(&input);
    if (receive == nullptr || receive->from == agent.self()) return false;
    const NodeId& from = receive->from;
    if (names_as_outdated(receive->message, agent.self())) {
        out.push_back(store::Notice{store::NoticeKind::SelfOutdated, from, receive->source.ip});
        return true;
    }
    // A node that is not on the member list can be told only once it was admitted again.
    const auto found = outdated.find(from);
    if (found == outdated.end() || !agent.trust().trusts(from)) return false;
    // Only the source of a datagram is certain to be an address at which the node listens.
    if (now < found->second || receive->channel != Channel::Datagram) return true;
    found->second = now + kOutdatedToldEvery;
    const store::Entry horizon{store::kHorizonKey, *agent.store().find(store::kHorizonKey)};
    out.push_back(Transmit{from, receive->source, Channel::Stream, store::Message{horizon}});
    out.push_back(store::Notice{store::NoticeKind::PeerOutdated, from, receive->source.ip});
    return true;
}

}  // namespace shoal::agent
