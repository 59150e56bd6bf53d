#include "node/job/docker_socket.h"

#include "node/base/ascii.h"

#include <algorithm>
#include <optional>

namespace shoal::job {
namespace {

// A replica has one socket, however often its containers mount it.
bool shows_different_projects(const std::vector<Mount>& mounts) {
    const auto first = std::ranges::find_if(mounts, is_docker_socket);
    return std::ranges::any_of(mounts, [&](const Mount& mount) {
        return is_docker_socket(mount) && mount.source != first->source;
    });
}

}  // namespace

bool is_docker_socket_path(std::string_view path) {
    return path == "/var/run/docker.sock" || path == "/run/docker.sock";
}

std::vector<std::string> visible_projects(const Mount& mount) {
    if (mount.source.empty()) return {};
    const auto parts = split(mount.source, ',');
    return {parts.begin(), parts.end()};
}

std::string docker_socket_fault(const Mount& mount) {
    if (mount.shared || mount.external || mount.size_bytes != 0 || mount.mode != 0 ||
        !mount.subpath.empty()) {
        return "a Docker socket takes no shared, external, size, mode or subpath";
    }
    const auto is_project = [](const std::string& name) {
        return is_name(name) && name.find('/') == std::string::npos;
    };
    if (std::ranges::all_of(visible_projects(mount), is_project)) return {};
    return "the source of a Docker socket must be empty, or the projects that it shows, such as "
           "shop,blog";
}

Result<DockerSocketOptions> docker_socket_options(const Spec& spec) {
    if (shows_different_projects(spec.container.mounts)) {
        return fail(Errc::Malformed,
                    "mounts: all Docker sockets of a job must have the same source");
    }
    DockerSocketOptions options{.own_node_only = spec.global};
    if (const auto logs = spec.container.labels.find(kDockerLogsLabel);
        logs != spec.container.labels.end()) {
        if (logs->second != "all" && logs->second != "project") {
            return fail(Errc::Malformed,
                        std::string{"labels: "} + kDockerLogsLabel + ": expected all or project");
        }
        options.shows_all_logs = logs->second == "all";
    }
    const auto label = spec.container.labels.find(kDockerSocketLabel);
    if (label == spec.container.labels.end()) return options;
    const auto malformed = [](const std::string& why) {
        return fail(Errc::Malformed, std::string{"labels: "} + kDockerSocketLabel + ": " + why);
    };
    std::optional<bool> own_node_only;
    for (const auto& part : split(label->second, ',')) {
        const std::string word{trim(part)};
        if (word == "cluster" || word == "node") {
            if (own_node_only == (word == "cluster"))
                return malformed("use cluster or node, not both");
            own_node_only = word == "node";
        } else if (word == "no-logs") {
            options.shows_logs = false;
        } else if (word == "env") {
            options.shows_environment = true;
        } else if (!word.empty()) {
            return malformed(
                "'" + word.substr(0, 64) +
                "' is unknown; use cluster, node, no-logs or env, separated by commas");
        }
    }
    options.own_node_only = own_node_only.value_or(spec.global);
    return options;
}

}  // namespace shoal::job
