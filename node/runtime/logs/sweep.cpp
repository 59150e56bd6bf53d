#include "node/runtime/logs/sweep.h"

#include "node/runtime/logs/layout.h"
#include "placement/model/run_record.h"

#include <algorithm>
#include <cstdlib>
#include <limits>
#include <map>
#include <sys/statvfs.h>
#include <utility>
#include <vector>

namespace shoal::host::logs {

std::int64_t AgeLimit::at(std::int64_t wall_ms, std::int64_t uptime_ms, const Keeping& keeping) {
    constexpr std::int64_t kStepMinMs = 60'000;
    const auto offset = wall_ms - uptime_ms;
    const auto step = offset - offset_ms_.value_or(offset);
    offset_ms_ = offset;
    if (uptime_ms >= until_ms_) stepped_ms_ = 0;
    if (std::abs(step) >= kStepMinMs) {
        stepped_ms_ = std::max<std::int64_t>(0, stepped_ms_ + step);
        until_ms_ = uptime_ms + keeping.age_max_ms;
    }
    if (uptime_ms < keeping.startup_ms) return std::numeric_limits<std::int64_t>::max();
    return keeping.age_max_ms + stepped_ms_;
}

bool disk_is_low(const std::string& root) {
    constexpr std::uint64_t kAlwaysEnough = 10ULL << 30U;

    struct statvfs facts {};

    if (::statvfs(root.c_str(), &facts) != 0) return false;
    const auto bytes = [&](fsblkcnt_t blocks) { return std::uint64_t{blocks} * facts.f_frsize; };
    return bytes(facts.f_bavail) < std::min(bytes(facts.f_blocks) / 10, kAlwaysEnough);
}

void sweep(const std::string& root, const Containers& live, const Keeping& keeping,
           std::int64_t now_ms, const std::function<bool()>& go_on) {
    std::vector<std::pair<std::int64_t, placement::ContainerId>> gone;
    for (auto& id : all_containers(root)) {
        if (!live.contains(id)) gone.emplace_back(last_written(root, id), std::move(id));
    }
    std::sort(gone.begin(), gone.end());
    // Only the runs of a job with a trigger have epochs that lie this far apart.
    constexpr placement::Epoch kEpochsKept = (placement::kRunsKept + 2) * placement::kEpochsPerRun;
    std::map<std::string, placement::Epoch> latest;  // of each job, the epoch that wrote last
    for (const auto& [written, id] : gone) {
        latest[id.slot.job] = id.epoch;
    }
    for (const auto& [written, id] : gone) {
        if (!go_on()) return;
        const auto age = now_ms - written;
        const bool low = age > keeping.fresh_ms && keeping.disk_is_low && keeping.disk_is_low(root);
        const placement::Epoch newest = latest[id.slot.job];
        const bool is_old_run =
            age > keeping.fresh_ms && newest > id.epoch && newest - id.epoch >= kEpochsKept;
        if (age > keeping.age_max_ms || low || is_old_run) remove_container(root, id, now_ms);
    }
}

}  // namespace shoal::host::logs
