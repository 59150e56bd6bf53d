// A client of Docker's API. Its calls block, so keep them off the event loop.
//
// It does not use http::forward(), because that half-closes the connection after the request, which
// a server written in Go takes for a cancellation.
#pragma once

#include "node/base/result.h"

#include <chrono>
#include <cstdint>
#include <map>
#include <ostream>
#include <string>
#include <utility>
#include <vector>

namespace shoal::host {

struct DockerMount {
    std::string source{};  // a path of the host; may be empty for a volume
    std::string volume{};  // empty for a bind mount
    std::string target{};
    bool writable = false;
};

struct DockerContainer {
    std::string id{};
    std::string name{};
    std::string state{};            // Docker's word, such as "running" or "exited"
    std::string project{};          // its Compose project or Swarm stack
    std::string directory{};        // the working directory of its Compose project
    std::string service{};          // its Swarm service
    std::string compose_service{};  // empty for a container of `docker compose run`
    std::uint32_t number = 1;       // among the replicas of that service
    std::vector<DockerMount> mounts{};
};

// What `docker inspect` tells about a container, an image or a volume.
struct DockerDetails {
    std::string restart_policy{};
    std::uint32_t restart_retries = 0;
    std::string started{};  // the time of the last start
    bool running = false;
    bool auto_remove = false;
    std::string image_id{};
    std::string image_name{};
    std::vector<std::string> declared_volumes{};
    bool is_plain_volume = false;  // Its data stays in its directory while nothing mounts it.
    std::vector<std::string> environment{};  // as KEY=VALUE
    std::vector<std::string> host_ports{};
    std::vector<std::string> repo_digests{};  // of an image, as REPOSITORY@DIGEST
    std::string id{};
    // Only Docker's containerd store has the remaining fields.
    std::string image_manifest{};          // the digest of the manifest that a container runs
    std::vector<std::string> manifests{};  // the digests of those that an image has
    // The Compose project that has built the image, if `repo_digests` may be made up.
    std::string built_by{};
};

// The directory that has the data of each volume, by the volume's name.
using DockerVolumes = std::map<std::string, std::string>;

// These read the bodies of Docker's responses.
[[nodiscard]] Result<std::string> parse_docker_platform(const std::string& text);
[[nodiscard]] Result<std::vector<DockerContainer>> parse_docker_containers(const std::string& text);
[[nodiscard]] Result<DockerVolumes> parse_docker_volumes(const std::string& text);
[[nodiscard]] Result<DockerDetails> parse_docker_details(const std::string& text);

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

    // `kind` is "containers", "images" or "volumes".
    [[nodiscard]] Result<DockerDetails> inspect(const std::string& kind,
                                                const std::string& id) const;

    // Returns the image that a container runs. NotFound if Docker no longer has it.
    [[nodiscard]] Result<DockerDetails> image_of(const DockerDetails& container) const;

    // `action` is "start", "stop" or "update".
    [[nodiscard]] Result<void> change(const std::string& id, const std::string& action,
                                      const std::string& body = {}) const;

    // Writes the archive of `docker save`.
    [[nodiscard]] Result<void> save_image(const std::string& id, std::ostream& archive) const;

private:
    // `request` is a method and a target. With a sink, most of the response's body goes there, and
    // only its end is returned.
    [[nodiscard]] Result<std::string> call(const std::string& request, const std::string& body = {},
                                           std::ostream* sink = nullptr) const;
    template <class Value>
    [[nodiscard]] Result<Value> get(const std::string& target,
                                    Result<Value> (*parse)(const std::string&)) const;
    [[nodiscard]] Error failure(const std::string& request, const std::string& problem,
                                Errc code = Errc::Malformed) const;

    std::string socket_;
    Deadline deadline_;
};

}  // namespace shoal::host
