#include "node/host/leases/probes.h"

#include <algorithm>
#include <optional>

namespace shoal::host {

std::vector<Probe> probes_of(const catalog::Registration& what) {
    std::vector<Probe> out;
    for (const auto& check : what.checks()) {
        out.push_back({.check = check, .found = {what.health, what.output}});
    }
    return out;
}

const Finding& worst_of(const std::vector<Probe>& probes) {
    return std::ranges::max_element(probes, {}, [](const Probe& one) { return one.found.health; })
        ->found;
}

std::chrono::milliseconds patience_of(const std::vector<Probe>& probes) {
    constexpr std::chrono::hours kUsual{72};
    std::optional<std::chrono::milliseconds> out;
    for (const Probe& one : probes) {
        const std::chrono::milliseconds said{one.check.drop_after_ms};
        if (one.found.health != catalog::Health::Critical || said.count() == 0) continue;
        out = std::min(out.value_or(said), said);
    }
    return out.value_or(kUsual);
}

}  // namespace shoal::host
