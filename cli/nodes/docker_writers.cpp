#include "cli/nodes/docker_writers.h"

#include "cli/text/text.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <variant>

namespace shoal::cli {

Outcome<Received<api::DockerReport>> ask_about_docker(Context& context,
                                                      const api::DockerCheck& query) {
    const auto& settings = context.client.settings();
    const bool has_socket = std::ranges::any_of(settings.addresses, [&](const Address& address) {
        return !std::holds_alternative<HttpAddress>(address) && settings.bearer.empty();
    });
    const std::string wanted = "check Docker's containers";
    // The agent would record the request in its audit log as denied.
    if (!has_socket || !settings.node.empty()) {
        return failed({Exit::Conflict, wanted,
                       "that needs the node's UNIX socket or ssh://, without a token or --node"});
    }
    // A short --timeout must not disable the check. The agent answers within 20 seconds.
    return context.client.call(
        api::kCheckDocker,
        {.wanted = wanted, .body = query, .repeatable = true, .timeout = std::chrono::seconds{30}});
}

std::string describe_docker_writer(const api::DockerWriter& writer) {
    const auto& path = writer.path;
    auto data = writer.source;
    if (path.empty()) {
        data = fmt::format("Docker's volume {}, whose data shoal's volume of that name lacks",
                           writer.volume);
    } else if (data != path) {
        data += ", which overlaps " + path;
    }
    return fmt::format("Docker's container {} {} {}", writer.container,
                       writer.running
                           ? "writes to"
                           : "has 'restart: always', so it will start with dockerd and write to",
                       data);
}

std::string docker_stop_commands(const std::vector<api::DockerWriter>& writers) {
    std::set<std::string> containers;
    std::set<std::string> commands;
    for (const auto& writer : writers) {
        if (const auto& service = writer.service; !service.empty()) {
            commands.insert("docker service scale " + service + "=0");
        } else {
            containers.insert(writer.container);
        }
    }
    if (!containers.empty()) {
        commands.insert(fmt::format("docker update --restart no {0} && docker stop {0}",
                                    join({containers.begin(), containers.end()}, " ")));
    }
    return join({commands.begin(), commands.end()}, " && ");
}

std::vector<Check> docker_writer_checks(Context& context) {
    const auto report = ask_about_docker(context, {.replicas = true});
    if (report ? !report->found : report.error().exit == Exit::Conflict) return {};
    std::vector<Check> checks;
    const auto problem = report ? report->problem : report.error().happened;
    if (!problem.empty()) {
        checks.push_back({"docker", Check::State::Warning,
                          "Docker's containers were not fully checked: " + problem,
                          "make sure that none of them mounts a host directory of a job"});
    }
    if (!report) return checks;
    for (const auto& writer : report->writers) {
        checks.push_back({"docker", Check::State::Warning,
                          describe_docker_writer(writer) + "; a job writes there too",
                          "unless that is intended: " + docker_stop_commands({writer})});
    }
    if (checks.empty()) {
        checks.push_back({"docker", Check::State::Ok,
                          "no container of Docker writes to a host directory of a job"});
    }
    return checks;
}

}  // namespace shoal::cli
