#include "node/runtime/oci/image.h"

#include "node/api/json.h"
#include "node/base/ascii.h"
#include "node/job/spec.h"
#include "node/job/text.h"
#include "node/job/words.h"
#include "node/runtime/oci/health.h"

#include <sodium.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <nlohmann/json.hpp>
#include <tuple>
#include <utility>

namespace shoal::host::oci {
namespace {

using Json = nlohmann::json;

Result<Json> parse(std::string_view document, const char* what) {
    if (document.size() > kDocumentMax)
        return fail(Errc::TooLarge, std::string{what} + ": too large");
    auto json = Json::parse(document, nullptr, false);
    if (!json.is_object()) return fail(Errc::Malformed, std::string{what} + ": not a JSON object");
    return json;
}

// The member, or an object that has nothing.
const Json& at(const Json& json, const char* key) {
    static const Json kNothing = Json::object();
    if (!json.is_object()) return kNothing;
    const auto found = json.find(key);
    return found == json.end() ? kNothing : *found;
}

Result<std::vector<std::string>> texts(const Json& json, const char* key) {
    std::vector<std::string> out;
    const Json& list = at(json, key);
    if (!list.is_array()) return out;
    for (const Json& item : list) {
        if (!item.is_string()) {
            return fail(Errc::Malformed, std::string{key} + ": not a list of strings");
        }
        out.push_back(item.get<std::string>());
    }
    return out;
}

Result<Descriptor> descriptor(const Json& json) {
    Descriptor out{.media_type = api::text_at(json, "mediaType"),
                   .digest = api::text_at(json, "digest")};
    const Json& size = at(json, "size");
    if (!is_digest(out.digest)) {
        return fail(Errc::Malformed, "'" + out.digest.substr(0, 80) + "' is not a sha256 digest");
    }
    if (!size.is_number_unsigned() || size.get<std::uint64_t>() > (1ULL << 50U)) {
        return fail(Errc::Malformed, out.digest + ": no size");
    }
    out.size = size.get<std::int64_t>();
    return out;
}

// Of a configuration, or of the platform in an index; see ImageConfig::architecture.
std::string architecture_in(const Json& json) {
    constexpr std::size_t kNameMax = 24;
    const auto architecture = api::text_at(json, "architecture").substr(0, kNameMax);
    const auto system = api::text_at(json, "os").substr(0, kNameMax);
    if (architecture.empty()) return {};
    if (!system.empty() && system != "linux") return system + "/" + architecture;
    return job::architecture_name(architecture);
}

// Signatures and attestations are listed beside the images that they describe. The artifactType of
// an image is absent, or the media type of its configuration.
bool is_about_another(const Json& manifest) {
    const auto type = api::text_at(manifest, "artifactType");
    const bool is_image = type.empty() || type == "application/vnd.oci.image.config.v1+json" ||
                          type == "application/vnd.docker.container.image.v1+json";
    const Json& annotations = at(manifest, "annotations");
    return !is_image || at(annotations, "io.containerd.manifest.subject").is_string() ||
           api::text_at(annotations, "vnd.docker.reference.type") == "attestation-manifest";
}

// ", only for linux/s390x and windows/amd64", or nothing if the index names no platform.
std::string other_platforms(std::string_view index) {
    constexpr std::size_t kShownMax = 12;
    const auto json = Json::parse(index, nullptr, false);
    job::Architectures names;
    for (const Json& manifest : at(json, "manifests")) {
        const auto name = architecture_in(at(manifest, "platform"));
        if (name.empty() || is_about_another(manifest) || names.size() == kShownMax) continue;
        job::add_architecture(names, name);
    }
    return names.empty() ? std::string{} : ", only for " + job::show_platforms(names);
}

// The ports of EXPOSE. Entries that are no ports are passed over, for other engines take such
// images, too.
std::vector<job::PlainPort> exposed_in(const Json& ports) {
    std::vector<job::PlainPort> out;
    if (!ports.is_object()) return out;
    for (const auto& entry : ports.items()) {
        const auto port = job::parse_plain_port(entry.key());
        if (port && out.size() < job::kPortsMax) out.push_back(*port);
    }
    return out;
}

// The folders of VOLUME. Those in which nothing can be mounted are passed over.
std::vector<std::string> volumes_in(const Json& volumes) {
    std::vector<std::string> out;
    if (!volumes.is_object()) return out;
    for (const auto& entry : volumes.items()) {
        const auto& path = entry.key();
        const bool fits = job::is_plain_path(path) && path != "/";
        if (fits && out.size() < job::kMountsMax) out.push_back(path);
    }
    return out;
}

}  // namespace

std::string sha256(std::string_view bytes) {
    std::array<unsigned char, crypto_hash_sha256_BYTES> hash{};
    crypto_hash_sha256(hash.data(), reinterpret_cast<const unsigned char*>(bytes.data()),
                       bytes.size());
    return "sha256:" + hex_encode(hash);
}

bool is_index(std::string_view document) {
    const auto json = parse(document, "index");
    return json && at(*json, "manifests").is_array();
}

std::string media_type_of(std::string_view document) {
    const auto json = parse(document, "image document");
    auto said = json ? api::text_at(*json, "mediaType") : std::string{};
    if (!said.empty() && said.size() < 128) return said;
    return is_index(document) ? "application/vnd.oci.image.index.v1+json"
                              : "application/vnd.oci.image.manifest.v1+json";
}

Result<Manifest> parse_manifest(std::string_view document) {
    const auto json = parse(document, "image manifest");
    if (!json) return fail(json.error());
    auto config = descriptor(at(*json, "config"));
    if (!config) return fail(config.error());
    Manifest out{.config = std::move(*config)};
    const Json& layers = at(*json, "layers");
    if (!layers.is_array() || layers.size() > kLayersMax) {
        return fail(Errc::Malformed, "image manifest: no list of layers");
    }
    for (const Json& layer : layers) {
        auto one = descriptor(layer);
        if (!one) return fail(one.error());
        out.layers.push_back(std::move(*one));
    }
    return out;
}

Result<ImageConfig> parse_config(std::string_view document) {
    const auto json = parse(document, "image configuration");
    if (!json) return fail(json.error());
    const Json& config = at(*json, "config");
    auto entrypoint = texts(config, "Entrypoint");
    auto command = texts(config, "Cmd");
    auto environment = texts(config, "Env");
    auto diff_ids = texts(at(*json, "rootfs"), "diff_ids");
    auto shell = texts(config, "Shell");
    for (const auto* list : {&entrypoint, &command, &environment, &diff_ids, &shell}) {
        if (!*list) return fail(list->error());
    }
    if (diff_ids->size() > kLayersMax ||
        !std::all_of(diff_ids->begin(), diff_ids->end(), is_digest)) {
        return fail(Errc::Malformed, "image configuration: rootfs.diff_ids are not digests");
    }
    auto check = parse_image_check(at(config, "Healthcheck"));
    if (!check) return fail(Errc::Malformed, "image configuration: " + check.error().detail);
    const auto architecture = architecture_in(*json);
    return ImageConfig{
        .entrypoint = std::move(*entrypoint),
        .command = std::move(*command),
        .environment = std::move(*environment),
        .user = api::text_at(config, "User"),
        .working_directory = api::text_at(config, "WorkingDir"),
        .diff_ids = std::move(*diff_ids),
        .stop_signal = job::signal_number(api::text_at(config, "StopSignal")),
        .exposed = exposed_in(at(config, "ExposedPorts")),
        .check = std::move(*check),
        .volumes = volumes_in(at(config, "Volumes")),
        .shell = std::move(*shell),
        .architecture = architecture == "386" ? std::string{job::kAmd64} : architecture};
}

Result<std::vector<Offer>> parse_index(std::string_view document) {
    const auto json = parse(document, "image index");
    if (!json) return fail(json.error());
    const Json& manifests = at(*json, "manifests");
    if (!manifests.is_array() || manifests.size() > kLayersMax) {
        return fail(Errc::Malformed, "image index: no list of manifests");
    }
    std::vector<Offer> out;
    for (const Json& manifest : manifests) {
        const Json& platform = at(manifest, "platform");
        auto architecture = job::architecture_of_platform(architecture_in(platform));
        if ((!platform.empty() && architecture.empty()) || is_about_another(manifest)) continue;
        auto one = descriptor(manifest);
        if (!one) return fail(one.error());
        one->architecture = std::move(architecture);
        const Json& annotations = at(manifest, "annotations");
        auto name = api::text_at(annotations, "io.containerd.image.name");
        if (name.empty()) name = api::text_at(annotations, "org.opencontainers.image.ref.name");
        out.push_back({std::move(*one), std::move(name), api::text_at(platform, "variant")});
    }
    return out;
}

std::string make_index(const std::vector<Descriptor>& manifests) {
    Json index = {{"schemaVersion", 2}, {"mediaType", "application/vnd.oci.image.index.v1+json"}};
    for (const Descriptor& one : manifests) {
        index["manifests"].push_back(
            {{"mediaType", one.media_type},
             {"digest", one.digest},
             {"size", one.size},
             {"platform", {{"os", "linux"}, {"architecture", one.architecture}}}});
    }
    return index.dump();
}

Result<std::optional<Manifest>> ManifestSearch::take(std::string_view document) {
    constexpr std::size_t kIndexesMax = 16;
    visited_.push_back(
        {media_type_of(document), current().digest, static_cast<std::int64_t>(document.size())});
    if (!is_index(document)) {
        auto manifest = parse_manifest(document);
        if (!manifest) return fail(manifest.error());
        return std::optional{std::move(*manifest)};
    }
    if (visited_.size() > kIndexesMax) {
        return fail(Errc::TooLarge, "the image has more than 16 nested indexes");
    }
    auto offers = parse_index(document);
    if (!offers) return fail(offers.error());
    std::erase_if(*offers, [&](const Offer& offer) {
        return !offer.manifest.architecture.empty() && offer.manifest.architecture != architecture_;
    });
    if (offers->empty() && pending_.size() == 1) {
        return fail(Errc::NotFound, "the image has no variant for " +
                                        job::platform_name(architecture_) +
                                        other_platforms(document));
    }
    std::stable_sort(offers->begin(), offers->end(), [](const Offer& a, const Offer& b) {
        return std::tie(b.manifest.architecture, a.variant) <
               std::tie(a.manifest.architecture, b.variant);
    });
    for (Offer& offer : *offers) {
        if (is_listed()) offer.manifest.architecture = architecture_;
    }
    pending_.pop_back();
    std::transform(offers->rbegin(), offers->rend(), std::back_inserter(pending_),
                   [](const Offer& offer) { return offer.manifest; });
    return std::optional<Manifest>{};
}

std::vector<std::string> chain_ids(const std::vector<std::string>& diff_ids) {
    std::vector<std::string> out;
    for (const std::string& diff : diff_ids) {
        out.push_back(out.empty() ? diff : sha256(out.back() + " " + diff));
    }
    return out;
}

}  // namespace shoal::host::oci
