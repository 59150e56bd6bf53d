// Services, as names and published ports of the workloads that they select.
#pragma once

#include "node/manifests/selector.h"
#include "node/manifests/workload.h"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace shoal::manifests {

struct Backend {
    Workload* workload = nullptr;
    std::uint16_t port = 0;
};

// Where the TCP ports of a Service lead, by the number and by the name of each port.
using Backends = std::map<std::string, std::vector<Backend>>;

// Returns the backends of each Service. `index` holds the labels of `workloads`.
[[nodiscard]] std::map<std::string, Backends> read_services(const Objects& objects,
                                                            const std::string& project,
                                                            const LabelIndex& index,
                                                            std::vector<Workload>& workloads);

}  // namespace shoal::manifests
