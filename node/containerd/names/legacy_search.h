// Finds the jobs that use their legacy access to the fallback ports of other projects.
#pragma once

#include "node/containerd/names/service_names.h"
#include "node/network/network.h"
#include "node/runtime/network_news.h"

#include <chrono>
#include <map>
#include <string>

namespace shoal::host::ctrd {

class LegacySearch {
public:
    // Reads the kernel's flows, unless all jobs with legacy access are known to use it.
    void run_if_due(const network::Network& network, const IsolationTable& table,
                    const NameContainer& name_of);

    [[nodiscard]] const std::map<std::string, LegacyUse>& found() const { return found_; }

private:
    std::map<std::string, LegacyUse> found_;  // by job
    std::chrono::steady_clock::time_point next_{};
};

}  // namespace shoal::host::ctrd
