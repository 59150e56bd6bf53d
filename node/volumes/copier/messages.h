// The payloads of frames (README.md).
#pragma once

#include "node/base/fields.h"
#include "node/base/wire.h"
#include "node/volumes/copier/frames.h"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace shoal::host::copier {

inline constexpr std::size_t kBlock = std::size_t{16} << 10U;
inline constexpr std::size_t kMaxDepth = 1000;
inline constexpr std::uint32_t kMaxPasses = 4;

struct Hello {
    std::uint64_t token = 0;  // It names the state that the index describes, and is 0 for none.
    std::map<std::string, Hash> roots{};  // the inode and birth time of each directory
};

auto fields(Is<Hello> auto& v) {
    return std::tie(v.token, v.roots);
}

// All of a file but its content.
struct Entry {
    std::string name{};
    std::uint32_t mode = 0;  // with the type
    std::uint32_t user = 0;
    std::uint32_t group = 0;
    std::int64_t seconds = 0;  // of the modification time
    std::uint32_t nanoseconds = 0;
    std::uint64_t size = 0;  // of a regular file
    std::string target{};    // of a symbolic link
    std::map<std::string, std::string> xattrs{};
};

auto fields(Is<Entry> auto& v) {
    return std::tie(v.name, v.mode, v.user, v.group, v.seconds, v.nanoseconds, v.size, v.target,
                    v.xattrs);
}

struct HardLink {
    std::string name{};
    Path target{};  // It begins with the name of the volume.
};

auto fields(Is<HardLink> auto& v) {
    return std::tie(v.name, v.target);
}

struct Closing {
    std::uint64_t token = 0;
    std::uint64_t shape = 0;
    std::uint32_t pause_ms = 0;
};

auto fields(Is<Closing> auto& v) {
    return std::tie(v.token, v.shape, v.pause_ms);
}

template <class T>
[[nodiscard]] T parse(ByteView payload) {
    auto value = wire::decode<T>(payload);
    well_formed(value.has_value(), "invalid payload");
    return std::move(*value);
}

// Parses the first frame of a stream or file, whose number is the version of the format.
template <class T>
[[nodiscard]] T parse_first(const Frame& frame, Tag tag) {
    well_formed(frame.tag == tag && frame.number == kFormat, "unknown format");
    return parse<T>(frame.payload);
}

}  // namespace shoal::host::copier
