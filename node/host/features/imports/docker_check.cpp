#include "node/host/features/imports/docker_check.h"

#include "node/host/features/imports/docker_daemon.h"
#include "node/host/features/imports/host_paths.h"

#include <algorithm>
#include <filesystem>
#include <sys/stat.h>
#include <system_error>

namespace shoal::host {
namespace {

namespace fs = std::filesystem;

bool is_of_project(const DockerContainer& container, const DockerQuery& query) {
    if (!query.project.empty() && container.project == query.project) return true;
    return !query.directory.empty() && is_same_file(container.directory, query.directory);
}

void add_path_overlaps(const DockerQuery& query, const DockerContainer& container,
                       const std::string& source, std::vector<DockerWriter>& overlaps) {
    if (query.paths.empty() || !can_hold_data(source)) return;
    for (const auto& path : query.paths) {
        if (!can_hold_data(path)) continue;
        const bool is_inside = is_at_or_below(source, path);
        if (!is_inside && !is_at_or_below(path, source)) continue;
        // A file manager that mounts /srv must not block every project below it.
        const bool blocks = is_inside || is_of_project(container, query);
        overlaps.push_back({.blocks = blocks, .source = source, .path = path});
    }
}

std::vector<DockerWriter> overlaps_of(const DockerQuery& query, const DockerContainer& container,
                                      const DockerVolumes& volumes) {
    std::vector<DockerWriter> overlaps;
    for (const auto& mount : container.mounts) {
        if (!mount.writable) continue;
        const auto volume = volumes.find(mount.volume);
        const auto& source = volume == volumes.end() ? mount.source : volume->second;
        if (query.new_volumes.contains(mount.volume)) {
            overlaps.push_back({.blocks = true, .source = source, .volume = mount.volume});
        }
        add_path_overlaps(query, container, source, overlaps);
    }
    return overlaps;
}

// A failed call must not hide what the other calls find, so it is only noted in the report.
template <class Value>
Value value_or_report(Result<Value> result, DockerReport& report) {
    if (result) return std::move(*result);
    if (report.problem.empty()) report.problem = result.error().detail;
    return {};
}

// Adds the writers to the report, and returns Docker's volumes.
DockerVolumes ask_dockerd(const DockerQuery& query, const DockerClient& client,
                          DockerReport& report) {
    if (const auto identified = client.identify(); !identified) {
        report.problem = identified.error().detail;
        return {};
    }
    const auto containers = value_or_report(client.containers(), report);
    auto volumes = value_or_report(client.volumes(), report);
    for (const auto& container : containers) {
        if (container.state == "created" || container.state == "dead") continue;
        auto overlaps = overlaps_of(query, container, volumes);
        if (overlaps.empty()) continue;
        const bool running = container.state != "exited";
        if (!running && !value_or_report(client.restarts_always(container.id), report)) continue;
        for (auto& writer : overlaps) {
            writer.container = container.name;
            writer.service = container.service;
            writer.running = running;
            report.writers.push_back(std::move(writer));
        }
    }
    return volumes;
}

// Whether a Docker that is stopped, or that keeps its files elsewhere, may have containers.
bool may_have_containers(const DockerQuery& query, const DockerDaemon& daemon) {
    std::error_code ignored;
    if (has_entries(daemon.data_root)) return has_entries(daemon.data_root + "/containers");
    return fs::is_socket(daemon.socket, ignored) &&
           std::ranges::none_of(query.own_sockets, [&](const std::string& own) {
               return resolved_path(own) == resolved_path(daemon.socket);
           });
}

// It stops at the deadline, because a volume can have millions of files.
bool has_changed_since(const fs::path& directory, WallTime since, DockerClient::Deadline deadline) {
    std::error_code error;
    for (fs::recursive_directory_iterator at{directory, error}, end;
         !error && at != end && std::chrono::steady_clock::now() < deadline; at.increment(error)) {
        struct stat status {};

        if (::lstat(at->path().c_str(), &status) != 0) continue;
        if (status.st_ctim.tv_sec * 1000 + status.st_ctim.tv_nsec / 1'000'000 > since.ms)
            return true;
    }
    return false;
}

}  // namespace

DockerReport check_docker(const DockerQuery& query, DockerClient::Deadline deadline) {
    const auto daemon = read_docker_config(query.config);
    if (!daemon) return {.found = true, .problem = daemon.error().detail};
    DockerReport report;
    DockerVolumes volumes;
    const bool is_running = is_dockerd_running(*daemon);
    if (is_running) {
        volumes = ask_dockerd(query, DockerClient{daemon->socket, deadline}, report);
    } else if (may_have_containers(query, *daemon)) {
        report.problem = "dockerd is not running, according to " + daemon->pid_file;
    }
    report.found = is_running || !report.problem.empty() || has_entries(daemon->data_root);
    for (const auto& name : query.new_volumes) {
        volumes.try_emplace(name,
                            (fs::path{daemon->data_root} / "volumes" / name / "_data").string());
        if (has_entries(volumes[name])) report.idle_volumes[name] = volumes[name];
    }
    // Docker has run again after an import.
    for (const auto& [name, since] : query.held_volumes) {
        const auto path = fs::path{daemon->data_root} / "volumes" / name / "_data";
        if (has_changed_since(path, since, deadline)) report.idle_volumes[name] = path;
    }
    for (const auto& writer : report.writers) {
        report.idle_volumes.erase(writer.volume);
    }
    return report;
}

}  // namespace shoal::host
