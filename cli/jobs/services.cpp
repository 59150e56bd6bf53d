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

bool has_failing_successor(const Json& slot) {
    const auto state = text_at(member(slot, "successor"), "state");
    return state == "failed" || state == "backoff" || state == "unhealthy";
}

// How many slots are in each state that is not well, or wait for an update, by job.
std::map<std::string, States> troubles_of(const Json& slots) {
    std::map<std::string, States> out;
    for (const auto& slot : slots) {
        if (!is_well(slot)) {
            ++out[text_at(slot, "job")][text_at(slot, "state")];
        } else if (is_set(slot, "outdated")) {
            ++out[text_at(slot, "job")][has_failing_successor(slot) ? kFailingUpdate : "outdated"];
        }
    }
    return out;
}

// For each job, how many replicas have run to their end.
States done_of(const Json& slots) {
    States out;
    for (const auto& slot : slots) {
        if (text_at(slot, "state") == "complete") ++out[text_at(slot, "job")];
    }
    return out;
}

Cell note_of(const Json& job, const States& troubles, std::uint64_t done, WallTime now) {
    std::vector<std::string> parts;
    const bool has_no_replicas =
        text_at(job, "mode") == "replicated" && count_at(job, "replicas") == 0;
    if (job.contains("trigger") ? is_set(job, "suspended") : has_no_replicas) {
        parts.emplace_back("stopped");
    }
    if (job.contains("trigger")) parts.push_back(describe_trigger(job));
    if (done > 0) parts.push_back(fmt::format("{} complete", done));
    if (is_set(job, "conflict")) parts.emplace_back("CONFLICT");
    const Cell release = release_cell(member(job, "release"));
    if (!release.text.empty()) parts.push_back(release.text);
    for (const auto& [state, count] : troubles) {
        parts.push_back(fmt::format("{} {}", count, state));
    }
    if (const auto expiry = expiry_note(job, now); !expiry.empty()) parts.push_back(expiry);
    const bool bad = is_set(job, "conflict") || troubles.contains("failed") ||
                     troubles.contains("unhealthy") || troubles.contains("backoff") ||
                     troubles.contains(kFailingUpdate) || has_failed_release(job);
    const bool fine = !is_set(job, "conflict") && troubles.empty() && release.text.empty();
    if (is_bad_run(member(job, "last_run"))) return {join(parts, ", "), Tone::Bad};
    return {join(parts, ", "), fine ? Tone::Plain : bad ? Tone::Bad : Tone::Warning};
}

Outcome<View> service_list(Context& context) {
    auto answer = context.client.call({.wanted = "list the jobs", .path = "/v1/jobs"});
    if (!answer) return failed(answer.error());
    const auto& jobs = answer->body;
    const auto slots = context.client.call({.wanted = "list the jobs", .path = "/v1/slots"});
    if (!slots) return failed(slots.error());
    auto troubles = troubles_of(slots->body);
    auto finished = done_of(slots->body);
    std::vector<std::string> header = {"NAME", "IMAGE", "REPLICAS", "PORTS", "NOTE"};
    if (context.wide()) header.insert(header.end() - 1, "GENERATION");
    Table table{header};
    table.wrap_last_column(context.width());
    for (const auto& job : jobs) {
        const auto done = finished[text_at(job, "name")];
        std::vector<Cell> row = {
            {text_at(job, "name")},
            {short_image(text_at(job, "image"))},
            replicas_cell(count_at(job, "healthy") + done, count_at(job, "replicas")),
            {ports_of(job)}};
        if (context.wide()) row.push_back({std::to_string(count_at(job, "generation"))});
        row.push_back(note_of(job, troubles[text_at(job, "name")], done, context.world.wall()));
        table.row(std::move(row));
    }
    return View{jobs, texts_of(jobs, "name"), context.printed(table), {}};
}

}  // namespace

void add_services_command(Program& program) {
    program.command(program.root(), "ls", "list jobs with their replica counts and ports",
                    [](Context& context) { return show(context, service_list); }, {.watch = true});
}

}  // namespace shoal::cli
