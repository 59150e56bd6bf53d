// Examines the directories of this node's volumes for the agent: on request, soon after a record
// has changed, and periodically while the node has a volume.
#pragma once

#include "node/host/copies/dependencies.h"
#include "node/platform/sys/alarm.h"

#include <chrono>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

namespace shoal::host {

// No callback is called after the disks of the dependencies are closed.
class VolumeMonitor {
public:
    // `replaced` is called when a volume's directory is another one than before.
    VolumeMonitor(copies::Dependencies dependencies,
                  std::function<void(const job::VolumeId&)> replaced);

    void begin();
    void fact_changed(const std::string& key);

    // When `done` is called, the ledger's records have the results.
    void examine(std::vector<job::VolumeId> volumes, std::function<void()> done);
    // The same, but the volume continues with whatever is found.
    void accept(const job::VolumeId& volume, std::function<void()> done);

    // The directories with volumes of clusters that this machine belonged to earlier.
    [[nodiscard]] const std::vector<std::string>& other_clusters() const { return other_clusters_; }

private:
    void examine_one(const job::VolumeId& id, bool accepted, std::function<void()> done);
    void report(const placement::VolumeExamined& seen);
    void find_other_clusters();
    void restart_sweeps();
    void sweep();

    copies::Dependencies dependencies_;
    std::function<void(const job::VolumeId&)> replaced_;
    Alarm alarm_;
    std::chrono::seconds interval_{0};
    std::set<job::VolumeId> sweeping_;  // A disk that hangs gets no further examination.
    std::vector<std::string> other_clusters_;
};

}  // namespace shoal::host
