// PriorityClasses, and the fields of a pod that select one. They apply only on request, because
// earlier releases ignored them, and unchanged manifests must not begin to stop other jobs.
#pragma once

#include "node/compose/service.h"
#include "node/manifests/objects.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace shoal::manifests {

inline constexpr std::string_view kPrioritiesOnRequest =
    "priorities apply only with --priority-classes";

struct PriorityClass {
    std::int32_t value = 0;
    bool preempts = true;
};

// By name. The global default has the empty name.
using PriorityClasses = std::map<std::string, PriorityClass>;

// The result includes the two classes that Kubernetes has built in.
[[nodiscard]] PriorityClasses read_priority_classes(const Objects& objects);

// Without `classes`, the pod's fields are reported as ignored.
void read_pod_priority(const Field& pod, const std::optional<PriorityClasses>& classes,
                       compose::Service& out);

}  // namespace shoal::manifests
