#include "node/host/features/backups/source.h"

#include "node/base/ascii.h"
#include "node/platform/sys/files.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sys/stat.h>
#include <vector>

namespace shoal::host::backup {
namespace {

std::string escape_as_in_mountinfo(const std::string& path) {
    std::string out;
    for (const char c : path) {
        const bool is_special = c == ' ' || c == '\t' || c == '\n' || c == '\\';
        out += is_special ? fmt::format("\\{:03o}", static_cast<int>(c)) : std::string(1, c);
    }
    return out;
}

}  // namespace

// Device numbers would miss a bind mount, and would take a btrfs subvolume for a mount.
Result<void> check_no_mounts_below(const std::string& path) {
    std::error_code failure;
    const auto real = std::filesystem::canonical(path, failure);
    if (failure) return fail(Errc::Io, "the data cannot be read: " + failure.message());
    const auto prefix = escape_as_in_mountinfo(real / "");
    std::ifstream table{"/proc/self/mountinfo"};
    if (!table) return fail(io_error("reading", "/proc/self/mountinfo"));
    for (std::string line; std::getline(table, line);) {
        const auto columns = split(line, ' ');
        if (columns.size() < 5 || !columns[4].starts_with(prefix) || columns[4] == prefix) continue;
        return fail(Errc::Io, fmt::format("the volume contains a mount\n{} is a mount point; "
                                          "unmount it, or mount it outside the volume",
                                          columns[4].substr(prefix.size())));
    }
    return {};
}

std::uint64_t allocated_bytes(const std::string& path) {
    namespace fs = std::filesystem;
    std::uint64_t bytes = 0;
    std::vector<fs::path> directories;
    const auto count = [&](const fs::path& entry) {
        struct stat facts = {};
        if (::lstat(entry.c_str(), &facts) != 0) return;
        if (S_ISDIR(facts.st_mode)) directories.push_back(entry);
        // Each name of a file counts for its share.
        bytes += static_cast<std::uint64_t>(facts.st_blocks) * 512 /
                 std::max<std::uint64_t>(facts.st_nlink, 1);
    };
    std::error_code failure;
    count(fs::canonical(path, failure));
    while (!directories.empty()) {
        fs::directory_iterator at{directories.back(), failure};
        directories.pop_back();
        for (; !failure && at != fs::directory_iterator{}; at.increment(failure)) {
            count(at->path());
        }
    }
    return bytes;
}

}  // namespace shoal::host::backup
