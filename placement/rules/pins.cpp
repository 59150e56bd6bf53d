#include "placement/rules/pins.h"

#include "node/base/mutant.h"
#include "placement/rules/copy_rules.h"
#include "placement/rules/implied.h"
#include "placement/rules/slots.h"
#include "placement/rules/volume_identity.h"

#include <algorithm>
#include <utility>

namespace shoal::placement {
namespace {

std::string data_wait_reason(const View& view, const job::Spec& spec, const VolumeId& id) {
    auto reason = copy_wait_reason(view, id);
    return reason.empty() ? departed_holder_reason(view, spec, id) : reason;
}

// Job and holder both have to say that only an image asked for the volume. A node that has lost its
// journal finds the directory again without knowing that, and no executor leaves such a one behind.
bool is_implied(const View& view, const job::Spec& spec, const NodeId& holder, const VolumeId& id) {
    if (const auto known = view.volumes.find(id); known != view.volumes.end()) {
        const auto record = known->second.find(holder);
        if (record != known->second.end() && record->second.job.empty()) return false;
    }
    const auto& mounts = spec.container.mounts;
    return std::any_of(mounts.begin(), mounts.end(), [&](const Mount& mount) {
        return mount.implied && mount.source == id.name;
    });
}

struct HeldVolume {
    VolumeId id{};
    NodeId node{};
    bool is_external = false;
};

// The advice prefers to leave an external volume in place. It may be a host directory, which a move
// would detach from its path.
std::string split_reason(const View& view, const HeldVolume& earlier, const HeldVolume& later) {
    const auto describe = [&](const HeldVolume& one) {
        return "volume " + to_string(one.id) + " is on " + view.name_of(one.node);
    };
    const bool moves_earlier = later.is_external && !earlier.is_external;
    return "one node with all its volumes: " + describe(later) + ", but " + describe(earlier) +
           "; to bring them together: shoal volume mv " +
           to_string(moves_earlier ? earlier.id : later.id) + " " +
           view.name_of(moves_earlier ? later.node : earlier.node);
}

std::optional<NodeId> expected_node(const auto& expected, Instant now, const VolumeId& id) {
    const auto found = expected.find(id);
    if (found == expected.end() || found->second.until <= now) return std::nullopt;
    return found->second.node;
}

}  // namespace

Instant lost_at(const View& view, const Delays& delays, const NodeId& node, const job::Spec& spec) {
    if (node == view.self) return kNever;
    const auto peer = view.peers.find(node);
    if (peer == view.peers.end()) return kNever;  // Never heard of: that proves nothing.
    const Standing standing = peer->second.standing;
    if (standing == Standing::Unreachable && spec.on_partition == OnPartition::Keep) return kNever;
    if (may_run_unseen(view, standing, spec)) {
        const bool kept = spec.on_partition == OnPartition::Keep;
        return kept ? kNever : peer->second.since + delays.agent_down_once;
    }
    const Duration delay = delay_of(delays, standing, peer->second.announced, view.members());
    if (delay == Duration::max() || SHOAL_MUTANT(ReplaceNobody)) return kNever;
    // A new certificate of death gets its own delay, in which the member can refute it.
    return (standing == Standing::Dead ? peer->second.since : peer->second.steady_since) + delay;
}

std::optional<NodeId> Pins::holder_of(Instant now, const VolumeId& id) const {
    if (auto holder = view_.holder(id)) return holder;
    return expected_node(expected_, now, id);
}

std::optional<NodeId> Pins::node_of(Instant now, const job::Spec& spec, const VolumeId& id) const {
    const auto holder = view_.holder(id);
    if (holder && given_up_at(*holder, spec, id) > now) return holder;
    return expected_node(expected_, now, id);
}

// When a slot stops waiting for a volume on that node; kNever if it waits until something changes.
Instant Pins::given_up_at(const NodeId& holder, const job::Spec& spec, const VolumeId& id) const {
    const bool implied = is_implied(view_, spec, holder, id);
    if (has_copy(view_, id) || !may_leave_behind(view_, spec, holder, id, implied)) return kNever;
    if (view_.is_present(holder)) return Instant{};
    return lost_at(view_, config_.delays, holder, spec);
}

Pins::Pin Pins::of(Instant now, const job::Spec& spec, std::uint32_t index) const {
    Pin out;
    if (SHOAL_MUTANT(IgnoreVolumes)) return out;
    HeldVolume previous;
    for (const Mount& mount : spec.container.mounts) {
        if (mount.kind != MountKind::Volume) continue;
        const VolumeId id{mount.source, mount.shared ? 0 : index};
        if (auto waits = data_wait_reason(view_, spec, id); !waits.empty())
            return {.waits = std::move(waits)};
        const auto holder = holder_of(now, id);
        if (!holder) {
            if (!mount.external || SHOAL_MUTANT(MakeMissing)) continue;
            return {.waits =
                        "volume " + to_string(id) + ", which is external and which no node holds"};
        }
        const auto name = view_.name_of(*holder);
        if (given_up_at(*holder, spec, id) <= now) continue;
        if (!view_.is_present(*holder)) {
            const auto peer = view_.peers.find(*holder);
            auto waits = name + ", which holds volume " + to_string(id) +
                         (peer == view_.peers.end()
                              ? std::string{}
                              : " and is " + std::string{to_string(peer->second.standing)});
            return {.waits = std::move(waits)};
        }
        const HeldVolume held{id, *holder, mount.external};
        if (out.only && *out.only != *holder)
            return {.waits = split_reason(view_, previous, held), .is_split = true};
        previous = held;
        out.only = holder;
        out.why = "volume " + to_string(id) + " is on " + name;
    }
    return out;
}

void Pins::expect(Instant now, const NodeId& node, const job::Spec& spec, std::uint32_t index) {
    std::erase_if(expected_, [&](const auto& item) { return item.second.until <= now; });
    for (const VolumeId& id : volumes_of(spec.container.mounts, index)) {
        expected_[id] = {node, now + config_.award_life + config_.claim_wait};
    }
}

Instant Pins::until(Instant now, const job::Spec& spec, std::uint32_t index) const {
    Instant out = kNever;
    for (const VolumeId& id : volumes_of(spec.container.mounts, index)) {
        const auto found = expected_.find(id);
        if (found != expected_.end() && found->second.until > now) {
            out = std::min(out, found->second.until);
        }
    }
    for (const Mount& mount : spec.container.mounts) {
        if (mount.kind != MountKind::Volume || !mount.implied) continue;
        const VolumeId id{mount.source, index};
        const auto holder = view_.holder(id);
        const Instant given_up = holder ? given_up_at(*holder, spec, id) : kNever;
        if (given_up > now) out = std::min(out, given_up);
    }
    return out;
}

void Pins::expect_no_more(const NodeId& node, const job::Spec& spec, std::uint32_t index) {
    for (const VolumeId& id : volumes_of(spec.container.mounts, index)) {
        const auto found = expected_.find(id);
        if (found != expected_.end() && found->second.node == node) expected_.erase(found);
    }
}

}  // namespace shoal::placement
