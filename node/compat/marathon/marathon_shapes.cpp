#include "node/compat/marathon/marathon_shapes.h"

#include "node/api/marathon_app.h"
#include "node/base/ascii.h"
#include "node/base/no_words.h"
#include "node/catalog/answers.h"
#include "node/platform/sys/clock.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

namespace shoal::host::marathon {
namespace {

using nlohmann::json;
namespace apps = api::marathon;

std::string flat_name(std::string name) {
    std::ranges::replace(name, '/', '_');
    return name;
}

std::string field_of(const std::string& attribute) {
    if (attribute == "node.name") return "hostname";
    if (attribute == "node.zone") return "@zone";
    return attribute.substr(attribute.find('.', attribute.find('.') + 1) + 1);
}

json constraints_json(const job::Spec& spec) {
    std::vector<std::vector<std::string>> out;
    if (spec.per_node_max == 1) out.push_back({"hostname", "UNIQUE"});
    if (spec.per_node_max > 1)
        out.push_back({"hostname", "MAX_PER", std::to_string(spec.per_node_max)});
    for (const auto& one : spec.constraints) {
        if (!apps::is_app_constraint(one)) continue;
        const bool equals = one.op == job::Constraint::Op::Equals;
        out.push_back({field_of(one.attribute), equals ? "IS" : "UNLIKE", one.value});
    }
    for (const auto& attribute : spec.spread) {
        out.push_back({field_of(attribute), "GROUP_BY"});
    }
    return out;
}

// Reading an app turns the grace period into a start period, or into a startup probe.
std::uint64_t grace_period_ms(const job::Template& container, const job::HealthCheck& check) {
    for (const auto& probe : container.probes) {
        if (probe.type != job::ProbeType::Startup || !probe.container.empty()) continue;
        const auto span =
            std::uint64_t{probe.check.interval_ms} * (std::max(probe.check.retries, 1U) - 1);
        return span - std::min(span, std::uint64_t{check.interval_ms} * check.retries);
    }
    return check.start_period_ms;
}

json health_checks_json(const job::Template& container, bool shows_confidential) {
    using Kind = job::HealthCheck::Kind;
    const auto probe = apps::app_health_check(container);
    if (!probe) return json::array();
    const auto& check = probe->check;
    json out{
        {"protocol", "COMMAND"},
        {"gracePeriodSeconds", (grace_period_ms(container, check) + 999) / 1000},
        {"delaySeconds", (probe->delay_ms + 999) / 1000},
        {"intervalSeconds", (check.interval_ms + 999) / 1000},
        {"timeoutSeconds", (check.timeout_ms + 999) / 1000},
        {"maxConsecutiveFailures", probe->type == job::ProbeType::Liveness ? check.retries : 0}};
    if (job::asks(check)) {
        if (shows_confidential) out["command"]["value"] = join(check.test, " ");
    } else if (const auto request = job::parse_probe_request(check)) {
        out["protocol"] = check.kind == Kind::Https ? "HTTPS" : "HTTP";
        if (check.kind == Kind::Tcp) out["protocol"] = "TCP";
        out["port"] = request->port;
        if (shows_confidential && !request->path.empty()) out["path"] = request->path;
    }
    return json::array({std::move(out)});
}

void add_ports(const job::Template& container, json& app) {
    const bool on_host = container.process.host_network;
    app["networks"][0]["mode"] = on_host ? "host" : "container/bridge";
    app["requirePorts"] = on_host;
    auto& ports = on_host ? app["portDefinitions"] : app["container"]["portMappings"];
    ports = json::array();
    for (const auto& port : container.ports) {
        if (!apps::is_app_port(port)) continue;
        json one{{"protocol", port.protocol == job::Protocol::Udp ? "udp" : "tcp"}};
        one[on_host ? "port" : "containerPort"] = port.container_port;
        if (!on_host) {
            one["hostPort"] = 0;
            one[port.shared ? "servicePort" : "hostPort"] = port.host_port;
        }
        ports.push_back(std::move(one));
    }
}

json container_json(const job::Template& container) {
    auto volumes = json::array();
    for (const auto& mount : container.mounts) {
        if (!apps::is_app_mount(mount)) continue;
        json one{{"containerPath", mount.target}, {"mode", mount.read_only ? "RO" : "RW"}};
        if (mount.kind == job::MountKind::Bind) {
            one["hostPath"] = mount.source;
        } else if (mount.kind == job::MountKind::DockerSocket) {
            one["hostPath"] = "/var/run/docker.sock";
        } else {
            // Marathon has no such member. With it, a saved app finds its data again.
            one["persistent"]["name"] = mount.source;
        }
        volumes.push_back(std::move(one));
    }
    return {{"type", "DOCKER"},
            {"docker", {{"image", container.image}, {"privileged", container.process.privileged}}},
            {"volumes", std::move(volumes)}};
}

// Clients match a task's ports with those of its app by their position.
std::vector<std::uint16_t> task_ports(const job::Spec& spec, const placement::Claim& claim) {
    std::vector<std::uint16_t> out;
    std::size_t next = 0;
    for (const auto& port : spec.container.ports) {
        if (port.reach != job::PortReach::Published || next == claim.host_ports.size()) continue;
        if (apps::is_app_port(port)) out.push_back(claim.host_ports[next]);
        ++next;
    }
    return out;
}

json task_json(const ClusterView& cluster, const job::Spec& spec, const catalog::Candidate& replica,
               bool is_alive) {
    const auto& claim = *replica.claim;
    const auto* node = cluster.membership().endpoint_of(*replica.node);
    const auto id = flat_name(spec.name) + "." + std::to_string(claim.slot.index) + "-" +
                    std::to_string(claim.epoch);
    const json result{
        {"alive", is_alive}, {"consecutiveFailures", claim.check_failures}, {"taskId", id}};
    return {{"id", id},
            {"appId", "/" + spec.name},
            {"host", node == nullptr ? std::string{} : node->ip},
            {"slaveId", cluster.view().name_of(*replica.node)},
            {"ports", task_ports(spec, claim)},
            {"state", "TASK_RUNNING"},
            {"startedAt", show_time(claim.since)},
            {"healthCheckResults", json::array({result})}};
}

// A lost node cannot report that its replicas have ended, so a deployment must not wait for them.
std::vector<catalog::Candidate> present_replicas(const placement::View& view, const job::Spec& spec,
                                                 catalog::Stage stage) {
    auto out = catalog::candidates_for(view, spec.name, stage);
    std::erase_if(out, [&](const catalog::Candidate& one) { return !view.is_present(*one.node); });
    return out;
}

// The replicas that have exited and are not restarted. One that cannot start is tried again.
std::size_t count_finished(const placement::View& view, const job::Spec& spec) {
    return static_cast<std::size_t>(
        std::ranges::count_if(view.claims_of_job(spec.name), [&](const auto& slot) {
            return std::ranges::any_of(
                slot.second, [&](const auto& one) { return placement::is_over(one.second, spec); });
        }));
}

void add_state(const ClusterView& cluster, const job::Spec& spec, json& app) {
    const auto& view = cluster.view();
    const auto running = present_replicas(view, spec, catalog::Stage::Running);
    const auto live = present_replicas(view, spec, catalog::Stage::Live);
    const auto needed = catalog::trust_needed(running);
    std::size_t healthy = 0;
    app["tasks"] = json::array();
    for (const auto& replica : running) {
        const bool is_alive = replica.is_healthy() && replica.trust == needed;
        healthy += is_alive ? 1 : 0;
        app["tasks"].push_back(task_json(cluster, spec, replica, is_alive));
    }
    app["tasksRunning"] = running.size();
    app["tasksStaged"] = live.size() - running.size();
    app["tasksHealthy"] = healthy;
    app["tasksUnhealthy"] = running.size() - healthy;
    const auto summary = cluster.summary_of(spec);
    app["instances"] = spec.global ? summary.wanted : spec.replicas;
    const auto last = last_deployment(cluster, spec.name);
    app["version"] = last["version"];
    app["deployments"] = json::array();
    const bool lacks_replicas = summary.healthy + count_finished(view, spec) < summary.wanted;
    const auto is_outdated = [&](const catalog::Candidate& one) {
        return view.is_outdated(*one.claim);
    };
    if (lacks_replicas || live.size() > summary.wanted || std::ranges::any_of(live, is_outdated)) {
        app["deployments"][0]["id"] = last["deploymentId"];
    }
}

}  // namespace

bool is_app(const job::Spec& spec) {
    return !job::is_batch(spec) && !job::is_hook(spec);
}

json app_json(const ClusterView& cluster, const job::Spec& spec, bool shows_confidential) {
    const auto& container = spec.container;
    json out{{"id", "/" + spec.name},
             {"cpus", container.need.cpu_milli / 1000.0},
             {"mem", static_cast<double>(container.need.memory_bytes) / (1U << 20U)},
             {"labels", container.labels},
             {"constraints", constraints_json(spec)},
             {"container", container_json(container)},
             {"healthChecks", health_checks_json(container, shows_confidential)},
             {"taskKillGracePeriodSeconds", container.stop_grace_ms / 1000}};
    if (!container.process.user.empty()) out["user"] = container.process.user;
    add_ports(container, out);
    add_state(cluster, spec, out);
    if (!shows_confidential) return out;
    out["env"] = container.environment;
    if (apps::has_shell_command(container)) {
        out["cmd"] = container.command.front();
    } else if (!container.command.empty() && !are_none(container.command)) {
        out["args"] = container.command;
    }
    return out;
}

json last_deployment(const ClusterView& cluster, const std::string& name) {
    const auto* version = cluster.store().find(job::key_of(name));
    const std::uint64_t generation = version == nullptr ? 0 : version->gen;
    return {{"deploymentId", flat_name(name) + "." + std::to_string(generation)},
            {"version", show_time(version == nullptr ? WallTime{} : version->wall)}};
}

}  // namespace shoal::host::marathon
