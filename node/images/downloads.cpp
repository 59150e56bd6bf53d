#include "node/images/downloads.h"

#include <fmt/format.h>

#include <filesystem>
#include <system_error>
#include <utility>

namespace shoal::host::images {
namespace {

// Images that came once are not remembered for ever.
constexpr std::size_t kKnownMax = 256;
constexpr std::uint64_t kMebi = 1U << 20U;
constexpr std::chrono::milliseconds kMeasureEvery{500};

}  // namespace

Downloads::Downloads(asio::io_context& loop, std::shared_ptr<Disks> disks)
    : disks_(std::move(disks)), alarm_(loop) {}

void Downloads::begins(const std::string& digest, const oci::Descriptor& blob,
                       const std::string& file, Moment now) {
    if (all_.size() >= kKnownMax && !all_.contains(digest)) {
        std::erase_if(all_, [](const auto& one) { return one.second.files.empty(); });
    }
    auto& one = all_[digest];
    if (one.since == Moment{}) one.since = now;
    one.files[blob.digest] = file;
    if (!std::exchange(looking_, true)) look_again();
}

void Downloads::look_again() {
    alarm_.set_in(kMeasureEvery, [this] { look(); });
}

// Looks how far the downloads are, again and again as long as there are any.
void Downloads::look() {
    Sizes files;
    for (const auto& [digest, one] : all_) {
        for (const auto& [blob, file] : one.files) {
            files[file] = 0;
        }
    }
    looking_ = !files.empty();
    if (!looking_) return sizes_.clear();
    const auto measure = [files]() mutable -> Result<Sizes> {
        for (auto& [file, size] : files) {
            std::error_code gone;
            const auto now = std::filesystem::file_size(file, gone);
            size = gone ? 0 : now;
        }
        return files;
    };
    disks_->run({"sizes of downloads", "looking how much has come"}, measure,
                [this](Result<Sizes> sizes) {
                    if (sizes) sizes_ = std::move(*sizes);
                    look_again();
                });
}

void Downloads::comes_from(const std::string& digest, const std::string& who) {
    if (const auto found = all_.find(digest); found != all_.end()) found->second.from = who;
}

void Downloads::note(const std::string& digest, const oci::Descriptor& blob,
                     const std::string& line) {
    if (is_coming(digest, blob.digest)) all_[digest].notes[blob.digest] = line;
}

void Downloads::ended(const std::string& digest, const oci::Descriptor& blob, bool whole) {
    auto& one = all_[digest];
    one.files.erase(blob.digest);
    one.notes.erase(blob.digest);
    if (whole) one.whole += static_cast<std::uint64_t>(blob.size);
}

bool Downloads::is_coming(const std::string& digest, const std::string& blob) const {
    const auto found = all_.find(digest);
    return found != all_.end() && found->second.files.contains(blob);
}

std::uint64_t Downloads::bytes(const std::string& digest) const {
    const auto found = all_.find(digest);
    if (found == all_.end()) return 0;
    auto sum = found->second.whole;
    for (const auto& [blob, file] : found->second.files) {
        const auto size = sizes_.find(file);
        if (size != sizes_.end()) sum += size->second;
    }
    return sum;
}

std::string Downloads::describe(const std::string& digest, std::uint64_t total, Moment now) const {
    const auto found = all_.find(digest);
    if (found == all_.end() || found->second.files.empty()) return {};
    const auto& one = found->second;
    const auto here = bytes(digest);
    auto out = total > here ? fmt::format("{} of {} MiB", here / kMebi, total / kMebi + 1)
                            : fmt::format("{} MiB", here / kMebi);
    if (!one.from.empty()) out += ", from " + one.from;
    if (!one.notes.empty()) return out + "; " + one.notes.begin()->second;
    const auto took = std::chrono::duration_cast<std::chrono::seconds>(now - one.since).count();
    // A guess after the first moments is none.
    if (total > here && here > 0 && took >= 3) {
        out += fmt::format(", {} s left", (total - here) * static_cast<std::uint64_t>(took) / here);
    }
    return out;
}

}  // namespace shoal::host::images
