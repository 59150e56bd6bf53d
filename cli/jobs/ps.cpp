// `shoal ps [NAME]`: every replica, where it runs and what is wrong with it.
#include "cli/frame/commands.h"
#include "cli/jobs/job.h"
#include "cli/jobs/named_jobs.h"
#include "cli/jobs/replicas.h"
#include "cli/text/text.h"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace shoal::cli {
namespace {

Outcome<std::vector<Json>> all_slots(Context& context) {
    const auto answer = context.client.call({.wanted = "list the replicas", .path = "/v1/slots"});
    if (!answer) return failed(answer.error());
    std::vector<Json> out;
    for (const auto& slot : answer->body) {
        if (slot.is_object()) out.push_back(slot);
    }
    return out;
}

// Of the project that has this name, or of the services that projects call so.
std::vector<Json> those_of(Context& context, const std::vector<Json>& slots,
                           const std::string& name) {
    std::vector<std::string> jobs;
    for (const auto& slot : slots) {
        jobs.push_back(text_at(slot, "job"));
    }
    const auto meant = jobs_meant(context, jobs, name);
    std::vector<Json> out;
    for (const auto& slot : slots) {
        const auto job = text_at(slot, "job");
        if (std::find(meant.begin(), meant.end(), job) != meant.end()) out.push_back(slot);
    }
    return out;
}

// The replicas of a job, or of whatever else has this name.
Outcome<std::vector<Json>> slots_from(Context& context, const std::string& word) {
    if (word.empty()) return all_slots(context);
    const auto job = job_word(word);
    const auto answer = context.client.call(
        {.wanted = "list the replicas of '" + word + "'", .path = job_path(job)});
    if (answer) return slots_of(answer->body);
    if (answer.error().exit == Exit::Failed) {
        const auto all = all_slots(context);
        auto meant = all ? those_of(context, *all, job) : std::vector<Json>{};
        if (!meant.empty()) return meant;
    }
    return failed(answer.error());
}

Outcome<View> replicas_view(Context& context, const std::string& job) {
    auto slots = slots_from(context, job);
    if (!slots) return failed(slots.error());
    return View{Json(*slots), names_of(*slots), replica_table(context, *slots), {}};
}

}  // namespace

void add_ps_command(Program& program) {
    auto job = std::make_shared<std::string>();
    auto all = std::make_shared<bool>(false);
    auto command = program.command(
        program.root(), "ps", "list replicas and the nodes that they run on",
        [job, all](Context& context) {
            return show(context, [&](Context& c) { return replicas_view(c, *job); });
        },
        {.watch = true, .objects = Objects::Jobs});
    command.add_option("NAME", *job, "job, service or project (default: all jobs)");
    command.add_flag("-a,--all", *all, "include replicas that have exited, which is the default");
}

}  // namespace shoal::cli
