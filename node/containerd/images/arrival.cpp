#include "node/containerd/images/arrival.h"

#include "node/containerd/images/unpack.h"

#include <chrono>
#include <utility>

namespace shoal::host::ctrd {

Awaitable<void> unpack_arriving(Site& site, Client client, std::string digest,
                                oci::Manifest manifest, std::string configuration,
                                std::shared_ptr<Arrival> arrival) {
    const auto config = oci::parse_config(configuration);
    if (!config || config->diff_ids.size() != manifest.layers.size()) co_return;
    const auto chain = oci::chain_ids(config->diff_ids);
    std::string below;
    for (std::size_t i = 0; i < chain.size(); ++i) {
        const auto& layer = manifest.layers[i];
        while (arrival->under_way > 0 &&
               !(arrival->here.contains(layer.digest) && site.to_run.contains(digest))) {
            // Nothing opens the gate when a replica begins to wait for the image.
            co_await arrival->changed.wait_until(std::chrono::steady_clock::now() +
                                                 std::chrono::seconds{1});
        }
        if (arrival->under_way == 0 || !arrival->done || !arrival->wanted()) co_return;
        const auto place = co_await site.unpacks.enter();
        LayerToUnpack next{layer, config->diff_ids[i], chain[i], below};
        const auto unpacked = co_await unpack_layer(client, site.disks, std::move(next));
        if (!unpacked) co_return;
        below = *unpacked;
        // Before the lease ends that holds it until now.
        const auto kept = co_await keep_snapshot(client, manifest.config.digest, below);
        if (!kept) co_return;
    }
}

}  // namespace shoal::host::ctrd
