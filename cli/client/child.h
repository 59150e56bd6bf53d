// A program at the other end of a socket: how `ssh` carries a conversation with a node.
//
// The program's standard input and output are the first connection to an abstract UNIX socket that
// only this process may make. A socket pair would be simpler, but libcurl 7.88 insists on
// connecting a socket itself, even one it was told is connected already.
#pragma once

#include "node/base/result.h"
#include "node/os/process.h"

#include <string>
#include <vector>

namespace shoal::cli {

// Listens on the abstract socket `name` and starts `command` (looked up in PATH) once this process
// has connected. Its standard error stays ours: ssh asks and complains there.
[[nodiscard]] Result<os::Process> start_on_socket(const std::vector<std::string>& command,
                                                  const std::string& name);

// Describes how a program whose connection has closed has ended: "exited with status 255". If it
// still runs after a second, it is terminated.
[[nodiscard]] std::string wait_after_disconnect(os::Process& process);

}  // namespace shoal::cli
