// Compares paths of the host. These functions block.
#pragma once

#include <filesystem>
#include <string>

namespace shoal::host {

[[nodiscard]] bool has_entries(const std::string& directory);
// Compares inodes, so that neither a symbolic link nor a bind mount hides the identity.
[[nodiscard]] bool is_same_file(const std::filesystem::path& one,
                                const std::filesystem::path& other);
[[nodiscard]] std::filesystem::path resolved_path(const std::string& path);
[[nodiscard]] bool is_at_or_below(const std::string& path, const std::string& directory);
// Many containers mount the same sockets, devices and kernel files, and none of those holds data.
[[nodiscard]] bool can_hold_data(const std::string& path);

}  // namespace shoal::host
