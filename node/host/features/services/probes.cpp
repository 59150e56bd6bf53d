#include "node/host/features/services/probes.h"

#include <algorithm>
#include <optional>
#include <utility>

namespace shoal::host {

std::vector<Probe> probes_of(const catalog::Registration& what) {
    const auto results = what.check_results();
    std::vector<Probe> out;
    for (const auto& check : what.checks()) {
        out.push_back({.check = check, .found = results[out.size()]});
    }
    return out;
}

void record(Probe& probe, Finding finding) {
    using catalog::Health;
    const auto& check = probe.check;
    const auto size = check.output_max == 0 ? catalog::kOutputMax : check.output_max;
    finding.output.resize(std::min({finding.output.size(), size, catalog::kOutputMax}));
    const bool failed = finding.health == Health::Critical;
    probe.successes = failed ? 0 : probe.successes + 1;
    probe.failures = failed ? probe.failures + 1 : 0;
    if (probe.is_looked_at() && !failed && probe.successes < check.pass_after) return;
    if (probe.is_looked_at() && failed && probe.failures < check.fail_after) {
        if (check.warn_after == 0 || probe.failures < check.warn_after) return;
        // A failure never improves a check that has not passed yet.
        finding.health = std::max(probe.found.health, Health::Warning);
    }
    probe.found = std::move(finding);
}

void keep_results(catalog::Registration& wish, const catalog::Registration& known) {
    const auto with_ids = [](const catalog::Registration& what) {
        auto out = what.checks();
        for (std::size_t i = 0; i < out.size(); ++i) {
            out[i].id = what.check_id(i);
        }
        return out;
    };
    const auto before = with_ids(known);
    const auto now = with_ids(wish);
    const auto old_results = known.check_results();
    auto results = wish.check_results();
    for (std::size_t i = 0; i < now.size(); ++i) {
        for (std::size_t old = 0; old < before.size(); ++old) {
            if (before[old] == now[i]) results[i] = old_results[old];
        }
    }
    wish.set_checks(wish.checks(), std::move(results));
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
