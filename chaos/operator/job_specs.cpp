#include "chaos/operator/job_specs.h"

#include "node/base/ascii.h"
#include "placement/model/project_release.h"

#include <algorithm>

namespace shoal::chaos::ops {
namespace {

constexpr std::uint32_t kStopGraceMs = 2'000;

void make_batch(job::Spec& spec) {
    spec.restart = job::RestartPolicy::Never;
    spec.batch.enabled = true;
}

}  // namespace

std::string image_of(const Service& service, std::uint64_t tag) {
    return service.name + ":" + std::to_string(tag);
}

std::vector<job::Spec> specs_of(const Service& service, const Setting& setting,
                                std::uint64_t hook_revision) {
    job::Spec spec{.name = service.name, .replicas = setting.replicas, .safe_defaults = true};
    spec.container.image = setting.version.image;
    spec.container.need = {static_cast<std::uint32_t>(setting.version.cpus * 1000), 64ULL << 20U};
    spec.container.stop_grace_ms = kStopGraceMs;
    if (!service.node.empty())
        spec.constraints = {{"node.name", job::Constraint::Op::Equals, service.node}};
    if (!service.volume.empty())
        spec.container.mounts.push_back({.source = volume_of(service).name, .target = "/data"});
    if (!service.after.empty()) {
        spec.after.push_back({.job = service.project() + "/" + service.after,
                              .condition = job::After::Condition::Healthy});
    }
    if (service.is_batch()) make_batch(spec);
    job::Spec hook = spec;
    spec.priority = service.priority;
    if (service.start_seconds != 0) {
        spec.container.health = {.kind = job::HealthCheck::Kind::Program,
                                 .test = {"check"},
                                 .interval_ms = 60'000,
                                 .start_period_ms = 2'000 * service.start_seconds,
                                 .start_interval_ms = 1'000 * service.start_seconds};
    }
    if (service.standby != Standby::None)
        spec.standby = {.copies = 1, .unwitnessed = service.standby == Standby::Unwitnessed};
    if (service.takes_over()) spec.on_volume_loss = job::OnVolumeLoss::Standby;
    if (service.hook_seconds == 0) return {spec};

    hook.name = hook_of(service.name);
    hook.replicas = 1;
    hook.container.image = "migration";
    make_batch(hook);
    hook.hooks = {.kind = job::HookKind::PreStart, .revision = hook_revision};
    spec.hooks.revision = hook_revision;
    spec.after.push_back({.job = hook.name, .condition = job::After::Condition::Complete});
    return {spec, hook};
}

Setting setting_of(const job::Spec& spec) {
    return {{spec.container.image, spec.container.need.cpu_milli / 1000}, spec.replicas};
}

bool is_deployed(const placement::View& view, const std::vector<job::Spec>& specs) {
    const job::Spec* service = view.spec(specs.front().name);
    return std::ranges::all_of(specs, [&](const job::Spec& wanted) {
        const job::Spec* stored = view.spec(wanted.name);
        if (stored == nullptr || service == nullptr) return false;
        const auto& release = view.release(wanted.name);
        const bool has_failed = release.phase == placement::ReleasePhase::Failed ||
                                release.phase == placement::ReleasePhase::RolledBack;
        return setting_of(*stored) == setting_of(wanted) && stored->after == wanted.after &&
               stored->container.labels.empty() && !has_failed && !release.retires &&
               stored->hooks.revision == service->hooks.revision;
    });
}

job::Spec scaled(job::Spec spec, Verb verb, std::uint32_t count) {
    auto& labels = spec.container.labels;
    if (verb == Verb::Stop) {
        if (spec.replicas != 0) labels[placement::kStoppedJobLabel] = std::to_string(spec.replicas);
        spec.replicas = 0;
        return spec;
    }
    const auto before_stop = parse_number<std::uint32_t>(labels[placement::kStoppedJobLabel]);
    labels.erase(placement::kStoppedJobLabel);
    spec.replicas = verb == Verb::Start ? before_stop.value_or(1) : count;
    return spec;
}

}  // namespace shoal::chaos::ops
