// Freezes cgroups of either version for a limited time.
#pragma once

#include "node/volumes/copier/system.h"

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <future>
#include <string>
#include <thread>
#include <vector>

namespace shoal::host::copier {

// A thread of its own thaws at the deadline, whatever the caller is stuck in. A process has at most
// one pause at a time.
class Pause {
public:
    // That thread calls `thawed`, unless thawing fails.
    Pause(std::vector<std::string> cgroups, std::chrono::milliseconds limit,
          std::function<void()> thawed);
    Pause(const Pause&) = delete;
    Pause& operator=(const Pause&) = delete;
    ~Pause();

    // Returns when the kernel reports all cgroups as frozen.
    void freeze();

    [[nodiscard]] bool over() const { return over_; }

    // False if the deadline has passed, or if something else has thawed a cgroup.
    [[nodiscard]] bool holds() const;
    // Thaws, and returns the length of the pause in milliseconds.
    std::uint32_t end();

private:
    bool try_to_freeze(std::chrono::milliseconds limit);

    std::vector<std::string> cgroups_;
    Steady::time_point start_ = Steady::now();
    std::atomic<bool> over_ = false;
    std::promise<void> ended_;
    std::future<Result<void>> timer_;
};

// Any thread may call it.
[[noreturn]] void thaw_and_exit(int status);

}  // namespace shoal::host::copier
