#include "node/containerd/images/image_archive.h"

#include "node/api/json.h"
#include "node/base/ascii.h"
#include "node/containerd/images/archive.h"
#include "node/containerd/images/image_documents.h"

#include <sodium.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <optional>
#include <string_view>
#include <utility>

namespace shoal::host::ctrd {
namespace {

using Json = nlohmann::json;

constexpr std::size_t kEntriesMax = 100'000;
constexpr std::size_t kDocumentsMax = 64U << 20U;  // bytes kept in memory
constexpr std::string_view kBlobPrefix = "blobs/sha256/";
constexpr const char* kManifestType = "application/vnd.oci.image.manifest.v1+json";
constexpr const char* kConfigType = "application/vnd.oci.image.config.v1+json";
constexpr const char* kLayerType = "application/vnd.oci.image.layer.v1.tar";

struct File {
    std::string digest{};
    std::int64_t size = 0;
    std::string compression{};  // "", "+gzip", "+zstd"
    std::string text{};         // of a document
};

struct Contents {
    std::map<std::string, File> files{};
    std::map<std::string, std::string> links{};

    // Follows links of the archive; nothing if it ends nowhere.
    [[nodiscard]] const File* find(std::string path) const {
        for (int hops = 0; hops < 8; ++hops) {
            const auto file = files.find(path);
            if (file != files.end()) return &file->second;
            const auto link = links.find(path);
            if (link == links.end()) return nullptr;
            const auto beside = std::filesystem::path{path}.parent_path() / link->second;
            path = beside.lexically_normal().string();
        }
        return nullptr;
    }
};

std::string compression_of(std::string_view start) {
    if (start.starts_with("\x1f\x8b")) return "+gzip";
    if (start.starts_with("\x28\xb5\x2f\xfd")) return "+zstd";
    return "";
}

Result<File> read_file(Archive& archive, const Archive::Entry& entry) {
    crypto_hash_sha256_state hash{};
    crypto_hash_sha256_init(&hash);
    std::vector<char> piece(1U << 20U);
    File out;
    for (bool first = true;; first = false) {
        const auto got = archive.read(piece.data(), piece.size());
        if (!got) return fail(got.error());
        if (*got == 0) break;
        const std::string_view bytes{piece.data(), *got};
        if (first) out.compression = compression_of(bytes);
        crypto_hash_sha256_update(&hash, reinterpret_cast<const unsigned char*>(bytes.data()),
                                  bytes.size());
        out.size += static_cast<std::int64_t>(bytes.size());
        const bool document =
            entry.size <= static_cast<std::int64_t>(oci::kDocumentMax) &&
            (first ? bytes.starts_with('{') || bytes.starts_with('[') : !out.text.empty());
        if (document) out.text += bytes;
    }
    std::array<unsigned char, crypto_hash_sha256_BYTES> digest{};
    crypto_hash_sha256_final(&hash, digest.data());
    out.digest = "sha256:" + hex_encode(digest);
    return out;
}

Result<Contents> read_all(const std::string& path) {
    auto archive = Archive::open(path);
    if (!archive) return fail(archive.error());
    Contents out;
    std::size_t kept = 0;
    for (;;) {
        auto entry = archive->next();
        if (!entry) return fail(entry.error());
        if (!*entry) return out;
        if (out.files.size() + out.links.size() >= kEntriesMax) {
            return fail(Errc::TooLarge, path + ": more than 100000 entries");
        }
        if (!(*entry)->links_to.empty()) {
            out.links[(*entry)->path] = (*entry)->links_to;
            continue;
        }
        auto file = read_file(*archive, **entry);
        if (!file) return fail(file.error());
        kept += file->text.size();
        if (kept > kDocumentsMax) return fail(Errc::TooLarge, path + ": too many documents");
        out.files[(*entry)->path] = std::move(*file);
    }
}

// Some tools list the variants of one image in index.json itself. They get an index of their own.
void join_variants(std::vector<oci::Offer>& offers, ImageArchive& out) {
    for (auto first = offers.begin(); first != offers.end(); ++first) {
        const std::string& architecture = first->manifest.architecture;
        const auto other = std::find_if(first + 1, offers.end(), [&](const oci::Offer& offer) {
            return offer.name == first->name && !offer.manifest.architecture.empty() &&
                   offer.manifest.architecture != architecture;
        });
        if (architecture.empty() || other == offers.end()) continue;
        first->manifest = add_index(out, {first->manifest, other->manifest});
        offers.erase(other);
    }
}

Result<void> take_layout(const Contents& contents, ImageArchive& out) {
    for (const auto& [path, file] : contents.files) {
        if (!path.starts_with(kBlobPrefix)) continue;
        if (file.digest != "sha256:" + path.substr(kBlobPrefix.size())) {
            return fail(Errc::Malformed, path + " does not match the digest in its name");
        }
        out.files[path] = {{"", file.digest, file.size}, collector_labels(file.text)};
    }
    auto offers = oci::parse_index(contents.files.at("index.json").text);
    if (!offers) return fail(offers.error());
    join_variants(*offers, out);
    for (auto& offer : *offers) {
        ArchivedImage image{.target = std::move(offer.manifest)};
        if (!offer.name.empty()) image.names.push_back(std::move(offer.name));
        out.images.push_back(std::move(image));
    }
    return {};
}

void add_tags(const Json& saved, ArchivedImage& image) {
    for (const Json& tag : api::member(saved, "RepoTags")) {
        if (!tag.is_string()) continue;
        auto name = tag.get<std::string>();
        if (std::find(image.names.begin(), image.names.end(), name) == image.names.end()) {
            image.names.push_back(std::move(name));
        }
    }
}

// One image of manifest.json, which has no digests: a manifest is made of what was found.
Result<ArchivedImage> take_saved(const Contents& contents, const Json& saved, ImageArchive& out) {
    const auto find = [&](const Json& path) -> const File* {
        return path.is_string() ? contents.find(path.get<std::string>()) : nullptr;
    };
    const File* config = find(api::member(saved, "Config"));
    const Json& layers = api::member(saved, "Layers");
    if (config == nullptr || !layers.is_array() || layers.size() > oci::kLayersMax) {
        return fail(Errc::Malformed, "manifest.json refers to files that are not in the archive");
    }
    Json manifest = {
        {"schemaVersion", 2},
        {"mediaType", kManifestType},
        {"config",
         {{"mediaType", kConfigType}, {"digest", config->digest}, {"size", config->size}}},
        {"layers", Json::array()}};
    std::vector<const File*> wanted{config};
    for (const Json& path : layers) {
        const File* layer = find(path);
        if (layer == nullptr) {
            return fail(Errc::Malformed,
                        "manifest.json refers to a layer that is not in the archive");
        }
        manifest["layers"].push_back({{"mediaType", kLayerType + layer->compression},
                                      {"digest", layer->digest},
                                      {"size", layer->size}});
        wanted.push_back(layer);
    }
    for (const auto& [path, file] : contents.files) {
        if (std::find(wanted.begin(), wanted.end(), &file) == wanted.end()) continue;
        out.files[path] = {{"", file.digest, file.size}, {}};
    }
    const auto text = manifest.dump();
    ArchivedImage image{
        .target = {kManifestType, oci::sha256(text), static_cast<std::int64_t>(text.size())}};
    out.documents[image.target.digest] = text;
    out.made.push_back({image.target, collector_labels(text)});
    add_tags(saved, image);
    return image;
}

constexpr int kHopsToConfig = 2;  // from an index to a manifest, and from there

// Whether a document of the layout is the one of this digest, or names it.
bool leads_to(const Contents& contents, const std::string& from, const std::string& config,
              int hops) {
    if (from == config) return true;
    const auto* file = contents.find(std::string{kBlobPrefix} + from.substr(from.find(':') + 1));
    if (hops == 0 || file == nullptr) return false;
    const auto json = Json::parse(file->text, nullptr, false);
    const auto goes_on = [&](const Json& descriptor) {
        const Json& digest = api::member(descriptor, "digest");
        return digest.is_string() &&
               leads_to(contents, digest.get<std::string>(), config, hops - 1);
    };
    if (goes_on(api::member(json, "config"))) return true;
    const Json& parts = api::member(json, "manifests");
    return parts.is_array() && parts.size() <= oci::kLayersMax &&
           std::any_of(parts.begin(), parts.end(), goes_on);
}

// `docker save` writes a layout and manifest.json both: the short names stand in the latter, beside
// the config of their image.
void add_short_names(const Contents& contents, ImageArchive& out) {
    const auto file = contents.files.find("manifest.json");
    if (file == contents.files.end()) return;
    const auto list = Json::parse(file->second.text, nullptr, false);
    if (!list.is_array()) return;
    for (const Json& saved : list) {
        const Json& path = api::member(saved, "Config");
        const auto* config = path.is_string() ? contents.find(path.get<std::string>()) : nullptr;
        if (config == nullptr) continue;
        const auto image =
            std::find_if(out.images.begin(), out.images.end(), [&](const ArchivedImage& one) {
                return leads_to(contents, one.target.digest, config->digest, kHopsToConfig);
            });
        if (image != out.images.end()) add_tags(saved, *image);
    }
}

// An image that was saved under two tags stands there twice.
void join_equal(std::vector<ArchivedImage>& images) {
    std::vector<ArchivedImage> out;
    for (auto& image : images) {
        const auto same = std::find_if(out.begin(), out.end(), [&](const ArchivedImage& one) {
            return one.target.digest == image.target.digest;
        });
        if (same == out.end()) {
            out.push_back(std::move(image));
        } else {
            same->names.insert(same->names.end(), image.names.begin(), image.names.end());
        }
    }
    images = std::move(out);
}

}  // namespace

oci::Descriptor add_index(ImageArchive& archive, const std::vector<oci::Descriptor>& manifests) {
    const auto text = oci::make_index(manifests);
    oci::Descriptor index{oci::media_type_of(text), oci::sha256(text),
                          static_cast<std::int64_t>(text.size())};
    archive.documents[index.digest] = text;
    archive.made.push_back({index, collector_labels(text)});
    return index;
}

Result<ImageArchive> survey_archive(const std::string& path) {
    const auto contents = read_all(path);
    if (!contents) return fail(contents.error());
    ImageArchive out;
    if (contents->files.contains("index.json")) {
        if (const auto taken = take_layout(*contents, out); !taken) return fail(taken.error());
        add_short_names(*contents, out);
    } else if (const auto saved = contents->files.find("manifest.json");
               saved != contents->files.end()) {
        const auto list = Json::parse(saved->second.text, nullptr, false);
        if (!list.is_array()) return fail(Errc::Malformed, path + ": manifest.json is not a list");
        for (const Json& one : list) {
            auto image = take_saved(*contents, one, out);
            if (!image) return fail(image.error());
            out.images.push_back(std::move(*image));
        }
    } else {
        return fail(
            Errc::Malformed,
            path + ": neither an OCI layout (index.json) nor an image archive (manifest.json)");
    }
    join_equal(out.images);
    if (out.images.empty())
        return fail(Errc::NotFound, path + ": contains no image for linux/amd64 or linux/arm64");
    return out;
}

}  // namespace shoal::host::ctrd
