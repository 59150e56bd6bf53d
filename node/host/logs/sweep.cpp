#include "node/host/logs/sweep.h"

#include "node/host/logs/layout.h"
#include "placement/runs/run_record.h"

#include <algorithm>
#include <map>
#include <sys/statvfs.h>
#include <utility>
#include <vector>

namespace shoal::host::logs {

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
