#include "node/access/priority_limit.h"

#include "node/base/ascii.h"
#include "node/job/served_job.h"
#include "placement/model/ledger.h"
#include "placement/model/project_release.h"
#include "placement/model/room.h"
#include "placement/rules/room/precedence.h"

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

// A limit of 0 means that there is none.
std::uint64_t limited_to(std::uint64_t count, std::uint32_t limit) {
    return limit == 0 ? count : std::min<std::uint64_t>(count, limit);
}

bool runs_more_at_once(const job::Spec& spec, const job::Spec& granted) {
    const auto wanted = limited_to(replicas_when_started(spec), spec.batch.parallelism);
    const auto allowed = limited_to(replicas_when_started(granted), granted.batch.parallelism);
    return wanted > allowed ||
           limited_to(wanted, spec.per_node_max) > limited_to(allowed, granted.per_node_max);
}

bool takes_more_room(const job::Spec& spec, const job::Spec& granted) {
    const bool gains_nodes =
        spec.global && (!granted.global || spec.constraints != granted.constraints);
    const bool gains_time = (job::is_batch(granted) && !job::is_batch(spec)) ||
                            (job::has_trigger(granted) && !job::has_trigger(spec));
    return gains_nodes || gains_time || (spec.preempts && !granted.preempts) ||
           replicas_when_started(spec) > replicas_when_started(granted) ||
           runs_more_at_once(spec, granted) ||
           !placement::fits_into(placement::reserved(spec), placement::reserved(granted));
}

// The stored hooks and one-off commands of the service, which need not be stored itself.
std::vector<const job::Spec*> serving_jobs(const placement::View& view,
                                           const std::string& service) {
    std::vector<const job::Spec*> out;
    for (const auto& name : view.jobs_of(job::project_of(service))) {
        const job::Spec* other = view.spec(name);
        if (other != nullptr && job::served_job(*other) == service) out.push_back(other);
    }
    return out;
}

// A rollback removes hook jobs, so the token must be able to add them again, up to the number that
// a Compose file can have.
bool is_granted_hook(const placement::View& view, const job::Spec& spec, const job::Spec& service) {
    if (!job::is_hook(spec) || replicas_when_started(spec) > 1) return false;
    const auto is_hook = [](const job::Spec* one) { return job::is_hook(*one); };
    return job::served_job(service).empty() &&
           std::ranges::count_if(serving_jobs(view, service.name), is_hook) <= job::kHooksMax;
}

// The stored jobs whose priority and room this job may have.
std::vector<const job::Spec*> granted_versions(const placement::View& view, const job::Spec& spec) {
    auto out = view.versions(spec.name);
    if (view.is_retired(spec.name)) out.push_back(view.marked(spec.name));
    // Otherwise a job could be made as a hook, and then no longer count as one.
    std::erase_if(out,
                  [&](const job::Spec* one) { return job::is_hook(*one) != job::is_hook(spec); });
    const job::Spec* service = view.spec(job::service_of_hook(spec));
    if (service != nullptr && is_granted_hook(view, spec, *service)) out.push_back(service);
    return out;
}

// The other jobs that inherit the job's priority directly, except hooks that the token may add.
std::set<std::string> priority_heirs(const placement::View& view, const job::Spec& spec) {
    std::set<std::string> out;
    for (const job::Spec* other : serving_jobs(view, spec.name)) {
        if (!is_granted_hook(view, *other, spec) || takes_more_room(*other, spec))
            out.insert(other->name);
    }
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

std::unexpected<Error> deny_priority(const Grant& grant, const std::string& action,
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
        return deny_priority(grant, "give more room to " + subject + ", which has", priority);
    }
    for (const auto& heir : priority_heirs(view, spec)) {
        if (!is_lower(view.spec(heir))) continue;
        return deny_priority(grant, "let the job '" + heir + "' inherit", priority);
    }
    return {};
}

}  // namespace shoal::access
