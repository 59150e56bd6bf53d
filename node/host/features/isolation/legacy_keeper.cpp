#include "node/host/features/isolation/legacy_keeper.h"

#include "node/base/hash.h"

#include <algorithm>
#include <utility>

namespace shoal::host::isolation {
namespace {

constexpr std::chrono::seconds kUpdateEvery{3};
constexpr std::chrono::hours kIdleWait{24};

bool is_node_at(const ClusterView& cluster, const NodeId& node, const std::string& address) {
    if (address.empty()) return node == cluster.self();
    const auto& members = cluster.membership().members();
    return std::any_of(members.begin(), members.end(), [&](const auto& member) {
        return member.claim.about == node && member.claim.endpoint.ip == address;
    });
}

// Returns the job behind the port, or the port itself if no claim lists it.
std::string target_of(const ClusterView& cluster, const LegacyUse& use) {
    const auto is_used = [&](const placement::ServedPort& served) {
        return job::PlainPort{served.host_port, served.port.protocol} == use.port;
    };
    for (const auto& [slot, claims] : cluster.view().claims) {
        for (const auto& [owner, claim] : claims) {
            if (is_live(claim.state) && std::ranges::any_of(single_served_ports(claim), is_used) &&
                is_node_at(cluster, owner.first, use.address)) {
                return slot.job;
            }
        }
    }
    return job::to_string(use.port);
}

}  // namespace

void LegacyKeeper::update() {
    const Policy policy{member_.cluster()};
    const bool is_marked = policy.is_isolating(member_.cluster().self());
    const auto recorded = policy.names_below(kLegacyPrefix);
    Writes writes = missing_records(policy);
    const bool is_complete = writes.empty();
    for (const auto& job : recorded) {
        if (!policy.record_of(job)) writes.try_emplace(job);
    }
    add_uses(policy, writes);

    if (!is_marked && !is_complete) {
        await_work({kLegacyPrefix}, kUpdateEvery);
    } else if (policy.is_upgrading() && !policy.older_nodes().empty()) {
        await_work({std::string{agent::kJobPrefix}}, kUpdateEvery);
    } else if (!recorded.empty()) {
        await_work({kEnforcedKey}, kUpdateEvery);
    } else {
        await_work({kLegacyPrefix, agent::kSelfFact}, kIdleWait);
    }

    // The fact follows the records to the disk, so a crash in between cuts no job off.
    if (!is_marked && is_complete) member_.publish({{{agent::kIsolatingFact, to_blob("1")}}});
    for (const auto& [job, record] : writes) {
        store_record(job, record);
    }
}

LegacyKeeper::Writes LegacyKeeper::missing_records(const Policy& policy) const {
    Writes out;
    if (!policy.is_upgrading()) return out;
    for (const auto& job : policy.names_below(std::string{agent::kJobPrefix})) {
        if (policy.record_of(job) || !policy.predates_isolation(job)) continue;
        out[job] = LegacyRecord{member_.cluster().store().find(job::key_of(job))->gen};
    }
    return out;
}

void LegacyKeeper::add_uses(const Policy& policy, Writes& writes) const {
    const NetworkNews* network = member_.sight().network;
    if (network == nullptr) return;
    for (const auto& [job, use] : network->legacy_use) {
        const auto subject = policy.subject_of(job);
        const auto record = policy.record_of(subject);
        if (!record || !record->reached.empty()) continue;
        writes[subject] = LegacyRecord{record->generation, target_of(member_.cluster(), use)};
    }
}

// Nodes that make the same change use the same submission ID, so the store keeps one version.
// A write that fails is repeated by the next update.
void LegacyKeeper::store_record(const std::string& job, const std::optional<LegacyRecord>& record) {
    agent::ClientWrite write{.key = kLegacyPrefix + job, .wall = member_.clock().wall(), .acks = 1};
    if (record) write.body = encode_record(*record);
    const auto* stored = member_.cluster().store().find(write.key);
    const std::uint64_t generation = stored == nullptr ? 0 : stored->gen;
    const auto key_hash = store::key_hash(write.key);
    write.submission = {key_hash,
                        siphash({key_hash, generation}, write.body.value_or(Blob{}).view())};
    member_.write(std::move(write), [](const store::WriteDone& /*done*/) {});
}

void LegacyKeeper::await_work(const Changes::Prefixes& prefixes, std::chrono::milliseconds limit) {
    changes_.await(prefixes, changes_.now(), limit, [weak = weak_from_this()] {
        constexpr std::chrono::milliseconds kGather{50};
        const auto self = weak.lock();
        if (self) self->alarm_.set_in(kGather, [keeper = self.get()] { keeper->update(); });
    });
}

}  // namespace shoal::host::isolation
