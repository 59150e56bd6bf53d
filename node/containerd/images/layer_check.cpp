#include "node/containerd/images/layer_check.h"

#include "node/containerd/common/root_paths.h"
#include "node/containerd/images/archive.h"

#include <filesystem>
#include <fstream>
#include <utility>

namespace shoal::host::ctrd {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kComparedAtOnce = std::size_t{64} << 10U;

class LayerCheck {
public:
    LayerCheck(Archive& archive, std::string directory)
        : archive_(archive), directory_(std::move(directory)) {}

    bool has(const Archive::Entry& entry) {
        const fs::path name{entry.path};
        if (name.filename().native().starts_with(".wh.")) return true;  // It deletes a file.
        // The layer's links must not lead to files of the host.
        const auto parent = find_in_root({directory_}, name.parent_path());
        if (!parent) return false;
        const auto path = fs::path{directory_} / parent->path / name.filename();
        std::error_code error;
        const auto status = fs::symlink_status(path, error);
        if (fs::is_symlink(status)) return fs::read_symlink(path, error).native() == entry.links_to;
        return fs::is_regular_file(status) && (!entry.links_to.empty() || has_content(path));
    }

private:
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
        const auto entry = archive->next();
        if (!entry) return fail(entry.error());
        if (!*entry) return {};
        if (!check.has(**entry)) return fail(Errc::Malformed, (*entry)->path + " is damaged");
    }
}

}  // namespace shoal::host::ctrd
