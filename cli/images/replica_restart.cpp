#include "cli/images/replica_restart.h"

#include "cli/data/volume_wait.h"
#include "cli/jobs/exec_call.h"
#include "cli/jobs/wait.h"
#include "cli/text/text.h"
#include "node/api/endpoints/replicas.h"

#include <fmt/format.h>

namespace shoal::cli {
namespace {

// The response to a restart is the same, without volumes.
using RestartReceipt = Received<api::EmptiedReplica>;

template <class Endpoint>
Outcome<RestartReceipt> ask_replica_node(Context& context, const std::string& wanted,
                                         const Replica& replica, const Endpoint& endpoint,
                                         typename Endpoint::Body body) {
    const auto name = fmt::format("{}.{}", replica.job, replica.index);
    const auto request = request_for(endpoint, {.wanted = wanted, .name = name, .body = body});
    return received<RestartReceipt>(context.client.call_at(replica.node, request));
}

// Returns once the empty volumes are in place.
Outcome<RestartReceipt> empty_replica(Context& context, const std::string& wanted,
                                      const Replica& replica) {
    auto plan = ask_replica_node(context, wanted, replica, api::kEmptyReplica, {.dry_run = true});
    if (!plan) return plan;
    const auto& volumes = plan->volumes;
    const auto before = find_one_volume(context, wanted, volumes.empty() ? "" : volumes.front());
    if (!before) return failed(before.error());
    const auto sure = confirm(
        context, wanted,
        printable(fmt::format("it restarts without the data in {}, which {} keeps as a copy",
                              join(volumes, ", "), replica.node)));
    if (!sure) return failed(sure.error());
    auto begun = ask_replica_node(context, wanted, replica, api::kEmptyReplica, {});
    if (!begun) return begun;
    CopyTaskWatch tasks{context, wanted};
    const auto is_replaced = [&](const Volume& now) -> Outcome<bool> {
        if (now.holder && now.since != before->since) return true;
        return tasks.check(now, before->node_id).transform([] { return false; });
    };
    const auto replaced = await_volume(context, wanted, before->name, is_replaced);
    if (!replaced) return failed(replaced.error());
    return begun;
}

}  // namespace

Outcome<Exit> restart_replica(Context& context, const ReplicaRestart& restart) {
    const auto wanted =
        (restart.empty ? "empty replica '" : "restart replica '") + restart.name + "'";
    const auto replica = replica_to_ask(context, restart.name, wanted);
    if (!replica) return failed(replica.error());
    if (replica->canary) {
        return failed({Exit::Conflict, wanted, "canaries restart only together",
                       "shoal restart " + replica->job});
    }
    const auto done = restart.empty
                          ? empty_replica(context, wanted, *replica)
                          : ask_replica_node(context, wanted, *replica, api::kRestartReplica,
                                             {.epoch = replica->epoch});
    if (!done) return failed(done.error());
    const auto name = slot_name(replica->job, *replica);
    auto text = name + " is restarting";
    if (restart.empty) {
        text += fmt::format(" with empty {}; 'shoal status' shows how to remove the earlier data",
                            join(done->volumes, ", "));
    }
    print(View{done->json, {name}, printable(text) + "\n", {}}, context.flags.shape,
          context.world.out);
    if (restart.detach) return Exit::Ok;
    context.world.out.flush();
    const Awaited awaited{
        .name = replica->job, .any_version = true, .restarted = {{replica->index, done->epoch}}};
    return wait_until_settled(context, {awaited}, Ending::Recovery);
}

}  // namespace shoal::cli
