#include "node/images/look_up.h"

#include "node/os/architecture.h"
#include "node/platform/sys/files.h"

#include <cstdlib>
#include <filesystem>
#include <map>
#include <numeric>
#include <utility>

namespace shoal::host::images {
namespace {

namespace fs = std::filesystem;

bool may_succeed_later(const Error& error) {
    return error.code == Errc::Unavailable || error.code == Errc::TimedOut;
}

class Looking {
public:
    Looking(registry::Registry& registry, registry::Place place, const registry::Asking& asking)
        : registry_(registry), place_(std::move(place)), asking_(asking) {}

    ~Looking() {
        std::error_code ignored;
        if (!folder_.empty()) fs::remove_all(folder_, ignored);
    }

    Looking(const Looking&) = delete;
    Looking& operator=(const Looking&) = delete;

    Result<void> begin(const std::string& folder) {
        auto made = folder + "/look-XXXXXX";
        if (::mkdtemp(made.data()) == nullptr) {
            return fail(Errc::Io, folder + ": cannot create a directory in it");
        }
        folder_ = std::move(made);
        return {};
    }

    Result<ImageRecord> run(const std::string& digest, const std::optional<ImageRecord>& known) {
        oci::Descriptor target{.digest = digest};
        if (digest.empty()) {
            auto meant = registry_.resolve(place_, asking_);
            if (!meant) return fail(meant.error());
            target = std::move(*meant);
        }
        // A record of an earlier release, or of an archive, may lack variants that the registry
        // has.
        if (known && known->digest == target.digest && known->pulled &&
            !known->architectures.empty()) {
            return *known;
        }
        auto out = read_variant(target, os::architecture());
        for (const auto architecture : job::kArchitectures) {
            if (architecture == os::architecture()) continue;
            if (out) {
                if (auto added = add_variant(target, architecture, *out); !added)
                    return fail(added.error());
            } else if (lacks_variant(out.error())) {
                auto other = read_variant(target, architecture);
                if (other || !lacks_variant(other.error())) out = std::move(other);
            }
        }
        if (out) keep();
        return out;
    }

private:
    [[nodiscard]] bool lacks_variant(const Error& error) const {
        return error.code == Errc::NotFound && !has_failed_;
    }

    Result<ImageRecord> read_variant(const oci::Descriptor& target, std::string_view architecture) {
        oci::ManifestSearch search{target, architecture};
        const auto manifest = find_manifest(search);
        if (!manifest) return fail(manifest.error());
        const auto text = document(manifest->config);
        if (!text) return fail(text.error());
        auto config = oci::parse_config(*text);
        if (!config) return fail(config.error());
        const auto add = [](std::int64_t sum, const oci::Descriptor& one) {
            return sum + one.size;
        };
        const auto& read = search.visited();
        const auto documents =
            std::accumulate(read.begin(), read.end(), manifest->config.size, add);
        auto found = search.architecture_of(*config);
        return ImageRecord{.digest = read.front().digest,
                           .media_type = read.front().media_type,
                           .size = read.front().size,
                           .total = std::accumulate(manifest->layers.begin(),
                                                    manifest->layers.end(), documents, add),
                           .exposed = std::move(config->exposed),
                           .volumes = std::move(config->volumes),
                           .pulled = true,
                           .architectures = {std::move(found)}};
    }

    // A variant that the top index lists is not read, because registries count that as a pull.
    Result<void> add_variant(const oci::Descriptor& target, std::string_view architecture,
                             ImageRecord& record) {
        oci::ManifestSearch search{target, architecture};
        if (search.take(documents_.at(target.digest)) && search.is_listed()) {
            job::add_architecture(record.architectures, architecture);
            return {};
        }
        const auto variant = read_variant(target, architecture);
        if (variant) job::add_architecture(record.architectures, variant->architectures.front());
        if (!variant && may_succeed_later(variant.error())) return fail(variant.error());
        return {};
    }

    Result<oci::Manifest> find_manifest(oci::ManifestSearch& search) {
        for (;;) {
            const auto text = document(search.current());
            if (!text) return fail(text.error());
            auto manifest = search.take(*text);
            if (!manifest) return fail(manifest.error());
            if (*manifest) return std::move(**manifest);
        }
    }

    // Whole files take the place of what may be growing there.
    void keep() const {
        std::error_code ignored;
        for (const auto& file : fs::directory_iterator{folder_, ignored}) {
            fs::rename(file.path(), fs::path{folder_}.parent_path() / file.path().filename(),
                       ignored);
        }
    }

    Result<std::string> document(const oci::Descriptor& blob) {
        if (const auto known = documents_.find(blob.digest); known != documents_.end())
            return known->second;
        const auto file = folder_ + "/" + blob.digest.substr(blob.digest.find(':') + 1);
        const auto fetched = registry_.fetch(place_, blob, file, asking_);
        has_failed_ = !fetched;
        if (!fetched) return fail(fetched.error());
        auto read = read_small_file(file, oci::kDocumentMax);
        if (!read) return fail(read.error());
        return documents_[blob.digest] = std::move(read->text);
    }

    registry::Registry& registry_;
    registry::Place place_;
    const registry::Asking& asking_;
    std::string folder_{};
    std::map<std::string, std::string> documents_{};  // by digest
    bool has_failed_ = false;                         // The last request to the registry has.
};

}  // namespace

Result<ImageRecord> look_up(registry::Registry& registry, const api::ImageName& image,
                            const std::optional<ImageRecord>& known, const registry::Asking& asking,
                            const std::string& folder) {
    Looking looking{registry, api::place_of(image.name), asking};
    if (const auto begun = looking.begin(folder); !begun) return fail(begun.error());
    return looking.run(image.digest, known);
}

}  // namespace shoal::host::images
