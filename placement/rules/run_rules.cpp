#include "placement/rules/run_rules.h"

#include "node/base/mutant.h"

#include <algorithm>
#include <chrono>

namespace shoal::placement {
namespace {

constexpr Duration kRunHandOver = std::chrono::seconds{1};

bool has_same_ticks(const job::Spec& a, const job::Spec& b) {
    return std::equal(a.schedule.begin(), a.schedule.end(), b.schedule.begin(), b.schedule.end(),
                      [](const job::Schedule& one, const job::Schedule& other) {
                          return one.cron == other.cron && one.timezone == other.timezone;
                      });
}

const Claim* own_claim_of(const View& view, const Promise& promise) {
    const auto& claims = view.claims_at(promise.slot);
    const auto own = claims.find({view.self, promise.epoch});
    return own == claims.end() ? nullptr : &own->second;
}

}  // namespace

void accept_trigger(job::Spec& spec, const job::Spec* stored, std::uint64_t generation,
                    WallTime now) {
    job::RunRequest request = spec.trigger.request;
    spec.run = {};
    spec.trigger = {};
    if (!job::has_trigger(spec)) return;
    const bool continues =
        stored != nullptr && job::has_trigger(*stored) && !job::is_suspended(*stored);
    spec.trigger = continues ? stored->trigger : job::TriggerState{.generation = generation};
    if (!continues || !has_same_ticks(spec, *stored)) spec.trigger.since_ms = now.ms;
    if (request.time_ms != 0 && request.generation == 0) {
        request.generation = generation;
        spec.trigger.request = request;
    }
    if (job::is_suspended(spec)) spec.trigger.request = {};
}

Instant run_placeable_at(const View& view, const job::Spec& spec) {
    Instant out{};
    if (spec.run.time_ms == 0) return out;
    if (leaves_runs_to_others(view, spec)) return kNever;
    for (const auto& [node, peer] : view.peers) {
        if (peer.standing == Standing::Suspect) continue;
        // A run that is never repeated is held while a member is unreachable and may still place
        // it, so its wait begins again with that member's death.
        const Instant since = is_never_repeated(spec) ? peer.since : peer.steady_since;
        out = std::max(out, since + kRunHandOver);
    }
    return out;
}

bool is_past_dependencies(const View& view, const job::Spec& spec) {
    for (const auto& [slot, claims] : view.claims_of_job(spec.name)) {
        for (const auto& [owner, claim] : claims) {
            if (is_of(claim, spec)) return true;
        }
    }
    return spec.run.no_deps ||
           (spec.run.resume != job::Resume::No && SHOAL_MUTANT(ResumeSkipsOrder));
}

std::optional<Refusal> run_refusal(const View& view, const job::Spec& awarded,
                                   std::uint32_t index) {
    const job::Spec* spec = view.spec(awarded.name);
    const bool has_runs = job::has_trigger(awarded) || awarded.run.time_ms != 0 ||
                          (spec != nullptr && job::has_trigger(*spec));
    if (!has_runs) return std::nullopt;
    if (spec == nullptr || !spec->run.in_progress || spec->run.time_ms != awarded.run.time_ms) {
        return Refusal::StaleSpec;
    }
    for (const auto& [owner, claim] : view.claims_at({awarded.name, index})) {
        if (is_over(claim, *spec)) return Refusal::Taken;
    }
    return std::nullopt;
}

bool has_run_ended(const job::Spec& spec, const job::Spec& placed) {
    if (placed.run.time_ms == 0) return false;
    if (!job::has_trigger(spec) || spec.trigger.generation > placed.trigger.generation) return true;
    // After a restart, this node's copy of the note can be older than its ledger.
    if (spec.run.time_ms != placed.run.time_ms) return spec.run.time_ms > placed.run.time_ms;
    // The run of a global job does not wait for a node that is away. No other node does its part.
    return !spec.run.in_progress && !spec.global;
}

bool awaits_own_claim(const View& view, const Promise& promise) {
    return promise.spec.run.time_ms != 0 && own_claim_of(view, promise) == nullptr;
}

bool is_run_taken_over(const View& view, const Promise& promise) {
    const job::Spec* spec = view.spec(promise.slot.job);
    if (spec == nullptr || promise.spec.run.time_ms == 0) return false;
    const auto has_slot = [&](const auto& item) {
        const Claim& claim = item.second;
        if (item.first.first == view.self || !is_of(claim, promise.spec)) return false;
        const bool was_replaced = promise.replaces && claim.epoch <= promise.replaces->epoch;
        return is_over(claim, promise.spec) || (is_live(claim.state) && !was_replaced);
    };
    const auto& claims = view.claims_at(promise.slot);
    return has_run_ended(*spec, promise.spec) || job::is_suspended(*spec) ||
           std::any_of(claims.begin(), claims.end(), has_slot);
}

bool was_interrupted(const View& view, const Promise& promise) {
    const Claim* claim = own_claim_of(view, promise);
    return is_never_repeated(promise.spec) && promise.attempts.phase == AttemptPhase::Running &&
           claim != nullptr && claim->state >= ClaimState::Starting &&
           claim->state <= ClaimState::Unhealthy;
}

}  // namespace shoal::placement
