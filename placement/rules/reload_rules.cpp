#include "placement/rules/reload_rules.h"

#include "node/base/mutant.h"

#include <algorithm>

namespace shoal::placement {

std::uint64_t reload_shape(const job::Spec& spec) {
    if (spec.container.files.empty()) return 0;
    if (job::template_hash(spec.container) != spec.template_hash) return 0;
    Template shape = spec.container;
    for (File& file : shape.files) {
        file.content = {};
        file.stored = {};
    }
    return job::template_hash(shape);
}

std::uint64_t min_reload_generation(const View& view, const job::Spec& written,
                                    const job::Spec* stored, std::uint64_t generation) {
    if (!written.on_change.reloads()) return 0;
    // Replicas of a deleted job of the same name may still run.
    if (stored == nullptr) return generation;
    if (!stored->on_change.reloads()) {
        // Earlier restarts were not recorded, so every outdated replica may be waiting for one.
        return in_force(*stored, view.notes.joined(written.name)).spec.template_gen;
    }
    const std::uint64_t known = stored->on_change.min_generation;
    return written.on_change.min_generation > known ? generation : known;
}

bool is_reloading(const Claim& claim) {
    return claim.reload.template_gen != 0 && !claim.reload.failed;
}

bool has_failed_reload(const Claim& claim, const job::Spec& spec) {
    return claim.reload.failed && claim.reload.template_gen == spec.template_gen &&
           claim.reload.template_hash == spec.template_hash;
}

ReloadDecision decide_reload(const View& view, const job::Spec& spec, const Held& replica) {
    const Claim& claim = replica.claim;
    const bool awaits_restart =
        claim.template_gen < spec.on_change.min_generation && !SHOAL_MUTANT(RestartReloads);
    const bool is_reloadable = spec.on_change.reloads() && spec.hold == job::Hold{} &&
                               !awaits_restart && claim.state == ClaimState::Healthy &&
                               !is_of(claim, spec) && claim.reload_shape != 0;
    if (!is_reloadable || claim.reload_shape != reload_shape(spec)) return ReloadDecision::Replace;
    const ReleaseView& release = view.release(spec.name);
    if (has_failed_reload(claim, spec)) {
        // Files that are known to be good get a new container. Others might not start in one.
        const bool is_good = release.phase == ReleasePhase::Proven || release.is_going_back();
        return is_good ? ReloadDecision::Replace : ReloadDecision::Wait;
    }
    const bool may_begin = view.is_present(replica.node) && release.phase != ReleasePhase::Failed;
    return may_begin ? ReloadDecision::Reload : ReloadDecision::Wait;
}

bool has_reloads(const std::vector<Need>& needs) {
    return std::any_of(needs.begin(), needs.end(), [](const Need& need) { return need.reload; });
}

void request_reloads(const job::Spec& spec, const std::vector<Need>& needs, Effects& out) {
    for (const Need& need : needs) {
        if (!need.reload || !need.replaces) continue;
        const ReloadRequest request{.slot = {spec.name, need.index},
                                    .epoch = need.replaces->epoch,
                                    .template_gen = spec.template_gen,
                                    .template_hash = spec.template_hash};
        out.push_back(Send{need.replaces->node, request});
    }
}

}  // namespace shoal::placement
