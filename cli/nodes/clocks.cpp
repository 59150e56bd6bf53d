#include "cli/nodes/clocks.h"

#include "cli/text/duration.h"
#include "node/api/endpoints/services.h"
#include "node/api/values.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <optional>
#include <utility>

namespace shoal::cli {
namespace {

constexpr std::int64_t kClockSkewMaxMs = 2000;
constexpr std::chrono::milliseconds kClockRequestTimeout{1000};
constexpr std::chrono::milliseconds kClockCheckTimeout{2000};

// A watch without a token is answered at once, and has the node's time.
std::optional<ClockSample> sample_clock(Context& context, const api::Node& node) {
    const auto timeout = std::min(kClockRequestTimeout, context.client.settings().timeout);
    const auto sent = context.world.now();
    const auto answer = context.client.call_at(node.id, api::kWatch, {.timeout = timeout});
    const std::int64_t half_trip = (context.world.now() - sent).count() / 2;
    if (!answer) return std::nullopt;
    const auto time = api::parse_time(answer->as_of);
    if (!time) return std::nullopt;
    return ClockSample{node.name, time->ms - sent.count() - half_trip, half_trip};
}

}  // namespace

std::vector<std::string> clock_warnings(std::vector<ClockSample> samples) {
    std::vector<std::string> out;
    if (samples.empty()) return out;
    std::stable_sort(samples.begin(), samples.end(),
                     [](const auto& a, const auto& b) { return a.offset_ms < b.offset_ms; });
    const ClockSample& median = samples[(samples.size() - 1) / 2];
    for (const auto& sample : samples) {
        const std::int64_t skew = sample.offset_ms - median.offset_ms;
        if (std::abs(skew) - sample.error_ms - median.error_ms <= kClockSkewMaxMs) continue;
        out.push_back(fmt::format(
            "the clock of node {} is {} {} the clock of node {}; check the time synchronization "
            "(NTP) of the nodes",
            sample.node, time_span(std::chrono::milliseconds{std::abs(skew)}),
            skew > 0 ? "ahead of" : "behind", median.node));
    }
    return out;
}

ClockCheck check_clocks(Context& context) {
    ClockCheck out;
    const auto nodes = fetch_nodes(context.client);
    if (!nodes) return out;
    const auto deadline = context.world.now() + kClockCheckTimeout;
    std::vector<ClockSample> samples;
    for (const auto& node : *nodes) {
        if (node.standing != "alive") continue;
        if (context.world.now() >= deadline) {
            ++out.skipped;
        } else if (auto sample = sample_clock(context, node)) {
            samples.push_back(std::move(*sample));
        }
    }
    out.warnings = clock_warnings(std::move(samples));
    return out;
}

}  // namespace shoal::cli
