// Places in containers and on this machine, as `shoal cp` is told them.
#pragma once

#include <string>
#include <vector>

namespace shoal::cli {

struct CopyEnd {
    std::string replica{};  // as typed; empty: on this machine
    std::string path{};
};

// "web:/etc/hosts" is in a container; "./a:b", "/a:b" and "a" are here.
[[nodiscard]] CopyEnd copy_end(const std::string& text);

// A path as tar wants it: the folder it works in, and what is packed there.
struct PackedPath {
    std::string folder{};
    std::string name{};  // "." for all that is in the folder
};

[[nodiscard]] PackedPath packed_path(std::string path);

// What makes GNU tar pack `from` under the name `to`.
[[nodiscard]] std::string renaming(const std::string& from, const std::string& to);

}  // namespace shoal::cli
