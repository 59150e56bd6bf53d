// Looks after the images of this node: says in its log which it holds, and removes those nobody
// needs any more.
//
// Never removed: what a job names or named before its last change, what this node has promised to
// run, what a name or a kept release means if it came out of an archive, and what was put into
// containerd by other means than ours.
#pragma once

#include "node/images/job_images.h"
#include "node/platform/sys/alarm.h"
#include "node/platform/view/cluster_view.h"
#include "node/runtime/images.h"

#include <asio/io_context.hpp>

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <tuple>
#include <vector>

namespace shoal::host::images {

class Keeper {
public:
    using Moment = std::chrono::steady_clock::time_point;

    struct Settings {
        std::chrono::milliseconds look_every{5'000};
        std::chrono::milliseconds keep_unused{std::chrono::hours{24}};
        // How long an unused image is kept at least, even on a full disk: a job that uses it may be
        // on its way.
        std::chrono::milliseconds keep_at_least{std::chrono::minutes{10}};
    };

    struct World {
        std::function<void(agent::HostFacts)> tell{};
        std::function<void(const std::string&)> log{};
        std::function<bool()> is_short_of_space{};
    };

    // `cluster` and `images` must outlive it.
    Keeper(asio::io_context& loop, const ClusterView& cluster, Images& images,
           const Settings& settings, World world);
    ~Keeper();
    Keeper(const Keeper&) = delete;
    Keeper& operator=(const Keeper&) = delete;

    // Looks at once, and every few seconds.
    void begin();

    [[nodiscard]] const std::vector<HeldImage>& held() const { return held_; }

    // True if the last attempt to list the images failed, or there was none yet.
    [[nodiscard]] bool is_blind() const { return blind_; }

    // Looks now, and calls back when what was found has been told.
    void look(std::function<void()> then);

    // What a job's image means: pinned, if the name or a digest says what it is; as it is written,
    // if containerd is away and nobody can tell. NotFound: what can be done.
    void resolve(const std::string& image, Images::Done<std::string> done);

    struct Pruned {
        std::vector<std::string> digests{};
        std::int64_t bytes = 0;
    };

    // Removes all that nobody needs, now. Unavailable: the node does not know yet what is needed.
    void prune(Images::Done<Pruned> done);

private:
    // The fingerprints of the shared map and of the logs, and whether the disk is short of space.
    using State = std::tuple<std::uint64_t, std::uint64_t, bool>;

    void look_later();
    [[nodiscard]] std::int64_t alone_in(const HeldImage& image) const;
    [[nodiscard]] const std::vector<std::string>& released_images();
    void tell_changes();
    void collect();
    void remove(std::vector<HeldImage> doomed, std::shared_ptr<Pruned> so_far,
                Images::Done<Pruned> done);
    // Those of `images` that nobody needs now. An image that only has a name is kept while there is
    // room, and always if its registry could not give it again.
    [[nodiscard]] std::vector<HeldImage> unneeded(std::vector<HeldImage> images, bool make_room);

    ClusterView cluster_;
    Images& images_;
    Settings settings_;
    World world_;
    Alarm alarm_;
    JobImages of_jobs_;
    std::vector<HeldImage> held_;
    bool blind_ = true;                           // the last look failed
    std::map<std::string, Moment> unused_since_;  // by digest
    State collected_{};                           // the state for which unused_since_ was computed
    std::vector<std::string> released_;           // the images of kept releases
    std::uint64_t released_for_ = 0;  // the fingerprint of the map that they were read from
    bool removing_ = false;
    std::shared_ptr<Keeper*> alive_;
};

// The digest an image means by the names the cluster gave: of itself, or of its name. Empty: none
// is known.
[[nodiscard]] Result<std::string> pinned_by_name(const ClusterView& cluster,
                                                 const std::string& image);

}  // namespace shoal::host::images
