#include "placement/model/project_release.h"

#include <algorithm>
#include <utility>

namespace shoal::placement {
namespace {

bool mounts_volumes(const job::Spec& spec) {
    return !job::volumes_of(spec.container.mounts, 0).empty();
}

job::Spec without_marks(job::Spec spec) {
    spec.marks.reset();
    return spec;
}

ResolvedMember stopped_member(job::Spec spec) {
    if (spec.replicas != 0) spec.container.labels[kStoppedJobLabel] = std::to_string(spec.replicas);
    spec.replicas = 0;
    return {.wish = without_marks(std::move(spec)), .retires = true};
}

ResolvedMember undone_member(job::Spec stored, std::optional<job::Spec> previous,
                             ReleaseResult result) {
    if (stored.marks->role == job::MemberRole::Added) {
        const bool keeps_data = mounts_volumes(stored) && !stored.global;
        return keeps_data ? stopped_member(std::move(stored)) : ResolvedMember{};
    }
    if (!previous) return {without_marks(std::move(stored))};
    stored.before =
        job::Before{.container = previous->container,
                    .template_gen = previous->template_gen,
                    .template_hash = previous->template_hash,
                    .release = previous->release,
                    .routing = job::EarlierRoutes{previous->routes, previous->route_state.since},
                    .safe_defaults = previous->safe_defaults};
    // A superseded job has not failed, so it looks as if a user had written it back.
    if (result == ReleaseResult::Superseded) {
        job::detach_hooks(*previous);
        previous->before = std::move(stored.before);
        return {std::move(previous)};
    }
    stored.marks->undone = true;
    return {std::move(stored)};
}

}  // namespace

std::string release_prefix(std::string_view project) {
    return std::string{kReleasePrefix}.append(project).append("/");
}

std::string release_name(std::string_view project, const SubmissionId& id) {
    return release_prefix(project) + to_hex(id);
}

std::string release_name(const job::Spec& stored) {
    return stored.marks ? release_name(job::project_of(stored.name), stored.marks->release.id) : "";
}

std::string project_of_release(std::string_view name) {
    return std::string{job::project_of(name.substr(kReleasePrefix.size()))};
}

bool is_undone(const job::Spec& stored, ReleaseResult result) {
    const job::ReleaseMarks& marks = *stored.marks;
    if (marks.role == job::MemberRole::Task) return false;
    // An earlier version opens data that a later one has changed only if the user has allowed it.
    if (result == ReleaseResult::Superseded) return marks.reverts || !mounts_volumes(stored);
    return result == ReleaseResult::Failed && marks.reverts;
}

ResolvedMember resolve_member(const job::Spec& stored, const ReleaseOutcome& outcome) {
    const job::ReleaseMarks& marks = *stored.marks;
    auto previous = job::previous_version(stored);
    if (is_undone(stored, outcome.result)) return undone_member(stored, previous, outcome.result);
    const bool may_succeed = is_open(outcome.result, marks.reverts);
    const bool waits = marks.deferred && outcome.result != ReleaseResult::Succeeded &&
                       std::ranges::count(outcome.applied, stored.name) == 0;
    if (!waits && marks.role == job::MemberRole::Removed) return {};
    if (!waits && marks.role == job::MemberRole::Stopped) return stopped_member(stored);
    ResolvedMember out{without_marks(stored), std::move(previous), marks.ends_job() && may_succeed};
    if (waits && !marks.ends_job() && out.alternative) std::swap(out.wish, out.alternative);
    if (!may_succeed || !(waits || marks.reverts)) out.alternative.reset();
    return out;
}

}  // namespace shoal::placement
