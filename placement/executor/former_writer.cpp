// A release can move a volume between two jobs that both stay, as when a service leaves the pod of
// another one. The new writer then waits for the end of the old one.
#include "placement/executor/handover.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace shoal::placement {
namespace {

// The two jobs can have different coordinators, so their awards arrive in any order.
constexpr Duration kReplacementPatience = std::chrono::seconds{3};
constexpr Duration kFormerWriterPoll = std::chrono::milliseconds{250};

bool is_writer_of(const Template& container, const std::string& volume) {
    return std::ranges::any_of(container.mounts, [&](const Mount& mount) {
        return mount.kind == MountKind::Volume && mount.source == volume && !mount.read_only;
    });
}

// Whether the replica writes to the volume, but the version of its job that is in force does not.
bool is_former_writer(const View& view, const Promise& replica, const std::string& volume) {
    const job::Spec* spec = view.spec(replica.slot.job);
    return spec != nullptr && !job::is_batch(replica.spec) &&
           is_writer_of(replica.spec.container, volume) && !is_writer_of(spec->container, volume);
}

bool is_being_replaced(const View& view, const Promise& replica) {
    return replica.draining ||
           std::ranges::any_of(view.claims_at(replica.slot), [&](const auto& item) {
               const Claim& claim = item.second;
               return is_live(claim.state) && !view.is_outdated(claim) &&
                      view.is_present(item.first.first);
           });
}

// Returns a replica of another job from which `next` takes a volume, or null.
const Promise* find_former_writer(const View& view, const Ledger& ledger, const Promise& next) {
    const job::Spec& spec = next.spec;
    for (const VolumeId& id : volumes_of(spec.container.mounts, next.slot.index)) {
        const bool was_writer = spec.before && is_writer_of(spec.before->container, id.name);
        if (was_writer || !is_writer_of(spec.container, id.name)) continue;
        for (const Promise* other : ledger.with_volume(id)) {
            if (other->slot.job != spec.name && is_former_writer(view, *other, id.name))
                return other;
        }
    }
    return nullptr;
}

// Two jobs that exchange volumes would wait for each other, so such a predecessor stops first.
bool has_predecessor_that_gives_up_a_volume(const View& view, const Ledger& ledger,
                                            const Promise& next) {
    const Promise* predecessor = ledger.find({next.slot, next.after});
    return predecessor != nullptr &&
           std::ranges::any_of(predecessor->spec.container.mounts, [&](const Mount& mount) {
               return is_former_writer(view, *predecessor, mount.source);
           });
}

}  // namespace

bool Executor::Handover::waits_for_former_writer() {
    if (job::is_batch(promise_.spec) || run_.restarts != 0) return false;
    const Ledger& ledger = executor_.ledger_;
    const Promise* writer = find_former_writer(view_, ledger, promise_);
    if (writer == nullptr || has_predecessor_that_gives_up_a_volume(view_, ledger, promise_))
        return false;
    auto& expected_until = state_.replacement_expected_until;
    if (!expected_until) expected_until = now_ + kReplacementPatience;
    if (now_ >= *expected_until && !is_being_replaced(view_, *writer)) return false;
    auto detail =
        own_words("waits for " + to_string(writer->slot) + " to stop writing to its volume");
    if (run_.detail != detail)
        executor_.set_state(now_, id_, ClaimState::Awarded, std::move(detail), out_);
    run_.act_at = now_ + kFormerWriterPoll;
    return true;
}

}  // namespace shoal::placement
