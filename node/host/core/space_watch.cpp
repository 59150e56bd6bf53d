#include "node/host/core/space_watch.h"

#include "node/host/sys/period.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <fcntl.h>
#include <sys/statvfs.h>
#include <unistd.h>
#include <utility>

namespace shoal::host {
namespace {

constexpr std::size_t kDiskBlock = 4096;
// A larger disk counts as one of this size, because a few per cent of it are still plenty.
constexpr std::uint64_t kCountedBytesMax = 100ULL << 30U;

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

std::optional<Space> space_of(const std::string& folder) {
    struct statvfs facts {};

    if (folder.empty() || ::statvfs(folder.c_str(), &facts) != 0) return std::nullopt;
    const auto used = facts.f_blocks - facts.f_bfree;
    const auto usable =
        std::min<std::uint64_t>((used + facts.f_bavail) * facts.f_frsize, kCountedBytesMax);
    if (usable == 0) return std::nullopt;  // Not a disk.
    const auto available = std::min<std::uint64_t>(facts.f_bavail * facts.f_frsize, usable);
    return Space{folder, 100.0 * static_cast<double>(available) / static_cast<double>(usable)};
}

}  // namespace

std::string low_sentence(const std::vector<Space>& spaces, bool was_low) {
    const auto fullest = std::min_element(
        spaces.begin(), spaces.end(),
        [](const Space& a, const Space& b) { return a.free_percent < b.free_percent; });
    const double limit = was_low ? SpaceWatch::kEnoughPercent : SpaceWatch::kLowPercent;
    if (fullest == spaces.end() || fullest->free_percent >= limit) return {};
    return fmt::format("has less than {:.0f} % free at {}", limit, fullest->folder);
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
    alarm_.set_at(period_end(kEvery), [this] { begin(); });
}

void SpaceWatch::ask(const WatchedFolder& folder, Moment now) {
    auto& known = known_[folder.path];
    if (known.asked) return;
    known.asked = now;
    const auto look = [folder]() -> Result<std::optional<Space>> {
        touch(folder);
        return space_of(folder.path);
    };
    disks_->run({"space at " + folder.path, "checking a disk"}, look,
                [this, path = folder.path](const Result<std::optional<Space>>& space) {
                    known_[path] = {.space = space.value_or(std::nullopt)};
                    judge(std::chrono::steady_clock::now());
                });
}

std::string SpaceWatch::silence(Moment now) const {
    for (const auto& [path, known] : known_) {
        if (known.asked && now - *known.asked >= kPatience) {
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
        if (known.space) spaces.push_back(*known.space);
    }
    short_ = std::any_of(spaces.begin(), spaces.end(),
                         [](const Space& one) { return one.free_percent < kShortPercent; });
    roomy_ = !spaces.empty() && are_roomy(spaces);
    const auto full = low_sentence(spaces, low_);
    low_ = !full.empty();
    const auto silent = silence(now);
    const auto state = !silent.empty() ? State::Silent : low_ ? State::Full : State::Well;
    if (std::exchange(state_, state) != state) world_.changed(silent.empty() ? full : silent);
}

}  // namespace shoal::host
