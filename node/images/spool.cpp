#include "node/images/spool.h"

#include <system_error>

namespace shoal::host::images {

namespace fs = std::filesystem;

std::vector<fs::path> files_in(const std::string& folder) {
    std::vector<fs::path> out;
    std::error_code error;
    for (fs::directory_iterator at{folder, error}, end; !error && at != end; at.increment(error)) {
        out.push_back(at->path());
    }
    return out;
}

void remove_idle_blobs(const std::string& folder, std::chrono::minutes idle_max,
                       fs::file_time_type now) {
    std::error_code ignored;
    for (const auto& path : files_in(folder)) {
        if (path.filename().string().starts_with(kUploadPrefix)) continue;
        std::error_code gone;
        const auto touched = fs::last_write_time(path, gone);
        if (!gone && now - touched >= idle_max) fs::remove(path, ignored);
    }
}

}  // namespace shoal::host::images
