#include "cli/deploy/up_summary.h"

#include "cli/deploy/project_tree.h"
#include "cli/jobs/exited.h"
#include "cli/jobs/job.h"
#include "cli/jobs/release.h"
#include "cli/text/text.h"

#include <fmt/format.h>

#include <algorithm>
#include <ostream>
#include <utility>

namespace shoal::cli {
namespace {

// The `down` command that undoes this `up`, with the same files or project.
std::string down_again(const ComposeFile& file, const ComposeWords& words) {
    const auto files = typed_again(words);
    if (!words.project.empty() || files == "-") return "shoal down -p " + file.project.name;
    return files.empty() ? "shoal down" : "shoal down " + files;
}

}  // namespace

void warn_of_placement(Context& context, const std::string& name) {
    const auto status = fetch_status(context.client, "read the status");
    if (!status) return;
    for (const auto& warning : status->warning_details) {
        const bool is_own =
            name.ends_with('/') ? warning.job.starts_with(name) : warning.job == name;
        if (is_own && (warning.kind == "shared-node" || warning.kind == "memory-controller"))
            warn(context, warning.text);
    }
}

void warn_of_reverted_secrets(Context& context, const ComposeFile& file) {
    const auto has_none = [](const auto& service) { return service.job.container.secrets.empty(); };
    if (std::ranges::all_of(file.project.services, has_none)) return;
    const auto status = fetch_status(context.client, "read the status");
    if (!status) return;
    for (const auto& warning : status->warning_details) {
        if (warning.kind == "secret-reverted" && warning.job.starts_with(file.project.name + "/"))
            warn(context, warning.text);
    }
}

void tell_where_it_is(Context& context, const ComposeFile& file, const ComposeWords& words,
                      const std::vector<std::string>& names) {
    std::vector<Job> jobs;
    for (const auto& name : names) {
        auto job = fetch_job(context.client, name, "inspect " + name);
        if (job) jobs.push_back(std::move(*job));
    }
    const auto nodes = fetch_nodes(context.client);
    warn_of_placement(context, file.project.name + "/");
    auto& out = context.world.out;
    if (nodes) out << list_of_places(file.project, jobs, *nodes);
    out << printable(fmt::format("next: shoal ps · shoal logs -f {} · {}",
                                 names.size() == 1 ? names.front() : file.project.name,
                                 down_again(file, words)))
        << '\n';
}

Exit tell_nothing_to_do(Context& context, const ComposeFile& file, const std::vector<Step>& steps,
                        const ComposeWords& words, bool with_jobs) {
    View view{Json::array(), {}, {}, {}};
    std::vector<Job> jobs;
    std::string hints;
    for (const auto& step : steps) {
        if (with_jobs) view.document.push_back(step.there.json);
        view.names.push_back(step.name);
        jobs.push_back(step.there);
        if (has_exited_replicas(step.there)) hints += printable(rerun_hint(step.there)) + "\n";
        if (const auto paused = paused_hint(step.there); !paused.empty())
            hints += printable(paused) + "\n";
    }
    const auto subject = words.services.empty() ? "project " + file.project.name + " is"
                         : steps.size() == 1    ? view.names.front() + " is"
                                                : join(view.names, ", ") + " are";
    view.text = printable(fmt::format("{} up to date with {}: {}", subject, file.file,
                                      replica_summary(jobs))) +
                "\n" + hints;
    print(view, context.flags.shape, context.world.out);
    return Exit::Ok;
}

}  // namespace shoal::cli
