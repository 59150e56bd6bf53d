#include "node/host/images/look_up.h"

#include "node/host/sys/files.h"

#include <cstdlib>
#include <filesystem>
#include <numeric>
#include <utility>

namespace shoal::host::images {
namespace {

namespace fs = std::filesystem;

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
        if (known && known->digest == target.digest) {
            auto same = *known;
            same.pulled = true;
            same.projects.clear();  // The registry has confirmed the name, so no token owns it.
            return same;
        }
        oci::ManifestSearch search{std::move(target)};
        const auto manifest = find_manifest(search);
        if (!manifest) return fail(manifest.error());
        const auto text = document(manifest->config);
        if (!text) return fail(text.error());
        auto config = oci::parse_config(*text);
        if (!config) return fail(config.error());
        keep();
        const auto add = [](std::int64_t sum, const oci::Descriptor& one) {
            return sum + one.size;
        };
        const auto& read = search.visited();
        const auto documents =
            std::accumulate(read.begin(), read.end(), manifest->config.size, add);
        return ImageRecord{.digest = read.front().digest,
                           .media_type = read.front().media_type,
                           .size = read.front().size,
                           .total = std::accumulate(manifest->layers.begin(),
                                                    manifest->layers.end(), documents, add),
                           .exposed = std::move(config->exposed),
                           .volumes = std::move(config->volumes),
                           .pulled = true};
    }

private:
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
        const auto file = folder_ + "/" + blob.digest.substr(blob.digest.find(':') + 1);
        const auto fetched = registry_.fetch(place_, blob, file, asking_);
        if (!fetched) return fail(fetched.error());
        auto read = read_small_file(file, oci::kDocumentMax);
        if (!read) return fail(read.error());
        return std::move(read->text);
    }

    registry::Registry& registry_;
    registry::Place place_;
    const registry::Asking& asking_;
    std::string folder_{};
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
