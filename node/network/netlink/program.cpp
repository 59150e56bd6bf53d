#include "node/network/netlink/program.h"

#include "node/network/netlink/files.h"
#include "node/os/process.h"

#include <cerrno>
#include <chrono>
#include <csignal>
#include <unistd.h>

namespace shoal::network {
namespace {

// nft waits for its lock on a busy host, but not that long.
constexpr std::chrono::seconds kProgramTimeout{30};

std::string where_is(const std::string& name) {
    for (const char* folder :
         {"/usr/sbin/", "/sbin/", "/usr/bin/", "/bin/", "/usr/local/sbin/", "/usr/local/bin/"}) {
        std::string path = folder + name;
        if (::access(path.c_str(), X_OK) == 0) return path;
    }
    return {};
}

}  // namespace

Result<Ran> run_program(const std::vector<std::string>& words, std::string_view input) {
    const std::string path = where_is(words.front());
    if (path.empty()) {
        return fail(Errc::NotFound, "the program '" + words.front() + "' is not installed");
    }
    const os::MemoryFile in;
    const os::MemoryFile out;
    const os::MemoryFile err;
    if (!in.open() || !out.open() || !err.open()) {
        return fail(system_error("making a file in memory", errno));
    }
    if (!in.fill(input)) return fail(system_error("writing a file in memory", errno));
    // wireguard-go runs on, and would keep the sockets of the agent if it were not isolated.
    auto process = os::Process::start({.arguments = words,
                                       .path = path,
                                       .environment = os::Environment{{"LC_ALL", "C"}},
                                       .input = in.get(),
                                       .output = out.get(),
                                       .errors = err.get(),
                                       .isolated = true});
    if (!process) return fail(system_error("starting " + path, process.error()));
    const bool in_time = process->exits_within(kProgramTimeout);
    if (!in_time) process->send_signal(SIGKILL);
    const auto status = process->wait();
    if (status.wait_error != 0) return fail(system_error("waiting for " + path, status.wait_error));
    if (!in_time) return fail(Errc::TimedOut, path + " did not exit in time and was killed");
    return Ran{status.signal != 0 ? 128 + status.signal : status.code, out.content(),
               err.content()};
}

}  // namespace shoal::network
