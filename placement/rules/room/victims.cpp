#include "placement/rules/room/victims.h"

#include "node/base/mutant.h"
#include "node/job/one_off.h"
#include "placement/model/ledger.h"
#include "placement/model/room.h"
#include "placement/rules/room/precedence.h"
#include "placement/rules/slots.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

namespace shoal::placement {
namespace {

struct Candidate {
    Occupant occupant{};
    std::size_t age = 0;  // how many candidates are younger
    std::int32_t priority = 0;
    bool is_precious = false;
};

// A service waits for its completion. If it is interrupted, its data may stay half changed.
bool is_migration(const View& view, const job::Spec& spec) {
    const auto awaits_it = [&](const After& after) {
        return after.job == spec.name && after.condition == After::Condition::Complete;
    };
    const auto dependents = view.dependents.find(spec.name);
    return dependents != view.dependents.end() &&
           std::ranges::any_of(dependents->second, [&](const std::string& name) {
               const job::Spec* other = view.spec(name);
               return other != nullptr && !job::is_batch(*other) &&
                      std::ranges::any_of(other->after, awaits_it);
           });
}

bool can_be_victim(const View& view, const job::Spec& spec) {
    if (spec.global || spec.on_partition == OnPartition::Keep) return false;
    if (job::is_hook(spec) || job::is_one_off(spec.name)) return false;
    return !is_migration(view, spec) &&
           (work_class(spec) == WorkClass::Batch || is_movable(view, spec));
}

struct VictimJob {
    std::int32_t priority = 0;
    std::uint32_t spare = 0;  // replicas that are not precious
};

std::optional<VictimJob> as_victim(const View& view, const job::Spec& spec, Preemption scope,
                                   const std::string& name) {
    if (!may_preempt(view, spec, scope, name)) return std::nullopt;
    const job::Spec& other = *view.spec(name);
    const std::int32_t priority = effective_priority(view, other);
    if (!volumes_of(other.container.mounts, 0).empty()) return VictimJob{priority, 0};
    if (work_class(other) == WorkClass::Batch) return VictimJob{priority, UINT32_MAX};
    if (SHOAL_MUTANT(PreemptStarting) && count_healthy(view, name) == 0)
        return VictimJob{priority, UINT32_MAX};
    // A service that is still starting has no replica to spare either.
    return VictimJob{priority, std::max(count_healthy(view, name), 1U) - 1};
}

// The replicas that may be stopped, the most expendable one first.
std::vector<Candidate> rank_candidates(const View& view, const job::Spec& spec, Preemption scope,
                                       std::vector<Occupant> occupants) {
    std::map<std::string, std::optional<VictimJob>> targets;
    std::ranges::sort(occupants, [](const Occupant& a, const Occupant& b) {
        return std::tie(b.started.ms, a.id, a.need.cpu_milli, a.need.memory_bytes) <
               std::tie(a.started.ms, b.id, b.need.cpu_milli, b.need.memory_bytes);
    });
    std::vector<Candidate> out;
    for (Occupant& occupant : occupants) {
        if (occupant.is_stopping) {
            out.push_back({.occupant = std::move(occupant), .age = out.size()});
            continue;
        }
        const auto [known, is_new] = targets.try_emplace(occupant.id.slot.job);
        auto& target = known->second;
        if (is_new) target = as_victim(view, spec, scope, known->first);
        if (!target) continue;
        const bool is_precious = target->spare == 0;
        if (!is_precious) --target->spare;
        out.push_back({std::move(occupant), out.size(), target->priority, is_precious});
    }
    std::ranges::sort(out, {}, [](const Candidate& one) {
        return std::tuple{!one.occupant.is_stopping, one.priority, one.is_precious, one.age};
    });
    return out;
}

}  // namespace

bool may_preempt(const View& view, const job::Spec& spec, Preemption scope,
                 const std::string& other) {
    const job::Spec* victim = view.spec(other);
    if (scope == Preemption::None || !spec.preempts || victim == nullptr || other == spec.name)
        return false;
    if (scope == Preemption::Tasks && work_class(*victim) != WorkClass::Batch) return false;
    const std::int32_t own = effective_priority(view, spec);
    const std::int32_t its = effective_priority(view, *victim);
    return (its < own || (its == own && SHOAL_MUTANT(PreemptEquals))) &&
           can_be_victim(view, *victim);
}

bool would_preempt_again(const View& view, const Promise& promise) {
    return !promise.victims.empty() &&
           std::ranges::any_of(view.claims_at(promise.slot), [&](const auto& item) {
               const Claim& claim = item.second;
               return claim.state == ClaimState::Failed && !claim.of_node &&
                      claim.epoch + 1 == promise.epoch && is_of(claim, promise.spec);
           });
}

VictimChoice choose_victims(const View& view, const job::Spec& spec, Preemption scope,
                            std::vector<Occupant> occupants, Resources lack) {
    std::vector<Candidate> chosen;
    Resources freed;
    for (Candidate& next : rank_candidates(view, spec, scope, std::move(occupants))) {
        if (fits_into(lack, freed)) break;
        freed = sum_of(freed, next.occupant.need);
        chosen.push_back(std::move(next));
    }
    if (!fits_into(lack, freed)) return {};
    // A later and larger victim can make earlier ones unnecessary.
    VictimChoice out;
    std::ranges::reverse(chosen);
    for (Candidate& last : chosen) {
        const Resources without = reduced_by(freed, last.occupant.need);
        if (fits_into(lack, without) && !SHOAL_MUTANT(KeepSpareVictims)) {
            freed = without;
            continue;
        }
        if (!last.occupant.is_stopping) {
            out.harm.priority = std::max(out.harm.priority, last.priority);
            out.harm.precious += last.is_precious ? 1U : 0U;
            ++out.harm.replicas;
        }
        out.victims.push_back(std::move(last.occupant));
    }
    return out;
}

}  // namespace shoal::placement
