#include "node/containerd/images/layer_check.h"

#include "node/containerd/common/root_paths.h"
#include "node/containerd/images/archive.h"

#include <filesystem>
#include <fstream>
#include <optional>
#include <string_view>
#include <sys/stat.h>
#include <utility>

namespace shoal::host::ctrd {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kComparedAtOnce = std::size_t{64} << 10U;

// These names delete a file of the lower layers, and all that they have in a directory.
constexpr std::string_view kWhiteoutPrefix = ".wh.";
constexpr std::string_view kOpaqueMarker = ".wh..wh..opq";

// Returns a path below the root, without "." or ".." and without a final slash.
fs::path normal_path(const std::string& name) {
    return fs::path{"/" + name + "/"}.lexically_normal().parent_path().relative_path();
}

class LayerCheck {
public:
    LayerCheck(Archive& archive, std::string directory)
        : archive_(archive), directory_(std::move(directory)) {}

    bool has(const Archive::Entry& entry) {
        const auto name = normal_path(entry.path);
        if (name.empty()) return true;  // containerd ignores an entry for the root.
        const std::string file = name.filename();
        if (file == kOpaqueMarker) {
            const auto parent = find(name.parent_path());
            return parent && is_opaque(parent->path);
        }
        if (file.starts_with(kWhiteoutPrefix)) {
            const auto whiteout = find(name.parent_path() / file.substr(kWhiteoutPrefix.size()));
            return whiteout && is_whiteout(whiteout->facts);
        }
        const auto found = find(name);
        return found && matches(*found, entry);
    }

private:
    struct File {
        fs::path path{};
        struct stat facts{};
    };

    // The layer's links must not lead to files of the host. The last one is not followed at all.
    [[nodiscard]] std::optional<File> find(const fs::path& name) const {
        const auto parent = find_in_root({directory_}, name.parent_path());
        if (!parent) return std::nullopt;
        File out{.path = fs::path{directory_} / parent->path / name.filename()};
        if (::lstat(out.path.c_str(), &out.facts) != 0) return std::nullopt;
        return out;
    }

    bool matches(const File& file, const Archive::Entry& entry) {
        if (entry.is_hard_link) {
            const auto target = find(normal_path(entry.links_to));
            return target && target->facts.st_ino == file.facts.st_ino;
        }
        if (file.facts.st_uid != entry.uid || file.facts.st_gid != entry.gid) return false;
        if (S_ISLNK(entry.mode)) {
            std::error_code error;
            return fs::read_symlink(file.path, error).native() == entry.links_to;
        }
        return file.facts.st_mode == entry.mode && (!S_ISREG(entry.mode) || has_content(file.path));
    }

    bool has_content(const fs::path& path) {
        std::ifstream file{path, std::ios::binary};
        for (;;) {
            const auto size = archive_.read(expected_.data(), expected_.size());
            if (!size || !file) return false;
            if (*size == 0) return file.peek() == std::ifstream::traits_type::eof();
            file.read(found_.data(), static_cast<std::streamsize>(*size));
            if (found_.compare(0, *size, expected_, 0, *size) != 0) return false;
        }
    }

    Archive& archive_;
    std::string directory_;
    std::string expected_ = std::string(kComparedAtOnce, '\0');
    std::string found_ = expected_;
};

}  // namespace

Result<void> check_layer(const std::string& blob, const std::string& directory) {
    auto archive = Archive::open(blob);
    if (!archive) return fail(archive.error());
    LayerCheck check{*archive, directory};
    for (;;) {
        const auto entry = archive->next_of_any_type();
        if (!entry) return fail(entry.error());
        if (!*entry) return {};
        if (!check.has(**entry))
            return fail(Errc::Malformed, (*entry)->path + " differs from the image");
    }
}

}  // namespace shoal::host::ctrd
