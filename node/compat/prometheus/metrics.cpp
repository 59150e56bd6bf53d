#include "node/compat/prometheus/metrics.h"

#include "node/base/version.h"
#include "node/host/core/host_usage.h"
#include "node/host/core/node_names.h"
#include "node/host/features/jobs/views.h"
#include "node/job/pod.h"
#include "node/job/protection_rules.h"
#include "placement/controllers/outbox.h"
#include "placement/controllers/volume_conditions.h"
#include "placement/model/copy_index.h"
#include "placement/rules/copy_groups.h"
#include "placement/rules/defaults/backup_rules.h"
#include "placement/rules/release_report.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>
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
    Meaning{"shoal_node_cordoned", "Whether that node accepts no new replicas."},
    Meaning{"shoal_node_drained", "Whether an operator has drained that node."},
    Meaning{"shoal_node_cpus", "Number of CPUs of this host."},
    Meaning{"shoal_node_load1", "Load average of this host over 1 minute."},
    Meaning{"shoal_node_load5", "Load average of this host over 5 minutes."},
    Meaning{"shoal_node_load15", "Load average of this host over 15 minutes."},
    Meaning{"shoal_node_memory_bytes", "Memory of this host."},
    Meaning{"shoal_node_memory_available_bytes", "Memory that is available without swapping."},
    Meaning{"shoal_node_disk_size_bytes", "Size of the file system with that use."},
    Meaning{"shoal_node_disk_free_bytes", "Free space of the file system."},
    Meaning{"shoal_node_disk_inodes", "Inodes of the file system; 0 means no limit."},
    Meaning{"shoal_node_disk_free_inodes", "Free inodes of the file system."},
    Meaning{"shoal_node_disk_filling", "Whether the file system is low on space or inodes."},
    Meaning{"shoal_service_replicas_wanted",
            "Desired number of replicas; reported by one node only."},
    Meaning{"shoal_service_replicas_healthy",
            "Number of healthy replicas; reported by one node only."},
    Meaning{"shoal_service_release_state",
            "The state of the newest release; reported by one node only."},
    Meaning{"shoal_service_last_run_timestamp_seconds",
            "Scheduled time of the newest recorded run in that state; reported by one node only."},
    Meaning{"shoal_volume_standby_age_seconds", "Age of the data in that standby copy."},
    Meaning{"shoal_volume_standby_pause_seconds", "Pause of the replicas for its last update."},
    Meaning{"shoal_volume_standby_late", "Whether a standby of the volume is late or missing."},
    Meaning{"shoal_volume_kept_copies", "Copies that may have writes which the volume lacks."},
    Meaning{"shoal_volume_backup_age_seconds", "Age of the last successful backup."},
    Meaning{"shoal_volume_backup_failing", "Whether the backup has failed or is overdue."},
    Meaning{"shoal_webhook_failing", "Whether the last request to that webhook has failed."},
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

void add_host_usage(Samples& out, const api::HostUsage& usage) {
    const Labels labels{{"node", usage.node}};
    out.add("shoal_node_cpus", labels, as_double(usage.cpus));
    out.add("shoal_node_load1", labels, usage.load1);
    out.add("shoal_node_load5", labels, usage.load5);
    out.add("shoal_node_load15", labels, usage.load15);
    out.add("shoal_node_memory_bytes", labels, as_double(usage.memory_bytes));
    out.add("shoal_node_memory_available_bytes", labels, as_double(usage.memory_available_bytes));
    for (const auto& disk : usage.disks) {
        const Labels of_disk{labels.front(), {"use", disk.use}};
        out.add("shoal_node_disk_size_bytes", of_disk, as_double(disk.size_bytes));
        out.add("shoal_node_disk_free_bytes", of_disk, as_double(disk.free_bytes));
        out.add("shoal_node_disk_inodes", of_disk, as_double(disk.inodes));
        out.add("shoal_node_disk_free_inodes", of_disk, as_double(disk.free_inodes));
        out.add("shoal_node_disk_filling", of_disk, disk.low_space || disk.low_inodes ? 1 : 0);
    }
}

