// `shoal ps [NAME]`: every replica, where it runs and what is wrong with it.
#include "cli/frame/commands.h"
#include "cli/jobs/job.h"
#include "cli/jobs/named_jobs.h"
#include "cli/jobs/replicas.h"
#include "cli/text/text.h"
#include "node/base/cause.h"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace shoal::cli {
namespace {

// Of the project that has this name, or of the services that projects call so.
std::vector<Replica> those_of(Context& context, const std::vector<Replica>& slots,
                              const std::string& name) {
    const auto meant = jobs_meant(context, column(slots, &Replica::job), name);
    std::vector<Replica> out;
    for (const auto& slot : slots) {
        if (std::ranges::find(meant, slot.job) != meant.end()) out.push_back(slot);
    }
    return out;
}

// The replicas of a job, or of whatever else has this name.
Outcome<std::vector<Replica>> slots_from(Context& context, const std::string& word) {
    if (word.empty()) return fetch_slots(context.client, "list the replicas");
    if (names_replica(context, word)) {
        return find_replica(context, replica_or_pod(context, word), "list replica '" + word + "'")
            .transform([](const Replica& one) { return std::vector<Replica>(1, one); });
    }
    const auto job = job_word(word);
    const auto answer = fetch_job(context.client, job, "list the replicas of '" + word + "'");
    if (answer) return slots_of(*answer);
    if (answer.error().exit == Exit::Failed) {
        const auto all = fetch_slots(context.client, "list the replicas");
        auto meant = all ? those_of(context, *all, job) : std::vector<Replica>{};
        if (!meant.empty()) return meant;
    }
    return failed(answer.error());
}

// Adds the replicas that their jobs no longer want, but that still run for their callers.
std::vector<Replica> with_lingering(Context& context, std::vector<Replica> slots,
                                    const std::string& word) {
    if (!context.talkative() || names_replica(context, word)) return slots;
    const auto ending = received_list<Replica>(
        context.client.call(request_for(api::kListSlots, {.query = {.ending = true}})));
    for (const auto& one : ending.value_or(std::vector<Replica>{})) {
        const auto slot = api::read_response<api::EndingSlot>(one.json);
        if (slot.detail.code.cause != Cause::Lingering || !slot.reachable) continue;
        const auto last = std::ranges::find(slots.rbegin(), slots.rend(), one.job, &Replica::job);
        if (last != slots.rend() || word.empty() || one.job.starts_with(word + "/"))
            slots.insert(last.base(), one);
    }
    return slots;
}

Outcome<View> replicas_view(Context& context, const std::string& job) {
    auto slots = slots_from(context, job);
    if (!slots) return failed(slots.error());
    const auto table = replica_table(context, with_lingering(context, *slots, job));
    return View{json_of(*slots), names_of(*slots), table, {}};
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
    command.add_option("NAME", *job, "job, service, project or replica (default: all jobs)");
    command.add_flag("-a,--all", *all, "include replicas that have exited, which is the default");
}

}  // namespace shoal::cli
