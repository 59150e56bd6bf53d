// A library for LD_PRELOAD. It counts the files and directories that the process creates with
// mkdir, renames or deletes, and kills the process after the step that KILL_AT_STEP names. Syncs do
// nothing: they make no difference to a killed process, and they take most of the time.
#include <atomic>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <fcntl.h>
#include <string_view>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace {

int count_step(long result, const char* path) {
    static std::atomic<long> steps{0};
    const char* last = std::getenv("KILL_AT_STEP");
    // RocksDB replaces its OPTIONS file once for each table, and never reads it.
    const bool counts = result == 0 && last != nullptr && std::strstr(path, "OPTIONS-") == nullptr;
    if (counts && ++steps == std::strtol(last, nullptr, 10)) (void)::kill(::getpid(), SIGKILL);
    const char* suffix = std::getenv("KILL_AT_PATH");  // names a step by the end of its path
    if (result == 0 && suffix != nullptr && std::string_view{path}.ends_with(suffix)) {
        (void)::kill(::getpid(), SIGKILL);
    }
    return static_cast<int>(result);
}

}  // namespace

// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name)
extern "C" int mkdir(const char* path, mode_t mode) noexcept {
    return count_step(::syscall(SYS_mkdirat, AT_FDCWD, path, mode), path);
}

extern "C" int rename(const char* from, const char* to) noexcept {
    return count_step(::syscall(SYS_renameat, AT_FDCWD, from, AT_FDCWD, to), to);
}

extern "C" int unlinkat(int directory, const char* path, int flags) noexcept {
    return count_step(::syscall(SYS_unlinkat, directory, path, flags), path);
}

extern "C" int unlink(const char* path) noexcept {
    return unlinkat(AT_FDCWD, path, 0);
}

extern "C" int remove(const char* path) noexcept {
    const int result = unlinkat(AT_FDCWD, path, 0);
    return result != 0 && errno == EISDIR ? unlinkat(AT_FDCWD, path, AT_REMOVEDIR) : result;
}

extern "C" int fsync(int /*file*/) {
    return 0;
}

extern "C" int fdatasync(int /*file*/) {
    return 0;
}

extern "C" int syncfs(int /*file*/) noexcept {
    return 0;
}

// NOLINTEND(readability-inconsistent-declaration-parameter-name)
