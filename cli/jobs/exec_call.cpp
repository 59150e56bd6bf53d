#include "cli/jobs/exec_call.h"

#include "cli/jobs/exec_talk.h"
#include "cli/jobs/job.h"
#include "cli/jobs/named_jobs.h"
#include "cli/jobs/replicas.h"
#include "cli/jobs/settling.h"
#include "cli/text/text.h"
#include "node/base/cause.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

namespace shoal::cli {
namespace {

// The best first: what is not well may still be looked at.
constexpr std::array kRunning{"healthy", "unhealthy", "starting"};

// Says why no node can be asked about this replica.
Failure without_node(const Replica& replica, const std::string& wanted) {
    const auto name = slot_name(replica.job, replica);
    if (replica.last_node.empty()) {
        return {Exit::Failed, wanted,
                name + " is not running on any node" +
                    (replica.detail.empty() ? "" : ": " + replica.detail.text),
                "shoal ps " + replica.job};
    }
    return {Exit::Failed, wanted,
            fmt::format("{} was last on node {}, whose agent does not answer; the container may "
                        "still run there",
                        name, replica.last_node),
            fmt::format("start the agent on {0}; shoal node inspect {0}", replica.last_node)};
}

Outcome<Replica> replica_that_runs(Context& context, const std::string& job,
                                   const std::string& wanted) {
    const auto answer = fetch_named_job(context, job, wanted);
    if (!answer) return failed(answer.error());
    const auto slots = slots_of(*answer);
    for (const std::string state : kRunning) {
        const auto found = std::ranges::find(slots, state, &Replica::state);
        if (found == slots.end()) continue;
        if (slots.size() > 1 && context.talkative()) {
            context.world.err << printable(fmt::format("{} on {}", slot_name(found->job, *found),
                                                       found->node))
                              << std::endl;
        }
        return *found;
    }
    for (const auto& slot : slots) {
        if (!slot.last_node.empty()) return failed(without_node(slot, wanted));
    }
    return failed({Exit::Failed, wanted, "the job has no running replica", "shoal ps " + job});
}

}  // namespace

Outcome<Replica> replica_to_ask(Context& context, const std::string& name,
                                const std::string& wanted) {
    const auto word = replica_or_pod(context, name);
    if (!word.is_one()) return replica_that_runs(context, word.job, wanted);
    auto replica = find_replica(context, word, wanted);
    if (replica && replica->node.empty()) return failed(without_node(*replica, wanted));
    return replica;
}

Outcome<ExecLine> call_in(Context& context, const Replica& replica, const std::string& wanted,
                          api::ExecCommand body) {
    const auto slot = fmt::format("{}.{}", replica.job, replica.index);
    body.target.epoch = replica.epoch;
    auto request =
        request_for(api::kRunCommand, {.wanted = wanted, .name = slot, .body = std::move(body)});
    request.query.emplace_back("node", replica.node);
    auto line = open_exec_line(context.client.verified_settings(), request);
    if (line) return line;
    if (line.error().exit == Exit::Unreachable && line.error().cause == Cause::RelayBroken) {
        return failed(exec_connection_broke());
    }
    return line;
}

}  // namespace shoal::cli
