#include "node/compose/pods.h"

#include "node/compose/fields/probes.h"
#include "node/compose/hook_jobs.h"
#include "node/compose/project.h"
#include "node/job/docker_socket.h"
#include "node/job/pod.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

namespace shoal::compose {
namespace {

template <class Item>
void append_for_container(std::vector<Item>& list, std::vector<Item> items,
                          const std::string& container) {
    for (Item& item : items) {
        item.container = container;
        list.push_back(std::move(item));
    }
}

void add_pod_container(Service& pod, const std::string& name, job::ContainerRole role,
                       const job::Template& own, const std::vector<job::Mount>& travelling) {
    job::Template& out = pod.job.container;
    auto process = own.process;
    job::copy_network_settings({}, process);
    out.container_name = container_name_of(pod.name);
    out.containers.push_back({.name = name,
                              .role = role,
                              .image = own.image,
                              .entrypoint = own.entrypoint,
                              .command = own.command,
                              .environment = own.environment,
                              .need = own.need,
                              .reservation = own.reservation,
                              .init = own.init,
                              .process = std::move(process)});
    append_for_container(out.mounts, own.mounts, name);
    append_for_container(out.files, own.files, name);
    append_for_container(out.secrets, own.secrets, name);
    append_for_container(out.post_start, own.post_start, name);
    append_for_container(out.pre_stop, own.pre_stop, name);
    append_for_container(out.probes, own.probes, name);
    append_for_container(pod.travelling, travelling, name);
    out.templates = out.templates || own.templates;
    out.stop_grace_ms = std::max(out.stop_grace_ms, own.stop_grace_ms);
}

void add_init_containers(Service& pod, const Service& service) {
    for (std::size_t i = 0; i < service.pre_start.size(); ++i) {
        const PreStartHook& hook = service.pre_start[i];
        if (!hook.per_replica) continue;
        add_pod_container(pod, "pre-" + std::to_string(i + 1), job::ContainerRole::Init,
                          pre_start_container(service, hook), service.travelling);
    }
}

// A job has one set of options, so the volumes that are not to be protected are excluded by name.
void merge_standbys(job::Spec& pod, const job::Spec& companion) {
    const job::StandbyOptions none{};
    const auto excluded_by = [&](const job::Spec& spec) {
        auto out = spec.standby.exclude;
        for (const job::Mount& mount : spec.container.mounts) {
            const bool holds_data =
                mount.kind == job::MountKind::Volume || mount.kind == job::MountKind::Bind;
            if (holds_data && spec.standby == none) out.push_back(mount.source);
        }
        return out;
    };
    if (pod.standby == none && companion.standby == none) return;
    const auto first = excluded_by(pod);
    const auto second = excluded_by(companion);
    std::set<std::string> excluded{first.begin(), first.end()};
    excluded.insert(second.begin(), second.end());
    const auto protects = [](const job::Spec& spec, const auto& own, const std::string& source) {
        return std::ranges::count(own, source) == 0 &&
               std::ranges::count(spec.container.mounts, source, &job::Mount::source) > 0;
    };
    std::erase_if(excluded, [&](const std::string& source) {
        return protects(pod, first, source) || protects(companion, second, source);
    });
    if (pod.standby == none) pod.standby = companion.standby;
    pod.standby.exclude.assign(excluded.begin(), excluded.end());
}

// A service that says nothing about backups has the cluster's default, so its volumes stay in them.
void merge_backups(job::Spec& pod, const job::Spec& companion) {
    std::set<std::string> excluded;
    std::set<std::string> wanted;
    for (const job::Spec* spec : {&std::as_const(pod), &companion}) {
        for (const job::Mount& mount : spec->container.mounts) {
            if (mount.kind != job::MountKind::Volume && mount.kind != job::MountKind::Bind)
                continue;
            const bool is_excluded =
                spec->backup.disabled || std::ranges::contains(spec->backup.exclude, mount.source);
            (is_excluded ? excluded : wanted).insert(mount.source);
        }
    }
    std::erase_if(excluded, [&](const std::string& source) { return wanted.contains(source); });
    const bool is_disabled = pod.backup.disabled && companion.backup.disabled;
    if (!pod.backup.enabled) pod.backup = companion.backup;
    pod.backup.disabled = is_disabled;
    pod.backup.exclude.assign(excluded.begin(), excluded.end());
}

void add_companion(Service& pod, const Service& companion) {
    job::Template own = companion.job.container;
    for (job::Probe& probe : probes_like(own.health)) {
        if (std::ranges::count(own.probes, probe.type, &job::Probe::type) > 0) continue;
        own.probes.push_back(std::move(probe));
    }
    if (!pod.job.global) merge_standbys(pod.job, companion.job);
    merge_backups(pod.job, companion.job);
    add_pod_container(pod, container_name_of(companion.name), job::ContainerRole::Companion, own,
                      companion.travelling);
    job::PodContainer& container = pod.job.container.containers.back();
    container.restart = companion.companion.restart;
    container.must_complete = companion.companion.must_complete;
    for (const std::string& service : companion.companion.after) {
        container.after.push_back(container_name_of(service));
    }
    pod.separate_volumes.insert_range(companion.separate_volumes);
    pod.job.zero_oom_score = pod.job.zero_oom_score || companion.job.zero_oom_score;
    if (companion.job.on_partition == job::OnPartition::Keep) {
        pod.job.on_partition = job::OnPartition::Keep;
    }
    // The containers of a replica share one Docker socket.
    if (const auto label = own.labels.find(job::kDockerSocketLabel); label != own.labels.end()) {
        pod.job.container.labels.insert(*label);
    }
    auto names = companion.job.naming.aliases;
    names.push_back(container_name_of(companion.name));
    for (std::string& name : names) {
        auto& aliases = pod.job.naming.aliases;
        if (std::ranges::count(aliases, name) == 0) aliases.push_back(std::move(name));
    }
    for (const Dependency& dependency : companion.after) {
        pod.after.emplace_back(dependency).of_companion = companion.name;
    }
}

void redirect_to_pod(const Service& companion, Dependency& dependency) {
    dependency.on_companion = std::exchange(dependency.service, companion.companion_of);
    // Its replica is healthy only when the companion has completed.
    if (companion.companion.must_complete &&
        condition_of(dependency.condition) == job::After::Condition::Complete) {
        dependency.condition = "service_healthy";
    }
}

// `companions` are those of all pods, by name.
void redirect_references(Service& service,
                         const std::map<std::string, const Service*>& companions) {
    std::vector<Dependency> after;
    for (Dependency dependency : service.after) {
        if (const auto found = companions.find(dependency.service); found != companions.end())
            redirect_to_pod(*found->second, dependency);
        if (dependency.service == service.name) continue;
        const auto same = std::ranges::find(after, dependency.service, &Dependency::service);
        if (same == after.end()) {
            after.push_back(std::move(dependency));
        } else if (condition_of(dependency.condition) > condition_of(same->condition)) {
            same->condition = dependency.condition;
        }
    }
    service.after = std::move(after);
    const auto redirect = [&](std::string& job) {
        const std::string project{job::project_of(job)};
        for (const auto& [name, companion] : companions) {
            if (job == job_name(project, name)) job = job_name(project, companion->companion_of);
        }
    };
    for (auto& link : service.job.naming.links) {
        redirect(link.second);
    }
    for (job::Route& route : service.job.routes) {
        redirect(route.auth.forward_job);
    }
}

bool has_only_separate_volumes(const Service& service) {
    if (service.job.global || service.separate_volumes.empty()) return false;
    return std::ranges::all_of(service.job.container.mounts, [&](const job::Mount& mount) {
        return mount.kind != job::MountKind::Volume || mount.shared || mount.read_only ||
               service.separate_volumes.contains(mount.source);
    });
}

}  // namespace

std::string container_name_of(const std::string& service) {
    return job_name({}, service).substr(1);
}

std::vector<Service> assemble_pods(const std::vector<Service>& services) {
    std::vector<Service> out;
    for (const Service& service : services) {
        if (service.companion_of.empty()) add_init_containers(out.emplace_back(service), service);
    }
    std::map<std::string, const Service*> companions;
    for (const Service* service : in_order(services)) {
        const auto pod = std::ranges::find(out, service->companion_of, &Service::name);
        if (pod == out.end()) continue;
        companions[service->name] = service;
        add_companion(*pod, *service);
    }
    for (Service& service : out) {
        if (!companions.empty()) redirect_references(service, companions);
        service.job.separate_volumes = has_only_separate_volumes(service);
    }
    return out;
}

}  // namespace shoal::compose
