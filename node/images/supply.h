// Brings images to this node, from other nodes or from registries: because a replica needs one,
// because other nodes ask for it, or because only one node has it.
#pragma once

#include "node/base/id.h"
#include "node/images/copier.h"
#include "node/images/downloads.h"
#include "node/images/fetcher.h"
#include "node/images/on_demand.h"
#include "node/images/puller.h"
#include "node/images/waiting.h"
#include "node/platform/http/message.h"
#include "node/platform/view/cluster_view.h"
#include "node/runtime/images.h"

#include <asio/io_context.hpp>

#include <functional>
#include <memory>
#include <string>

namespace shoal::host::images {

class Supply {
public:
    struct World {
        std::function<const ClusterView&()> cluster{};  // called when the first blob is asked for
        std::function<std::string(const NodeId&)> name_of{};
        // Asks the API of another node.
        std::function<void(const NodeId&, const http::Request&,
                           std::function<void(Result<http::Response>)>)>
            ask{};
        std::shared_ptr<Disks> disks{};
    };

    // `spool`: the folder for what is on its way.
    Supply(asio::io_context& loop, const std::string& spool, Logins logins, World world);

    // From now on images are also supplied to other nodes, and `tell` gets the progress of images
    // that replicas wait for. `images` must outlive it.
    void begin(Images& images, const Copier::World& copies, Waiting::Tell tell);

    // Fetches a blob into a file, with the parameters of FetchBlob.
    void fetch(const std::string& image, const oci::Descriptor& blob, const std::string& file,
               std::function<bool()> wanted, std::function<void(Result<void>)> done);

    [[nodiscard]] Puller& puller() { return puller_; }

    [[nodiscard]] const Downloads& downloads() const { return downloads_; }

    // Null before begin().
    [[nodiscard]] OnDemand* on_demand() { return on_demand_.get(); }

private:
    [[nodiscard]] Fetcher::World fetch_world();

    asio::io_context& loop_;
    World world_;
    Downloads downloads_;
    Puller puller_;
    Fetcher fetcher_;
    std::unique_ptr<OnDemand> on_demand_;
    std::unique_ptr<Copier> copier_;
    std::unique_ptr<Waiting> waiting_;
};

}  // namespace shoal::host::images
