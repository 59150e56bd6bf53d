// Keeps deleted volumes for some days, and publishes them in this node's log.
#pragma once

#include "node/host/copies/dependencies.h"
#include "node/platform/sys/alarm.h"
#include "node/platform/sys/clock.h"
#include "node/volumes/trash.h"

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>

namespace shoal::host {

// The entries that a node has published, by their names, with their sizes in bytes.
using TrashSizes = std::map<std::string, std::uint64_t>;
[[nodiscard]] TrashSizes published_trash(const ClusterView& cluster, const NodeId& node);

// The volumes that are in the trash of any member.
[[nodiscard]] std::set<job::VolumeId> volumes_in_trash(const ClusterView& cluster);

// No callback is called after the disks of the dependencies are closed.
class VolumeTrash {
public:
    using Done = std::function<void(Result<void>)>;

    VolumeTrash(copies::Dependencies dependencies, const Clock& clock)
        : dependencies_(std::move(dependencies)), clock_(clock), alarm_(dependencies_.loop) {}

    // Deletes what is due and publishes the rest, now and then periodically until nothing is left.
    void refresh();

    void add(const job::VolumeId& volume, Done done);
    // Deletes the entries of the volume. It fails with NotFound if there are none.
    void purge(const job::VolumeId& volume, Done done);
    // Tells for how many seconds the volume's newest entry stays; 0 if there is none.
    void time_left(const job::VolumeId& volume, std::function<void(std::uint64_t)> done);
    // Moves the volume's directory, or else its newest entry, into a new copy of `target`.
    void move_into_copy(const job::VolumeId& volume, bool is_live, placement::CopyId copy,
                        const job::VolumeId& target, Done done);

private:
    void change(const job::VolumeId& volume, std::function<Result<void>()> work, Done done);
    void publish(const TrashSizes& found);

    copies::Dependencies dependencies_;
    const Clock& clock_;
    Alarm alarm_;
    Instant refreshed_ = clock_.now();
    TrashSizes announced_;  // The log shows these only once they are on disk.
};

}  // namespace shoal::host
