#include "node/volumes/copier/system.h"

#include <algorithm>
#include <atomic>
#include <cstdlib>
#include <dirent.h>
#include <fcntl.h>
#include <filesystem>
#include <future>
#include <linux/openat2.h>
#include <memory>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <system_error>

namespace shoal::host::copier {
namespace {

std::atomic<Steady::time_point> last_alive;
thread_local std::function<void()> progress_listener;

// Returns false for a directory.
bool unlink_file(int directory, const std::string& name) {
    progress();
    if (::unlinkat(directory, name.c_str(), 0) == 0 || errno == ENOENT) return true;
    must(errno == EISDIR, "remove", name);
    return false;
}

}  // namespace

void must(bool ok, const char* action, const std::string& object) {
    if (ok) return;
    const int error = errno;
    throw Failure{std::string{"cannot "} + action + (object.empty() ? "" : " ") + object + ": " +
                      std::generic_category().message(error),
                  error};
}

Result<void> attempt(const std::function<void()>& work) {
    try {
        work();
        return {};
    } catch (const Failure& failure) {
        const bool full = failure.number == ENOSPC || failure.number == EDQUOT;
        return fail(full ? Errc::Full : Errc::Io, printable(failure.what()));
    } catch (const std::exception& other) {
        return fail(Errc::Io, printable(other.what()));
    }
}

std::string printable(std::string text) {
    if (text.size() > 500) text.replace(200, text.size() - 497, "...");
    std::replace_if(
        text.begin(), text.end(), [](char c) { return c < ' ' || c > '~'; }, '?');
    return text;
}

std::string show_path(const Path& path) {
    std::string out;
    for (const auto& name : path) {
        out.append(out.empty() ? "" : "/").append(name);
    }
    return out;
}

void progress() {
    mark_alive();
    if (progress_listener) progress_listener();
}

void on_progress(std::function<void()> listener) {
    progress_listener = std::move(listener);
}

void mark_alive() {
    last_alive = Steady::now();
}

Steady::duration time_since_alive() {
    return Steady::now() - last_alive.load();
}

void sync_with(int (*call)(int), int file) {
    auto done = std::async(std::launch::async, [=] { must(call(file) == 0, "write to disk"); });
    const auto deadline = Steady::now() + std::chrono::minutes{10};
    while (done.wait_for(std::chrono::milliseconds{50}) != std::future_status::ready) {
        if (Steady::now() < deadline) progress();
    }
    done.get();
}

Descriptor open_path(const std::string& path, int flags) {
    Descriptor out{::open(path.c_str(), flags | O_CLOEXEC, 0600)};
    must(out.open(), "open", path);
    return out;
}

Descriptor find_in(int directory, const std::string& name) {
    open_how how{};
    how.flags = O_PATH | O_NOFOLLOW | O_CLOEXEC;
    how.resolve = RESOLVE_BENEATH | RESOLVE_NO_SYMLINKS | RESOLVE_NO_XDEV;
    Descriptor out{
        static_cast<int>(::syscall(SYS_openat2, directory, name.c_str(), &how, sizeof how))};
    if (!out.open() && errno == EXDEV) {
        throw Failure{name + " is a mount point; unmount it, or mount it outside the volume",
                      EXDEV};
    }
    must(out.open() || errno == ENOENT, "open", name);
    return out;
}

std::string handle_path(int handle) {
    return "/proc/self/fd/" + std::to_string(handle);
}

Descriptor reopen(int handle, int flags) {
    Descriptor out{::open(handle_path(handle).c_str(), flags | O_CLOEXEC)};
    must(out.open(), "open the file");
    return out;
}

Descriptor anonymous_file(const std::string& directory) {
    Descriptor out{::open(directory.c_str(), O_TMPFILE | O_RDWR | O_CLOEXEC, 0600)};
    if (out.open()) return out;
    auto path = directory + "/spool.XXXXXX";
    out = Descriptor{::mkostemp(path.data(), O_CLOEXEC)};
    must(out.open() && ::unlink(path.c_str()) == 0, "create a file in", directory);
    return out;
}

Stat stat_of(int handle) {
    Stat out{};
    must(::fstat(handle, &out) == 0, "examine the file");
    return out;
}

std::optional<Stat> stat_in(int directory, const std::string& name) {
    progress();
    Stat out{};
    if (::fstatat(directory, name.c_str(), &out, AT_SYMLINK_NOFOLLOW) == 0) return out;
    must(errno == ENOENT, "examine", name);
    return std::nullopt;
}

std::vector<std::string> sorted_names(int directory) {
    const std::unique_ptr<DIR, int (*)(DIR*)> listing{::opendir(handle_path(directory).c_str()),
                                                      ::closedir};
    must(listing != nullptr, "open the directory");
    std::vector<std::string> out;
    for (errno = 0; const auto* entry = ::readdir(listing.get()); errno = 0) {
        const std::string_view name = entry->d_name;
        if (name != "." && name != "..") out.emplace_back(name);
        progress();
    }
    must(errno == 0, "read the directory");
    std::sort(out.begin(), out.end());
    out.erase(std::unique(out.begin(), out.end()), out.end());
    return out;
}

void make_writable(int handle) {
    if (::geteuid() != 0) must(::chmod(handle_path(handle).c_str(), 0700) == 0, "set the mode");
}

// It holds one directory open at a time, so the depth has no limit.
void remove_in(int directory, const std::string& name) {
    struct Level {
        ino_t inode;
        std::vector<std::string> names;
    };

    if (unlink_file(directory, name)) return;
    auto current = reopen(directory, O_PATH);
    std::vector<Level> levels{{stat_of(directory).st_ino, {name}}};
    while (!levels.front().names.empty()) {
        if (levels.back().names.empty()) {
            levels.pop_back();
            current = Descriptor{::openat(current.get(), "..", O_PATH | O_CLOEXEC)};
            auto& [inode, names] = levels.back();
            if (stat_of(current.get()).st_ino != inode) throw Failure{name + " was moved"};
            must(::unlinkat(current.get(), names.back().c_str(), AT_REMOVEDIR) == 0, "remove",
                 names.back());
            names.pop_back();
        } else if (unlink_file(current.get(), levels.back().names.back())) {
            levels.back().names.pop_back();
        } else {
            current = find_in(current.get(), levels.back().names.back());
            make_writable(current.get());
            levels.push_back({stat_of(current.get()).st_ino, sorted_names(current.get())});
        }
    }
}

std::size_t read_at(int file, std::span<std::uint8_t> buffer, std::uint64_t offset) {
    std::size_t done = 0;
    while (done < buffer.size()) {
        const auto size =
            ::pread(file, &buffer[done], buffer.size() - done, static_cast<off_t>(offset + done));
        must(size >= 0, "read");
        if (size == 0) break;
        done += static_cast<std::size_t>(size);
    }
    progress();
    return done;
}

void write_at(int file, ByteView bytes, std::uint64_t offset) {
    for (std::size_t done = 0; done < bytes.size();) {
        const auto size =
            ::pwrite(file, &bytes[done], bytes.size() - done, static_cast<off_t>(offset + done));
        must(size > 0, "write");
        done += static_cast<std::size_t>(size);
    }
    progress();
}

void replace_file(const std::string& path, const std::function<void(int)>& fill) {
    const auto draft = path + ".new";
    const auto file = open_path(draft, O_WRONLY | O_CREAT | O_TRUNC);
    try {
        fill(file.get());
        sync_with(::fsync, file.get());
    } catch (const Failure& failure) {
        (void)::unlink(draft.c_str());
        throw Failure{path + ": " + failure.what(), failure.number};
    }
    must(::rename(draft.c_str(), path.c_str()) == 0, "replace", path);
    sync_with(::fsync, open_path(std::filesystem::absolute(path).parent_path(), O_RDONLY).get());
}

void require_space(const std::string& directory, std::uint64_t bytes, std::uint64_t files) {
    struct statvfs disk {};

    must(::statvfs(directory.c_str(), &disk) == 0, "examine", directory);
    const auto floor = std::min<std::uint64_t>(disk.f_blocks * disk.f_frsize / 10, 1U << 30U);
    const auto available = disk.f_bavail * disk.f_frsize;
    if (available < floor + bytes) {
        throw Failure{"not enough free space in " + directory + ": " +
                          std::to_string(available >> 20U) + " MiB are free, and " +
                          std::to_string(((floor + bytes) >> 20U) + 1) + " MiB are needed",
                      ENOSPC};
    }
    if (disk.f_files != 0 && disk.f_favail < files) {
        throw Failure{"not enough free inodes in " + directory, ENOSPC};
    }
}

}  // namespace shoal::host::copier
