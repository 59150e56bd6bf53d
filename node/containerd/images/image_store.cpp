#include "node/containerd/images/image_store.h"

#include "node/api/image_name.h"
#include "node/containerd/images/image_documents.h"
#include "node/containerd/images/unpack.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>

namespace shoal::host::ctrd {
namespace {

// Longer than any unpacking; what a crash leaves behind is collected after it.
constexpr std::chrono::hours kLeaseLife{1};

// A pinned one needs no name. Of the others, as it is written first: what was imported by other
// means than ours is called whatever its archive calls it.
Awaitable<Result<oci::Descriptor>> lookup(const Client& client, std::string name) {
    if (const auto digest = api::digest_in(name); !digest.empty()) {
        co_return oci::Descriptor{.digest = std::string{digest}};
    }
    auto found = co_await client.image(name);
    if (found || found.error().code != Errc::NotFound) co_return found;
    const auto reference = api::parse_image_name(name);
    if (!reference) co_return found;
    auto again = co_await client.image(reference->name);
    co_return again;
}

Awaitable<Result<std::string>> unpack_layers(const Client& client, std::shared_ptr<Disks> disks,
                                             const ImageDocuments& image) {
    const auto chain = oci::chain_ids(image.config.diff_ids);
    std::string top;
    for (std::size_t i = 0; i < chain.size(); ++i) {
        LayerToUnpack layer{image.manifest.layers[i], image.config.diff_ids[i], chain[i], top};
        auto snapshot = co_await unpack_layer(client, disks, std::move(layer));
        if (!snapshot) co_return snapshot;
        top = std::move(*snapshot);
    }
    const auto kept = co_await keep_snapshot(client, image.manifest.config.digest, top);
    if (!kept) co_return fail(kept.error());
    co_return top;
}

}  // namespace

Awaitable<Result<Image>> find_image(Client client, std::string name) {
    const auto target = co_await lookup(client, name);
    if (!target) {
        if (target.error().code != Errc::NotFound) co_return fail(target.error());
        co_return fail(
            Errc::NotFound,
            "image " + name + " is not in namespace '" + client.name_space() +
                "' of containerd on this node; load it there: shoal image load FILE --name " +
                name);
    }
    auto found = co_await read_documents(client, target->digest);
    if (!found) co_return fail(found.error().code, "image " + name + ": " + found.error().detail);
    const auto chain = oci::chain_ids(found->config.diff_ids);
    co_return Image{.name = std::move(name),
                    .manifest = std::move(found->visited.back().digest),
                    .config = std::move(found->config),
                    .top = chain.empty() ? std::string{} : chain.back()};
}

Awaitable<Result<std::string>> unpack_image(Client client, std::shared_ptr<Disks> disks,
                                            std::string manifest_digest) {
    const auto found = co_await read_documents(client, std::move(manifest_digest));
    if (!found) co_return fail(found.error());
    const auto chain = oci::chain_ids(found->config.diff_ids);
    if (chain.empty()) co_return std::string{};
    auto top = co_await durable_snapshot(client, chain.back());
    if (!top || !top->empty()) co_return top;
    const auto lease = co_await client.make_lease("shoal-unpack", kLeaseLife);
    if (!lease) co_return fail(lease.error());
    const auto held = client.with_lease(*lease);
    top = co_await unpack_layers(held, std::move(disks), *found);
    (void)co_await client.end_lease(*lease);  // It ends by itself otherwise.
    co_return top;
}

}  // namespace shoal::host::ctrd
