// Watches the disks of this node: those of its data directory, its volumes and containerd. While
// an essential one is full or does not answer, the node takes no further work. The same
// periodic check notices when the node is short of memory.
#pragma once

#include "node/api/endpoints/hosts.h"
#include "node/platform/sys/alarm.h"
#include "node/platform/sys/disks.h"
#include "node/runtime/oci/usage.h"

#include <asio/io_context.hpp>

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace shoal::host {

// Free space in per cent of what an ordinary user may fill; nothing if the folder cannot be asked.
struct Space {
    std::string folder{};
    double free_percent = 100;
};

struct WatchedFolder {
    std::string path{};
    std::string file{};        // in it, to be read from the disk itself; may be empty
    std::string use{};         // see api::DiskUsage
    bool is_essential = true;  // false: it is only measured, and may not exist yet
};

class SpaceWatch {
public:
    using Moment = std::chrono::steady_clock::time_point;

    struct World {
        std::function<std::vector<WatchedFolder>()> folders{};
        // Told on a change: what is wrong with which folder, in words; empty once nothing is.
        std::function<void(const std::string& wrong)> changed{};
        // Since when the journal has waited for its disk; may be empty.
        std::function<std::optional<Moment>()> oldest_write{};
        // Receives each new result of filling_warning(); may be empty.
        std::function<void(const std::string& warning)> filling{};
        // Measures the memory for containers; may be empty.
        std::function<oci::Memory()> memory{};
        std::uint64_t memory_capacity = 0;  // of the node
        // Receives each new result of is_memory_short().
        std::function<void(bool is_short)> memory_changed{};
    };

    static constexpr std::chrono::seconds kEvery{2};
    // How long a disk may take to answer. It is just under the interval, so that the next check
    // notices it, and the node gets no further work within 5 s after its disk has died.
    static constexpr std::chrono::milliseconds kPatience{1900};
    static constexpr double kLowPercent = 5;
    static constexpr double kEnoughPercent = 6;  // higher, so that the state does not flutter
    static constexpr double kShortPercent = 10;  // unused images may be removed; a warning begins
    static constexpr double kRelievedPercent = 12;  // the warning ends
    static constexpr double kRoomyPercent = 20;     // there is room for more than this node needs

    SpaceWatch(asio::io_context& loop, std::shared_ptr<Disks> disks, World world);

    // The shortages in this warning from before the agent's restart last until they are relieved.
    void resume(const std::string& warning) { resumed_ = warning; }

    // Checks at once, and then periodically.
    void begin();

    // Judges what is known at this moment.
    void judge(Moment now);

    [[nodiscard]] bool is_short() const { return short_; }

    [[nodiscard]] bool is_roomy() const { return roomy_; }

    // The last measurement of each folder.
    [[nodiscard]] std::vector<api::DiskUsage> usage() const;

private:
    enum class State : std::uint8_t { Well, Full, Silent };

    struct Known {
        std::optional<Moment> asked{};  // and not answered yet
        std::optional<api::DiskUsage> usage{};
        bool is_essential = true;
    };

    void ask(const WatchedFolder& folder, Moment now);
    [[nodiscard]] std::string silence(Moment now) const;

    std::shared_ptr<Disks> disks_;
    World world_;
    Alarm alarm_;
    std::map<std::string, Known> known_;  // by path
    State state_ = State::Well;           // as last told
    std::string filling_;                 // as last told
    std::string resumed_;
    bool low_ = false;
    bool short_ = false;
    bool roomy_ = false;
    bool memory_short_ = false;  // as last told
};

// The sentence for the fullest of these, or nothing. `was_low`: it takes more to be well again.
[[nodiscard]] std::string low_sentence(const std::vector<Space>& spaces, bool was_low);

// Sets `low_space` and `low_inodes`, which depend on those of the previous measurement.
void mark_shortages(api::DiskUsage& disk, const api::DiskUsage& previous);

// For example "running out of inodes for data, volumes"; empty if nothing is low.
[[nodiscard]] std::string filling_warning(const std::vector<api::DiskUsage>& disks);

// Memory is short below 10 %, until 15 % is available. It counts as at most the node's capacity, so
// that a small node on a large host is not judged by the size of that host.
[[nodiscard]] bool is_memory_short(oci::Memory memory, std::uint64_t capacity, bool was_short);

// Each of these has room for more than is used here: for spare copies of images, say.
[[nodiscard]] bool are_roomy(const std::vector<Space>& spaces);

}  // namespace shoal::host
