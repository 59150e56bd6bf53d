// The images of a member: fetches them for its runtime, and removes what is no longer needed.
#pragma once

#include "node/host/core/peers.h"
#include "node/host/core/space_watch.h"
#include "node/images/keeper.h"
#include "node/images/logins.h"
#include "node/images/supply.h"
#include "node/platform/sys/alarm.h"
#include "node/runtime/runtime.h"

#include <asio/io_context.hpp>

#include <functional>
#include <memory>
#include <string>

namespace shoal::host {

class MemberImages {
public:
    struct Dependencies {
        Peers& peers;
        const SpaceWatch& space;
        std::shared_ptr<Disks> disks{};
        // These two are not called before begin(), or before the first blob is fetched.
        std::function<const ClusterView&()> cluster{};
        std::function<void(agent::Input)> feed{};
    };

    MemberImages(asio::io_context& loop, std::string spool_path, images::Logins logins,
                 Dependencies dependencies);

    // The runtime has become available. It must outlive this object.
    void begin(Runtime& runtime);

    // Removes abandoned downloads and returns free memory to the system: now, and every minute.
    void tidy();

    // The images of the runtime and their keeper; null if the node has no runtime with images.
    [[nodiscard]] Images* store() const { return store_; }

    [[nodiscard]] images::Keeper* keeper() const { return keeper_.get(); }

    [[nodiscard]] images::Supply& supply() { return supply_; }

    // Whether containers are only simulated (--runtime fake) and need no images.
    [[nodiscard]] bool pretends() const { return pretends_; }

    // Whether there is room for images that other nodes ask this node to fetch.
    [[nodiscard]] bool has_room() const { return !dependencies_.space.is_short(); }

private:
    [[nodiscard]] images::Supply::World supply_world();

    asio::io_context& loop_;
    std::string spool_path_;
    Dependencies dependencies_;
    images::Supply supply_;
    std::unique_ptr<images::Keeper> keeper_;
    Images* store_ = nullptr;
    bool pretends_ = false;
    Alarm tidying_;
};

}  // namespace shoal::host
