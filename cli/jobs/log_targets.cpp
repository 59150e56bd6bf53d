#include "cli/jobs/log_targets.h"

#include "cli/jobs/compose_file.h"
#include "cli/jobs/job.h"
#include "cli/jobs/named_jobs.h"
#include "cli/text/text.h"

#include <algorithm>
#include <utility>

namespace shoal::cli {
namespace {

std::vector<std::string> listed_jobs(Context& context) {
    const auto all = fetch_jobs(context.client);
    return all ? column(*all, &JobLine::name) : std::vector<std::string>{};
}

Outcome<LogTarget> log_target(Context& context, const std::string& name) {
    const auto replica = replica_or_pod(context, name);
    LogTarget out{.name = replica.job, .slot = replica.slot};
    if (!replica.node.empty() || replica.canary) {
        const auto found = find_replica(context, replica, "read logs");
        if (!found) return failed(found.error());
        out.slot = found->index;
        if (replica.canary) out.epoch = found->epoch;
    }
    if (out.name.find('/') == std::string::npos) {
        out.jobs = jobs_meant(context, listed_jobs(context), out.name);
    }
    if (const auto several = ambiguity_of(out.jobs); !several.empty()) {
        warn(context, printable(out.name + ": " + several + "; the logs of all are shown"));
    }
    if (out.jobs.empty()) out.jobs.push_back(out.name);
    return out;
}

}  // namespace

Outcome<std::vector<LogTarget>> log_targets(Context& context, std::vector<std::string> names,
                                            const std::string& project) {
    for (auto& name : names) {
        if (!project.empty() && !name.starts_with(project + "/")) name.insert(0, project + "/");
    }
    if (names.empty()) {
        const auto named = project_name(context, {.project = project});
        if (!named) {
            return failed({Exit::Usage, "read logs",
                           "no job was specified, and the current directory has no usable Compose "
                           "file or manifests\n" +
                               named.error().happened,
                           "shoal logs NAME"});
        }
        // The project may have a service of its own name.
        LogTarget all{.name = job_word(named->name)};
        all.jobs = jobs_in_project(listed_jobs(context), all.name);
        if (all.jobs.empty()) all.jobs.push_back(all.name);
        return std::vector<LogTarget>(1, all);
    }
    std::vector<LogTarget> out;
    for (const auto& name : names) {
        auto target = log_target(context, name);
        if (!target) return failed(target.error());
        out.push_back(std::move(*target));
    }
    return out;
}

std::vector<LogWish> wishes_for(const std::vector<LogTarget>& targets, const LogWish& common) {
    const auto covers = [](const LogWish& wide, const LogWish& narrow) {
        return wide.job == narrow.job && (!wide.slot || wide.slot == narrow.slot) &&
               (!wide.epoch || wide.epoch == narrow.epoch);
    };
    std::vector<LogWish> out;
    for (const auto& target : targets) {
        for (const auto& job : target.jobs) {
            auto wish = common;
            wish.job = job;
            wish.slot = target.slot;
            wish.epoch = target.epoch;
            const auto covers_it = [&](const LogWish& known) { return covers(known, wish); };
            if (std::any_of(out.begin(), out.end(), covers_it)) continue;
            std::erase_if(out, [&](const LogWish& known) { return covers(wish, known); });
            out.push_back(std::move(wish));
        }
    }
    return out;
}

}  // namespace shoal::cli