void add_container(Samples& out, Member& member, const placement::ContainerId& id,
                   const placement::Promise& promise, WallTime now) {
    if (member.runtime() == nullptr) return;
    const auto usage = member.runtime()->usage(id);
    if (!usage) return;
    const std::string project{job::project_of(id.slot.job)};
    const std::string service{job::service_of(id.slot.job)};
    const auto name = to_string(id.slot);
    const job::Template& pod = promise.spec.container;
    const job::PodContainer* own = job::find_container(pod, id.name);
    Labels labels{{"id", "/shoal/" + name},
                  {"name", name},
                  {"image", own == nullptr ? pod.image : own->image},
                  {"project", project},
                  {"service", service},
                  {"container_label_com_docker_compose_project", project},
                  {"container_label_com_docker_compose_service", service}};
    if (job::is_pod(pod))
        labels.emplace_back("container", own == nullptr ? pod.container_name : own->name);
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
    if (pod.process.host_network) return;  // its numbers are those of the node
    if (own != nullptr) return;            // The main container reports the network of its pod.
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

void add_release_and_runs(Samples& out, const placement::View& view, const job::Spec& spec,
                          Labels labels) {
    labels.emplace_back("state", to_string(placement::report_release(view, spec).state));
    out.add("shoal_service_release_state", labels, 1);
    using placement::RunState;
    static const std::map<RunState, std::string> kReportedRuns{{RunState::Complete, "complete"},
                                                               {RunState::Failed, "failed"},
                                                               {RunState::Lost, "lost"},
                                                               {RunState::Missed, "missed"}};
    std::set<RunState> seen;
    for (const auto& run : view.notes.joined(spec.name).runs) {
        const auto state = kReportedRuns.find(run.state);
        if (state == kReportedRuns.end() || !seen.insert(run.state).second) continue;
        labels.back().second = state->second;
        out.add("shoal_service_last_run_timestamp_seconds", labels,
                static_cast<double>(run.time_ms) / 1000);
    }
}

void add_node_mode(Samples& out, const placement::View& view, const NodeId& node,
                   const std::string& name) {
    const auto facts = view.facts.find(node);
    const bool is_closed = facts != view.facts.end() && !facts->second.availability.is_open();
    out.add("shoal_node_cordoned", {{"node", name}}, is_closed ? 1 : 0);
    out.add("shoal_node_drained", {{"node", name}}, view.drained.contains(node) ? 1 : 0);
}

double metric_age(WallTime then, WallTime now) {
    return std::max(static_cast<double>(now.ms) - static_cast<double>(then.ms), 0.0) / 1000;
}

void add_volume_copies(Samples& out, const ClusterView& cluster, const job::VolumeId& id,
                       WallTime now) {
    const auto& view = cluster.view();
    const auto& index = placement::copy_index(view);
    const Labels labels{{"volume", to_string(id)}};
    const auto holder = view.holder(id);
    const auto* group = holder ? index.group_at(*holder, id) : nullptr;
    const bool is_copied =
        group != nullptr && std::ranges::count(group->options.exclude, id.name) == 0;
    std::uint32_t kept = 0;
    for (const auto& copy : index.copies_of(id)) {
        if (view.has_left(copy.node)) continue;
        if (copy->state == placement::CopyState::Kept) ++kept;
        if (!is_copied || copy->round == 0 || index.standby_at(copy.node, *group) != copy.record)
            continue;
        const Labels of_copy{labels.front(), {"standby", display_name(cluster, copy.node)}};
        out.add("shoal_volume_standby_age_seconds", of_copy, metric_age(copy->as_of, now));
        out.add("shoal_volume_standby_pause_seconds", of_copy, as_double(copy->pause_ms) / 1000);
    }
    out.add("shoal_volume_kept_copies", labels, kept);
    const auto* backup = placement::backup_of(view, id);
    if (backup != nullptr && !backup->snapshot.empty()) {
        out.add("shoal_volume_backup_age_seconds", labels, metric_age(backup->time, now));
    }
}

void add_volume_problems(Samples& out, const placement::View& view, const job::VolumeId& id,
                         WallTime now) {
    const auto add = [&](std::string_view name, placement::AlertKind kind, auto asks) {
        auto jobs = placement::jobs_mounting(view, {id});
        std::erase_if(jobs, [&](const job::Spec* spec) { return !asks(*spec); });
        const bool fails = std::any_of(jobs.begin(), jobs.end(), [&](const job::Spec* spec) {
            return placement::volume_problem(view, *spec, id, kind, now).has_value();
        });
        if (!jobs.empty()) out.add(name, {{"volume", to_string(id)}}, fails ? 1 : 0);
    };
    add("shoal_volume_standby_late", placement::AlertKind::StandbyLate,
        [&](const job::Spec& spec) { return job::asks_for_standby(spec, id.name); });
    add("shoal_volume_backup_failing", placement::AlertKind::BackupFailed,
        [&](const job::Spec& spec) { return placement::wants_backup(view, spec, id); });
}

// One node reports each volume. It need not be the holder, which may be down.
void add_volume_metrics(Samples& out, const ClusterView& cluster, WallTime now) {
    const auto& view = cluster.view();
    std::set<job::VolumeId> ids;
    for (const auto& [id, records] : view.volumes) {
        ids.insert(id);
    }
    for (const auto& [key, copy] : placement::copy_index(view).copies()) {
        const auto of_copy = placement::ids_of(copy.volumes);
        ids.insert(of_copy.begin(), of_copy.end());
    }
    for (const auto& id : ids) {
        if (coordinator_of(view, id.name) != view.self) continue;
        add_volume_copies(out, cluster, id, now);
        add_volume_problems(out, view, id, now);
    }
}

}  // namespace

