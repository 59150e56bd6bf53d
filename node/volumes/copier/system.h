// The system calls of the copier, its failures, and its signs of progress.
#pragma once

#include "node/base/bytes.h"
#include "node/base/result.h"
#include "node/os/descriptor.h"

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <stdexcept>
#include <string>
#include <sys/stat.h>
#include <vector>

namespace shoal::host::copier {

using os::Descriptor;
using Stat = struct stat;
using Steady = std::chrono::steady_clock;
using Path = std::vector<std::string>;

// Any failure ends the task, so it is thrown. It never leaves the functions of copier.h.
struct Failure : std::runtime_error {
    explicit Failure(const std::string& text, int error = 0)
        : std::runtime_error(text), number(error) {}

    int number;  // an errno, or 0
};

// Unless `ok`, throws "cannot ACTION OBJECT" with the text of errno.
void must(bool ok, const char* action, const std::string& object = {});
[[nodiscard]] Result<void> attempt(const std::function<void()>& work);
// Shortens untrusted text, and replaces all but printable ASCII.
[[nodiscard]] std::string printable(std::string text);
[[nodiscard]] std::string show_path(const Path& path);

// Every loop that works calls progress(), which calls this thread's listener.
void progress();
void on_progress(std::function<void()> listener);
// Waiting for the other side has its own timeout, and counts as being alive but not as progress.
void mark_alive();
[[nodiscard]] Steady::duration time_since_alive();
// Calls fsync or the like, which counts as progress for up to ten minutes.
void sync_with(int (*call)(int), int file);

// Opens a trusted path.
[[nodiscard]] Descriptor open_path(const std::string& path, int flags);
// Returns an O_PATH handle of the entry itself, which is not open if there is none. Fails for a
// mount.
[[nodiscard]] Descriptor find_in(int directory, const std::string& name);
// A path that leads to exactly the inode of the handle, even if that is a symbolic link.
[[nodiscard]] std::string handle_path(int handle);
[[nodiscard]] Descriptor reopen(int handle, int flags);
[[nodiscard]] Descriptor anonymous_file(const std::string& directory);
[[nodiscard]] Stat stat_of(int handle);
[[nodiscard]] std::optional<Stat> stat_in(int directory, const std::string& name);
[[nodiscard]] std::vector<std::string> sorted_names(int directory);
// Lets an unprivileged owner change a read-only file or directory.
void make_writable(int handle);
void remove_in(int directory, const std::string& name);

// Returns less than the size of the buffer only at the end of the file.
[[nodiscard]] std::size_t read_at(int file, std::span<std::uint8_t> buffer, std::uint64_t offset);
void write_at(int file, ByteView bytes, std::uint64_t offset);
// Replaces the file atomically and durably with what `fill` writes.
void replace_file(const std::string& path, const std::function<void(int)>& fill);
// Fails unless the free-space floor remains after `bytes` more, and `files` can be created.
void require_space(const std::string& directory, std::uint64_t bytes, std::uint64_t files = 0);

}  // namespace shoal::host::copier
