// The jobs of the tests about scarce room, in which only CPUs are scarce.
#pragma once

#include "tests/placement/words.h"

#include <cstdint>
#include <string>

namespace shoal::placement {

inline job::Spec sized_service(const std::string& name, std::uint32_t cpu_milli,
                               std::int32_t priority = 0, std::uint32_t replicas = 1) {
    auto spec = job(replicas, 1, name);
    spec.container.need = {cpu_milli, 64U << 20U};
    spec.template_hash = job::template_hash(spec.container);
    spec.priority = priority;
    return spec;
}

inline job::Spec sized_batch(const std::string& name, std::uint32_t cpu_milli,
                             std::uint32_t tasks = 10) {
    auto spec = sized_service(name, cpu_milli, 0, tasks);
    spec.restart = RestartPolicy::Never;
    spec.batch.enabled = true;
    return spec;
}

}  // namespace shoal::placement
