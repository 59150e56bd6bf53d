#include "node/host/core/volume_monitor.h"

#include "node/volumes/directories.h"
#include "node/volumes/identity.h"
#include "placement/rules/volume_identity.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

namespace shoal::host {
namespace {

constexpr std::chrono::seconds kFirstSweepAfter{1};
constexpr std::chrono::seconds kSweepIntervalMax{16};

// A test that counts the instructions of other operations turns the sweeps off.
bool are_sweeps_off() {
    return std::getenv("SHOAL_TEST_NO_VOLUME_SWEEPS") != nullptr;  // NOLINT(concurrency-mt-unsafe)
}

}  // namespace

VolumeMonitor::VolumeMonitor(copies::Dependencies dependencies,
                             std::function<void(const job::VolumeId&)> replaced)
    : dependencies_(std::move(dependencies)),
      replaced_(std::move(replaced)),
      alarm_(dependencies_.loop) {}

void VolumeMonitor::begin() {
    find_other_clusters();
    sweep();
}

// The examination stores the new record beside the directory.
void VolumeMonitor::fact_changed(const std::string& key) {
    const auto id = placement::parse_volume_key(key);
    if (!id || dependencies_.cluster().volumes().find(*id) == nullptr) return;
    examine_one(*id, false, [] {});
    restart_sweeps();
}

void VolumeMonitor::examine(std::vector<job::VolumeId> volumes, std::function<void()> done) {
    if (volumes.empty()) return done();
    const auto last = volumes.back();
    volumes.pop_back();
    examine_one(last, false,
                [this, rest = std::move(volumes), done = std::move(done)] { examine(rest, done); });
}

void VolumeMonitor::accept(const job::VolumeId& volume, std::function<void()> done) {
    examine_one(volume, true, std::move(done));
}

void VolumeMonitor::examine_one(const job::VolumeId& id, bool accepted,
                                std::function<void()> done) {
    using Seen = Result<placement::VolumeExamined>;
    const auto& cluster = dependencies_.cluster();
    const auto* record = cluster.volumes().find(id);
    if (record == nullptr || !record->used || cluster.view().locked_volumes.contains(id))
        return done();
    dependencies_.disks->run(
        {volumes::place_of(id), "examining a volume"},
        [root = dependencies_.volume_root, id, known = *record]() -> Seen {
            return volumes::examine(root, id, known);
        },
        [this, accepted, done = std::move(done)](Seen seen) {
            if (!seen) return done();
            const auto* now = dependencies_.cluster().volumes().find(seen->volume);
            // The agent would ignore the result for an earlier version.
            if (now != nullptr && now->version != seen->version)
                return examine_one(seen->volume, accepted, done);
            seen->accepted = accepted;
            report(*seen);
            done();
        });
}

void VolumeMonitor::report(const placement::VolumeExamined& seen) {
    const auto is_changed = [&] {
        const auto* record = dependencies_.cluster().volumes().find(seen.volume);
        return record != nullptr && record->condition == placement::VolumeCondition::Changed;
    };
    const bool was_changed = is_changed();
    dependencies_.feed(seen);
    if (is_changed() != was_changed) replaced_(seen.volume);
}

void VolumeMonitor::find_other_clusters() {
    using Roots = Result<std::vector<std::string>>;
    dependencies_.disks->run(
        {dependencies_.volume_root, "listing the volumes of other clusters"},
        [root = dependencies_.volume_root]() -> Roots {
            return volumes::roots_of_other_clusters(root);
        },
        [this](const Roots& roots) {
            if (!roots || *roots == other_clusters_) return;
            other_clusters_ = *roots;
            restart_sweeps();
        });
}

// A new volume usually gets its first files within seconds, which its record has to show.
void VolumeMonitor::restart_sweeps() {
    interval_ = kFirstSweepAfter;
    alarm_.set_in(interval_, [this] { sweep(); });
}

void VolumeMonitor::sweep() {
    const auto& records = dependencies_.cluster().volumes().all();
    if ((records.empty() && other_clusters_.empty()) || are_sweeps_off()) return;
    if (!other_clusters_.empty()) find_other_clusters();
    for (const auto& [id, record] : records) {
        if (!sweeping_.insert(id).second) continue;
        examine_one(id, false, [this, volume = id] { sweeping_.erase(volume); });
    }
    interval_ = std::clamp(interval_ * 2, kFirstSweepAfter, kSweepIntervalMax);
    alarm_.set_in(interval_, [this] { sweep(); });
}

}  // namespace shoal::host
