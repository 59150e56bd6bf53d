// The folder where images wait until they are whole: archives that clients send, blobs from other
// nodes.
#pragma once

#include <chrono>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::host::images {

// What the names of archives begin with; those of blobs are digests.
inline constexpr std::string_view kUploadPrefix = "upload-";

// What lies in a folder, as far as it can be read.
[[nodiscard]] std::vector<std::filesystem::path> files_in(const std::string& folder);

// Removes the blobs that nobody has added to for so long: nobody came back for the rest.
void remove_idle_blobs(const std::string& folder, std::chrono::minutes idle_max,
                       std::filesystem::file_time_type now);

}  // namespace shoal::host::images
