#include "node/manifests/priority_classes.h"

#include "node/base/ascii.h"
#include "node/job/priority.h"

#include <cmath>

namespace shoal::manifests {
namespace {

// Helm writes large numbers with an exponent, as in 1e+06.
std::int32_t read_priority_value(const Field& field) {
    const auto number = parse_number<double>(field.value().text);
    if (number && *number >= INT32_MIN && *number <= INT32_MAX && std::trunc(*number) == *number) {
        return static_cast<std::int32_t>(*number);
    }
    field.expected(job::kPriorityRule);
    return 0;
}

bool allows_preemption(const Field& policy) {
    return policy.choice("PreemptLowerPriority Never") != "Never";
}

// --allow-ignored keeps its effect on these fields.
bool is_in_effect(const Field& field) {
    return !field.is_empty() && !field.is_left_out();
}

}  // namespace

PriorityClasses read_priority_classes(const Objects& objects) {
    PriorityClasses out{{"system-cluster-critical", {2'000'000'000}},
                        {"system-node-critical", {2'000'001'000}}};
    for (const Object& object : objects.all) {
        if (object.kind != "PriorityClass") continue;
        const Field& root = object.root;
        PriorityClass& own = out[object.name] = {};
        if (root.is_left_out()) continue;
        report_annotations(object.open());
        root.accept_keys("description");
        own = {read_priority_value(root["value"]), allows_preemption(root["preemptionPolicy"])};
        if (!root["globalDefault"].flag()) continue;
        // As in Kubernetes, the lowest of several defaults applies.
        PriorityClass& usual = out.try_emplace("", own).first->second;
        if (own.value < usual.value) usual = own;
    }
    return out;
}

void read_pod_priority(const Field& pod, const std::optional<PriorityClasses>& classes,
                       compose::Service& out) {
    if (!classes) {
        return pod.ignore_keys("priorityClassName priority=0 preemptionPolicy",
                               kPrioritiesOnRequest);
    }
    const Field name = pod["priorityClassName"];
    out.says_priority = is_in_effect(name);
    const auto found = classes->find(out.says_priority ? name.text() : "");
    if (found != classes->end()) {
        out.job.priority = found->second.value;
        out.job.preempts = found->second.preempts;
    } else if (out.says_priority) {
        name.error("the PriorityClass " + shown(name.text()) +
                   " is not in the manifests; add a file that defines it with another -f");
    }
    // Kubernetes fills in these fields, so a pod that was exported from a cluster has them.
    if (const Field own = pod["priority"]; own.value().text != "0" && is_in_effect(own)) {
        out.says_priority = true;
        out.job.priority = read_priority_value(own);
    }
    if (const Field policy = pod["preemptionPolicy"]; is_in_effect(policy)) {
        out.job.preempts = allows_preemption(policy);
    }
}

}  // namespace shoal::manifests
