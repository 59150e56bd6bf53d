// Reads containers and volumes from Docker's API. Its calls block, so keep them off the event loop.
//
// It does not use http::forward(), because that half-closes the connection after the request, which
// a server written in Go takes for a cancellation.
#pragma once

#include "node/base/result.h"

#include <chrono>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace shoal::host {

struct DockerMount {
    std::string source{};  // a path of the host; may be empty for a volume
    std::string volume{};  // empty for a bind mount
};

struct DockerContainer {
    std::string id{};
    std::string name{};
    std::string state{};      // Docker's word, such as "running" or "exited"
    std::string project{};    // its Compose project or Swarm stack
    std::string directory{};  // the working directory of its Compose project
    std::string service{};    // its Swarm service
    std::vector<DockerMount> writable_mounts{};
};

// The directory that has the data of each volume, by the volume's name.
using DockerVolumes = std::map<std::string, std::string>;

// These read the bodies of Docker's responses.
[[nodiscard]] Result<std::string> parse_docker_platform(const std::string& text);
[[nodiscard]] Result<std::vector<DockerContainer>> parse_docker_containers(const std::string& text);
[[nodiscard]] Result<DockerVolumes> parse_docker_volumes(const std::string& text);
[[nodiscard]] Result<std::string> parse_docker_restart_policy(const std::string& text);

class DockerClient {
public:
    using Deadline = std::chrono::steady_clock::time_point;

    // The deadline is for all calls together.
    DockerClient(std::string socket, Deadline deadline)
        : socket_(std::move(socket)), deadline_(deadline) {}

    // Fails unless Docker answers. In particular, it fails for shoal's own Docker API.
    [[nodiscard]] Result<void> identify() const;

    [[nodiscard]] Result<std::vector<DockerContainer>> containers() const;
    [[nodiscard]] Result<DockerVolumes> volumes() const;

    // False for a container that has been removed in the meantime.
    [[nodiscard]] Result<bool> restarts_always(const std::string& id) const;

private:
    template <class Value>
    [[nodiscard]] Result<Value> get(const std::string& target,
                                    Result<Value> (*parse)(const std::string&)) const;
    [[nodiscard]] Error failure(const std::string& target, const std::string& problem,
                                Errc code = Errc::Malformed) const;

    std::string socket_;
    Deadline deadline_;
};

}  // namespace shoal::host
