#include "node/host/features/imports/host_paths.h"

#include <system_error>

namespace shoal::host {

namespace fs = std::filesystem;

bool has_entries(const std::string& directory) {
    std::error_code unreadable;
    return !fs::is_empty(directory, unreadable) && !unreadable;
}

bool is_same_file(const fs::path& one, const fs::path& other) {
    std::error_code ignored;
    return one == other || fs::equivalent(one, other, ignored);
}

fs::path resolved_path(const std::string& path) {
    std::error_code unresolved;
    const auto resolved = fs::weakly_canonical(path, unresolved);
    return unresolved ? fs::path{path} : resolved;
}

bool is_at_or_below(const std::string& path, const std::string& directory) {
    for (auto at = resolved_path(path);; at = at.parent_path()) {
        if (is_same_file(at, directory)) return true;
        if (!at.has_relative_path()) return false;
    }
}

bool can_hold_data(const std::string& path) {
    std::error_code ignored;
    if (!path.starts_with('/') || fs::is_other(path, ignored)) return false;
    const auto top = path.substr(0, path.find('/', 1));
    return top != "/dev" && top != "/proc" && top != "/sys";
}

}  // namespace shoal::host
