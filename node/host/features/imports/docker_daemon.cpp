#include "node/host/features/imports/docker_daemon.h"

#include "node/base/ascii.h"
#include "node/host/router/field_reader.h"
#include "node/platform/sys/files.h"

#include <string_view>
#include <vector>

namespace shoal::host {
namespace {

constexpr std::size_t kDockerFileMax = 1U << 20U;

std::string socket_among(const std::vector<std::string>& hosts, const std::string& usual) {
    constexpr std::string_view kScheme = "unix://";
    for (const auto& host : hosts) {
        if (host == kScheme || host.starts_with("fd://")) return usual;
        if (host.starts_with(kScheme)) return host.substr(kScheme.size());
    }
    return hosts.empty() ? usual : std::string{};
}

}  // namespace

std::string docker_config_path(const char* variable, bool runs_containers) {
    const std::string value = variable == nullptr ? "" : variable;
    if (value.empty()) return runs_containers ? kSystemDockerConfig : "";
    return value == "none" ? "" : value;
}

Result<DockerDaemon> parse_docker_config(const std::string& text) {
    DockerDaemon daemon;
    if (trim(text, " \t\r\n").empty()) return daemon;
    const auto document = nlohmann::json::parse(text, nullptr, false);
    if (!document.is_object()) return fail(Errc::Malformed, "expected a JSON object");
    std::string problem;
    FieldReader config{document, problem};
    daemon.socket = socket_among(config.texts("hosts"), daemon.socket);
    if (const auto path = config.text("pidfile"); !path.empty()) daemon.pid_file = path;
    if (const auto path = config.text("data-root"); !path.empty()) daemon.data_root = path;
    if (!problem.empty()) return fail(Errc::Malformed, problem);
    return daemon;
}

Result<DockerDaemon> read_docker_config(const std::string& path) {
    if (!path.starts_with('/')) {
        return fail(Errc::Malformed, "SHOAL_DOCKER_CONFIG must be an absolute path or 'none'");
    }
    const auto file = read_small_file(path, kDockerFileMax);
    if (!file && file.error().code == Errc::NotFound && path == kSystemDockerConfig) {
        return DockerDaemon{};
    }
    if (!file) return fail(file.error());
    auto daemon = parse_docker_config(file->text);
    if (!daemon) return fail(Errc::Malformed, path + ": " + daemon.error().detail);
    return daemon;
}

bool is_dockerd_running(const DockerDaemon& daemon) {
    const auto file = read_small_file(daemon.pid_file, kDockerFileMax);
    if (!file) return false;
    const auto pid = parse_number<std::uint32_t>(trim(file->text, " \n"));
    if (!pid) return false;
    // A killed daemon leaves its PID file behind, and another process may have that PID by now.
    const auto name = read_small_file("/proc/" + std::to_string(*pid) + "/comm", kDockerFileMax);
    return name && name->text.starts_with("dockerd");
}

}  // namespace shoal::host
