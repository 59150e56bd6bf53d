// The annotation `x-shoal`, which holds the keys for standbys, backups, `linger` and `ulimits` of a
// Compose service.
#include "node/compose/protection.h"

#include "node/compose/fields/process.h"
#include "node/compose/yaml/reading.h"
#include "node/compose/yaml/yaml.h"
#include "node/manifests/workload.h"

#include <algorithm>

namespace shoal::manifests {
namespace {

// Kubernetes has no field for these limits. They apply to every container of the pod.
void read_pod_ulimits(const Value& ulimits, compose::Service& out, Report& report) {
    compose::Member service{out.name, {}, Value{Value::Kind::Map, {}}};
    service.value.members.push_back({"ulimits", {}, ulimits});
    auto& pod = out.job.container;
    pod.process.ulimits =
        compose::read_process(service, 0, out.privileges, report.problems).ulimits;
    for (auto& container : pod.containers) {
        container.process.ulimits = pod.process.ulimits;
    }
}

void read_protection_settings(Value settings, compose::Service& out, Report& report) {
    const Field field{report, settings, {"its value"}, {}};
    field.accept_keys("standby backup ulimits");
    const auto policy = field["on_volume_node_loss"].choice("wait recreate standby");
    if (policy == "recreate") out.job.on_volume_loss = job::OnVolumeLoss::Recreate;
    if (policy == "standby") out.job.on_volume_loss = job::OnVolumeLoss::Standby;
    if (const Field linger = field["linger"]) {
        const auto ms = compose::parse_span(linger.text()).value_or(job::kUnset);
        if (ms > job::kReleaseSpanMax)
            return linger.error("expected a duration of up to 24h, such as 40s");
        out.job.linger_ms = static_cast<std::uint32_t>(ms);
    }
    report.report_unknown_keys();
    if (!report.problems.empty()) return;
    read_pod_ulimits(compose::at(settings, "ulimits"), out, report);
    std::erase_if(settings.members, [](const auto& one) { return one.key == "ulimits"; });
    compose::check_keys(settings, {"services", out.name, "x-shoal"}, report.problems);
    Value keys{Value::Kind::Map, {}};
    keys.members.push_back({"x-shoal", {}, settings});
    compose::read_protection({}, keys, out, report.problems, report.remarks);
}

}  // namespace

void read_protection_annotation(Workload& workload) {
    const Field outer = workload.object->root["metadata"]["annotations"].peek("x-shoal");
    const Field inner = workload.metadata["annotations"].peek("x-shoal");
    const Field& annotation = inner ? inner : outer;
    if (!annotation) return;
    if (outer && !say_the_same(outer.value(), annotation.value())) {
        return outer.error("the pod template has another value; remove one of them");
    }
    // Kubernetes requires a string, but the hints of shoal's commands show a map.
    const Value& value = annotation.value();
    const auto settings = value.is_scalar() ? compose::parse_yaml(value.text) : value;
    if (!settings) return annotation.error(settings.error().what);
    if (!annotation.report().charge(cost_of(*settings), annotation.mark())) return;
    Report own;  // Its places are within the string.
    read_protection_settings(*settings, workload.service, own);
    for (const auto& problem : own.problems.take()) {
        annotation.error(problem.what);
    }
    const auto& mounts = workload.service.job.container.mounts;
    const bool protects = std::ranges::any_of(settings->members, [](const auto& one) {
        return one.key != "linger" && one.key != "ulimits";
    });
    if (protects && std::ranges::count(mounts, job::MountKind::Volume, &job::Mount::kind) == 0) {
        annotation.warn("the pod mounts no claim whose data shoal stores");
    }
}

}  // namespace shoal::manifests
