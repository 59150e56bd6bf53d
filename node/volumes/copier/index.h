// The index, which describes what a copy holds, and the cheap summaries of a tree.
#pragma once

#include "node/volumes/copier/messages.h"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace shoal::host::copier {

using BlockHash = std::pair<std::uint64_t, Hash>;  // The first is the offset.

// The top item has the volumes as its children.
struct Item {
    std::uint32_t type = 0;  // the S_IFMT bits, or 0 if the file must be created anew
    bool linked = false;     // It is a further name of an earlier item.
    std::uint64_t size = 0;
    Hash digest{};                    // of its Entry or HardLink
    std::uint64_t stamp = 0;          // stamp_of() the source if that is settled, else 0
    std::vector<BlockHash> blocks{};  // in order, without those that are all zeros
    std::map<std::string, Item> children{};
};

// The blocks and children have frames of their own.
auto fields(Is<Item> auto& v) {
    return std::tie(v.type, v.linked, v.size, v.digest, v.stamp);
}

void write_index(const Item& top, const Sink& sink);
[[nodiscard]] Item read_index(const Source& source);

// A hash of the inode number, mode, size and times. It is never 0.
[[nodiscard]] std::uint64_t stamp_of(const Stat& facts);
// A hash of all paths, types and sizes, which is the same on every file system.
[[nodiscard]] std::uint64_t shape_of(const Item& top, std::uint64_t seed = 0);

struct Survey {
    std::uint64_t shape = 0;
    std::uint64_t fingerprint = 0;  // of all paths and stamps
    std::uint64_t size = 0;         // on disk
};

// Reads no content. It leaves out what lies below a mount or too deep for a round.
[[nodiscard]] Survey survey(int directory);

}  // namespace shoal::host::copier
