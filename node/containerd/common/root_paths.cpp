#include "node/containerd/common/root_paths.h"

#include <algorithm>
#include <array>
#include <deque>
#include <filesystem>
#include <string_view>
#include <sys/sysmacros.h>
#include <sys/xattr.h>
#include <system_error>

namespace shoal::host::ctrd {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kLinksMax = 40;  // as the kernel's
// How many parts a path may have, its links followed. Each part is looked up in each layer while
// the agent waits, and an image must not keep it for long.
constexpr std::size_t kPartsMax = 500;

struct Look {
    std::optional<struct stat> facts{};  // of the path in one layer
    bool hides = false;                  // what the layers below have there is not seen
};

// The path has no links where it is seen; one of a layer below that is hidden is not followed.
Look look(const std::string& layer, const std::string& path) {
    Look out;
    fs::path at{layer};
    const fs::path wanted{path};
    for (auto part = wanted.begin(); part != wanted.end(); ++part) {
        at /= *part;

        struct stat facts {};

        if (::lstat(at.c_str(), &facts) != 0) return out;
        const bool is_folder = S_ISDIR(facts.st_mode);
        out.hides = out.hides || !is_folder || is_opaque(at.string());
        if (std::next(part) == wanted.end()) {
            if (!is_whiteout(facts)) out.facts = facts;
        } else if (!is_folder) {
            return out;
        }
    }
    return out;
}

void put_in_front(std::deque<std::string>& parts, const fs::path& path) {
    std::deque<std::string> more;
    for (const auto& part : path.relative_path()) {
        if (!part.empty() && part != ".") more.push_back(part.string());
    }
    parts.insert(parts.begin(), more.begin(), more.end());
}

}  // namespace

bool is_whiteout(const struct stat& facts) {
    return S_ISCHR(facts.st_mode) && facts.st_rdev == makedev(0, 0);
}

bool is_opaque(const std::string& folder) {
    std::array<char, 2> value{};
    const auto got =
        ::lgetxattr(folder.c_str(), "trusted.overlay.opaque", value.data(), value.size());
    return got == 1 && value[0] == 'y';
}

std::vector<std::string> layers_of(const Mounts& mounts) {
    constexpr std::string_view kLower = "lowerdir=";
    std::vector<std::string> out;
    for (const Mount& mount : mounts) {
        if (mount.type == "bind") out.push_back(mount.source);
        for (const std::string_view option : mount.options) {
            if (!option.starts_with(kLower)) continue;
            auto rest = option.substr(kLower.size());
            while (!rest.empty()) {
                const auto end = rest.find(':');
                out.emplace_back(rest.substr(0, end));
                rest = end == std::string_view::npos ? std::string_view{} : rest.substr(end + 1);
            }
        }
    }
    return out;
}

std::optional<RootEntry> find_in_root(const std::vector<std::string>& layers,
                                      const std::string& path) {
    RootEntry out;
    out.facts.st_mode = S_IFDIR;
    std::deque<std::string> parts;
    put_in_front(parts, path);
    std::size_t links = 0;
    for (std::size_t steps = 0; !parts.empty(); ++steps) {
        if (steps == kPartsMax) return std::nullopt;
        const auto part = parts.front();
        parts.pop_front();
        if (part == "..") {  // The root's own parent is the root.
            put_in_front(parts, fs::path{out.path}.parent_path());
            out = RootEntry{};
            out.facts.st_mode = S_IFDIR;
            continue;
        }
        if (!S_ISDIR(out.facts.st_mode)) return std::nullopt;
        const auto next = (fs::path{out.path} / part).string();
        std::optional<RootEntry> found;
        for (const auto& layer : layers) {
            const auto seen = look(layer, next);
            if (seen.facts) found = RootEntry{next, layer, *seen.facts};
            if (seen.facts || seen.hides) break;
        }
        if (!found) return std::nullopt;
        if (!S_ISLNK(found->facts.st_mode)) {
            out = std::move(*found);
            continue;
        }
        std::error_code error;
        const auto target = fs::read_symlink(fs::path{found->layer} / next, error);
        if (error || ++links > kLinksMax) return std::nullopt;
        if (target.is_absolute()) out.path.clear();
        put_in_front(parts, target);
    }
    return out;
}

std::vector<std::string> layers_with_folder(const std::vector<std::string>& layers,
                                            const std::string& path) {
    std::vector<std::string> out;
    for (const auto& layer : layers) {
        const auto seen = look(layer, path);
        if (seen.facts && S_ISDIR(seen.facts->st_mode)) out.push_back(layer);
        if (seen.hides) break;
    }
    std::reverse(out.begin(), out.end());
    return out;
}

}  // namespace shoal::host::ctrd
