#include "node/access/priority_limit.h"

#include "node/base/ascii.h"
#include "placement/model/ledger.h"
#include "placement/model/project_release.h"
#include "placement/model/room.h"
#include "placement/rules/precedence.h"

#include <algorithm>
#include <set>
#include <string>
#include <vector>

namespace shoal::access {
namespace {

// A stopped job counts with the replicas that `start` would restore.
std::uint64_t replicas_when_started(const job::Spec& spec) {
    if (spec.global) return 1;
    const auto stopped = spec.container.labels.find(placement::kStoppedJobLabel);
    if (stopped == spec.container.labels.end()) return spec.replicas;
    return std::max<std::uint64_t>(spec.replicas, parse_number(stopped->second).value_or(0));
}

bool takes_more_room(const job::Spec& spec, const job::Spec& granted) {
    const bool gains_nodes =
        spec.global && (!granted.global || spec.constraints != granted.constraints);
    return gains_nodes || (spec.preempts && !granted.preempts) ||
           replicas_when_started(spec) > replicas_when_started(granted) ||
           !placement::fits_into(placement::reserved(spec), placement::reserved(granted));
}

// The stored jobs whose priority and room this job may have. A rollback removes hook jobs, so the
// token must be able to add them again, up to the number that a Compose file can have.
std::vector<const job::Spec*> granted_versions(const placement::View& view, const job::Spec& spec) {
    auto out = view.versions(spec.name);
    if (view.is_retired(spec.name)) out.push_back(view.marked(spec.name));
    const job::Spec* service = view.spec(job::service_of_hook(spec));
    if (service == nullptr || replicas_when_started(spec) > 1) return out;
    const auto is_its_hook = [&](const std::string& name) {
        return view.spec(name) != nullptr &&
               job::service_of_hook(*view.spec(name)) == service->name;
    };
    const auto names = view.jobs_of(job::project_of(spec.name));
    if (std::ranges::count_if(names, is_its_hook) <= job::kHooksMax) out.push_back(service);
    return out;
}

// The other jobs that inherit the job's priority directly.
std::set<std::string> priority_heirs(const placement::View& view, const job::Spec& spec) {
    std::set<std::string> out;
    for (const job::After& after : spec.after) {
        out.insert(after.job);
    }
    for (const job::Mount& mount : spec.container.mounts) {
        const auto users = view.users.find(mount.source);
        if (mount.kind != job::MountKind::Volume || users == view.users.end()) continue;
        out.insert(users->second.begin(), users->second.end());
    }
    out.erase(spec.name);
    return out;
}

tl::unexpected<Error> deny_priority(const Grant& grant, const std::string& action,
                                    std::int32_t priority) {
    return deny(grant, action + " the priority " + std::to_string(priority) +
                           ", because its --max-priority is " + std::to_string(grant.max_priority));
}

}  // namespace

Result<void> check_priority(const Grant& grant, const placement::View& view,
                            const job::Spec& spec) {
    const auto subject = "the job '" + spec.name + "'";
    const std::int32_t priority = placement::effective_priority(view, spec);
    if (std::max(spec.priority, priority) <= grant.max_priority) return {};
    auto granted = granted_versions(view, spec);
    // A hook has the priority of its service, but its own applies once the service is removed.
    const auto has_it = [&](const job::Spec* one) { return one->priority >= spec.priority; };
    if (spec.priority > grant.max_priority && std::ranges::none_of(granted, has_it)) {
        return deny_priority(grant, "give " + subject, spec.priority);
    }
    if (priority <= grant.max_priority) return {};
    const auto is_lower = [&](const job::Spec* one) {
        return one != nullptr && placement::effective_priority(view, *one) < priority;
    };
    std::erase_if(granted, is_lower);
    if (granted.empty()) return deny_priority(grant, "let " + subject + " inherit", priority);
    const auto is_smaller = [&](const job::Spec* one) { return takes_more_room(spec, *one); };
    if (std::ranges::all_of(granted, is_smaller)) {
        return deny_priority(
            grant, "raise the replicas or reservations of " + subject + ", which has", priority);
    }
    for (const auto& heir : priority_heirs(view, spec)) {
        if (!is_lower(view.spec(heir))) continue;
        return deny_priority(grant, "let the job '" + heir + "' inherit", priority);
    }
    return {};
}

}  // namespace shoal::access
