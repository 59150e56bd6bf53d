// A pass: compares trees with an index, updates the index, and emits the steps that update the
// copy.
#pragma once

#include "node/volumes/copier/index.h"

#include <cstdint>
#include <functional>
#include <map>
#include <string>

namespace shoal::host::copier {

// Smaller files are read sooner than they are cloned.
inline constexpr std::uint64_t kCloneSize = std::uint64_t{1} << 20U;

struct OpenRoot {
    Descriptor handle{};
    bool excluded = false;
};

using OpenRoots = std::map<std::string, OpenRoot>;

enum class PassKind : std::uint8_t {
    Running,  // It flushes files, so that they can settle.
    Final,
    OfCopy,  // It builds the index of a copy.
};

struct Pass {
    PassKind kind = PassKind::Running;
    Sink sink{};
    // It is called between any two pieces of work, and may throw.
    std::function<void()> check = [] {};
    // It sees each file that must be read. From kCloneSize on it may return true, call
    // compare_blocks() later, and insert those steps at this point.
    std::function<bool(int file, Item& item, const Path& path)> defer{};
};

// Returns whether the index has changed.
bool scan(const OpenRoots& roots, Item& top, const Pass& pass);

// Reads the first item.size bytes, updates item.blocks, and emits Data and Hole steps.
void compare_blocks(int file, Item& item, const Pass& pass);

}  // namespace shoal::host::copier
