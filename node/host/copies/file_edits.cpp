#include "node/host/copies/file_edits.h"

#include "node/volumes/copier/system.h"

#include <algorithm>
#include <array>
#include <cstdio>
#include <fcntl.h>
#include <filesystem>
#include <sys/sendfile.h>

namespace shoal::host::copies {
namespace {

namespace fs = std::filesystem;
using copier::must;

constexpr std::size_t kStampedFilesMax = 100'000;
constexpr std::size_t kStampedPathMax = 1024;
constexpr std::size_t kEditBytesMax = std::size_t{700} * 1024;  // less than 1 MiB in base64
constexpr std::size_t kEditOverhead = 100;
constexpr const char* kUnfinishedEdit = ".shoal-edit";

bool is_stamped_type(std::uint32_t mode) {
    return S_ISREG(mode) || S_ISDIR(mode) || S_ISLNK(mode);
}

FileStamp stamp_of(const copier::Stat& file) {
    if (S_ISDIR(file.st_mode)) return {file.st_mode, file.st_uid, file.st_gid};
    return {file.st_mode, file.st_uid,         file.st_gid,
            file.st_size, file.st_mtim.tv_sec, file.st_mtim.tv_nsec};
}

// Owners and permissions do not count, because many images set them at each start.
bool is_same_version(const FileStamp& a, const FileStamp& b) {
    return (a.mode & S_IFMT) == (b.mode & S_IFMT) && a.size == b.size && a.seconds == b.seconds &&
           a.nanoseconds == b.nanoseconds;
}

// An O_PATH handle, which is not open if the file is missing or lies behind a link.
os::Descriptor find_without_links(const fs::path& path) {
    auto at = copier::open_path("/", O_PATH);
    for (const auto& name : path.relative_path()) {
        at = os::Descriptor{::openat(at.get(), name.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC)};
        if (at.open()) continue;
        must(errno == ENOENT || errno == ENOTDIR, "open", path);
        break;
    }
    return at;
}

FileStamp stamp_of(const os::Descriptor& handle) {
    return handle.open() ? stamp_of(copier::stat_of(handle.get())) : FileStamp{};
}

void add_stamps(const os::Descriptor& handle, const std::string& file, FileStamps& out) {
    const auto stamp = stamp_of(handle);
    if (!is_stamped_type(stamp.mode)) return;
    if (out.size() > kStampedFilesMax) throw copier::Failure{"it has more than 100000 files"};
    if (file.size() > kStampedPathMax) throw copier::Failure{"a path in it is too long"};
    out[file] = stamp;
    if (!S_ISDIR(stamp.mode)) return;
    const auto prefix = file + "/";
    for (const auto& name : copier::sorted_names(handle.get())) {
        add_stamps(copier::find_in(handle.get(), name), prefix + name, out);
    }
}

void read_edited_file(const std::string& path, FileEdit& edit) {
    const auto handle = find_without_links(path);
    const auto mode = stamp_of(handle).mode;
    auto& content = edit.content;
    content.resize(
        std::min(static_cast<std::size_t>(edit.after.size - edit.offset), kEditBytesMax));
    if (S_ISLNK(mode)) {
        auto* text = reinterpret_cast<char*>(content.data());
        must(::readlinkat(handle.get(), "", text, content.size()) >= 0, "read", path);
    } else if (S_ISREG(mode)) {
        content.resize(copier::read_at(copier::reopen(handle.get(), O_RDONLY).get(), content,
                                       static_cast<std::uint64_t>(edit.offset)));
    }
    if (stamp_of(handle) != edit.after) throw copier::Failure{path + " is still being edited"};
}

os::Descriptor open_parent_of(const fs::path& path) {
    const auto parent = find_without_links(path.parent_path());
    if (!S_ISDIR(stamp_of(parent).mode))
        throw copier::Failure{"there is no directory " + path.parent_path().string()};
    return copier::reopen(parent.get(), O_RDONLY);
}

// A directory stays if it has files that the edits do not name.
void remove_other_type(const fs::path& path, const FileStamp& wanted) {
    const auto mode = stamp_of(find_without_links(path)).mode;
    if (mode == 0 || (mode & S_IFMT) == (wanted.mode & S_IFMT)) return;
    const auto parent = open_parent_of(path);
    const auto name = path.filename();
    const int removed = ::unlinkat(parent.get(), name.c_str(), S_ISDIR(mode) ? AT_REMOVEDIR : 0);
    must(removed == 0 || errno == ENOTEMPTY, "remove", path);
    must(::fsync(parent.get()) == 0, "remove", path);
}

void set_owner_and_mode(const os::Descriptor& file, const FileStamp& stamp, const fs::path& path) {
    must(file.open() && ::fchown(file.get(), stamp.uid, stamp.gid) == 0 &&
             ::fchmod(file.get(), stamp.mode & 07777U) == 0 && ::fsync(file.get()) == 0,
         "write", path);
}

void set_edited_time(int parent, const char* name, const FileStamp& stamp, const fs::path& path) {
    const std::array<timespec, 2> times{{{0, UTIME_OMIT}, {stamp.seconds, stamp.nanoseconds}}};
    must(::utimensat(parent, name, times.data(), AT_SYMLINK_NOFOLLOW) == 0, "write", path);
}

// Each piece gives the spool the file's time, so pieces of two versions are never mixed.
void spool_piece(const std::string& spool, const fs::path& path, const FileEdit& edit) {
    const int flags = O_WRONLY | O_CREAT | O_CLOEXEC | (edit.offset == 0 ? O_TRUNC : 0);
    const os::Descriptor file{::open(spool.c_str(), flags, 0600)};
    must(file.open(), "create", spool);
    FileStamp expected = edit.after;
    expected.size = edit.offset;
    if (edit.offset != 0 && !is_same_version(stamp_of(file), expected))
        throw copier::Failure{path.filename().string() + " has changed during its transfer"};
    copier::write_at(file.get(), edit.content, static_cast<std::uint64_t>(edit.offset));
    set_edited_time(AT_FDCWD, spool.c_str(), edit.after, path);
}

// The volume can be a file system of its own, so the spool cannot be renamed into it.
void copy_spool(const std::string& spool, int to, std::int64_t size) {
    const auto from = copier::open_path(spool, O_RDONLY);
    for (off_t offset = 0; offset < size;) {
        const auto rest = static_cast<std::size_t>(size - offset);
        must(::sendfile(to, from.get(), &offset, rest) > 0, "copy", spool);
    }
}

void replace_edited_file(int parent, const fs::path& path, const FileEdit& edit,
                         const std::string& spool) {
    const auto& stamp = edit.after;
    ::unlinkat(parent, kUnfinishedEdit, 0);
    if (S_ISLNK(stamp.mode)) {
        must(
            ::symlinkat(to_text(edit.content).c_str(), parent, kUnfinishedEdit) == 0 &&
                ::fchownat(parent, kUnfinishedEdit, stamp.uid, stamp.gid, AT_SYMLINK_NOFOLLOW) == 0,
            "create", path);
    } else {
        const os::Descriptor file{
            ::openat(parent, kUnfinishedEdit, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600)};
        must(file.open(), "create", path);
        if (edit.offset == 0) {
            copier::write_at(file.get(), edit.content, 0);
        } else {
            copy_spool(spool, file.get(), stamp.size);
        }
        set_owner_and_mode(file, stamp, path);
    }
    set_edited_time(parent, kUnfinishedEdit, stamp, path);
    must(::renameat(parent, kUnfinishedEdit, parent, path.filename().c_str()) == 0, "replace",
         path);
}

void write_edit(const fs::path& path, const FileEdit& edit, const std::string& spool) {
    const auto parent = open_parent_of(path);
    if (S_ISDIR(edit.after.mode)) {
        const auto name = path.filename();
        must(::mkdirat(parent.get(), name.c_str(), 0700) == 0 || errno == EEXIST, "create", path);
        const os::Descriptor directory{
            ::openat(parent.get(), name.c_str(), O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)};
        set_owner_and_mode(directory, edit.after, path);
    } else {
        try {
            replace_edited_file(parent.get(), path, edit, spool);
        } catch (const copier::Failure&) {
            ::unlinkat(parent.get(), kUnfinishedEdit, 0);
            throw;
        }
    }
    must(::fsync(parent.get()) == 0, "write", path);
}

bool is_piece(const FileEdit& edit) {
    return edit.offset != 0 || edit.is_unfinished();
}

// The names of the files of which the tree has a third version.
std::string conflicting_files(const std::string& tree, const FileEdits& edits) {
    std::string out;
    for (const auto& edit : edits) {
        const auto found = stamp_of(find_without_links(tree + edit.file));
        if (edit.file.empty() && (found.mode & S_IFMT) != (edit.after.mode & S_IFMT))
            throw copier::Failure{"the original and the volume are different types of file"};
        if (is_same_version(found, edit.before) || is_same_version(found, edit.after)) continue;
        out.append(out.empty() ? "" : ", ")
            .append(edit.file.empty() ? "the file" : edit.file.substr(1));
    }
    return out;
}

}  // namespace

Result<FileStamps> stamp_files(const std::string& tree) {
    FileStamps out;
    const auto listed = copier::attempt([&] { add_stamps(find_without_links(tree), "", out); });
    if (!listed) return fail(listed.error());
    return out;
}

FileEdits edits_between(const FileStamps& before, const FileStamps& after) {
    FileEdits out;
    for (const auto& [file, stamp] : before) {
        if (!after.contains(file)) out.push_back({file, stamp});
    }
    for (const auto& [file, stamp] : after) {
        const auto earlier = before.contains(file) ? before.at(file) : FileStamp{};
        if (earlier != stamp) out.push_back({file, earlier, stamp});
    }
    std::ranges::sort(out, {}, &FileEdit::file);
    return out;
}

Result<FileEdits> first_patch(const std::string& tree, FileEdits edits, std::uint32_t piece) {
    // Removals come first, and that of a directory follows those of its files.
    std::ranges::sort(edits, [](const FileEdit& a, const FileEdit& b) {
        const bool removes = a.after.mode == 0;
        if (removes != (b.after.mode == 0)) return removes;
        return removes ? a.file > b.file : a.file < b.file;
    });
    FileEdits out;
    std::size_t size = 0;
    for (auto& edit : edits) {
        size += kEditOverhead + edit.file.size() + static_cast<std::size_t>(edit.after.size);
        if (size > kEditBytesMax && !out.empty()) break;
        if (size > kEditBytesMax)
            edit.offset = std::min(piece * std::int64_t{kEditBytesMax}, edit.after.size);
        const auto read = copier::attempt([&] { read_edited_file(tree + edit.file, edit); });
        if (!read) return fail(read.error());
        out.push_back(std::move(edit));
    }
    std::ranges::sort(out, {}, &FileEdit::file);
    return out;
}

FileEdits outline_of_edits(const FileEdits& edits, std::size_t first) {
    FileEdits out;
    for (std::size_t i = first, size = 0; i < edits.size() && size < kEditBytesMax; ++i) {
        size += kEditOverhead + edits[i].file.size();
        out.push_back(edits[i]);
    }
    return out;
}

bool is_valid_edit(const FileEdit& edit) {
    if (edit.after.mode != 0 && !is_stamped_type(edit.after.mode)) return false;
    if (edit.offset != 0 && !S_ISREG(edit.after.mode)) return false;
    const auto& file = edit.file;
    return file.empty() ||
           (file.starts_with('/') && !file.ends_with('/') && file.find('\0') == std::string::npos &&
            fs::path{file}.lexically_normal().string() == file);
}

Result<void> check_edits(const std::string& tree, const FileEdits& edits, bool force) {
    if (!std::ranges::all_of(edits, is_valid_edit))
        return fail(Errc::Malformed, "the patch has an invalid path or file type");
    std::string conflicts;
    auto checked = copier::attempt([&] { conflicts = conflicting_files(tree, edits); });
    if (!checked || force || conflicts.empty()) return checked;
    return fail(Errc::Conflict, "the volume has its own version of " +
                                    copier::printable(conflicts) +
                                    ", which may be newer; --force overwrites it");
}

Result<void> apply_edits(const std::string& tree, const FileEdits& edits, bool force,
                         const std::string& spool) {
    const bool has_piece = std::ranges::any_of(edits, is_piece);
    if (has_piece && (edits.size() != 1 || !S_ISREG(edits.front().after.mode)))
        return fail(Errc::Malformed, "the patch lacks the content of a file");
    if (auto checked = check_edits(tree, edits, force); !checked) return checked;
    const bool continues = std::ranges::any_of(edits, &FileEdit::is_unfinished);
    auto applied = copier::attempt([&] {
        if (has_piece) spool_piece(spool, tree + edits.front().file, edits.front());
        if (continues) return;
        std::for_each(edits.rbegin(), edits.rend(), [&](const FileEdit& edit) {
            remove_other_type(tree + edit.file, edit.after);
        });
        for (const auto& edit : edits) {
            if (edit.after.mode != 0) write_edit(tree + edit.file, edit, spool);
        }
    });
    if (!applied || !continues) ::unlink(spool.c_str());
    return applied;
}

}  // namespace shoal::host::copies
