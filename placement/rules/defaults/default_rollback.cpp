#include "placement/rules/defaults/default_rollback.h"

#include "node/base/level.h"
#include "node/base/mutant.h"
#include "placement/model/level.h"
#include "placement/rules/member_marks.h"
#include "placement/rules/member_progress.h"

#include <algorithm>

namespace shoal::placement {
namespace {

constexpr std::uint32_t kDefaultDeadlineMs = 600'000;

bool mounts_same_data(const job::Template& container, const Mount& mount) {
    return std::ranges::any_of(container.mounts, [&](const Mount& other) {
        return other.kind == mount.kind && other.source == mount.source;
    });
}

const std::string& image_with_mount(const job::Template& pod, const Mount& mount) {
    const auto found = std::ranges::find(pod.containers, mount.container, &job::PodContainer::name);
    return found == pod.containers.end() ? pod.image : found->image;
}

// Whether the job's first version has replicas, and none of them has got anywhere.
bool has_never_worked(const View& view, const std::string& name) {
    if (view.release(name).phase != ReleasePhase::None) return false;
    bool has_replica = false;
    for (const auto& [slot, claims] : view.claims_of_job(name)) {
        for (const auto& [owner, claim] : claims) {
            if (claim.state == ClaimState::Healthy || claim.state == ClaimState::Complete)
                return false;
            has_replica = true;
        }
    }
    return has_replica;
}

// Whether a service begins to write to a volume that another job has, as after a rename.
bool takes_over_data(const View& view, const job::Spec& spec) {
    if (job::is_batch(spec) || job::is_hook(spec)) return false;
    const job::Spec* current = view.spec(spec.name);
    return std::ranges::any_of(spec.container.mounts, [&](const Mount& mount) {
        const bool is_new = current == nullptr || !mounts_same_data(current->container, mount);
        return is_new && job::keeps_writes(mount) && view.users.contains(mount.source);
    });
}

// Such a job fails every release that waits for it.
bool is_broken_and_awaited(const View& view, const std::string& name) {
    const job::Spec* marked = view.marked(name);
    return marked != nullptr && view.outcome_for(*marked).result != ReleaseResult::Succeeded &&
           !may_roll_back(view, release_name(*marked)) &&
           member_progress(view, {}, {name}).state != MemberState::Ready;
}

}  // namespace

bool knows_default_rollback(const View& view, Instant now) {
    return view.own_level() >= kLevel && common_level(view, now).level >= kLevel;
}

bool may_convert_data(const job::Template& earlier, const job::Template& next) {
    if (SHOAL_MUTANT(RollBackOnNewData)) return false;
    return std::ranges::any_of(next.mounts, [&](const Mount& mount) {
        return job::keeps_writes(mount) && mounts_same_data(earlier, mount) &&
               image_with_mount(earlier, mount) != image_with_mount(next, mount);
    });
}

bool job_rolls_back_by_default(const job::Spec& spec) {
    // A restart has no other version to return to, and a failed rollback must not go forward again.
    return spec.update.failure_action == job::FailureAction::Default &&
           spec.before->template_hash != spec.template_hash && spec.release.restores == 0 &&
           !may_convert_data(spec.before->container, spec.container);
}

bool pauses_instead(const View& view, const job::Spec& earlier, const job::Spec& next) {
    if (next.update.failure_action == job::FailureAction::Rollback || job::has_trigger(next))
        return false;
    return may_convert_data(earlier.container, next.container) || has_never_worked(view, next.name);
}

bool project_rolls_back_by_default(const View& view, const ProposedRelease& release) {
    const auto rules_it_out = [&](const job::Spec* spec) {
        return spec->update.failure_action == job::FailureAction::Pause ||
               spec->update.failure_action == job::FailureAction::Continue ||
               takes_over_data(view, *spec);
    };
    const auto is_broken = [&](const std::string& name) {
        return is_broken_and_awaited(view, name);
    };
    const auto goes_back = [&](const job::Spec* spec) {
        if (job::is_batch(*spec) && !job::has_trigger(*spec)) return false;  // It runs only once.
        const job::Spec* current = view.spec(spec->name);
        if (current == nullptr) return true;
        const auto& fallback = view.release(spec->name).fallback;
        return !pauses_instead(view, fallback ? *fallback : *current, *spec);
    };
    return std::ranges::none_of(release.jobs, rules_it_out) &&
           std::ranges::none_of(release.kept, is_broken) &&
           std::ranges::any_of(release.jobs, goes_back);
}

std::uint32_t default_deadline_ms(const ProposedRelease& release) {
    std::uint32_t start_period_ms = 0;
    for (const job::Spec* spec : release.jobs) {
        start_period_ms = std::max(start_period_ms, spec->container.health.start_period_ms);
    }
    return std::min(job::kReleaseSpanMax, kDefaultDeadlineMs + start_period_ms);
}

}  // namespace shoal::placement
