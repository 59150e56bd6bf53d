#include "cli/deploy/protection_notes.h"

#include "cli/jobs/batches.h"
#include "cli/jobs/hooks.h"
#include "cli/jobs/settling.h"
#include "cli/text/text.h"
#include "node/api/endpoints/backups.h"

#include <fmt/format.h>

#include <algorithm>
#include <ostream>
#include <set>

namespace shoal::cli {
namespace {

constexpr std::size_t kSingleVolumesShown = 4;

bool excludes_volume(const auto& protection, const std::string& source) {
    return std::ranges::count(protection.exclude, source) != 0;
}

bool job_protects(const Job& job, const std::string& source) {
    return (job_wants_standby(job) && !excludes_volume(job.standby, source)) ||
           (job_wants_backup(job) && !excludes_volume(job.backup, source));
}

bool is_cluster_of_one(Context& context) {
    const auto nodes = fetch_nodes(context.client);
    return nodes && std::ranges::count_if(
                        *nodes, [](const api::Node& node) { return node.standing != "left"; }) == 1;
}

void warn_of_unprotected_binds(Context& context, const Job& job) {
    for (const auto& mount : job.mounts) {
        const auto& path = mount.source;
        const bool is_written = mount.type == "bind" && !mount.read_only;
        if (!is_written || !job_protects(job, path)) continue;
        warn(context, fmt::format("{} gets no standby or backup, because each node mounts its own "
                                  "directory; use a named volume",
                                  path));
    }
}

// Whether the file or the service has made a choice, which may be to go without.
bool mentions_protection(const compose::Value& keys) {
    const auto& extension = compose::at(keys, "x-shoal");
    return extension.find("standby") != nullptr || extension.find("backup") != nullptr ||
           compose::at(extension, "on_volume_node_loss").text == "standby";
}

// Whether another job protects a volume of this one, and with it the whole group.
bool is_in_protected_group(const std::vector<Step>& steps, const Job& job) {
    const auto own = column(job.mounts, &api::JobMount::source);
    return std::ranges::any_of(steps, [&](const Step& step) {
        if (step.kind == Step::Kind::Remove || &step.job == &job) return false;
        return std::ranges::any_of(step.job.mounts, [&](const api::JobMount& mount) {
            return mount.type == "volume" && job_protects(step.job, mount.source) &&
                   std::ranges::count(own, mount.source) != 0;
        });
    });
}

bool is_protected_or_opted_out(const std::vector<Step>& steps, const Job& job,
                               const std::string& volume) {
    return (!job_wants_standby(job) && excludes_volume(job.standby, volume)) ||
           job_protects(job, volume) || is_in_protected_group(steps, job);
}

// Whether no job protects the volume, and some job writes data to it that is meant to last.
bool lacks_protection(const std::vector<Step>& steps, const std::string& volume) {
    bool is_listed = false;  // A volume that only the image declares is not.
    bool is_written = false;
    for (const auto& step : steps) {
        if (step.kind == Step::Kind::Remove) continue;
        for (const auto& mount : step.job.mounts) {
            if (mount.source != volume) continue;
            if (is_protected_or_opted_out(steps, step.job, volume)) return false;
            is_listed = true;
            is_written = is_written || !mount.read_only;
        }
    }
    return is_written || !is_listed;
}

std::string shortened_list(std::vector<std::string> names) {
    const auto count = names.size();
    names.resize(std::min(count, kSingleVolumesShown));
    return join(names, ", ") +
           (count > names.size() ? fmt::format(" and {} more", count - names.size()) : "");
}

void note_single_volumes(Context& context, const std::set<std::string>& names) {
    const auto backup = context.client.call(api::kShowBackupTarget, {});
    if (backup && backup->by_default) return;
    const char* remedy = "for a copy on another node, add 'x-shoal: {standby: true}' to the file";
    if (is_cluster_of_one(context)) {
        remedy = backup && backup->configured ? "for backups, run 'shoal backup enable'"
                                              : "for backups, run 'shoal backup init TARGET'";
    }
    context.world.err << printable(fmt::format("note: the data in {} exists only once; {}",
                                               shortened_list({names.begin(), names.end()}),
                                               remedy))
                      << '\n';
}

// The file does not show that these services have data, and so cannot move freely.
void note_anonymous_volumes(Context& context, const std::vector<Step>& steps,
                            const std::vector<JobWrite>& answers) {
    std::vector<std::string> names;
    for (const auto& answer : answers) {
        const auto step = std::ranges::find(steps, answer.name, &Step::name);
        if (step == steps.end() || step->kind != Step::Kind::Create) continue;
        const Job& job = step->job;
        const auto is_anonymous = [&](const std::string& volume) {
            return std::ranges::count(job.mounts, volume, &api::JobMount::source) == 0;
        };
        const bool waits = job.on_volume_node_loss != "recreate" && !job_wants_standby(job) &&
                           !is_global(job) && job.trigger.empty() && service_of_hook(job).empty();
        if (waits && std::ranges::any_of(or_empty(answer.volumes), is_anonymous))
            names.push_back(answer.name);
    }
    if (names.empty() || is_cluster_of_one(context)) return;
    context.world.err
        << printable(
               fmt::format("note: if its node fails, a service with an anonymous volume waits for "
                           "it ({}); for a cache that may start empty, add 'x-shoal: "
                           "{{on_volume_node_loss: recreate}}'",
                           shortened_list(names)))
        << '\n';
}

}  // namespace

bool job_wants_standby(const Job& job) {
    return job.standby.copies != 0 || job.on_volume_node_loss == "standby";
}

bool job_wants_backup(const Job& job) {
    return job.backup.enabled;
}

void warn_of_unmet_protection(Context& context, const std::vector<Job>& jobs) {
    for (const auto& job : jobs) {
        warn_of_unprotected_binds(context, job);
    }
    if (std::ranges::any_of(jobs, job_wants_standby) && is_cluster_of_one(context)) {
        warn(context, "there is no standby until a second node joins the cluster");
    }
    if (std::ranges::none_of(jobs, job_wants_backup)) return;
    const auto backup = context.client.call(api::kShowBackupTarget, {});
    if (!backup || backup->configured) return;
    warn(context, "no backups are made until the cluster has a target: shoal backup init TARGET");
}

void warn_if_nothing_is_protected(Context& context, const Job& job, const JobWrite& answer) {
    if (!job_wants_standby(job) && !job_wants_backup(job)) return;
    for (const auto& volume : or_empty(answer.volumes)) {
        if (job_protects(job, volume)) return;
    }
    warn(context, answer.name +
                      ": 'standby' and 'backup' have no effect, because the job has no volume that "
                      "they apply to");
}

void report_protection(Context& context, const compose::Project& project,
                       const std::vector<Step>& steps, const std::vector<JobWrite>& answers) {
    std::set<std::string> single;
    for (const auto& service : compose::at(project.root, "services").members) {
        const auto name = compose::job_name(project.name, service.key);
        const auto step = std::ranges::find(steps, name, &Step::name);
        const auto answer = std::ranges::find(answers, name, &JobWrite::name);
        if (answer == answers.end() || !answer->volumes || step == steps.end()) continue;
        if (mentions_protection(service.value)) {
            warn_if_nothing_is_protected(context, step->job, *answer);
        } else if (!is_global(step->job) && step->job.ttl_ms == 0) {
            auto volumes = or_empty(answer->volumes);
            std::erase_if(volumes,
                          [&](const std::string& one) { return job_protects(step->job, one); });
            single.insert(volumes.begin(), volumes.end());
        }
    }
    std::erase_if(single, [&](const std::string& one) { return !lacks_protection(steps, one); });
    if (!context.talkative()) return;
    if (!single.empty() && !mentions_protection(project.root)) note_single_volumes(context, single);
    note_anonymous_volumes(context, steps, answers);
}

}  // namespace shoal::cli
