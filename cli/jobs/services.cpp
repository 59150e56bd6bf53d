// `shoal ls`: what runs, one line each. `job ls` is the exact form.
#include "cli/frame/commands.h"
#include "cli/jobs/batches.h"
#include "cli/jobs/job.h"
#include "cli/jobs/release.h"
#include "cli/jobs/replicas.h"
#include "cli/jobs/settling.h"
#include "cli/text/human.h"
#include "cli/text/text.h"
#include "cli/text/tones.h"

#include <fmt/format.h>

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace shoal::cli {
namespace {

using States = std::map<std::string, std::uint64_t>;

constexpr const char* kFailingUpdate = "failing to update";

bool has_failing_successor(const api::Slot& slot) {
    const auto& state = or_empty(slot.successor).state;
    return state == "failed" || state == "backoff" || state == "unhealthy";
}

// How many slots are in each state that is not well, or wait for an update, by job.
std::map<std::string, States> troubles_of(const std::vector<Replica>& slots) {
    std::map<std::string, States> out;
    for (const auto& slot : slots) {
        if (!is_well(slot)) {
            ++out[slot.job][slot.state];
        } else if (slot.outdated) {
            ++out[slot.job][has_failing_successor(slot) ? kFailingUpdate : "outdated"];
        }
    }
    return out;
}

// For each job, how many replicas have run to their end.
States done_of(const std::vector<Replica>& slots) {
    States out;
    for (const auto& slot : slots) {
        if (slot.state == "complete") ++out[slot.job];
    }
    return out;
}

Cell note_of(const JobLine& job, const States& troubles, std::uint64_t done, WallTime now) {
    std::vector<std::string> parts;
    const bool has_no_replicas = job.mode == "replicated" && job.replicas == 0;
    if (!job.trigger.empty() ? job.suspended : has_no_replicas) {
        parts.emplace_back("stopped");
    }
    if (!job.trigger.empty()) parts.push_back(describe_trigger(job));
    if (done > 0) parts.push_back(fmt::format("{} complete", done));
    if (job.conflict) parts.emplace_back("CONFLICT");
    const Cell release = release_cell(or_empty(job.release));
    if (!release.text.empty()) parts.push_back(release.text);
    for (const auto& [state, count] : troubles) {
        parts.push_back(fmt::format("{} {}", count, state));
        if (state != "pending" || !job.queued) continue;
        parts.back() += fmt::format(" ({} queued for {})", job.queued->replicas,
                                    age_of(job.queued->since, now));
    }
    if (const auto priority = job.rank.effective_priority; priority != 0)
        parts.push_back(fmt::format("priority {}", priority));
    if (const auto expiry = expiry_note(job, now); !expiry.empty()) parts.push_back(expiry);
    const bool bad = job.conflict || troubles.contains("failed") ||
                     troubles.contains("unhealthy") || troubles.contains("backoff") ||
                     troubles.contains(kFailingUpdate) || release.tone == Tone::Bad;
    const bool fine = !job.conflict && troubles.empty() && release.text.empty();
    if (is_bad_run(or_empty(job.last_run))) return {join(parts, ", "), Tone::Bad};
    return {join(parts, ", "), fine ? Tone::Plain : bad ? Tone::Bad : Tone::Warning};
}

Outcome<View> service_list(Context& context) {
    const auto jobs = fetch_jobs(context.client);
    if (!jobs) return failed(jobs.error());
    const auto slots = fetch_slots(context.client, "list the jobs");
    if (!slots) return failed(slots.error());
    auto troubles = troubles_of(*slots);
    auto finished = done_of(*slots);
    std::vector<std::string> header = {"NAME", "IMAGE", "REPLICAS", "PORTS", "NOTE"};
    if (context.wide()) header.insert(header.end() - 1, "GENERATION");
    Table table{header};
    table.wrap_last_column(context.width());
    for (const auto& job : *jobs) {
        const auto done = finished[job.name];
        std::vector<Cell> row = {{job.name},
                                 {short_image(job.image)},
                                 replicas_cell(job.healthy + done, job.replicas),
                                 {join(job.ports, ",")}};
        if (context.wide()) row.push_back({std::to_string(job.generation)});
        row.push_back(note_of(job, troubles[job.name], done, context.world.wall()));
        table.row(std::move(row));
    }
    return View{json_of(*jobs), column(*jobs, &JobLine::name), context.printed(table), {}};
}

}  // namespace

void add_services_command(Program& program) {
    program.command(program.root(), "ls", "list jobs with their replica counts and ports",
                    [](Context& context) { return show(context, service_list); }, {.watch = true});
}

}  // namespace shoal::cli
