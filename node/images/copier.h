// Copies images that jobs need to a second node, so that no image is lost with one node.
#pragma once

#include "node/images/job_images.h"
#include "node/platform/sys/alarm.h"
#include "node/platform/view/cluster_view.h"
#include "node/runtime/images.h"

#include <asio/io_context.hpp>

#include <array>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>

namespace shoal::host::images {

// Images that jobs need, pinned, and the one node that is there and has them; nothing where no
// other node could run them either.
[[nodiscard]] std::map<std::string, NodeId> lone_images(const ClusterView& cluster);

class Copier {
public:
    struct Settings {
        std::chrono::milliseconds look_every{10'000};
        // How long only one node has had an image before it is copied: a second one may be getting
        // it already.
        std::chrono::milliseconds patience{30'000};
        // How long the next node waits for the one before it, which may have no room.
        std::chrono::milliseconds patience_for_each{60'000};
        std::uint64_t rate = 20U << 20U;  // bytes a second
    };

    struct World {
        std::function<bool()> has_room{};
        std::function<void(const std::string&)> log{};
    };

    // `cluster` and `images` must outlive it.
    Copier(asio::io_context& loop, const ClusterView& cluster, Images& images,
           const Settings& settings, World world);

    // Looks at once, and every few seconds.
    void begin();

    // The most bytes a second for a copy; 0, no limit, once a replica of this node waits for the
    // image.
    [[nodiscard]] std::uint64_t rate(const std::string& image) const;

private:
    using Moment = std::chrono::steady_clock::time_point;

    void look();
    void copy(const std::string& image);

    ClusterView cluster_;
    Images& images_;
    Settings settings_;
    World world_;
    Alarm alarm_;
    JobImages of_jobs_;
    std::map<std::string, Moment> alone_since_;  // by pinned name
    std::string copying_{};
    // The fingerprints of the store and the version of the roster at the last look.
    std::array<std::uint64_t, 3> state_{};
    std::shared_ptr<Copier*> alive_;
};

}  // namespace shoal::host::images
