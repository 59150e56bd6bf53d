#include "placement/model/in_force.h"

#include "node/base/mutant.h"
#include "node/job/route_guards.h"

#include <utility>

namespace shoal::placement {
namespace {

ReleasePhase phase_of(const job::Spec& wish, const Note& note) {
    if (!wish.before) return ReleasePhase::None;
    if (wish.before->template_gen == wish.template_gen) return ReleasePhase::Reverted;
    const ReleaseVerdict* verdict = verdict_on(wish, note);
    if (verdict == nullptr) return ReleasePhase::Unproven;
    if (verdict->proven) return ReleasePhase::Proven;
    const bool rolls_back =
        wish.update.failure_action == job::FailureAction::Rollback || wish.before->by_default;
    return rolls_back ? ReleasePhase::RolledBack : ReleasePhase::Failed;
}

}  // namespace

const ReleaseVerdict* verdict_on(const job::Spec& spec, const Note& note) {
    for (const ReleaseVerdict& verdict : note.verdicts) {
        const bool names_it =
            verdict.generation == spec.template_gen && verdict.hash == spec.template_hash;
        if (names_it || SHOAL_MUTANT(VerdictForAnyTemplate)) return &verdict;
    }
    return nullptr;
}

InForce in_force(const job::Spec& wish, const Note& note) {
    if (auto previous =
            wish.marks && wish.marks->undone ? job::previous_version(wish) : std::nullopt) {
        if (previous->hooks.revision != wish.hooks.revision) job::detach_hooks(*previous);
        previous->hold = {};
        if (wish.marks->by_default) job::keep_guards(previous->routes, wish.routes);
        previous->run = run_in_force(*previous, note.runs);
        return {std::move(*previous), {ReleasePhase::RolledBack}};
    }
    InForce out{.spec = wish};
    out.spec.before.reset();
    out.spec.run = run_in_force(wish, note.runs);
    const ReleasePhase phase = phase_of(wish, note);
    out.release.phase = phase;
    if (phase == ReleasePhase::RolledBack) {
        // It keeps its generation, so replicas that were never replaced are up to date again.
        out.spec = job::with_template(std::move(out.spec), *wish.before);
        if (SHOAL_MUTANT(RollBackAsNew)) out.spec.template_gen = wish.template_gen;
        out.spec.hold = {};
        if (wish.before->by_default) job::keep_guards(out.spec.routes, wish.routes);
    } else if (phase == ReleasePhase::Unproven || phase == ReleasePhase::Failed) {
        job::Spec fallback = job::with_template(out.spec, *wish.before);
        fallback.hold.clear_canary();  // An award with it is not for a canary.
        out.release.fallback = std::make_shared<const job::Spec>(std::move(fallback));
    } else {
        out.spec.hold.clear_canary();
    }
    return out;
}

}  // namespace shoal::placement
