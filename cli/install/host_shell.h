// A root shell on a machine, which runs the functions of steps.sh.
//
// All steps share one login with the user's ssh. Their scripts and arguments travel on standard
// input, so they appear in no process list, and not in the log of sudo.
#pragma once

#include "cli/frame/context.h"
#include "node/os/process.h"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::cli {

// Parses [ssh://][USER@]HOST[:PORT].
[[nodiscard]] Outcome<SshAddress> parse_ssh_host(const std::string& text);

class HostShell {
public:
    // Without an address, the shell runs on this machine. It starts with the first step.
    HostShell(const World& world, const std::optional<SshAddress>& address);

    // Returns both output streams of the step, which must read all of `data` from descriptor 3.
    // A failure has the step's exit code, or Exit::Unreachable. The next step then logs in again.
    Outcome<std::string> run(const std::vector<std::string>& step, std::string_view data = {});

    // The status of the machine's agent. It is empty if there is none.
    Outcome<Status> status();

    [[nodiscard]] const std::string& name() const { return name_; }

private:
    Outcome<void> connect();
    Failure disconnect();

    std::string name_ = "this machine";
    std::vector<std::string> command_;
    os::MemoryFile errors_;  // of ssh and sudo
    std::optional<os::Process> process_;
    os::Descriptor socket_;
};

// Prints "HOST: TEXT" on standard error, unless the output is for a program.
void print_host_progress(Context& context, const std::string& host, const std::string& text);

}  // namespace shoal::cli
