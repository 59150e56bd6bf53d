#include "node/containerd/mounts/root_folder.h"

#include "node/containerd/common/root_paths.h"
#include "node/platform/sys/files.h"

#include <algorithm>
#include <array>
#include <fcntl.h>
#include <filesystem>
#include <optional>
#include <string_view>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

namespace shoal::host::ctrd {
namespace {

namespace fs = std::filesystem;

using Facts = struct stat;

constexpr std::size_t kAttributeMax = 64 * 1024;  // the kernel's

std::optional<Facts> facts_of(const fs::path& path) {
    Facts out{};
    if (::lstat(path.c_str(), &out) != 0) return std::nullopt;
    return out;
}

Result<void> failed(const fs::path& path, const std::error_code& error) {
    const bool full = error == std::errc::no_space_on_device;
    return fail(full ? Errc::Full : Errc::Io,
                "copying the image's " + path.string() + ": " + error.message());
}

// File capabilities among them. Those that layers have as layers mean nothing elsewhere, and what
// the disk does not take is left out.
void copy_attributes(const fs::path& from, const fs::path& to) {
    const auto size = ::llistxattr(from.c_str(), nullptr, 0);
    if (size <= 0) return;
    std::string names(static_cast<std::size_t>(size), '\0');
    if (::llistxattr(from.c_str(), names.data(), names.size()) != size) return;
    for (std::string_view rest{names}; !rest.empty();) {
        const std::string name{rest.substr(0, rest.find('\0'))};
        rest.remove_prefix(std::min(rest.size(), name.size() + 1));
        if (name.starts_with("trusted.")) continue;
        std::string value(kAttributeMax, '\0');
        const auto got = ::lgetxattr(from.c_str(), name.c_str(), value.data(), value.size());
        if (got < 0) continue;
        (void)::lsetxattr(to.c_str(), name.c_str(), value.data(), static_cast<std::size_t>(got), 0);
    }
}

Result<void> take_over(const Facts& facts, const fs::path& from, const fs::path& to) {
    if (::lchown(to.c_str(), facts.st_uid, facts.st_gid) != 0) {
        return fail(io_error("changing the owner of", to));
    }
    copy_attributes(from, to);  // Another owner would have cost it its capabilities.
    if (S_ISLNK(facts.st_mode)) return {};
    if (::chmod(to.c_str(), facts.st_mode & 07777U) != 0) return fail(io_error("changing", to));
    const std::array<timespec, 2> times{facts.st_atim, facts.st_mtim};
    (void)::utimensat(AT_FDCWD, to.c_str(), times.data(), AT_SYMLINK_NOFOLLOW);
    return {};
}

Result<void> copy_folder(const fs::path& from, const fs::path& to);

Result<void> copy_entry(const fs::path& from, const fs::path& to) {
    const auto facts = facts_of(from);
    if (!facts) return fail(io_error("reading", from));
    std::error_code error;
    const auto there = facts_of(to);
    const bool both_folders = there && S_ISDIR(there->st_mode) && S_ISDIR(facts->st_mode);
    if (there && !both_folders) fs::remove_all(to, error);
    if (is_whiteout(*facts)) return {};
    if (S_ISDIR(facts->st_mode)) {
        if (!both_folders) fs::create_directory(to, error);
        return error ? failed(from, error) : copy_folder(from, to);
    }
    if (S_ISREG(facts->st_mode)) {
        fs::copy_file(from, to, error);
    } else if (S_ISLNK(facts->st_mode)) {
        fs::copy_symlink(from, to, error);
    } else {
        return {};  // Sockets, pipes and devices are made by programs that run.
    }
    return error ? failed(from, error) : take_over(*facts, from, to);
}

Result<void> copy_folder(const fs::path& from, const fs::path& to) {
    std::error_code error;
    if (is_opaque(from)) {
        for (const auto& entry : fs::directory_iterator{to, error}) {
            fs::remove_all(entry.path(), error);
        }
    }
    std::vector<fs::path> names;
    for (fs::directory_iterator at{from, error}, end; !error && at != end; at.increment(error)) {
        names.push_back(at->path().filename());
    }
    if (error) return failed(from, error);
    for (const auto& name : names) {
        if (auto copied = copy_entry(from / name, to / name); !copied) return copied;
    }
    const auto facts = facts_of(from);
    return facts ? take_over(*facts, from, to) : Result<void>{};
}

Result<void> fill_like_image(const Mounts& root, const FirstContent& content,
                             const std::string& into) {
    const auto layers = layers_of(root);
    const auto folder = find_in_root(layers, content.path);
    if (!folder || !S_ISDIR(folder->facts.st_mode)) {
        const auto& user = content.user;
        if (::lchown(into.c_str(), user.uid, user.gid) == 0) return {};
        return fail(io_error("changing the owner of", into));
    }
    if (content.copy) {
        for (const auto& layer : layers_with_folder(layers, folder->path)) {
            auto copied = copy_folder(fs::path{layer} / folder->path, into);
            if (!copied) return copied;
        }
    }
    return take_over(folder->facts, fs::path{folder->layer} / folder->path, into);
}

}  // namespace

Result<void> fill_from_root(const Mounts& root, const FirstContent& content,
                            const std::string& into) {
    auto filled = fill_like_image(root, content, into);
    if (!filled || !content.is_for_all_users || ::chmod(into.c_str(), 0777) == 0) return filled;
    return fail(io_error("changing", into));
}

}  // namespace shoal::host::ctrd
