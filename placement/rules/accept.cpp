#include "placement/rules/accept.h"

#include "node/base/mutant.h"
#include "placement/rules/reload_rules.h"
#include "placement/rules/slots.h"

#include <algorithm>
#include <optional>
#include <utility>

namespace shoal::placement {
namespace {

// A template without a verdict is good once a replica of it is healthy and no other one runs. So is
// one whose replicas have all been preempted, because a failure would have left a claim.
bool runs_alone_and_well(const View& view, const job::Spec& spec) {
    bool any = spec.replicas != 0 && view.has_begun(spec) &&
               std::ranges::empty(view.claims_of_job(spec.name));
    for (const auto& [slot, claims] : view.claims_of_job(spec.name)) {
        for (const auto& [owner, claim] : claims) {
            if (is_of(claim, spec)) {
                any = any || stands(claim);
            } else if (is_live(claim.state) && view.is_present(owner.first)) {
                return false;
            }
        }
    }
    return any;
}

// A pre_start hook can take long. Without a last good template, the one that is still starting has
// to replace lost replicas meanwhile.
bool must_outlast_hook(const View& view, const job::Spec& stored, const job::Spec& next) {
    const auto is_hook = [&](const job::After& after) { return job::is_own_hook(next, after.job); };
    if (stored.before || std::none_of(next.after.begin(), next.after.end(), is_hook)) return false;
    for (const auto& [slot, claims] : view.claims_of_job(stored.name)) {
        for (const auto& [owner, claim] : claims) {
            const bool starts = claim.state == ClaimState::Starting && claim.restarts == 0;
            if (starts && is_of(claim, stored)) return true;
        }
    }
    return false;
}

std::optional<job::Before> last_good(const View& view, const job::Spec& stored, ReleasePhase phase,
                                     const job::Spec& next) {
    const bool is_good = phase == ReleasePhase::Proven || phase == ReleasePhase::Reverted ||
                         SHOAL_MUTANT(BeforeIsPrevious) ||
                         (phase == ReleasePhase::None && runs_alone_and_well(view, stored));
    if (!is_good && !must_outlast_hook(view, stored, next)) return stored.before;
    return job::Before{.container = stored.container,
                       .template_gen = stored.template_gen,
                       .template_hash = stored.template_hash,
                       .release = stored.release,
                       .safe_defaults = stored.safe_defaults};
}

// Batches, which include jobs with a trigger, never get a `before`.
// Other jobs that run to their end get none unless they ask for it, because an old migration must
// not run again.
bool gets_verdicts(const View& view, const job::Spec& spec) {
    if (job::is_batch(spec)) return false;
    if (spec.update != job::UpdatePolicy{} || spec.rollback != job::RollbackPolicy{}) return true;
    if (spec.hooks.verify || spec.on_change.reloads()) return true;
    return spec.restart == RestartPolicy::Always ||
           (says_it_serves(spec) && spec.remove_after_ms == 0 && !runs_once(view, spec));
}

// Canaries need a last good template to run beside. A submission that continues a release can
// adjust its canaries, but it neither promotes them nor brings them back after a promotion.
void set_canaries(job::Spec& spec, const job::Hold& requested, const job::Spec& stored,
                  bool is_submission) {
    if (!spec.before || spec.before->template_gen == spec.template_gen) return;
    const bool keeps = is_submission && spec.template_gen == stored.template_gen &&
                       (requested.canary == 0 || stored.hold.canary == 0);
    const job::Hold& source = keeps ? stored.hold : requested;
    spec.hold.canary = source.canary;
    spec.hold.weight = source.weight;
}

// A renewal is the stored job with another expiry. Only it carries the stored release.
bool is_renewal(const job::Spec& spec, const job::Spec& stored) {
    return spec.before && spec.before == stored.before &&
           spec.template_gen == stored.template_gen && spec.container == stored.container;
}

struct RequestedRelease {
    std::uint64_t generation = 0;  // of the template, as the client sent it; 0 in a submission
    bool has_canaries = false;
};

// Sets `before`, and gives a template that is already known its earlier generation.
void compare_with_stored(const View& view, job::Spec& spec, const job::Spec& stored,
                         const RequestedRelease& request) {
    const InForce current = in_force(stored, view.notes.joined(spec.name));
    const ReleasePhase phase = current.release.phase;
    const bool is_forced = request.generation > current.spec.template_gen;
    // A stored hash may have been computed by another version of shoal.
    const auto equals = [&](const Template& container) {
        return !is_forced && job::template_hash(container) == spec.template_hash;
    };
    const bool is_stopped = stored.replicas == 0 && !stored.global;
    const bool is_retry = request.generation == 0 && phase == ReleasePhase::Failed;
    if (equals(current.spec.container) && !is_retry) {
        spec.template_gen = current.spec.template_gen;
        spec.template_hash = current.spec.template_hash;
        spec.before = stored.before;
        // A new schedule, or new rules of its time zone, do not resume a release.
        if (spec.schedule != stored.schedule) spec.hold = stored.hold;
        return;
    }
    auto good = last_good(view, stored, phase, spec);
    if (!good) return;
    const bool goes_back = equals(good->container);
    // A stopped job starts with a new generation, so it waits for its dependencies again.
    if (goes_back && is_stopped) return;
    if (goes_back) {
        spec.template_gen = good->template_gen;
        spec.template_hash = good->template_hash;
    }
    if (!good->routing && !goes_back && stored.routes != spec.routes) {
        good->routing =
            job::EarlierRoutes{.routes = stored.routes, .since = stored.route_state.since};
    }
    if (request.has_canaries || gets_verdicts(view, spec)) spec.before = std::move(good);
}

}  // namespace

job::Spec accept_job(const View& view, job::Spec spec, const job::Spec* stored,
                     std::uint64_t generation) {
    if (stored != nullptr && is_renewal(spec, *stored)) return spec;
    const std::uint64_t asked = std::exchange(spec.template_gen, generation);
    spec.template_hash = job::template_hash(spec.container);
    spec.before.reset();
    spec.on_change.min_generation = min_reload_generation(view, spec, stored, generation);
    const job::Hold requested = spec.hold;
    spec.hold.clear_canary();
    if (stored == nullptr || job::changes_batch(*stored, spec)) return spec;
    if (job::is_hook(spec) && spec.hooks != stored->hooks) return spec;  // It runs again.
    compare_with_stored(view, spec, *stored, {asked, requested.canary != 0});
    // The last good template may not suit the rest of the job any more.
    if (spec.before && !job::validate(spec)) spec.before.reset();
    set_canaries(spec, requested, *stored, asked == 0);
    return spec;
}

}  // namespace shoal::placement
