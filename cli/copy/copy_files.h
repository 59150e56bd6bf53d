// The files that `shoal cp` makes on this machine. An archive is unpacked into a staging folder and
// then moved into place, so that a failed transfer changes nothing.
#pragma once

#include "node/base/result.h"

#include <filesystem>

namespace shoal::cli {

// A new folder in `parent`, which is removed with this object.
class StagingFolder {
public:
    explicit StagingFolder(const std::filesystem::path& parent);
    ~StagingFolder();
    StagingFolder(const StagingFolder&) = delete;
    StagingFolder& operator=(const StagingFolder&) = delete;

    // It is empty if the folder could not be made.
    [[nodiscard]] const std::filesystem::path& path() const { return path_; }

private:
    std::filesystem::path path_{};
};

// Moves `from` to `to`. Folders that exist get the new content and keep their owner and mode.
// Links are not followed, since an earlier copy may have made them. A file never replaces a folder,
// nor a folder a file.
[[nodiscard]] Result<void> move_into_place(const std::filesystem::path& from,
                                           const std::filesystem::path& to);

}  // namespace shoal::cli
