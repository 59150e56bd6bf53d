#include "node/compose/fields/handing_over.h"

#include "node/api/limits.h"
#include "node/compose/fields/mount_sources.h"

#include <utility>

namespace shoal::compose {

std::optional<job::File> HandingOver::file_at(const std::string& path, std::string target) {
    const auto content = from_.read(path);
    if (!content) return std::nullopt;
    const auto status = (from_.status ? from_.status(path) : std::nullopt).value_or(FileStatus{});
    return job::File{.target = std::move(target),
                     .content = to_blob(*content),
                     .uid = status.uid,
                     .gid = status.gid,
                     .mode = status.mode & 0777U};
}

bool HandingOver::has_room(const std::vector<job::File>& files) const {
    auto bytes = bytes_;
    for (const auto& file : files) {
        bytes += file.content.size();
    }
    return bytes <= api::kJobTextMax && count_ + files.size() <= job::kFilesMax;
}

std::optional<HandingOver::Handed> HandingOver::take(const job::Mount& mount) {
    Handed out;
    if (auto file = file_at(mount.source, mount.target)) {
        out.files.push_back(std::move(*file));
    } else {
        const auto names = from_.list ? from_.list(mount.source) : fail(Errc::NotFound, "none");
        if (!names) return std::nullopt;
        out.is_folder = true;
        for (const auto& name : *names) {
            if (name.ends_with('/')) {
                out.empty_directories.push_back(plain_path(mount.target + "/" + name));
                continue;
            }
            auto one = file_at(mount.source + "/" + name, mount.target + "/" + name);
            if (!one) return std::nullopt;
            out.files.push_back(std::move(*one));
        }
    }
    if (out.files.empty() || !has_room(out.files)) return std::nullopt;
    count_ += out.files.size();
    for (const auto& file : out.files) {
        bytes_ += file.content.size();
    }
    return out;
}

}  // namespace shoal::compose
