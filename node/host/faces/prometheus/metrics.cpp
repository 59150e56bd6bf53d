#include "node/host/faces/prometheus/metrics.h"

#include "node/base/version.h"
#include "node/host/core/node_names.h"
#include "node/host/features/jobs/views.h"

#include <fmt/format.h>

#include <array>
#include <map>
#include <string_view>
#include <utility>
#include <vector>

namespace shoal::host {
namespace {

using Labels = std::vector<std::pair<std::string_view, std::string>>;

std::string quoted(const std::string& text) {
    std::string out;
    for (const char c : text) {
        if (c == '\\' || c == '"') out.push_back('\\');
        out.append(c == '\n' ? "\\n" : std::string(1, c));
    }
    return out;
}

struct Meaning {
    std::string_view name;
    std::string_view text;
};

// Of all that is told, and in this order.
constexpr std::array kMeanings{
    Meaning{"shoal_build_info", "The version of this agent."},
    Meaning{"shoal_node_up", "Whether that node is reachable from this node."},
    Meaning{"shoal_node_standing", "The status of that node as this node sees it."},
    Meaning{"shoal_service_replicas_wanted",
            "Desired number of replicas; reported by one node only."},
    Meaning{"shoal_service_replicas_healthy",
            "Number of healthy replicas; reported by one node only."},
    Meaning{"shoal_replica_healthy", "Whether a replica of this node is healthy."},
    Meaning{"shoal_replica_restarts_total", "How often a replica of this node was started again."},
    Meaning{"shoal_replica_last_exit_code", "Last exit code of a replica of this node."},
    Meaning{"shoal_registry_bytes", "Memory used by the cluster state."},
    Meaning{"shoal_registry_max_bytes", "Memory limit of the cluster state."},
    Meaning{"container_last_seen", "When the container was last seen."},
    Meaning{"container_cpu_usage_seconds_total", "CPU time used."},
    Meaning{"container_cpu_cfs_periods_total", "CPU periods in which the container was runnable."},
    Meaning{"container_cpu_cfs_throttled_periods_total",
            "CPU periods in which the container was throttled."},
    Meaning{"container_memory_working_set_bytes", "Memory in use, without reclaimable cache."},
    Meaning{"container_memory_cache", "Reclaimable cache memory."},
    Meaning{"container_memory_usage_bytes", "All memory."},
    Meaning{"container_spec_memory_limit_bytes", "Memory limit; 0 means no limit."},
    Meaning{"container_oom_events_total", "Processes killed because memory ran out."},
    Meaning{"container_processes", "Processes and threads."},
    Meaning{"container_start_time_seconds", "Start time of the container."},
    Meaning{"container_fs_reads_bytes_total", "Read from disks."},
    Meaning{"container_fs_writes_bytes_total", "Written to disks."},
    Meaning{"container_network_receive_bytes_total", "Received through its own network."},
    Meaning{"container_network_transmit_bytes_total", "Sent through its own network."}};

// The samples of one name stand together, however they come.
class Samples {
public:
    void add(std::string_view name, const Labels& labels, double value) {
        std::string line{name};
        char separator = '{';
        for (const auto& [label, text] : labels) {
            line += fmt::format("{}{}=\"{}\"", separator, label, quoted(text));
            separator = ',';
        }
        if (!labels.empty()) line += '}';
        lines_[name] += line + fmt::format(" {}\n", value);
    }