std::string metrics_of(Member& member, WallTime now) {
    const auto& cluster = member.cluster();
    const auto& view = cluster.view();
    Samples out;
    out.add("shoal_build_info", {{"version", build_version()}}, 1);
    for (const auto& [id, promise] : cluster.ledger().all()) {
        for (const auto& key : job::container_keys(promise.spec.container)) {
            add_container(out, member, {id.slot, id.epoch, key}, promise, now);
        }
    }
    add_host_usage(out, host_usage(member));
    add_replicas(out, cluster);
    add_volume_metrics(out, cluster, now);
    // Each job by one node: with many nodes, all would say the same otherwise.
    for (const auto& job : cluster.jobs()) {
        if (coordinator_of(view, job.name) != view.self) continue;
        const Labels labels{{"project", std::string{job::project_of(job.name)}},
                            {"service", std::string{job::service_of(job.name)}}};
        out.add("shoal_service_replicas_wanted", labels, job.wanted);
        out.add("shoal_service_replicas_healthy", labels, job.healthy);
        add_release_and_runs(out, view, *view.spec(job.name), labels);
    }
    for (const auto& [name, webhook] : view.webhooks) {
        out.add("shoal_webhook_failing", {{"webhook", name}},
                placement::webhook_failure(view, name) == nullptr ? 0 : 1);
    }
    for (const auto& one : cluster.membership().members()) {
        if (one.standing == Standing::Left) continue;
        const auto name = display_name(cluster, one.claim.about);
        out.add("shoal_node_up", {{"node", name}}, present(one.standing) ? 1 : 0);
        add_node_mode(out, view, one.claim.about, name);
        out.add("shoal_node_standing",
                {{"node", name}, {"standing", std::string{to_string(one.standing)}}}, 1);
    }
    out.add("shoal_registry_bytes", {}, as_double(cluster.store().bytes()));
    out.add("shoal_registry_max_bytes", {}, as_double(cluster.store().bytes_max()));
    return out.text();
}

}  // namespace shoal::host
