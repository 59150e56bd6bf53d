// HAProxy's master process. It is not a child of the agent, so it serves on while that restarts.
// All functions but is_running() and stop() block.
#pragma once

#include "node/host/features/gateway/directory.h"
#include "node/os/descriptor.h"

#include <chrono>
#include <cstdint>
#include <string>
#include <utility>

namespace shoal::host::gateway {

class Master {
public:
    explicit Master(Directory directory) : directory_(std::move(directory)) {}

    // Finds the process that an earlier agent has started. Returns is_running().
    bool adopt();
    // These two use the files in the directory. After a failed reload, the old worker serves on.
    [[nodiscard]] Result<void> start();
    [[nodiscard]] Result<void> reload();

    // Returns the reply of the current worker.
    [[nodiscard]] Result<std::string> command(const std::string& line) const;

    [[nodiscard]] bool is_running() const;
    void stop();

private:
    [[nodiscard]] Result<void> run(const std::vector<std::string>& arguments) const;

    Directory directory_;
    os::Descriptor process_;  // a pidfd
};

// Whether a worker has the admin socket open, and leaves a question unanswered for that long.
[[nodiscard]] bool is_worker_silent(const Directory& directory, std::chrono::seconds patience);

// Kills the master and all its workers. Returns false if it has found none.
[[nodiscard]] bool kill_haproxy(const Directory& directory);

// How the workers run on this host. `address` is the value of --gateway.
[[nodiscard]] shoal::gateway::NodeSetup node_setup(const std::string& address);

[[nodiscard]] bool is_port_in_use(const std::string& address, std::uint16_t port);

// Returns the name of the program that listens on the TCP port, or "another program".
[[nodiscard]] std::string holder_of_port(std::uint16_t port);

// Waits for at most 200 ms.
[[nodiscard]] bool accepts_connections(const std::string& address);

// Ends this host's connections to the address, so that HAProxy repeats the requests that it can.
void destroy_connections(const std::string& address);

}  // namespace shoal::host::gateway
