// How a program ended, in words for a person, and what memory had to do with it.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace shoal::host::oci {

// What lack of memory did to a container.
struct Shortage {
    bool killed = false;      // one process or more
    std::uint64_t limit = 0;  // of the container, in bytes; 0: it has none, so the node was short
    bool stayed_below_limit = false;  // The node was short although the container has a limit.
};

// "exited with status 3", "out of memory: killed by signal 9; its limit is 32 MiB". A program that
// exits by itself is not said to be out of memory, even if a child of it was killed before.
[[nodiscard]] std::string describe_exit(std::int32_t code, const Shortage& shortage);

[[nodiscard]] bool is_out_of_memory(std::int32_t code, const Shortage& shortage);

// Describes a shortage of a container that runs on.
[[nodiscard]] std::string describe(const Shortage& shortage);

// Returns a short sentence if the runtime's error is that it cannot execute the program, and else
// the error as it is.
[[nodiscard]] std::string describe_start_failure(const std::string& error);

// The memory limit in a container's runtime spec; 0: none.
[[nodiscard]] std::uint64_t memory_limit_in(std::string_view spec);

}  // namespace shoal::host::oci
