#include "node/host/core/space_watch.h"

#include "node/platform/sys/period.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstddef>
#include <fcntl.h>
#include <filesystem>
#include <sys/statvfs.h>
#include <unistd.h>
#include <utility>

namespace shoal::host {
namespace {

constexpr std::size_t kDiskBlock = 4096;
// A larger disk counts as one of this size, because a few per cent of it are still plenty.
constexpr std::uint64_t kCountedBytesMax = 100ULL << 30U;
constexpr std::uint64_t kCountedMemoryMax = 32ULL << 30U;  // for the same reason
constexpr double kMemoryShortPercent = 10;
constexpr double kMemoryRelievedPercent = 15;

// Does something that the disk itself has to answer, not the kernel's cache.
void touch(const WatchedFolder& folder) {
    // The folder does not exist, so nothing is removed. Like any change, this waits while a file
    // system is frozen.
    (void)::rmdir((folder.path + "/.shoal-nothing").c_str());
    if (folder.file.empty()) return;
    const int file = ::open(folder.file.c_str(), O_RDONLY | O_DIRECT | O_CLOEXEC);
    if (file < 0) return;
    alignas(kDiskBlock) std::array<char, kDiskBlock> block{};
    (void)::pread(file, block.data(), block.size(), 0);
    ::close(file);
}

std::optional<api::DiskUsage> measure_disk(const WatchedFolder& folder) {
    struct statvfs facts {};

    for (auto at = std::filesystem::absolute(folder.path); ::statvfs(at.c_str(), &facts) != 0;
         at = at.parent_path()) {
        if (folder.is_essential || errno != ENOENT || !at.has_relative_path()) return std::nullopt;
    }
    const auto size = (facts.f_blocks - facts.f_bfree + facts.f_bavail) * facts.f_frsize;
    if (size == 0) return std::nullopt;  // Not a disk.
    return api::DiskUsage{.use = folder.use,
                          .path = folder.path,
                          .size_bytes = size,
                          .free_bytes = facts.f_bavail * facts.f_frsize,
                          .inodes = facts.f_files,
                          .free_inodes = facts.f_favail};
}

double percent_free(std::uint64_t available, std::uint64_t total) {
    if (available >= total) return 100;
    return 100.0 * static_cast<double>(available) / static_cast<double>(total);
}

double percent_free(const api::DiskUsage& disk) {
    return percent_free(disk.free_bytes, std::min(disk.size_bytes, kCountedBytesMax));
}

// The reverse of filling_warning(), for one disk.
api::DiskUsage shortages_in(const std::string& warning, const std::string& use) {
    const auto inodes = warning.find("inodes");
    return {.low_space = warning.find(use) < inodes,
            .low_inodes = warning.find(use, inodes) != std::string::npos};
}

}  // namespace

void mark_shortages(api::DiskUsage& disk, const api::DiskUsage& previous) {
    const auto limit = [](bool was_low) {
        return was_low ? SpaceWatch::kRelievedPercent : SpaceWatch::kShortPercent;
    };
    disk.low_space = percent_free(disk) < limit(previous.low_space);
    disk.low_inodes = percent_free(disk.free_inodes, disk.inodes) < limit(previous.low_inodes);
}

// The text is replicated whenever it changes, so it contains no figures.
std::string filling_warning(const std::vector<api::DiskUsage>& disks) {
    std::string space;
    std::string inodes;
    for (const auto& disk : disks) {
        if (disk.low_space) space += (space.empty() ? " of disk space for " : ", ") + disk.use;
        if (disk.low_inodes) inodes += (inodes.empty() ? " of inodes for " : ", ") + disk.use;
    }
    if (space.empty() && inodes.empty()) return {};
    return "running out" + space + (space.empty() || inodes.empty() ? "" : ", and") + inodes;
}

std::string low_sentence(const std::vector<Space>& spaces, bool was_low) {
    const auto fullest = std::min_element(
        spaces.begin(), spaces.end(),
        [](const Space& a, const Space& b) { return a.free_percent < b.free_percent; });
    const double limit = was_low ? SpaceWatch::kEnoughPercent : SpaceWatch::kLowPercent;
    if (fullest == spaces.end() || fullest->free_percent >= limit) return {};
    return fmt::format("has less than {:.0f} % free at {}", limit, fullest->folder);
}

bool is_memory_short(oci::Memory memory, std::uint64_t capacity, bool was_short) {
    const auto counted = std::min({memory.total_bytes, capacity, kCountedMemoryMax});
    return percent_free(memory.available_bytes, counted) <
           (was_short ? kMemoryRelievedPercent : kMemoryShortPercent);
}

bool are_roomy(const std::vector<Space>& spaces) {
    return std::all_of(spaces.begin(), spaces.end(), [](const Space& one) {
        return one.free_percent >= SpaceWatch::kRoomyPercent;
    });
}

SpaceWatch::SpaceWatch(asio::io_context& loop, std::shared_ptr<Disks> disks, World world)
    : disks_(std::move(disks)), world_(std::move(world)), alarm_(loop) {}

void SpaceWatch::begin() {
    const auto now = std::chrono::steady_clock::now();
    for (const auto& folder : world_.folders()) {
        if (!folder.path.empty()) ask(folder, now);
    }
    judge(now);
    const bool is_low =
        world_.memory && is_memory_short(world_.memory(), world_.memory_capacity, memory_short_);
    if (std::exchange(memory_short_, is_low) != is_low) world_.memory_changed(is_low);
    alarm_.set_at(period_end(kEvery), [this] { begin(); });
}

void SpaceWatch::ask(const WatchedFolder& folder, Moment now) {
    auto& known = known_[folder.path];
    if (known.asked) return;
    known.asked = now;
    known.is_essential = folder.is_essential;
    using Measured = Result<std::optional<api::DiskUsage>>;
    const auto look = [folder]() -> Measured {
        if (folder.is_essential) touch(folder);
        return measure_disk(folder);
    };
    disks_->run({"space at " + folder.path, "checking a disk"}, look,
                [this, &known](const Measured& measured) {
                    const auto previous =
                        std::exchange(known.usage, measured.value_or(std::nullopt));
                    if (known.usage) {
                        mark_shortages(*known.usage,
                                       previous.value_or(shortages_in(resumed_, known.usage->use)));
                    }
                    known.asked.reset();
                    judge(std::chrono::steady_clock::now());
                });
}

std::vector<api::DiskUsage> SpaceWatch::usage() const {
    std::vector<api::DiskUsage> out;
    for (const auto& [path, known] : known_) {
        if (known.usage) out.push_back(*known.usage);
    }
    return out;
}

std::string SpaceWatch::silence(Moment now) const {
    for (const auto& [path, known] : known_) {
        if (known.is_essential && known.asked && now - *known.asked >= kPatience) {
            return "waits for the disk of " + path;
        }
    }
    const auto oldest = world_.oldest_write ? world_.oldest_write() : std::nullopt;
    return oldest && now - *oldest >= kPatience ? "waits for its disk to take a write"
                                                : std::string{};
}

void SpaceWatch::judge(Moment now) {
    std::vector<Space> spaces;
    for (const auto& [path, known] : known_) {
        if (known.is_essential && known.usage) spaces.push_back({path, percent_free(*known.usage)});
    }
    short_ = std::any_of(spaces.begin(), spaces.end(),
                         [](const Space& one) { return one.free_percent < kShortPercent; });
    roomy_ = !spaces.empty() && are_roomy(spaces);
    const auto full = low_sentence(spaces, low_);
    low_ = !full.empty();
    const auto silent = silence(now);
    const auto state = !silent.empty() ? State::Silent : low_ ? State::Full : State::Well;
    if (std::exchange(state_, state) != state) world_.changed(silent.empty() ? full : silent);
    const auto warning = filling_warning(usage());
    if (std::exchange(filling_, warning) != warning && world_.filling) world_.filling(warning);
}

}  // namespace shoal::host
