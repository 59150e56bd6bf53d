// Selects the cluster that a command connects to.
#pragma once

#include "cli/client/client.h"
#include "cli/frame/saved_contexts.h"
#include "cli/frame/world.h"

#include <string>

namespace shoal::cli {

struct TargetRequest {
    std::string context{};  // the value of --context
    // The command is about this machine, so SHOAL_CONTEXT and the current context do not apply.
    bool is_for_this_machine = false;
};

// Returns the name of the context: from --context, SHOAL_CONTEXT or `shoal context use`, in this
// order. It is empty if SHOAL_ADDR applies, which only --context overrides.
[[nodiscard]] Outcome<std::string> selected_context(const World& world,
                                                    const TargetRequest& request);

// Sets the addresses and the credentials, and for a context also its name and its cluster.
[[nodiscard]] Outcome<void> select_target(const World& world, const TargetRequest& request,
                                          Client::Settings& settings);

// Moves the leading addresses that do not answer promptly to the end of the list. No request of the
// command has been sent to them, so none can take effect twice.
void defer_stalled_addresses(Client::Settings& settings);

}  // namespace shoal::cli
