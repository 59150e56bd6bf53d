#include "cli/images/replica_restart.h"

#include "cli/client/older_agent.h"
#include "cli/data/volume_wait.h"
#include "cli/jobs/exec_call.h"
#include "cli/jobs/wait.h"
#include "cli/text/text.h"

#include <fmt/format.h>

namespace shoal::cli {
namespace {

Outcome<Json> ask_replica_node(Context& context, const std::string& wanted, const Replica& replica,
                               const std::string& verb, Json body) {
    Request request{
        .wanted = wanted,
        .method = "POST",
        .path = fmt::format("/v1/slots/{}.{}/{}", url_escaped(replica.job), replica.index, verb)};
    request.body.emplace(std::move(body));
    auto answer = context.client.call_at(replica.node, request);
    if (!answer) return failed(naming_older_agent(answer.error()));
    return std::move(answer->body);
}

// Returns once the empty volumes are in place.
Outcome<Json> empty_replica(Context& context, const std::string& wanted, const Replica& replica) {
    auto plan = ask_replica_node(context, wanted, replica, "empty", {{"dry_run", true}});
    if (!plan) return plan;
    const auto volumes = texts_at(*plan, "volumes");
    const auto before = find_one_volume(context, wanted, volumes.empty() ? "" : volumes.front());
    if (!before) return failed(before.error());
    const auto sure = confirm(
        context, wanted,
        printable(fmt::format("it restarts without the data in {}, which {} keeps as a copy",
                              join(volumes, ", "), replica.node)));
    if (!sure) return failed(sure.error());
    auto begun = ask_replica_node(context, wanted, replica, "empty", Json::object());
    if (!begun) return begun;
    CopyTaskWatch tasks{context, wanted};
    const auto is_replaced = [&](const Volume& now) -> Outcome<bool> {
        if (now.holder && now.since != before->since) return true;
        return tasks.check(now, before->node_id).map([] { return false; });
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
    const auto done = restart.empty ? empty_replica(context, wanted, *replica)
                                    : ask_replica_node(context, wanted, *replica, "restart",
                                                       {{"epoch", replica->epoch}});
    if (!done) return failed(done.error());
    const auto name = slot_name(replica->job, *replica);
    auto text = name + " is restarting";
    if (restart.empty) {
        text += fmt::format(" with empty {}; 'shoal status' shows how to remove the earlier data",
                            join(texts_at(*done, "volumes"), ", "));
    }
    print(View{*done, {name}, printable(text) + "\n", {}}, context.flags.shape, context.world.out);
    if (restart.detach) return Exit::Ok;
    context.world.out.flush();
    const Awaited awaited{.name = replica->job,
                          .any_version = true,
                          .restarted = {{replica->index, count_at(*done, "epoch")}}};
    return wait_until_settled(context, {awaited}, Ending::Recovery);
}

}  // namespace shoal::cli
