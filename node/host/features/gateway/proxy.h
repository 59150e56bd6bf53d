// Brings HAProxy to a wanted configuration: through its socket as far as that goes, and else by a
// reload. It blocks, and is used by one thread at a time.
#pragma once

#include "node/host/features/gateway/master.h"

#include <chrono>
#include <optional>
#include <set>
#include <string>

namespace shoal::host::gateway {

struct ProxyStatus {
    bool is_current = false;  // HAProxy runs the wanted configuration.
    std::string error{};      // If this is empty too, a reload waits for its turn.
    std::optional<std::chrono::steady_clock::time_point> retry_at{};
};

class Proxy {
public:
    explicit Proxy(const Directory& directory) : directory_(directory), master_(directory) {}

    [[nodiscard]] ProxyStatus apply(const shoal::gateway::Config& wanted);

    // Deletes the servers that were disabled, as soon as their last stream has ended.
    void delete_retired_servers();

    // Stops HAProxy, also that of an earlier agent, and deletes its files.
    void stop();

    [[nodiscard]] bool is_running() const { return master_.is_running(); }

private:
    using Clock = std::chrono::steady_clock;

    [[nodiscard]] bool update(const shoal::gateway::Config& wanted);
    [[nodiscard]] Result<void> load(const shoal::gateway::Config& wanted);

    Directory directory_;
    Master master_;
    std::optional<shoal::gateway::Config> running_;  // nothing: it is unknown
    shoal::gateway::Files written_;
    std::set<std::string> retired_;
    Clock::time_point next_load_{};
    std::string error_;  // of the last load
};

}  // namespace shoal::host::gateway
