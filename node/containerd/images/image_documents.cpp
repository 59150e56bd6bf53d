#include "node/containerd/images/image_documents.h"

#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

namespace shoal::host::ctrd {
namespace {

using Json = nlohmann::json;

}  // namespace

Awaitable<Result<ImageDocuments>> read_documents(const Client& client, std::string digest,
                                                 std::string architecture) {
    oci::ManifestSearch search{{.digest = std::move(digest)}, architecture};
    std::optional<oci::Manifest> manifest;
    while (!manifest) {
        const auto text = co_await client.read_blob(search.current().digest);
        if (!text) co_return fail(text.error());
        auto found = search.take(*text);
        if (!found) co_return fail(found.error());
        manifest = std::move(*found);
    }
    const auto config_text = co_await client.read_blob(manifest->config.digest);
    if (!config_text) co_return fail(config_text.error());
    auto config = oci::parse_config(*config_text);
    if (!config) co_return fail(config.error());
    if (config->diff_ids.size() != manifest->layers.size()) {
        co_return fail(Errc::Malformed,
                       "the image's configuration and manifest differ in their layers");
    }
    auto found = search.architecture_of(*config);
    co_return ImageDocuments{search.visited(), std::move(*manifest), std::move(*config),
                             std::move(found)};
}

Labels collector_labels(const std::string& text) {
    Labels out;
    if (oci::is_index(text)) {
        const auto json = Json::parse(text, nullptr, false);
        std::size_t number = 0;
        for (const auto& one : json["manifests"]) {
            const auto digest = one.is_object() ? one.find("digest") : one.end();
            if (digest == one.end() || !digest->is_string()) continue;
            out["containerd.io/gc.ref.content.m." + std::to_string(number++)] =
                digest->get<std::string>();
        }
        return out;
    }
    const auto manifest = oci::parse_manifest(text);
    if (!manifest) return out;
    out["containerd.io/gc.ref.content.config"] = manifest->config.digest;
    for (std::size_t i = 0; i < manifest->layers.size(); ++i) {
        out["containerd.io/gc.ref.content.l." + std::to_string(i)] = manifest->layers[i].digest;
    }
    return out;
}

}  // namespace shoal::host::ctrd
