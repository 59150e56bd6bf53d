#include "placement/rules/member_marks.h"

#include "node/base/mutant.h"
#include "node/job/protection_rules.h"
#include "placement/rules/defaults/default_rollback.h"
#include "placement/rules/handover.h"
#include "placement/rules/rollback.h"

#include <algorithm>
#include <utility>

namespace shoal::placement {
namespace {

using job::MemberRole;

// A release that rolls back continues an unfinished one that does, so that a failure restores one
// release and not parts of two.
bool continues_release_of(const View& view, const ReleaseDraft& draft, const std::string& name) {
    const job::Spec* marked = view.marked(name);
    return draft.rollback && marked != nullptr && may_roll_back(view, release_name(*marked)) &&
           !SHOAL_MUTANT(AdvanceOnOwnVerdict);
}

// The version to which a failure of the release returns; nothing if the job does not exist then.
std::optional<job::Spec> version_to_restore(const View& view, const ReleaseDraft& draft,
                                            const std::string& name) {
    if (continues_release_of(view, draft, name)) {
        const job::Spec& marked = *view.marked(name);
        auto previous = job::previous_version(marked);
        if (previous || !marked.marks->ends_job()) return previous;
        return in_force(marked, view.notes.joined(name)).spec;
    }
    const job::Spec* current = view.spec(name);
    if (current == nullptr) return std::nullopt;
    const auto& fallback = view.release(name).fallback;
    return fallback && current->replicas != 0 ? *fallback : *current;
}

job::ReleaseMarks new_marks(const View& view, const ReleaseDraft& draft, const std::string& name,
                            MemberRole role) {
    job::ReleaseMarks out{.release = draft.info,
                          .role = role,
                          .reverts = draft.rollback,
                          .by_default = draft.by_default};
    if (continues_release_of(view, draft, name)) out.rivals = view.marked(name)->marks->rivals;
    return out;
}

bool is_in_draft(const ReleaseDraft& draft, const std::string& name) {
    return std::ranges::count(draft.jobs, name, &job::Spec::name) != 0 ||
           std::ranges::count(draft.removals, name) != 0 ||
           std::ranges::count(draft.stops, name) != 0;
}

bool is_task(const View& view, const ReleaseDraft& draft, const job::Spec& spec) {
    if (job::has_trigger(spec)) return false;
    const job::Spec* wish = view.wish(spec.name);
    if (job::is_batch(spec) ||
        (wish != nullptr && is_one_off_task(view, record_release(view, *wish)))) {
        return true;
    }
    const auto awaits_it = [&](const After& after) {
        return after.job == spec.name && after.condition == After::Condition::Complete;
    };
    return std::ranges::any_of(draft.jobs, [&](const job::Spec& other) {
        return std::ranges::any_of(other.after, awaits_it);
    });
}

job::Spec written_member(const View& view, const ReleaseDraft& draft, job::Spec spec) {
    if (is_task(view, draft, spec)) {
        spec.marks = new_marks(view, draft, spec.name, MemberRole::Task);
        return spec;
    }
    auto previous = version_to_restore(view, draft, spec.name);
    spec.marks =
        new_marks(view, draft, spec.name, previous ? MemberRole::Changed : MemberRole::Added);
    if (!previous) return spec;
    if (draft.by_default && pauses_instead(view, *previous, spec)) spec.marks->reverts = false;
    const auto is_released = [&](const std::string& name) {
        const job::Spec* other = view.spec(name);
        return (other == nullptr || !job::has_trigger(*other)) &&
               (is_in_draft(draft, name) || std::ranges::count(draft.awaited, name) != 0);
    };
    spec.marks->deferred =
        job::has_trigger(spec) && job::has_trigger(*previous) &&
        (draft.rollback || std::ranges::any_of(all_dependencies(view, spec), is_released));
    previous->ttl_ms = spec.ttl_ms;
    previous->expires = spec.expires;
    job::keep_protection(*previous, spec);
    job::set_previous_version(spec, std::move(*previous));
    return spec;
}

job::Spec ending_member(const View& view, const ReleaseDraft& draft, const std::string& name,
                        MemberRole role) {
    job::Spec spec = view.wish(name)->marks ? *view.spec(name) : *view.wish(name);
    spec.marks = new_marks(view, draft, name, role);
    // A renamed schedule must not run under both names.
    spec.marks->deferred =
        (!draft.jobs.empty() || !draft.awaited.empty()) && !job::has_trigger(spec);
    // A service that stays no longer needs the hook, and a restored version runs none.
    if (job::is_hook(spec) && std::ranges::count(draft.removals, job::service_of_hook(spec)) == 0) {
        spec.marks->reverts = spec.marks->deferred = false;
    }
    if (!continues_release_of(view, draft, name)) return spec;
    const job::Spec& marked = *view.marked(name);
    if (auto previous = job::previous_version(marked)) {
        job::set_previous_version(spec, std::move(*previous));
    } else if (marked.marks->role == MemberRole::Added) {
        spec.marks->reverts = spec.marks->deferred = false;
    }
    return spec;
}

// A job of another release, if that release must not decide about it any more.
std::optional<job::Spec> adopted_member(const View& view, const ReleaseDraft& draft,
                                        const std::string& name) {
    const job::Spec* marked = view.marked(name);
    if (marked == nullptr || is_in_draft(draft, name)) return std::nullopt;
    const job::ReleaseMarks& marks = *marked->marks;
    const bool continues = continues_release_of(view, draft, name);
    // A failure of that release would start it beside a successor that no longer goes back.
    const bool loses_rival =
        marks.ends_job() && view.outcome_for(*marked).result == ReleaseResult::None &&
        std::ranges::any_of(marks.rivals, [&](const auto& one) { return is_in_draft(draft, one); });
    if (!continues && !loses_rival) return std::nullopt;
    job::Spec out = *marked;
    out.marks->release = draft.info;
    out.marks->reverts = continues && marks.reverts;
    return out;
}

// What a renewal, a weight or the request for a run changes.
void copy_transient_state(job::Spec& to, const job::Spec& from) {
    to.ttl_ms = from.ttl_ms;
    to.expires = from.expires;
    to.trigger.request = from.trigger.request;
    if (!to.routes.empty()) to.route_state.weights = from.route_state.weights;
}

// A change after the job's own rollback accepts the restored version. A stopped service cannot
// prove its release, which must then remove nothing.
bool leaves_release(const View& view, const job::Spec& marked, const job::Spec& changed) {
    if (changed.release.id != marked.release.id) return true;
    return changed.replicas == 0 && marked.replicas != 0 && !marked.marks->ends_job() &&
           view.outcome_for(marked).result != ReleaseResult::Succeeded;
}

}  // namespace

bool may_roll_back(const View& view, const std::string& name) {
    const ProjectRelease* release = view.project_release(name);
    return release != nullptr && release->rollback &&
           view.notes.joined(name).outcome.result == ReleaseResult::None;
}

std::vector<job::Spec> mark_members(const View& view, const GatewayPorts& gateway,
                                    const ReleaseDraft& draft) {
    std::vector<job::Spec> out;
    for (const auto& name : draft.removals) {
        out.push_back(ending_member(view, draft, name, MemberRole::Removed));
    }
    for (const auto& name : draft.stops) {
        out.push_back(ending_member(view, draft, name, MemberRole::Stopped));
    }
    for (const auto& name : view.jobs_of(draft.project)) {
        if (auto adopted = adopted_member(view, draft, name)) out.push_back(std::move(*adopted));
    }
    for (const job::Spec& spec : draft.jobs) {
        out.push_back(written_member(view, draft, spec));
    }
    plan_handovers(view, gateway, out, draft.rollback);
    return out;
}

job::Spec keep_marks(const View& view, job::Spec accepted) {
    const bool is_from_undone = std::exchange(accepted.marks, std::nullopt).has_value();
    const job::Spec* marked = view.marked(accepted.name);
    const job::Spec* wish = view.wish(accepted.name);
    if (marked == nullptr || wish == nullptr) return accepted;
    auto previous = job::previous_version(*marked);
    job::Spec out = *marked;
    out.marks.reset();
    if (out != *wish) {
        // The stored version is not in force. Any real change replaces it with the one that is.
        const bool is_transient = wish->marks ? is_from_undone
                                              : accepted.template_gen == wish->template_gen &&
                                                    accepted.replicas == wish->replicas;
        if (!is_transient) return accepted;
        copy_transient_state(out, accepted);
    } else {
        if (leaves_release(view, *marked, accepted)) return accepted;
        if (previous && accepted.replicas != wish->replicas) previous->replicas = accepted.replicas;
        out = accepted;
    }
    out.marks = marked->marks;
    if (!previous) return out;
    copy_transient_state(*previous, accepted);
    job::set_previous_version(out, std::move(*previous));
    return out;
}

std::set<std::string> all_dependencies(const View& view, const job::Spec& spec) {
    std::set<std::string> out;
    std::vector<const job::Spec*> next{&spec};
    while (!next.empty()) {
        const job::Spec* from = next.back();
        next.pop_back();
        for (const After& after : from->after) {
            const job::Spec* other = view.stored(after.job);
            if (out.insert(after.job).second && other != nullptr) next.push_back(other);
        }
    }
    return out;
}

}  // namespace shoal::placement
