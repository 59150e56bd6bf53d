#include "node/compose/fields/docker_socket.h"

#include "node/base/ascii.h"
#include "node/job/docker_socket.h"

#include <algorithm>
#include <array>
#include <string_view>

namespace shoal::compose {
namespace {

struct DockerWriter {
    std::string_view images;  // parts of their names, separated by blanks
    std::string_view consequence;
};

// clang-format off
constexpr auto kDockerWriters = std::to_array<DockerWriter>({
    {"portainer dockge yacht swarmpit komodo", "cannot manage containers; use 'shoal ui'"},
    {"watchtower ouroboros shepherd gantry", "cannot update containers; use 'shoal up --pull'"},
    {"autoheal deunhealth", "cannot restart containers; shoal itself restarts those that fail their health check"},
    {"ofelia chadburn swarm-cronjob", "cannot run commands; use 'x-shoal.schedule'"},
    {"gitlab-runner act_runner act-runner github-runner actions-runner forgejo/runner drone-runner drone/agent woodpecker-agent jenkins buildkite/agent teamcity-agent",
     "cannot run builds in containers; run it outside shoal, or point DOCKER_HOST at a privileged docker:dind service"},
    {"docker-volume-backup", "cannot stop containers for a backup; use 'x-shoal.backup'"},
    {"docker-gc docker-cleanup", "cannot remove containers or images; use 'shoal image prune'"},
    {"acme-companion letsencrypt-nginx-proxy-companion", "cannot reload the proxy; use 'x-shoal: {routes: labels}', which obtains certificates"},
    {"nextcloud/all-in-one nextcloud-releases/all-in-one pterodactyl/wings sablier", "cannot start containers; list them as services in the file"},
});

// clang-format on

// Parts of the names of programs that work with a socket that only reads.
constexpr std::string_view kDockerReaders =
    "traefik nginx-proxy caddy-docker-proxy dozzle cadvisor promtail grafana/alloy timberio/vector "
    "filebeat metricbeat logspout telegraf netdata glances beszel prometheus uptime-kuma diun "
    "gethomepage opentelemetry-collector datadog/agent";

// Those of them that collect logs.
constexpr std::string_view kLogReaders =
    "dozzle promtail grafana/alloy timberio/vector filebeat logspout datadog/agent";

// "example.org/portainer/agent:2@sha256:..." -> "portainer/agent"
std::string_view image_repository(std::string_view image) {
    image = image.substr(0, image.find('@'));
    const auto first = image.substr(0, image.find('/'));
    const bool has_registry = first != image && first.find_first_of(".:") != std::string_view::npos;
    if (has_registry) image.remove_prefix(first.size() + 1);
    return image.substr(0, image.find(':'));
}

}  // namespace

std::string docker_socket_remark(const job::Template& container) {
    const auto mount = std::ranges::find_if(container.mounts, job::is_docker_socket);
    if (mount == container.mounts.end()) return {};
    const auto repository = image_repository(container.image);
    const auto is_in_name = [&](std::string_view part) {
        return repository.find(part) != std::string_view::npos;
    };
    if (std::ranges::any_of(split(kLogReaders, ' '), is_in_name) &&
        !container.labels.contains(job::kDockerLogsLabel)) {
        return "the Docker socket shows only the logs of this project; for all projects, add the "
               "label 'shoal.docker-logs: all'";
    }
    const auto* writer = std::ranges::find_if(kDockerWriters, [&](const DockerWriter& one) {
        return std::ranges::any_of(split(one.images, ' '), is_in_name);
    });
    std::string out = "the Docker socket only reads here";
    if (writer != kDockerWriters.end()) {
        return out.append(", so ").append(repository).append(" ").append(writer->consequence);
    }
    if (mount->read_only) {
        if (std::ranges::any_of(split(kDockerReaders, ' '), is_in_name)) return {};
        out = "':ro' does not limit the socket in Docker, but here it is limited";
    }
    return out + ": the program sees containers, and cannot start, stop or enter them";
}

}  // namespace shoal::compose
