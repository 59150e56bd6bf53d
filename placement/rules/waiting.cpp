#include "placement/rules/waiting.h"

#include "node/base/cause.h"
#include "placement/model/image_group.h"
#include "placement/rules/handover.h"
#include "placement/rules/hooks/dependencies.h"
#include "placement/rules/hooks/hook_jobs.h"
#include "placement/rules/released_secret.h"
#include "placement/rules/run_rules.h"
#include "placement/rules/runs/chain.h"
#include "placement/rules/slots.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <utility>

namespace shoal::placement {
namespace {

// So many jobs are followed when looking for a circle. Real ones are far smaller.
constexpr std::size_t kJobsLookedAt = 10'000;
constexpr Duration kAbsenceShowsWithin = std::chrono::seconds{10};

// Whether the replica has run at some time. A status other than 0 says that it did.
bool has_started(const Claim& claim) {
    switch (claim.state) {
        case ClaimState::Healthy:
        case ClaimState::Unhealthy:
        case ClaimState::Complete:
            return true;
        case ClaimState::Starting:
            return claim.health != Health::None || claim.detail_code.cause == Cause::NotListening;
        case ClaimState::Backoff:
        case ClaimState::Failed:
            return claim.exit_code != 0;
        default:
            return false;
    }
}

// Jobs await a companion that must complete by the health of its replica, which may have ended
// since.
bool has_completed_companion(const View& view, const Claim& claim) {
    const job::Spec* spec = view.spec(claim.slot.job);
    return claim.state == ClaimState::Complete && spec != nullptr &&
           std::ranges::any_of(spec->container.containers, &job::PodContainer::must_complete);
}

bool is_met(const View& view, const Held& held, After::Condition condition) {
    switch (condition) {
        case After::Condition::Started:
            return has_started(held.claim);
        case After::Condition::Healthy:
            return (held.claim.state == ClaimState::Healthy && view.is_present(held.node)) ||
                   has_completed_companion(view, held.claim);
        case After::Condition::Complete:
            return held.claim.state == ClaimState::Complete;
    }
    return false;
}

struct DependencyProgress {
    std::uint32_t wanted = 0;
    std::uint32_t met = 0;
    std::uint32_t given_up = 0;  // not met, and no replica is trying
};

// Until the canaries are promoted, the other slots are as far as they can get.
bool awaits_promotion(const job::Spec& spec, std::uint32_t index) {
    return spec.hold.canary != 0 && index >= spec.hold.canary;
}

DependencyProgress progress_of(const View& view, const job::Spec& spec,
                               After::Condition condition) {
    DependencyProgress out;
    for (const WantedSlot& slot : wanted_slots(view, spec)) {
        ++out.wanted;
        bool met = false;
        bool failed = false;
        bool live = false;
        const bool stays_old = awaits_promotion(spec, slot.index);
        for (const Held& held : view.claims_of({spec.name, slot.index})) {
            if (view.is_outdated(held.claim) && !stays_old) continue;
            met = met || is_met(view, held, condition);
            failed = failed || held.claim.state == ClaimState::Failed;
            live = live || is_live(held.claim.state);
        }
        if (met) ++out.met;
        if (!met && failed && !live) ++out.given_up;
    }
    return out;
}

std::string_view aim_of(After::Condition condition) {
    switch (condition) {
        case After::Condition::Started:
            return " to start";
        case After::Condition::Healthy:
            return " to be healthy";
        case After::Condition::Complete:
            return " to complete";
    }
    return "";
}

std::string_view state_of(After::Condition condition) {
    switch (condition) {
        case After::Condition::Started:
            return "started";
        case After::Condition::Healthy:
            return "healthy";
        case After::Condition::Complete:
            return "complete";
    }
    return "";
}

std::optional<std::string> waits_for(const View& view, const After& after) {
    const job::Spec* spec = view.spec(after.job);
    if (spec == nullptr) {
        if (!after.required) return std::nullopt;
        return "waiting for " + after.job + std::string{aim_of(after.condition)} +
               ": there is no such job";
    }
    const auto [wanted, met, given_up] = progress_of(view, *spec, after.condition);
    // Stopping a migration must not start the version that needs it.
    if (wanted == 0 && spec->hooks.kind == job::HookKind::PreStart) {
        return "waiting for " + after.job + " to complete: it is stopped";
    }
    if (met == wanted) return std::nullopt;
    if (!after.required && given_up > 0) return std::nullopt;
    auto text = "waiting for " + after.job + std::string{aim_of(after.condition)};
    if (after.condition == After::Condition::Complete && spec->restart == RestartPolicy::Always) {
        return text + ": it never will, because its restart policy is always";
    }
    if (wanted > 1) {
        text += ": " + std::to_string(met) + " of " + std::to_string(wanted) + " " +
                std::string{state_of(after.condition)};
    }
    if (given_up > 0) text += wanted > 1 ? ", some have failed" : ": it has failed";
    return text;
}

// What the run `later` waits for. A job with a trigger is a step of its chain, and runs for it.
std::optional<std::string> run_waits_for(const View& view, const After& after,
                                         const job::LatestRun& later) {
    const job::Spec* step = view.spec(after.job);
    if (step == nullptr) return waits_for(view, after);
    if (!job::has_trigger(*step)) {
        if (!after.required || !wanted_slots(view, *step).empty()) return waits_for(view, after);
        return "waiting for " + after.job + std::string{aim_of(after.condition)} +
               ": it has no replicas";
    }
    const auto& runs = view.notes.joined(after.job).runs;
    const RunRecord* run = run_of_step(view, *step, runs, later);
    if (run != nullptr && step->run.in_progress && step->run.time_ms == run->time_ms &&
        after.condition != After::Condition::Complete) {
        return waits_for(view, after);
    }
    const bool has_ended =
        run == nullptr ? job::is_suspended(*step) || lacks_record(runs, later.for_ms, later.resume)
                       : run->state != RunState::Running;
    if ((run != nullptr && has_succeeded(*run)) || (has_ended && !after.required)) {
        return std::nullopt;
    }
    return "waiting for " + after.job + std::string{aim_of(after.condition)};
}

// A run of a job from before the release of its service can use the last good version of that.
bool runs_with_last_good(const View& view, const job::Spec& spec, const After& after) {
    const job::Spec* good = view.release(after.job).fallback.get();
    return good != nullptr && spec.run.time_ms != 0 &&
           after.condition != After::Condition::Complete &&
           spec.release.number < view.spec(after.job)->release.number &&
           serving_version(view, after.job) == good;
}

// False while all replicas that have started are on absent nodes.
bool is_there(const View& view, const job::Spec& spec) {
    const auto counts = [&](const Held& held) {
        return has_started(held.claim) &&
               (view.is_present(held.node) || !is_live(held.claim.state));
    };
    const auto slots = wanted_slots(view, spec);
    return slots.empty() || std::ranges::any_of(slots, [&](const WantedSlot& slot) {
               return std::ranges::any_of(view.claims_of({spec.name, slot.index}), counts);
           });
}

// A hook that runs again after a takeover may find a later one still at work.
std::optional<std::string> waits_for_later_hook(const View& view, const job::Spec& hook) {
    for (const auto& [slot, claims] : view.claims.below(job::service_of_hook(hook))) {
        const job::Spec* other = view.spec(slot.job);
        if (other == nullptr || other->name == hook.name ||
            std::ranges::count(with_dependencies(view, *other), hook.name, &job::Spec::name) == 0) {
            continue;
        }
        for (const auto& [owner, claim] : claims) {
            if (is_at_work(claim) && view.is_present(owner.first) && is_of(claim, *other) &&
                other->hooks.kind == job::HookKind::PreStart)
                return "waiting for " + slot.job + " to finish";
        }
    }
    return std::nullopt;
}

// A hook that runs again after a takeover must not start before the database has returned. Only the
// first hook of a service names that, and each later one names the hook before it.
std::optional<std::string> waits_for_running_dependencies(const View& view, const job::Spec& hook) {
    for (const job::Spec* earlier : with_dependencies(view, hook)) {
        if (!job::is_own_hook(hook, earlier->name)) continue;
        for (const After& after : earlier->after) {
            const job::Spec* other = view.spec(after.job);
            if (other == nullptr || !after.required) continue;
            if (auto reason = waits_for(view, after)) return reason;
            if (!is_there(view, *other)) return "waiting for " + after.job + " to start";
        }
    }
    return waits_for_later_hook(view, hook);
}

// A member of a clustered application that is down is updated before the members that it depends
// on. Their update would otherwise stop a second member.
bool is_repaired_first(const View& view, const job::Spec& spec, const After& after) {
    const auto role = role_in_group(spec.name);
    if (role.empty() || role != role_in_group(after.job) ||
        after.condition == After::Condition::Complete ||
        std::ranges::count(turn_partners(view, spec), after.job, &job::Spec::name) == 0) {
        return false;
    }
    const auto states_of = [&](const std::string& job) {
        std::set<ClaimState> states;
        for (const auto& [slot, claims] : view.claims_of_job(job)) {
            for (const auto& [owner, claim] : claims) {
                if (view.is_present(owner.first)) states.insert(claim.state);
            }
        }
        return states;
    };
    const auto own = states_of(spec.name);
    return !own.empty() && !own.contains(ClaimState::Healthy) &&
           states_of(after.job).contains(ClaimState::Healthy);
}

std::optional<std::string> waits_for_dependency(const View& view, const job::Spec& spec,
                                                const After& after) {
    if (is_other_revision(view, spec, after)) {
        return std::string{"waiting for "}.append(after.job).append(" to run for this release");
    }
    if (runs_with_last_good(view, spec, after) || is_repaired_first(view, spec, after)) {
        return std::nullopt;
    }
    return spec.run.time_ms == 0 ? waits_for(view, after) : run_waits_for(view, after, spec.run);
}

// The dependencies of a job can change while its replicas keep running.
const job::Spec& current_or(const View& view, const job::Spec& placed) {
    const job::Spec* current = view.spec(placed.name);
    return current != nullptr ? *current : placed;
}

// A node that has booted takes the others for alive at first, although they may have lost power
// too.
bool is_known_to_run(const View& view, const NodeId& node, Instant now) {
    if (node == view.self) return true;
    const auto peer = view.peers.find(node);
    const auto unheard_since = view.unsynced.since(node);
    return peer != view.peers.end() && peer->second.standing == Standing::Alive &&
           (!unheard_since || now - *unheard_since >= kAbsenceShowsWithin);
}

// This node's log may still show its replicas as they were before the boot.
bool is_on_its_way(const View& view, const After& after, Instant now, const OwnClaim& own_claim) {
    bool is_expected = false;
    for (const auto& [slot, claims] : view.claims_of_job(after.job)) {
        for (const auto& [owner, told] : claims) {
            const NodeId& node = owner.first;
            const auto claim =
                node == view.self ? own_claim({slot, told.epoch}) : std::optional<Claim>{told};
            if (!claim || !is_live(claim->state) || view.has_left(node)) continue;
            if (is_known_to_run(view, node, now) && is_met(view, {node, *claim}, after.condition))
                return false;
            is_expected = is_expected || claim->state != ClaimState::Unhealthy;
        }
    }
    return is_expected;
}

}  // namespace

bool is_awaited_until_healthy(const View& view, const std::string& job) {
    const auto dependents = view.dependents.find(job);
    if (dependents == view.dependents.end()) return false;
    const auto awaits_health = [&](const After& after) {
        return after.job == job && after.condition == After::Condition::Healthy;
    };
    return std::ranges::any_of(dependents->second, [&](const std::string& name) {
        const job::Spec* other = view.spec(name);
        return other != nullptr && !view.has_begun(*other) &&
               std::ranges::any_of(other->after, awaits_health);
    });
}

std::optional<std::string> waits_after_boot(const View& view, const job::Spec& placed, Instant now,
                                            const OwnClaim& own_claim) {
    // A job that has completed does not run again, so its dependencies count in its place.
    std::vector<const job::Spec*> jobs{&current_or(view, placed)};
    for (std::size_t i = 0; i < jobs.size(); ++i) {
        for (const After& after : jobs[i]->after) {
            const job::Spec* other = view.spec(after.job);
            if (other == nullptr) continue;
            if (after.condition == After::Condition::Complete) {
                if (std::ranges::count(jobs, other) == 0) jobs.push_back(other);
            } else if (is_on_its_way(view, after, now, own_claim)) {
                return "waiting for " + after.job + std::string{aim_of(after.condition)};
            }
        }
    }
    return std::nullopt;
}

std::vector<std::string> dependency_names(const View& view, const job::Spec& placed) {
    std::vector<std::string> out;
    for (const job::Spec* other : with_dependencies(view, current_or(view, placed))) {
        if (other->name != placed.name) out.push_back(other->name);
    }
    return out;
}

std::optional<std::string> waits_for(const View& view, const job::Spec& spec) {
    if (auto reason = waits_for_handover(view, spec)) return reason;
    if (auto reason = waits_for_service(view, spec)) return reason;
    const bool is_pre_start = spec.hooks.kind == job::HookKind::PreStart;
    if (spec.after.empty() && !is_pre_start) return std::nullopt;
    const std::int64_t run = spec.run.time_ms;
    const bool has_passed =
        run == 0 ? view.has_begun(spec) && !is_pre_start : is_past_dependencies(view, spec);
    if (has_passed) return std::nullopt;
    // A rollback does not wait: the migration of the release that it undoes may have failed.
    const job::ReleaseInfo& release = spec.release;
    if (run == 0 && release.restores != 0 && release.template_gen == spec.template_gen) {
        return std::nullopt;
    }
    std::string text;
    for (const After& after : spec.after) {
        const auto one = waits_for_dependency(view, spec, after);
        if (one) text += (text.empty() ? "" : "; ") + *one;
    }
    if (text.empty())
        return is_pre_start ? waits_for_running_dependencies(view, spec) : std::nullopt;
    const auto circle = circle_through(view, spec);
    if (!circle.empty()) text += "; they wait for each other";
    return text;
}

std::vector<std::string> circle_through(const View& view, const job::Spec& spec) {
    std::map<std::string, std::string> reached;  // -> from where
    std::vector<std::string> next;
    const auto follow = [&](const job::Spec& from) {
        for (const After& after : from.after) {
            if (reached.try_emplace(after.job, from.name).second) next.push_back(after.job);
        }
    };
    follow(spec);
    while (!next.empty() && !reached.contains(spec.name) && reached.size() < kJobsLookedAt) {
        const std::string name = std::exchange(next.back(), {});
        next.pop_back();
        const job::Spec* known = view.spec(name);
        if (known != nullptr) follow(*known);
    }
    if (!reached.contains(spec.name)) return {};
    std::vector<std::string> out{spec.name};
    do {
        out.push_back(reached.at(out.back()));
    } while (out.back() != spec.name);
    std::reverse(out.begin(), out.end());
    return out;
}

Result<void> check_order(const View& view, const job::Spec& spec) {
    const auto circle = circle_through(view, spec);
    if (circle.empty()) return {};
    std::string way;
    for (const auto& name : circle) {
        way += (way.empty() ? "" : " -> ") + name;
    }
    return fail(Errc::Conflict, "after: these jobs would wait for each other: " + way);
}

}  // namespace shoal::placement
