// main() of the tests, and the faults that the variable COPIER_FAULT plants in a child:
//
//     kill N     SIGKILL before the Nth call that changes something
//     cut N      the same, with real syncs
//     full N     that call fails with ENOSPC
//     stuck N    reads never return once the file with N bytes is read
//     slow N     each read takes N milliseconds
//     user N     the child runs as that user and group
#include "node/volumes/copier/copier.h"

#include <gtest/gtest.h>

#include <atomic>
#include <csignal>
#include <sstream>
#include <sys/stat.h>
#include <thread>

namespace {

std::string fault;
std::atomic<long> fault_number = 0;

bool strikes() {
    if ((fault != "kill" && fault != "cut" && fault != "full") || --fault_number != 0) return false;
    if (fault != "full") (void)::raise(SIGKILL);
    errno = ENOSPC;
    return true;
}

bool delays(int file) {
    if (fault == "slow")
        std::this_thread::sleep_for(std::chrono::milliseconds{fault_number.load()});

    struct stat facts {};

    while (fault == "stuck" && ::fstat(file, &facts) == 0 && facts.st_size == fault_number) {
        ::pause();
    }
    return false;
}

}  // namespace

// NOLINTBEGIN(bugprone-macro-parentheses): the arguments are parts of declarations.
#define WRAP(Type, name, parameters, fails, call)        \
    Type real_##name parameters asm("__real_" #name);    \
    Type wrapped_##name parameters asm("__wrap_" #name); \
    Type wrapped_##name parameters {                     \
        return fails ? -1 : (call);                      \
    }
// NOLINTEND(bugprone-macro-parentheses)

// Syncs matter only for a power cut, and would wait for all other users of the disk.
WRAP(int, fsync, (int a), strikes(), fault == "cut" ? real_fsync(a) : 0)
WRAP(int, syncfs, (int a), strikes(), fault == "cut" ? real_syncfs(a) : 0)
WRAP(ssize_t, pread, (int a, void* b, size_t c, off_t d), delays(a), real_pread(a, b, c, d))
WRAP(ssize_t, pwrite, (int a, const void* b, size_t c, off_t d), strikes(), real_pwrite(a, b, c, d))
WRAP(ssize_t, send, (int a, const void* b, size_t c, int d), fault != "full" && strikes(),
     real_send(a, b, c, d))
WRAP(int, rename, (const char* a, const char* b), strikes(), real_rename(a, b))
WRAP(int, unlinkat, (int a, const char* b, int c), strikes(), real_unlinkat(a, b, c))
WRAP(int, fchownat, (int a, const char* b, uid_t c, gid_t d, int e), strikes(),
     real_fchownat(a, b, c, d, e))

int main(int count, char** words) {
    if (count == 2 && words[1] == shoal::host::copier::kSubcommand) {
        long number = 0;
        if (const char* text = std::getenv("COPIER_FAULT"))
            std::istringstream{text} >> fault >> number;
        fault_number = number;
        if (fault == "user" && (::setgid(static_cast<gid_t>(number)) != 0 ||
                                ::setuid(static_cast<uid_t>(number)) != 0))
            return 1;
        shoal::host::copier::child_main();
    }
    ::testing::InitGoogleTest(&count, words);
    return RUN_ALL_TESTS();
}
