#include "node/containerd/images/image_variants.h"

#include "node/containerd/common/site.h"
#include "node/containerd/images/image_documents.h"

#include <optional>
#include <utility>

namespace shoal::host::ctrd {
namespace {

void add_held_variant(const HeldImage& variant, HeldImage& image) {
    job::add_architecture(image.architectures, variant.architectures.front());
    for (const auto& blob : variant.blobs) {
        if (image.blobs.insert(blob).second) image.total += blob.second;
    }
}

}  // namespace

Awaitable<Result<HeldImage>> read_variant(const Client& client, std::string digest,
                                          std::string architecture) {
    const auto image = co_await read_documents(client, std::move(digest), std::move(architecture));
    if (!image) co_return fail(image.error());
    auto blobs = image->manifest.layers;
    blobs.push_back(image->manifest.config);
    blobs.insert(blobs.end(), image->visited.begin(), image->visited.end());
    HeldImage out;
    out.target = image->visited.front();
    out.exposed = image->config.exposed;
    out.volumes = image->config.volumes;
    out.architectures.push_back(image->architecture);
    for (const auto& blob : blobs) {
        const auto size = co_await client.check_blob(blob.digest);
        if (!size) co_return fail(size.error());
        if (out.blobs.emplace(blob.digest, *size).second) out.total += *size;
    }
    co_return out;
}

Awaitable<Result<HeldImage>> read_variants(const Client& client, std::string digest) {
    std::optional<HeldImage> out;
    std::optional<Error> missing;
    for (const auto architecture : job::kArchitectures) {
        auto variant = co_await read_variant(client, digest, std::string{architecture});
        if (!variant && may_pass(variant.error())) co_return fail(variant.error());
        if (!variant) {
            if (!missing || architecture == os::architecture()) missing = variant.error();
        } else if (!out) {
            out = std::move(*variant);
        } else {
            add_held_variant(*variant, *out);
        }
    }
    if (!out) co_return fail(*missing);
    co_return std::move(*out);
}

}  // namespace shoal::host::ctrd
