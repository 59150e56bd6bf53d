#include "node/compose/hook_jobs.h"

#include "node/compose/pods.h"
#include "node/job/docker_socket.h"
#include "node/job/image_volumes.h"
#include "node/job/one_off.h"
#include "node/job/pod.h"
#include "node/job/volume_users.h"

#include <algorithm>
#include <cstddef>
#include <utility>

namespace shoal::compose {
namespace {

const Service* service_with_name(const std::vector<Service>& services, const std::string& name) {
    const auto found = std::ranges::find(services, name, &Service::name);
    return found == services.end() ? nullptr : &*found;
}

// Returns why the target cannot verify the service, or null.
const char* verify_fault(const Project& project, const Service& service, const Service* target) {
    if (target == nullptr) return " is not defined; declare it under 'jobs' or 'services'";
    if (target == &service) return " cannot verify itself; name another job or service";
    if (!target->companion_of.empty())
        return " uses the network of a service; remove 'network_mode'";
    if (target->job.hooks.revision != 0) {
        return " has 'pre_start' or 'x-shoal.verify' itself; remove them from it";
    }
    if (target->job.restart != job::RestartPolicy::Never) {
        return " must run to completion; remove its restart policy, or set 'x-shoal.retries'";
    }
    const auto is_triggered = [&](const Dependency& dependency) {
        const Service* other = service_with_name(project.services, dependency.service);
        return other != nullptr && job::has_trigger(other->job);
    };
    if (std::any_of(target->after.begin(), target->after.end(), is_triggered)) {
        return " depends on a scheduled or manual job, which a release does not run; remove that "
               "dependency";
    }
    return nullptr;
}

// The hooks with `per_replica` come last.
bool has_hook_jobs(const Service& service) {
    return !service.pre_start.empty() && !service.pre_start.front().per_replica;
}

void remark_on_hook_volumes(const Service& service, std::vector<Problem>& remarks) {
    const auto& mounts = service.job.container.mounts;
    if (!has_hook_jobs(service) || (!service.job.global && service.job.replicas <= 1) ||
        std::none_of(mounts.begin(), mounts.end(), is_volume_of_replica)) {
        return;
    }
    remarks.push_back(
        {service.mark, "services." + service.name + ": pre_start runs once, " +
                           (service.job.global ? "without the volumes of the nodes"
                                               : "with the volumes of the first replica only")});
}

void mark_as_hook(Service& hook, job::HookKind kind, const Service& service) {
    hook.says_replicas = true;
    hook.job.restart = job::RestartPolicy::Never;
    hook.job.batch.enabled = true;
    hook.job.hooks = {.kind = kind, .revision = service.job.hooks.revision};
    hook.job.naming.aliases.clear();
    hook.job.naming.services.clear();
    hook.job.naming.name_space.clear();
    hook.job.hold = {};
    hook.job.routes.clear();
    hook.job.on_change = {};
    hook.job.priority = 0;  // It inherits that of its service.
}

Service pre_start_service(const Service& service, std::size_t index) {
    const PreStartHook& hook = service.pre_start[index];
    Service out;
    out.name = service.name + "/pre-" + std::to_string(index + 1);
    out.mark = service.mark;
    out.travelling = service.travelling;
    std::erase_if(out.travelling, [](const job::Mount& mount) { return !mount.container.empty(); });
    out.job.container = pre_start_container(service, hook);
    out.job.constraints = service.job.constraints;
    out.job.naming = service.job.naming;
    out.job.on_partition = service.job.on_partition;
    // The standby, the takeover and the backup of the volumes are settings of the service alone.
    if (service.job.on_volume_loss == job::OnVolumeLoss::Recreate) {
        out.job.on_volume_loss = job::OnVolumeLoss::Recreate;
    }
    out.job.batch.timeout_ms = hook.process.timeout_ms;
    mark_as_hook(out, job::HookKind::PreStart, service);
    return out;
}

Service verify_service(const Service& service, Service target) {
    target.name = job::verify_job_of(service.name);
    target.job.schedule.clear();
    target.job.manual = job::ManualStart::Allowed;
    if (service.job.replicas == 0) target.job.replicas = 0;  // There is nothing to verify.
    std::erase_if(target.after,
                  [&](const Dependency& dependency) { return dependency.service == service.name; });
    mark_as_hook(target, job::HookKind::Verify, service);
    return target;
}

void add_with_hooks(const std::vector<Service>& all, Service service, std::vector<Service>& out) {
    // The first hook waits for the service's dependencies, and each other job for the hook before.
    std::vector<Dependency> after = service.after;
    for (std::size_t i = 0; i < service.pre_start.size() && !service.pre_start[i].per_replica;
         ++i) {
        Service hook = pre_start_service(service, i);
        const Dependency completed{.service = hook.name,
                                   .mark = service.mark,
                                   .condition = "service_completed_successfully"};
        hook.after = std::exchange(after, std::vector<Dependency>(1, completed));
        out.push_back(std::move(hook));
    }
    if (has_hook_jobs(service)) service.after.push_back(after.front());
    if (const Service* target = service_with_name(all, service.verify)) {
        out.push_back(verify_service(service, *target));
    }
    out.push_back(std::move(service));
}

}  // namespace

job::Template pre_start_container(const Service& service, const PreStartHook& hook) {
    job::Template out = job::container_template(service.job.container, {});
    out.ports.clear();
    out.publish = job::Publish::Usual;
    out.health = {.kind = job::HealthCheck::Kind::Off};
    out.probes.clear();
    out.container_name.clear();
    out.post_start.clear();
    out.pre_stop.clear();
    out.process.hostname.clear();
    // Service discovery must not take the hook for a replica of the service.
    std::erase_if(out.labels, [](const auto& label) {
        return label.first != "shoal.service-variables" && label.first != job::kDockerSocketLabel &&
               label.first != job::kAdoptedVolumesLabel;
    });
    if (service.job.global && !hook.per_replica) std::erase_if(out.mounts, is_volume_of_replica);
    if (!hook.image.empty() && hook.image != out.image) {
        out.image = hook.image;
        out.entrypoint.clear();
        out.process.user.clear();
    }
    if (!hook.entrypoint.empty()) out.entrypoint = hook.entrypoint;
    out.command = hook.process.command;
    if (!hook.process.user.empty()) out.process.user = hook.process.user;
    if (!hook.process.working_dir.empty()) out.process.working_dir = hook.process.working_dir;
    out.process.privileged = out.process.privileged || hook.privileged;
    for (const auto& [name, value] : hook.process.environment) {
        out.environment[name] = value;
    }
    return out;
}

bool is_volume_of_replica(const job::Mount& mount) {
    return mount.kind == job::MountKind::Volume && !mount.shared;
}

Service one_off_service(const Service& service, const PreStartHook& command, const std::string& id,
                        bool is_running) {
    constexpr std::uint32_t kKeptMs = 3'600'000;  // if no client removes it
    Service out;
    out.name = (service.name + std::string{job::kOneOffInfix}).append(id, 0, job::kOneOffDigits);
    out.mark = service.mark;
    out.pull_policy = service.pull_policy;
    out.build = service.build;
    out.privileges = service.privileges;
    out.travelling = service.travelling;
    out.job.constraints = service.job.constraints;
    out.job.naming = service.job.naming;
    mark_as_hook(out, job::HookKind::None, {});  // It runs like a hook, but belongs to no release.
    out.job.on_partition = job::OnPartition::Keep;  // It must not run on two nodes.
    out.job.priority = service.job.priority;        // It applies if the service is not deployed.
    out.job.remove_after_ms = kKeptMs;
    out.job.zero_oom_score = service.job.zero_oom_score;  // The service may not be deployed.
    auto& container = out.job.container = pre_start_container(service, command);
    container.labels[job::kImageVolumesLabel] = job::kScratchImageVolumes;
    container.process.hostname = service.job.container.process.hostname;
    container.process.tty = false;
    container.process.stdin_open = false;
    if (is_running) {  // The node of the volumes may have no room for a second reservation.
        const auto within = [](auto limit, auto usual) {
            return limit == 0 ? usual : std::min(limit, usual);
        };
        container.reservation = {
            within(container.need.cpu_milli, job::kDefaultNeed.cpu_milli),
            within(container.need.memory_bytes, job::kDefaultNeed.memory_bytes)};
    }
    return out;
}

void settle_hooks(Project& project, const std::vector<std::string>& named,
                  const std::set<std::string>& disabled, Problems& problems) {
    std::set<std::string> targets;
    std::set<std::string> needed(named.begin(), named.end());
    for (const Service& service : project.services) {
        remark_on_hook_volumes(service, project.remarks);
        for (const Dependency& dependency : service.after) {
            needed.insert(dependency.service);
        }
        if (service.verify.empty()) continue;
        targets.insert(service.verify);
        const char* fault =
            verify_fault(project, service, service_with_name(project.services, service.verify));
        if (fault == nullptr) continue;
        const Value& keys = at(at(project.root, "services"), service.name);
        problems.add(at(at(keys, "x-shoal"), "verify").mark,
                     ("verify: " + shown(service.verify)).append(fault));
    }
    for (Service& service : project.services) {
        const bool is_triggered = job::has_trigger(service.job) && !disabled.contains(service.name);
        service.only_verifies =
            targets.contains(service.name) && !is_triggered && !needed.contains(service.name);
    }
}

std::vector<Service> services_to_deploy(const Project& project) {
    std::vector<Service> out;
    const auto pods = assemble_pods(project.services);
    for (const Service* service : in_order(pods)) {
        if (!service->only_verifies) add_with_hooks(pods, *service, out);
    }
    return out;
}

}  // namespace shoal::compose
