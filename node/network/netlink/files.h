// Reads and writes small files as a whole.
#pragma once

#include "node/base/result.h"

#include <string>
#include <string_view>
#include <vector>

namespace shoal::network {

// "doing: No such file or directory", with the code that fits `number` (an errno).
[[nodiscard]] Error system_error(const std::string& doing, int number);

[[nodiscard]] Result<std::string> read_file(const std::string& path);
// Into an existing file, in one write: sysctls.
[[nodiscard]] Result<void> overwrite(const std::string& path, std::string_view content);
// For a file that is mounted into a container. It is written over and then cut to length, so
// whoever reads meanwhile finds at least what both texts have.
[[nodiscard]] Result<void> write_over(const std::string& path, const std::string& text);
// A crash leaves the old file or the new one. Mode 0600.
[[nodiscard]] Result<void> replace_file(const std::string& path, std::string_view content);
// Missing is fine.
[[nodiscard]] Result<void> remove_file(const std::string& path);
// Makes the folder and its parents, new ones with mode 0700. It may exist.
[[nodiscard]] Result<void> make_directory(const std::string& path);
// Names, sorted; a missing folder is empty.
[[nodiscard]] Result<std::vector<std::string>> list_directory(const std::string& path);

}  // namespace shoal::network