    [[nodiscard]] std::string text() const {
        std::string out;
        for (const auto& [name, meaning] : kMeanings) {
            const auto lines = lines_.find(name);
            if (lines == lines_.end()) continue;
            out += fmt::format("# HELP {} {}\n# TYPE {} {}\n{}", name, meaning, name,
                               name.ends_with("_total") ? "counter" : "gauge", lines->second);
        }
        return out;
    }

private:
    std::map<std::string_view, std::string> lines_;
};

double as_double(std::uint64_t number) {
    return static_cast<double>(number);
}

void add_container(Samples& out, Member& member, const placement::ContainerId& id,
                   const placement::Promise& promise, WallTime now) {
    if (member.runtime() == nullptr) return;
    const auto usage = member.runtime()->usage(id);
    if (!usage) return;
    const std::string project{job::project_of(id.slot.job)};
    const std::string service{job::service_of(id.slot.job)};
    const auto name = to_string(id.slot);
    const Labels labels{{"id", "/shoal/" + name},
                        {"name", name},
                        {"image", promise.spec.container.image},
                        {"project", project},
                        {"service", service},
                        {"container_label_com_docker_compose_project", project},
                        {"container_label_com_docker_compose_service", service}};
    out.add("container_last_seen", labels, static_cast<double>(now.ms) / 1000);
    out.add("container_cpu_usage_seconds_total", labels, as_double(usage->cpu_ns) / 1e9);
    out.add("container_cpu_cfs_periods_total", labels, as_double(usage->periods));
    out.add("container_cpu_cfs_throttled_periods_total", labels,
            as_double(usage->throttled_periods));
    out.add("container_memory_working_set_bytes", labels, as_double(usage->memory_bytes));
    out.add("container_memory_cache", labels, as_double(usage->cache_bytes));
    out.add("container_memory_usage_bytes", labels,
            as_double(usage->memory_bytes + usage->cache_bytes));
    out.add("container_spec_memory_limit_bytes", labels, as_double(usage->memory_limit_bytes));
    out.add("container_oom_events_total", labels, as_double(usage->memory_kills));
    out.add("container_processes", labels, as_double(usage->processes));
    if (usage->began_s != 0) {
        out.add("container_start_time_seconds", labels, as_double(usage->began_s));
    }
    out.add("container_fs_reads_bytes_total", labels, as_double(usage->read_bytes));
    out.add("container_fs_writes_bytes_total", labels, as_double(usage->written_bytes));
    if (promise.spec.container.process.host_network) return;  // its numbers are those of the node
    out.add("container_network_receive_bytes_total", labels, as_double(usage->received_bytes));
    out.add("container_network_transmit_bytes_total", labels, as_double(usage->sent_bytes));
}

void add_replicas(Samples& out, const ClusterView& cluster) {
    const auto& view = cluster.view();
    for (const auto& [id, promise] : cluster.ledger().all()) {
        const auto& claims = view.claims_at(id.slot);
        const auto claim = claims.find({view.self, id.epoch});
        if (claim == claims.end()) continue;
        const Labels labels{{"project", std::string{job::project_of(id.slot.job)}},
                            {"service", std::string{job::service_of(id.slot.job)}},
                            {"replica", std::to_string(id.slot.index)}};
        out.add("shoal_replica_healthy", labels,
                claim->second.state == placement::ClaimState::Healthy ? 1 : 0);
        out.add("shoal_replica_restarts_total", labels, claim->second.restarts);
        out.add("shoal_replica_last_exit_code", labels, claim->second.exit_code);
    }
}

}  // namespace

std::string metrics_of(Member& member, WallTime now) {
    const auto& cluster = member.cluster();
    const auto& view = cluster.view();
    Samples out;
    out.add("shoal_build_info", {{"version", build_version()}}, 1);
    for (const auto& [id, promise] : cluster.ledger().all()) {
        add_container(out, member, id, promise, now);
    }
    add_replicas(out, cluster);
    // Each job by one node: with many nodes, all would say the same otherwise.
    for (const auto& job : cluster.jobs()) {
        if (coordinator_of(view, job.name) != view.self) continue;
        const Labels labels{{"project", std::string{job::project_of(job.name)}},
                            {"service", std::string{job::service_of(job.name)}}};
        out.add("shoal_service_replicas_wanted", labels, job.wanted);
        out.add("shoal_service_replicas_healthy", labels, job.healthy);
    }
    for (const auto& one : cluster.membership().members()) {
        if (one.standing == Standing::Left) continue;
        const auto name = display_name(cluster, one.claim.about);
        out.add("shoal_node_up", {{"node", name}}, present(one.standing) ? 1 : 0);
        out.add("shoal_node_standing",
                {{"node", name}, {"standing", std::string{to_string(one.standing)}}}, 1);
    }
    out.add("shoal_registry_bytes", {}, as_double(cluster.store().bytes()));
    out.add("shoal_registry_max_bytes", {}, as_double(cluster.store().bytes_max()));
    return out.text();
}

}  // namespace shoal::host
