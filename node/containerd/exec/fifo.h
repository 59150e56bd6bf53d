// A named pipe between the loop and a process beside a container's program. It lies in memory, and
// its name goes with this object.
#pragma once

#include "node/base/result.h"

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace shoal::host::ctrd {

class Fifo {
public:
    // Below `folder`, which is made where it is missing.
    [[nodiscard]] static Result<Fifo> make(const std::string& folder, const std::string& name);

    // One that is there already.
    explicit Fifo(std::string path) : path_(std::move(path)) {}

    Fifo(Fifo&& other) noexcept : path_(std::exchange(other.path_, {})) {}

    Fifo(const Fifo&) = delete;
    Fifo& operator=(const Fifo&) = delete;
    Fifo& operator=(Fifo&&) = delete;

    ~Fifo() { remove(); }

    [[nodiscard]] const std::string& path() const { return path_; }

    enum class End : std::uint8_t { Read, Write, Both };
    // A descriptor that never waits, of whoever asks. Unavailable: `Write`, and nobody reads yet.
    [[nodiscard]] Result<int> open(End end) const;

    // Who has it open keeps it.
    void remove();

    // Leaves its name where it is.
    void leave() { path_.clear(); }

private:
    std::string path_;
};

// The names of all below `folder`.
[[nodiscard]] std::vector<std::string> fifos_in(const std::string& folder);

}  // namespace shoal::host::ctrd
