#include "node/containerd/exec/process_group.h"

#include "node/api/quantities.h"
#include "node/base/ascii.h"

#include <csignal>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <system_error>
#include <unistd.h>

namespace shoal::host::ctrd {
namespace {

bool runs_in(std::uint32_t pid, const std::string& container) {
    std::ifstream in{"/proc/" + std::to_string(pid) + "/cgroup"};
    const std::string groups{std::istreambuf_iterator<char>{in}, {}};
    return groups.find(container) != std::string::npos;
}

}  // namespace

void signal_group(std::uint32_t leader, const std::string& container, int signal) {
    if (runs_in(leader, container)) (void)::kill(-static_cast<pid_t>(leader), signal);
}

void kill_session(std::uint32_t leader, const std::string& container) {
    std::error_code error;
    for (std::filesystem::directory_iterator at{"/proc", error}, end; !error && at != end;
         at.increment(error)) {
        const auto pid = parse_number<std::uint32_t>(at->path().filename().string());
        if (!pid || ::getsid(static_cast<pid_t>(*pid)) != static_cast<pid_t>(leader)) continue;
        if (runs_in(*pid, container)) (void)::kill(static_cast<pid_t>(*pid), SIGKILL);
    }
}

}  // namespace shoal::host::ctrd
