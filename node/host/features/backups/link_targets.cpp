#include "node/host/features/backups/link_targets.h"

#include "node/base/ascii.h"
#include "node/base/utf8.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <fcntl.h>
#include <filesystem>
#include <map>
#include <string_view>
#include <sys/stat.h>
#include <unistd.h>

namespace shoal::host::backup {
namespace {

// Each tag is an argument of restic, and Linux usually allows 2 MiB for all of them.
constexpr std::size_t kLinkTagsMax = std::size_t{1} << 20U;
constexpr std::size_t kArgumentOverhead = 16;

bool has_replacement_character(const std::string& target) {
    return target.find("\xEF\xBF\xBD") != std::string::npos;
}

// Calls `see` with the relative path and the target of each link. It follows none below `root`.
void for_each_link(const std::filesystem::path& root, const auto& see) {
    namespace fs = std::filesystem;
    for (std::vector<fs::path> pending(1); !pending.empty();) {
        const auto directory = std::move(pending.back());
        pending.pop_back();
        std::error_code failure;
        for (fs::directory_iterator at{root / directory, failure}, end; !failure && at != end;
             at.increment(failure)) {
            std::error_code ignored;
            if (at->is_symlink(ignored)) {
                see((directory / at->path().filename()).native(),
                    fs::read_symlink(at->path(), ignored).native());
            } else if (at->is_directory(ignored)) {
                pending.push_back(directory / at->path().filename());
            }
        }
    }
}

bool restore_times(const std::string& path, const struct stat& earlier) {
    const std::array times{earlier.st_atim, earlier.st_mtim};
    return ::utimensat(AT_FDCWD, path.c_str(), times.data(), AT_SYMLINK_NOFOLLOW) == 0;
}

bool retarget_link(const std::filesystem::path& path, const std::string& target) {
    struct stat link = {};
    struct stat parent = {};
    return ::lstat(path.c_str(), &link) == 0 && ::lstat(path.parent_path().c_str(), &parent) == 0 &&
           ::unlink(path.c_str()) == 0 && ::symlink(target.c_str(), path.c_str()) == 0 &&
           ::lchown(path.c_str(), link.st_uid, link.st_gid) == 0 && restore_times(path, link) &&
           restore_times(path.parent_path(), parent);
}

}  // namespace

std::string hex_of_bytes(std::string_view bytes) {
    std::string out;
    for (const char byte : bytes) {
        out += fmt::format("{:02x}", static_cast<unsigned char>(byte));
    }
    return out;
}

std::string bytes_of_hex(std::string_view text) {
    std::string out;
    for (; text.size() >= 2; text.remove_prefix(2)) {
        const auto byte = parse_number<unsigned>(text.substr(0, 2), 16).value_or(0);
        if (byte == 0) return {};
        out += static_cast<char>(byte);
    }
    return text.empty() ? out : "";
}

// A target that really has U+FFFD gets a tag too, or its restore would be in doubt.
Words link_tags(const std::string& root) {
    Words out;
    std::size_t size = 0;
    for_each_link(root, [&](const std::string& path, const std::string& target) {
        if (is_utf8(target) && !has_replacement_character(target)) return;
        auto tag = fmt::format("link={}:{}", hex_of_bytes(path), hex_of_bytes(target));
        if (size + tag.size() >= kLinkTagsMax) return;
        size += tag.size() + kArgumentOverhead;
        out.push_back(std::move(tag));
    });
    return out;
}

Words repair_links(const std::string& root, const Snapshot& snapshot) {
    std::map<std::string, std::string> targets;
    for (const auto& tag : snapshot.values("link")) {
        const auto parts = split(tag, ':');
        if (parts.size() == 2) targets[bytes_of_hex(parts[0])] = bytes_of_hex(parts[1]);
    }
    Words doubtful;
    for_each_link(root, [&](const std::string& path, const std::string& target) {
        if (has_replacement_character(target)) doubtful.push_back(path);
    });
    std::erase_if(doubtful, [&](const std::string& path) {
        const auto& target = targets[path];
        return !target.empty() && retarget_link(std::filesystem::path{root} / path, target);
    });
    std::ranges::sort(doubtful);
    return doubtful;
}

}  // namespace shoal::host::backup
