// Waits until a node has applied its settings and its replicas have moved.
#pragma once

#include "cli/frame/context.h"
#include "cli/frame/program.h"
#include "cli/frame/write.h"
#include "node/api/endpoints/maintenance.h"

#include <chrono>
#include <functional>
#include <optional>
#include <string>

namespace shoal::cli {

// Sends a write that changes the settings of a node.
template <class Declared>
auto change_node(Context& context, const Declared& endpoint, CallArguments<Declared> arguments) {
    return write(context, endpoint, std::move(arguments));
}

// Reads the drain status of a node until `is_over` accepts it, and returns that status. Fails after
// `limit`, if there is one.
Outcome<Drain> await_node(Context& context, const std::string& wanted, const std::string& node,
                          std::optional<std::chrono::milliseconds> limit,
                          const std::function<bool(const Drain&)>& is_over);

// Whether the status says that the node does not respond.
[[nodiscard]] bool is_node_absent(const Drain& status);

// Warns that an absent node applies the change later.
void warn_if_absent(Context& context, const Drain& status);

// "web.1" or "web.1-canary", of an object with the fields `job`, `index` and `canary`.
[[nodiscard]] std::string replica_label(const api::RemainingReplica& replica);

// The replica's detail, with the jobs whose room it waits for.
[[nodiscard]] std::string drain_detail(const api::RemainingReplica& replica);

// The entry of a drain status that has the job, index and epoch of `replica`; null if it is gone.
[[nodiscard]] const api::RemainingReplica* find_remaining(const Drain& status,
                                                          const api::RemainingReplica& replica);

// The node on which the replica is now; empty if it has none.
[[nodiscard]] std::string current_node_of(Context& context, const api::RemainingReplica& replica);

// `shoal agent --drain`. Without a `limit`, the agent's own setting counts.
Outcome<Exit> drain_before_shutdown(Context& context, const std::string& socket,
                                    std::optional<std::chrono::milliseconds> limit);

void add_drain_command(Program& program, CLI::App& group);

}  // namespace shoal::cli
