// `shoal status`: one screen of what the answering node sees.
#include "cli/data/volume_text.h"
#include "cli/data/volume_wait.h"
#include "cli/frame/commands.h"
#include "cli/jobs/conflict.h"
#include "cli/jobs/hooks.h"
#include "cli/jobs/release.h"
#include "cli/nodes/clocks.h"
#include "cli/nodes/network_words.h"
#include "cli/nodes/node.h"
#include "cli/text/duration.h"
#include "cli/text/human.h"
#include "cli/text/text.h"
#include "cli/text/tones.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>

namespace shoal::cli {
namespace {

// " (d 12s, e 3m)": who stands so, and for how long; of very many the node names only the latest.
std::string who(const Status& status, const std::string& standing, std::uint64_t count) {
    std::vector<std::string> names;
    for (const auto& node : status.absent) {
        if (node.standing != standing) continue;
        names.push_back(node.name + " " + standing_age(node.standing_s));
    }
    if (names.empty()) return {};
    if (names.size() < count) names.emplace_back("...");
    return " (" + join(names, ", ") + ")";
}

// "3 alive, 1 dead (d 12s)": what there is none of is not worth a word, except the living.
std::string standings(const Status& status) {
    std::vector<std::string> parts;
    for (const auto& [standing, count] : status.nodes) {
        if (count > 0 || standing == "alive") {
            parts.push_back(fmt::format("{} {}{}", count, standing, who(status, standing, count)));
        }
    }
    return join(parts, ", ");
}

std::string capacity(const Status& status) {
    const auto& all = status.capacity;
    const auto& taken = status.committed;
    return fmt::format("{} of {} CPUs, {} of {} committed", human_cpus(taken.cpus),
                       human_cpus(all.cpus), human_size(taken.memory), human_size(all.memory));
}

Cell trust_cell(const Status& status) {
    const auto& mode = status.trust;
    if (status.disputes.empty()) return {mode};
    return {mode + ", DISPUTE with " + join(status.disputes, ", "), Tone::Bad};
}

// "blog/db 0/1, shop/web 2/3"; empty if no service lacks replicas.
std::string degraded_jobs(std::vector<JobLine> jobs) {
    constexpr std::size_t kShownMax = 5;
    std::erase_if(jobs, [](const JobLine& job) {
        if (job.queued && job.rank.work_class == "batch" && job.state != "failed") return true;
        return job.healthy >= job.replicas || !job.trigger.empty() ||
               !service_of_hook(job).empty() || job.state == "complete" || job.state == "healthy" ||
               job.state == "in-progress";
    });
    std::ranges::stable_sort(jobs, {}, &JobLine::healthy);
    std::vector<std::string> parts;
    for (const auto& job : jobs) {
        if (parts.size() == kShownMax)
            return fmt::format("{} and {} more", join(parts, ", "), jobs.size() - kShownMax);
        // Completed tasks are not healthy, so "0/240" would hide them.
        const bool is_failed_batch = job.state == "failed" && job.rank.work_class == "batch";
        parts.push_back(is_failed_batch
                            ? job.name + " failed"
                            : fmt::format("{} {}/{}", job.name, job.healthy, job.replicas));
    }
    return join(parts, ", ");
}

// "12 replicas of 3 jobs, for up to 2m"; empty if nothing is queued.
std::string queued_work(const std::vector<JobLine>& jobs, WallTime now) {
    std::uint64_t replicas = 0;
    std::vector<std::string> times;  // They all have one format, so they sort as texts.
    for (const auto& job : jobs) {
        if (!job.queued) continue;
        replicas += job.queued->replicas;
        times.push_back(job.queued->since);
    }
    if (times.empty()) return {};
    return fmt::format("{} of {}, for up to {}", counted(replicas, "replica"),
                       counted(times.size(), "job"), age_of(std::ranges::min(times), now));
}

Table table_of(const Status& status, const std::string& degraded, const std::string& queued) {
    Table table;
    table.row({{"node"}, {status.node}});
    table.row({{"id"}, {status.id}});
    table.row({{"state"}, {status.state, status.state == "member" ? Tone::Good : Tone::Warning}});
    table.row({{"cluster"}, {status.cluster}});
    if (!status.trust.empty()) table.row({{"trust"}, trust_cell(status)});
    table.row({{"address"}, {status.address}});
    const auto uptime =
        std::chrono::milliseconds{static_cast<std::int64_t>(status.uptime_s * 1000)};
    table.row({{"version"}, {status.version + ", up " + short_age(uptime)}});
    table.row({{"runtime"}, {status.runtime}});
    if (status.network) table.row({{"network"}, {network_line(*status.network)}});
    if (status.state == "idle") return table;  // Nothing to count yet.
    table.row({{"capacity"}, {capacity(status)}});
    const bool all_alive = status.absent.empty();
    table.row({{"nodes"}, {standings(status), all_alive ? Tone::Plain : Tone::Warning}});
    const auto to_run = status.replicas_wanted - status.replicas_complete;
    table.row({{"jobs"},
               {fmt::format("{}, {} of {} healthy", status.jobs, status.replicas_healthy,
                            counted(to_run, "replica")),
                status.replicas_healthy >= to_run ? Tone::Plain : Tone::Warning}});
    if (!degraded.empty()) table.row({{"degraded"}, {degraded, Tone::Bad}});
    if (!queued.empty()) table.row({{"queued"}, {queued, Tone::Warning}});
    for (const auto& release : status.releases) {
        Cell cell = release_cell(release);
        cell.text.insert(0, release.job + ": ");
        table.row({{"release"}, std::move(cell)});
    }
    return table;
}

// What a person should look at; empty on a good day.
std::string remarks(const Status& status) {
    std::string out;
    for (const auto& seed : status.seeds) {
        if (seed.error.empty()) continue;
        out += fmt::format("seed {}: {}\n", printable(seed.address), printable(seed.error));
    }
    for (const auto& warning : status.warnings) {
        out += "warning: " + printable(warning) + "\n";
    }
    if (status.state == "idle") {
        out += "in no cluster: 'shoal init' creates one, 'shoal join ADDR' joins one\n";
    }
    return out;
}

std::string advice_lines(const std::vector<api::Weakness>& advice) {
    constexpr std::size_t kShownMax = 3;
    std::string out;
    for (std::size_t i = 0; i < std::min(advice.size(), kShownMax); ++i) {
        const auto& one = advice[i];
        out +=
            printable(fmt::format("advice: {}: {}; fix: {}", one.job, one.detail, one.fix)) + "\n";
    }
    if (advice.size() <= kShownMax) return out;
    return out + fmt::format("advice for {}: shoal doctor --failover\n",
                             counted(advice.size() - kShownMax, "more job"));
}

Outcome<View> status_view(Context& context) {
    auto answer = fetch_status(context.client, "read the status");
    if (!answer) return failed(answer.error());
    auto& status = *answer;
    const auto& shape = context.flags.shape;
    const bool shows_warnings = !shape.quiet && shape.format != Format::Names;
    const bool has_peers = value_in(status.nodes, "alive") > 1;
    const auto clocks = shows_warnings && has_peers ? check_clocks(context) : ClockCheck{};
    for (const auto& warning : clocks.warnings) {
        status.warnings.push_back(warning);
        status.json["warnings"] = status.warnings;
    }
    const bool shows_jobs = context.talkative() && status.jobs > 0;
    std::vector<JobLine> jobs;
    if (shows_jobs) jobs = fetch_jobs(context.client).value_or(jobs);
    const auto table =
        table_of(status, degraded_jobs(jobs), queued_work(jobs, context.world.wall()));
    View view{status.json, {status.node}, context.printed(table), {}};
    view.text += remarks(status);
    if (clocks.skipped > 0) {
        view.text += fmt::format("the clocks of {} were not checked in time\n",
                                 counted(clocks.skipped, "node"));
    }
    if (shows_jobs) {
        for (const auto& conflict : conflicts(context, jobs)) {
            view.text += "warning: " + printable(conflict) + "\n";
        }
        view.text += main_volume_rows(context, {}).transform(single_volumes_line).value_or("");
    }
    view.text += advice_lines(status.advice);
    view.quiet = printable(status.state) + "\n";
    return view;
}

}  // namespace

void add_status_command(Program& program) {
    program.command(program.root(), "status", "show a summary of this node and its cluster",
                    [](Context& context) { return show(context, status_view); }, {.watch = true});
}

}  // namespace shoal::cli
