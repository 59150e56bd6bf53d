// HAProxy's directory. It is beside the agent's socket, which is normally in memory, because it
// holds private keys.
#pragma once

#include "node/gateway/render.h"
#include "node/os/descriptor.h"

#include <optional>
#include <string>
#include <sys/types.h>

namespace shoal::host::gateway {

class Directory {
public:
    explicit Directory(const std::string& agent_socket);

    [[nodiscard]] const std::string& path() const { return path_; }

    [[nodiscard]] std::string path_of(const std::string& name) const { return path_ + "/" + name; }

    [[nodiscard]] bool exists() const;

    // The process ID in the pid file, or 0.
    [[nodiscard]] pid_t master_pid() const;

    // Whether the process of the pid file is alive.
    [[nodiscard]] bool has_master() const;

    // Returns the content of a small file, or an empty string.
    [[nodiscard]] std::string read(const std::string& name) const;

    // Only the agent and the workers' user can enter it.
    [[nodiscard]] Result<void> create(const std::optional<shoal::gateway::WorkerUser>& user) const;

    // Gives a socket of the agent to the workers' user.
    [[nodiscard]] Result<void> share(const std::string& name,
                                     const std::optional<shoal::gateway::WorkerUser>& user) const;

    // Writes the files that differ from `written`, the configuration last, and deletes all others.
    // `written` is updated.
    [[nodiscard]] Result<void> write(const shoal::gateway::Files& files,
                                     shoal::gateway::Files& written) const;

    // Opens the named pipe of the access log for reading and writing, and creates it if necessary.
    // The descriptor is not open after a failure.
    [[nodiscard]] os::Descriptor open_log_pipe() const;

    void remove_socket(const std::string& name) const;
    void remove() const;

private:
    std::string path_;
};

}  // namespace shoal::host::gateway
