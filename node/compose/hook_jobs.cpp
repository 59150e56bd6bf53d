#include "node/compose/hook_jobs.h"

#include <algorithm>
#include <cstddef>
#include <utility>

namespace shoal::compose {
namespace {

const Service* service_with_name(const Project& project, const std::string& name) {
    const auto found = std::find_if(project.services.begin(), project.services.end(),
                                    [&](const Service& service) { return service.name == name; });
    return found == project.services.end() ? nullptr : &*found;
}

// Returns why the target cannot verify the service, or null.
const char* verify_fault(const Project& project, const Service& service, const Service* target) {
    if (target == nullptr) return " is not defined; declare it under 'jobs' or 'services'";
    if (target == &service) return " cannot verify itself; name another job or service";
    if (target->job.hooks.revision != 0) {
        return " has 'pre_start' or 'x-shoal.verify' itself; remove them from it";
    }
    if (target->job.restart != job::RestartPolicy::Never) {
        return " must run to completion; remove its restart policy, or set 'x-shoal.retries'";
    }
    const auto is_triggered = [&](const Dependency& dependency) {
        const Service* other = service_with_name(project, dependency.service);
        return other != nullptr && job::has_trigger(other->job);
    };
    if (std::any_of(target->after.begin(), target->after.end(), is_triggered)) {
        return " depends on a scheduled or manual job, which a release does not run; remove that "
               "dependency";
    }
    return nullptr;
}

bool is_volume_of_replica(const job::Mount& mount) {
    return mount.kind == job::MountKind::Volume && !mount.shared;
}

void remark_on_hook_volumes(const Service& service, std::vector<Problem>& remarks) {
    const auto& mounts = service.job.container.mounts;
    if (service.pre_start.empty() || (!service.job.global && service.job.replicas <= 1) ||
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
    hook.job.hold = {};
    hook.job.routes.clear();
    hook.job.on_change = {};
}

// The service's container without what makes it a server, and with the hook's own settings.
job::Template pre_start_container(const Service& service, const PreStartHook& hook) {
    job::Template out = service.job.container;
    out.ports.clear();
    out.publish = job::Publish::Usual;
    out.health = {.kind = job::HealthCheck::Kind::Off};
    out.post_start.clear();
    out.pre_stop.clear();
    out.process.hostname.clear();
    // Service discovery must not take the hook for a replica of the service.
    std::erase_if(out.labels,
                  [](const auto& label) { return label.first != "shoal.service-variables"; });
    if (service.job.global) std::erase_if(out.mounts, is_volume_of_replica);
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

Service pre_start_service(const Service& service, std::size_t index) {
    const PreStartHook& hook = service.pre_start[index];
    Service out;
    out.name = service.name + "/pre-" + std::to_string(index + 1);
    out.mark = service.mark;
    out.travelling = service.travelling;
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

void add_with_hooks(const Project& project, Service service, std::vector<Service>& out) {
    // The first hook waits for the service's dependencies, and each other job for the hook before.
    std::vector<Dependency> after = service.after;
    for (std::size_t i = 0; i < service.pre_start.size(); ++i) {
        Service hook = pre_start_service(service, i);
        const Dependency completed{.service = hook.name,
                                   .mark = service.mark,
                                   .condition = "service_completed_successfully"};
        hook.after = std::exchange(after, std::vector<Dependency>(1, completed));
        out.push_back(std::move(hook));
    }
    if (!service.pre_start.empty()) service.after.push_back(after.front());
    if (const Service* target = service_with_name(project, service.verify)) {
        out.push_back(verify_service(service, *target));
    }
    out.push_back(std::move(service));
}

}  // namespace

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
            verify_fault(project, service, service_with_name(project, service.verify));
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
    for (const Service* service : in_order(project.services)) {
        if (!service->only_verifies) add_with_hooks(project, *service, out);
    }
    return out;
}

}  // namespace shoal::compose
