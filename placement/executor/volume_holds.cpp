#include "placement/executor/volume_holds.h"

#include "node/base/mutant.h"
#include "placement/model/copy_index.h"
#include "placement/model/room.h"
#include "placement/rules/moves/wanted_moves.h"
#include "placement/rules/room/precedence.h"
#include "placement/rules/room/room_holds.h"
#include "placement/rules/room/victims.h"

#include <algorithm>
#include <chrono>
#include <set>
#include <tuple>
#include <utility>

namespace shoal::placement {
namespace {

// A service for which no coordinator asks within this time lacks something else, such as a secret.
constexpr Duration kUnusedHoldLasts = std::chrono::minutes{1};

bool has_live_claim(const View& view, const GroupReplica& replica) {
    return std::ranges::any_of(view.claims_at({replica.spec->name, replica.index}),
                               [](const auto& item) { return is_live(item.second.state); });
}

Resources need_of(const std::vector<GroupReplica>& replicas) {
    Resources out;
    for (const GroupReplica& replica : replicas) {
        out = sum_of(out, reserved(*replica.spec));
    }
    return out;
}

// A move that has time does not stop its replicas for room that is only about to be free. The room
// of a victim counts as its preemptor's.
Resources room_still_taken(const View& view, const Ledger& ledger, const ExpectedGroup& group) {
    Resources out;
    const auto record = copy_index(view).group(group.history);
    if (group.arrival != Arrival::Move || !record ||
        record->record->move.reason >= MoveReason::Shutdown)
        return out;
    for (const auto& [id, promise] : ledger.all()) {
        if (promise.draining && ledger.preemptor_of(id) == nullptr)
            out = sum_of(out, reserved(promise.spec));
    }
    return out;
}

}  // namespace

struct VolumeHolds::Candidate {
    ExpectedGroup group{};
    std::vector<GroupReplica> replicas{};  // They have no promise here.
    std::int32_t priority = 0;
    Instant last_ran{};  // A group that has just stopped gets its room back before other residents.
};

void VolumeHolds::replica_ended(Instant now, const job::Spec& spec) {
    const bool may_return =
        work_class(spec) != WorkClass::Batch && view_.spec(spec.name) != nullptr;
    if (may_return && !job::volumes_of(spec.container.mounts, 0).empty())
        absences_[spec.name] = {.last_ran = now};
}

std::uint64_t VolumeHolds::granted_move(HistoryId history) const {
    const auto found = grants_.find(history);
    return found == grants_.end() ? 0 : found->second;
}

// This is the usual case, and much cheaper to test than the group's replicas are to list.
bool VolumeHolds::runs_all_users(const VolumeId& id) const {
    const auto users = view_.users.find(id.name);
    if (users == view_.users.end()) return true;
    const auto promises = ledger_.with_volume(id);
    return std::ranges::all_of(users->second, [&](const std::string& name) {
        const job::Spec* spec = view_.spec(name);
        const auto running = std::ranges::count_if(promises, [&](const Promise* promise) {
            return promise->slot.job == name && !promise->draining;
        });
        return spec == nullptr || job::is_batch(*spec) ||
               std::cmp_greater_equal(running, spec->global ? 1 : spec->replicas);
    });
}

// The source of a move keeps its room until the transfer, so that a failed move can return to it.
bool VolumeHolds::is_resident(const VolumeId& id) const {
    const VolumeRecord* record = volumes_.find(id);
    const GroupRecord* group = copy_index(view_).group_at(view_.self, id);
    return record != nullptr && record->condition != VolumeCondition::Lost &&
           view_.holder(id) == view_.self &&
           (group == nullptr || group->phase != GroupPhase::Transferred);
}

std::vector<ExpectedGroup> VolumeHolds::resident_groups() const {
    std::vector<ExpectedGroup> out;
    if (SHOAL_MUTANT(HolderKeepsNoRoom)) return out;
    std::set<VolumeId> listed;
    for (const auto& [id, record] : volumes_.all()) {
        if (runs_all_users(id) || listed.contains(id)) continue;
        auto volumes = group_around(view_, view_.self, id);
        listed.insert(volumes.begin(), volumes.end());
        if (std::ranges::all_of(volumes, [&](const VolumeId& one) { return is_resident(one); }))
            out.push_back({.node = view_.self, .volumes = std::move(volumes)});
    }
    return out;
}

VolumeHolds::Candidate VolumeHolds::candidate_of(const ExpectedGroup& group) const {
    Candidate out{group, expected_replicas(view_, group.volumes),
                  priority_of_volumes(view_, group.volumes)};
    std::erase_if(out.replicas, [&](const GroupReplica& replica) {
        return std::ranges::any_of(ledger_.of_job(replica.spec->name), [&](const Promise* promise) {
            return promise->slot.index == replica.index && !promise->draining;
        });
    });
    // The record of a grant reaches the view only after it was written.
    if (group.first_round != 0 && granted_move(group.history) == group.first_round)
        out.group.arrival = Arrival::GrantedMove;
    return out;
}

// Also notes when the group last ran.
bool VolumeHolds::stays_expected(Instant now, const Line& line, Candidate& resident) {
    const bool is_stopping = std::ranges::any_of(resident.group.volumes, [&](const VolumeId& id) {
        return view_.locked_volumes.contains(id) ||
               std::ranges::any_of(ledger_.with_volume(id), &Promise::draining);
    });
    bool is_expected = false;
    for (const GroupReplica& replica : resident.replicas) {
        Absence& absence = absences_[replica.spec->name];
        if (is_stopping) absence.last_ran = now;
        const bool is_explained =
            is_stopping || line.is_asked_for(replica.spec->name) || has_live_claim(view_, replica);
        absence.unused_since = is_explained ? now : std::min(absence.unused_since, now);
        is_expected = is_expected || now - absence.unused_since < kUnusedHoldLasts;
        resident.last_ran = std::max(resident.last_ran, absence.last_ran);
    }
    return is_expected;
}

std::vector<VolumeHolds::Candidate> VolumeHolds::ranked_candidates(Instant now, const Line& line) {
    std::vector<Candidate> out;
    for (const ExpectedGroup& group : resident_groups()) {
        Candidate resident = candidate_of(group);
        if (stays_expected(now, line, resident)) out.push_back(std::move(resident));
    }
    for (const ExpectedGroup& group : arriving_groups(view_, now, view_.self)) {
        Candidate arriving = candidate_of(group);
        // Its replicas have stopped for this room, like those of a resident that has just run.
        if (group.arrival == Arrival::Resident) {
            for (const GroupReplica& replica : arriving.replicas) {
                arriving.last_ran = (absences_[replica.spec->name] = {.last_ran = now}).last_ran;
            }
        }
        out.push_back(std::move(arriving));
    }
    std::ranges::sort(out, {}, [&](const Candidate& one) {
        return std::tuple{-std::int64_t{one.priority}, one.group.arrival, now - one.last_ran,
                          one.group.volumes.front(),   one.group.history, one.group.first_round};
    });
    return out;
}

// The room that the replicas can have once the stopping ones and their victims have ended.
Resources VolumeHolds::room_for(const std::vector<GroupReplica>& replicas,
                                bool awaits_tasks) const {
    Resources taken;
    for (const auto& [id, promise] : ledger_.all()) {
        if (promise.draining || (awaits_tasks && work_class(promise.spec) == WorkClass::Batch))
            continue;
        const auto can_preempt = [&](const GroupReplica& replica) {
            return may_preempt(view_, *view_.spec(replica.spec->name), Preemption::Any,
                               promise.slot.job);
        };
        if (view_.prioritized.empty() || !std::ranges::all_of(replicas, can_preempt))
            taken = sum_of(taken, reserved(promise.spec));
    }
    return reduced_by(ledger_.capacity(), taken);
}

std::map<std::string, Hold> VolumeHolds::review(Instant now, const Line& line) {
    std::map<std::string, Hold> out;
    std::set<SlotId> held;
    Resources given;
    auto candidates = ranked_candidates(now, line);
    grants_.clear();
    for (auto& [group, replicas, priority, last_ran] : candidates) {
        std::erase_if(replicas, [&](const GroupReplica& replica) {
            return held.contains({replica.spec->name, replica.index});
        });
        const Resources total = sum_of(given, need_of(replicas));
        const bool has_room_now =
            replicas.empty() || fits_into(sum_of(total, line.kept_above(priority)),
                                          reduced_by(room_for(replicas, false),
                                                     room_still_taken(view_, ledger_, group)));
        if (group.first_round != 0) grants_[group.history] = has_room_now ? group.first_round : 0;
        if (!has_room_now && !fits_into(total, room_for(replicas, true))) continue;
        given = total;
        for (const GroupReplica& replica : replicas) {
            held.insert({replica.spec->name, replica.index});
            const Hold first{.position = static_cast<std::uint32_t>(out.size()),
                             .is_assured = has_room_now};
            Hold& hold = out.try_emplace(replica.spec->name, first).first->second;
            ++hold.slots;
            hold.need = larger_of(hold.need, reserved(*replica.spec));
        }
    }
    return out;
}

}  // namespace shoal::placement
