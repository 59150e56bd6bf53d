// The child process that mounts a share. Only it talks to the server, so a server that does not
// answer blocks no thread of the agent.
#pragma once

#include "node/base/fields.h"
#include "node/job/mounts.h"

#include <string>
#include <string_view>
#include <tuple>
#include <vector>

namespace shoal::host::ctrd {

// SIGALRM ends the child when it has made no progress for this long.
inline constexpr unsigned kShareTimeoutSeconds = 30;

struct ShareTask {
    job::Mount share{};
    std::string directory{};            // The share is mounted here, directly below its pin.
    std::vector<std::string> layers{};  // of the image, the topmost first
};

auto fields(Is<ShareTask> auto& v) {
    return std::tie(v.share, v.directory, v.layers);
}

struct KernelOptions {
    unsigned long flags = 0;
    std::string data{};
};

// The arguments of mount(2) for a share whose server has this IP address.
[[nodiscard]] KernelOptions kernel_options(const job::Mount& share, const std::string& address);

// The agent runs /proc/self/exe with this one argument, for which main() calls share_child_main().
inline constexpr std::string_view kShareSubcommand = "internal-mount";

// Reads an encoded ShareTask from standard input, which keeps the password out of the process list.
// Prints an error or a warning, and returns the exit status.
[[nodiscard]] int share_child_main();

}  // namespace shoal::host::ctrd
