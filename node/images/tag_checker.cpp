#include "node/images/tag_checker.h"

#include "node/platform/sys/files.h"

#include <filesystem>

namespace shoal::host::images {

Result<TagStatus> TagChecker::check(const api::ImageName& image, const registry::Asking& asking) {
    const auto place = api::place_of(image.name);
    const auto target = registry_.resolve(place, asking);
    if (!target) return fail(target.error());
    TagStatus out{.digest = target->digest};
    if (out.digest == image.digest) return out;
    auto before = variants_of(place, image.digest, asking);
    if (!before.empty()) out.now = variants_of(place, out.digest, asking);
    if (!out.now.empty()) out.before = std::move(before);
    return out;
}

// Empty if the document is no index, or cannot be read.
Variants TagChecker::variants_of(const registry::Place& place, const std::string& digest,
                                 const registry::Asking& asking) {
    constexpr std::size_t kIndexesKept = 2048;
    const std::scoped_lock lock{mutex_};
    if (const auto known = indexes_.find(digest); known != indexes_.end()) return known->second;
    const auto file = folder_ + "/checked-" + digest.substr(digest.find(':') + 1);
    std::error_code ignored;
    std::filesystem::create_directories(folder_, ignored);
    const auto fetched = registry_.fetch(place, {.digest = digest}, file, asking);
    const auto document = read_small_file(file, oci::kDocumentMax);
    std::filesystem::remove(file, ignored);
    if (!fetched || !document) return {};
    if (indexes_.size() >= kIndexesKept) indexes_.clear();
    Variants& out = indexes_[digest];
    for (const auto architecture : job::kArchitectures) {
        oci::ManifestSearch search{{.digest = digest}, architecture};
        if (search.take(document->text) && search.is_listed()) {
            out.emplace(architecture, search.current().digest);
        }
    }
    return out;
}

}  // namespace shoal::host::images
