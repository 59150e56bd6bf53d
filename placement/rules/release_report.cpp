#include "placement/rules/release_report.h"

#include "node/base/ascii.h"
#include "node/job/route_guards.h"
#include "placement/rules/canary.h"
#include "placement/rules/pace.h"
#include "placement/rules/slots.h"

#include <algorithm>

namespace shoal::placement {
namespace {

Duration wait_at_pace(const Pace& pace, std::uint64_t replicas) {
    if (!pace.is_configured || replicas == 0) return {};
    const std::uint64_t batch =
        std::min<std::uint64_t>(pace.batch.value_or((replicas + 3) / 4), replicas);
    const auto batches = static_cast<Duration::rep>((replicas + batch - 1) / batch);
    return pace.delay * batches + pace.monitor * 2;  // The first and the last batch are monitored.
}

// The job's own failure, or else the one that has undone the release of its project.
const ReleaseVerdict& failure_of_release(const View& view, const job::Spec& wish) {
    const ReleaseVerdict* own = verdict_on(wish, view.notes.joined(wish.name));
    return own != nullptr && !own->proven ? *own : view.outcome_for(wish).failure;
}

}  // namespace

std::string_view to_string(ReleaseState state) {
    switch (state) {
        case ReleaseState::Current:
            return "current";
        case ReleaseState::Rolling:
            return "rolling";
        case ReleaseState::Paused:
            return "paused";
        case ReleaseState::Failed:
            return "failed";
        case ReleaseState::RolledBack:
            return "rolled-back";
        case ReleaseState::Canary:
            return "canary";
    }
    return "current";
}

std::uint64_t release_number(const job::ReleaseInfo& release, std::uint64_t template_gen) {
    return release.number != 0 ? release.number : template_gen;
}

ReleaseReport report_release(const View& view, const job::Spec& spec) {
    const job::Spec& wish = *view.wish(spec.name);
    const ReleasePhase phase = view.release(spec.name).phase;
    ReleaseReport out{.generation = wish.template_gen};
    const std::string release =
        "release " + std::to_string(release_number(wish.release, wish.template_gen));
    if (phase == ReleasePhase::Failed || phase == ReleasePhase::RolledBack) {
        out.state = phase == ReleasePhase::Failed ? ReleaseState::Failed : ReleaseState::RolledBack;
        const ReleaseVerdict& verdict = failure_of_release(view, wish);
        out.failure = verdict;
        out.removed_guards = job::removed_guards(wish.routes, spec.routes);
        out.reason = own_words(release + " failed: ") + StatusText{verdict.why, verdict.why_code};
        return out;
    }
    // A stopped job has nothing to release.
    const bool has_slots = !wanted_slots(view, spec).empty();
    out.awaits_verdict = has_slots && phase == ReleasePhase::Unproven;
    if (out.awaits_verdict && spec.hold.canary != 0) {
        out.canary =
            CanaryReport{canary_count(spec), ready_canaries(view, spec), canary_weight(spec)};
    }
    const bool is_replacing =
        has_slots && phase != ReleasePhase::Proven && has_outdated_replicas(view, spec);
    if (!out.awaits_verdict && !is_replacing) {
        out.reason = own_words(release + " is current");
    } else if (spec.hold.paused) {
        out.state = ReleaseState::Paused;
        out.reason = own_words(release + " is paused");
    } else if (out.canary) {
        out.state = ReleaseState::Canary;
        out.reason = own_words(release + " is a canary: " + std::to_string(out.canary->ready) +
                               " of " + std::to_string(out.canary->wanted) + " ready, weight " +
                               std::to_string(out.canary->weight) + "%");
    } else {
        out.state = ReleaseState::Rolling;
        out.reason = own_words(release + " is rolling out");
    }
    return out;
}

StatusText release_summary(const ReleaseReport& report, const job::Spec& spec) {
    if (report.state != ReleaseState::RolledBack) return report.reason;
    const auto guards = report.removed_guards.empty()
                            ? ""
                            : ", without the " + shoal::join(report.removed_guards, ", ");
    return report.reason +
           own_words("; rolled back to release " +
                     std::to_string(release_number(spec.release, spec.template_gen)) + guards);
}

Duration configured_wait(const job::Spec& spec, std::uint64_t replicas) {
    return wait_at_pace(update_pace(spec), replicas) + wait_at_pace(rollback_pace(spec), replicas);
}

std::string stall_report(const View& view, const job::Spec& spec) {
    const job::Spec* marked = view.marked(spec.name);
    if (marked == nullptr || view.notes.joined(spec.name).stalled != spec.template_gen ||
        view.release(spec.name).phase == ReleasePhase::Proven ||
        view.outcome_for(*marked).result != ReleaseResult::None) {
        return {};
    }
    return spec.name + ": release " + std::to_string(spec.release.number) +
           " has made no progress for 10 minutes; to end it: shoal abort " +
           std::string{job::project_of(spec.name)};
}

}  // namespace shoal::placement
