// Volumes for callers on the loop: answers that need the disk come later.
#pragma once

#include "node/platform/sys/alarm.h"
#include "node/platform/sys/disks.h"
#include "node/volumes/directories.h"

#include <asio/io_context.hpp>

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace shoal::host::volumes {

using Sizes = std::map<job::VolumeId, Size>;

class Keeper {
public:
    Keeper(asio::io_context& loop, std::string root, std::shared_ptr<Disks> disks);

    // Gone from its place once `done` is called; what was in it goes in the background.
    void remove(const job::VolumeId& id, std::function<void(Result<void>)> done);

    // A folder of the host counts for the volume once `done` is called without a failure.
    void link(const job::VolumeId& id, const std::string& path,
              std::function<void(Result<void>)> done);

    // Denied: a symbolic link leads `path` out of the `allowed` folders.
    void check_allowed(const std::string& path, const std::vector<std::string>& allowed,
                       std::function<void(Result<void>)> done);

    // After what was asked of it before.
    void is_there(const job::VolumeId& id, std::function<void(bool)> done);

    // What they take, within a second: of those that take longer, what is known from earlier, if
    // anything is. Looks again only after ten times as long as the last look took.
    void measure(std::vector<job::VolumeId> ids, std::function<void(const Sizes&)> done);

    // Removes what was in volumes that are no more.
    void empty();

    // Where measuring is in order: it takes long, and nothing else waits for it.
    [[nodiscard]] static std::string place_of_sizes(const std::string& root) {
        return root + " (sizes)";
    }

private:
    using Moment = std::chrono::steady_clock::time_point;

    void look(std::vector<job::VolumeId> ids);
    void answer();

    std::string root_;
    std::shared_ptr<Disks> disks_;
    Sizes known_;
    Moment good_until_{};
    bool looking_ = false;
    std::vector<std::function<void(const Sizes&)>> asking_;
    Alarm alarm_;
    std::shared_ptr<Keeper*> alive_;
};

}  // namespace shoal::host::volumes
