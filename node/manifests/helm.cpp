#include "node/manifests/helm.h"

#include "node/base/ascii.h"
#include "node/compose/render.h"
#include "node/job/stored_files.h"

#include <algorithm>
#include <charconv>
#include <iterator>
#include <utility>

namespace shoal::manifests {
namespace {

using HookPhase = compose::HelmHook::Phase;

// Each test is read with a budget of its own (Report::charge).
constexpr std::size_t kHelmTestsMax = 32;

HookPhase hook_phase(const Object& object, const std::string& operation) {
    const auto events = object.helm_events();
    const bool is_before = std::ranges::count(events, "pre-" + operation) != 0;
    const bool is_after = std::ranges::count(events, "post-" + operation) != 0;
    if (is_before && is_after) {
        object.root.remark("the hook runs once in an " + operation +
                           ", before the other workloads");
    }
    if (is_before) return HookPhase::Before;
    return is_after ? HookPhase::After : HookPhase::Never;
}

std::int32_t hook_weight(const Field& annotation) {
    const auto text = annotation.text("0");
    const char* end = text.data() + text.size();
    std::int32_t weight = 0;
    const auto read = std::from_chars(text.data() + (text.starts_with('+') ? 1 : 0), end, weight);
    if (read.ec == std::errc{} && read.ptr == end) return weight;
    annotation.remark("it is not an integer, so the weight is 0");
    return 0;
}

Object reporting_to(Report& report, Object object) {
    object.root = Field{report, object.root.value(), {object.root.key()}, object.root.mark()};
    return object;
}

// Adds the ConfigMaps, Secrets and role bindings that exist only for the tests.
void add_test_inventory(const Objects& objects, Inventory& inventory) {
    Report unreported;
    Objects own{.name_space = objects.name_space};
    for (const Object& object : objects.helm_tests) {
        if (is_listed(object.kind, "ConfigMap Secret *RoleBinding")) {
            own.all.push_back(reporting_to(unreported, object));
        }
    }
    auto more = read_inventory(own, inventory.project);
    inventory.bound_accounts.merge(more.bound_accounts);
    if (!unreported.problems.empty()) return;
    inventory.config_maps.merge(more.config_maps);
    inventory.secrets.merge(more.secrets);
}

// Returns why the test is left out, or an empty string if it was added.
std::string add_test(const Object& test, const Inventory& inventory, compose::Project& project) {
    if (test.name_space != inventory.name_space) return "it is in another namespace";
    const auto has_its_name = [&](const compose::Service& other) {
        return compose::job_name({}, other.name) == compose::job_name({}, test.name);
    };
    if (std::ranges::any_of(project.services, has_its_name)) return "another workload has its name";
    Report report;
    auto service = read_workload(reporting_to(report, test), inventory).service;
    report.report_unknown_keys();
    if (!report.problems.empty()) return report.problems.take().front().what;
    const auto refused = std::ranges::find_if(report.findings, compose::is_refused);
    if (refused != report.findings.end()) {
        return compose::to_string(refused->path) + ": " + refused->why;
    }
    if (!service.privileges.empty()) return service.privileges.front().what;
    service.job.manual = job::ManualStart::Only;
    service.job.restart = job::RestartPolicy::Never;
    service.job.remove_after_ms = 0;
    const auto spec = compose::spec_of(project, service, {});
    if (const auto valid = job::validate_submitted(spec); !valid) return valid.error().detail;
    std::ranges::move(report.findings, std::back_inserter(test.root.report().findings));
    test.root.remark("it is a Helm test; to run it: shoal job run " + spec.name);
    project.services.push_back(std::move(service));
    return {};
}

}  // namespace

void read_helm_hook(Workload& workload) {
    const Object& object = *workload.object;
    compose::HelmHook hook{hook_phase(object, "install"), hook_phase(object, "upgrade")};
    if (hook.install == HookPhase::Never && hook.upgrade == HookPhase::Never) return;
    hook.weight = hook_weight(object.root["metadata"]["annotations"].peek("helm.sh/hook-weight"));
    workload.service.helm_hook = hook;
    if (std::exchange(workload.service.job.remove_after_ms, 0) != 0) {
        object.root["spec"]["ttlSecondsAfterFinished"].remark(
            "a Helm hook is kept, because other workloads depend on its result");
    }
}

void add_helm_tests(const Objects& objects, Inventory inventory, compose::Project& project) {
    add_test_inventory(objects, inventory);
    const auto skipped = std::string{kSkippedHook} + "'test', and ";
    std::size_t count = 0;
    for (const Object& object : objects.helm_tests) {
        if (is_listed(object.kind, "ConfigMap Secret")) {
            object.root.ignore(skipped + "only tests can use it");
        } else if (!is_listed(object.kind, "Pod Job")) {
            object.root.ignore(skipped + "only a Pod or a Job can be a test");
        } else if (++count > kHelmTestsMax) {
            object.root.ignore(skipped + "only the first 32 tests become jobs");
        } else if (const auto why = add_test(object, inventory, project); !why.empty()) {
            object.root.ignore((skipped + "is left out: ").append(why));
        }
    }
}

void note_helm_secret(const Pod& pod, DataKind kind, const Field& name, const Blob* value) {
    if (kind != DataKind::Secret || value == nullptr) return;
    if (!pod.inventory.helm_secrets.contains(name.text())) return;
    pod.workload.service.helm_secrets[name.text()].push_back(*value);
}

}  // namespace shoal::manifests
