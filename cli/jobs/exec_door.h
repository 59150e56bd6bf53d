// How `shoal exec` gets a connection on which frames pass instead of HTTP (node/api/exec_frame.h).
#pragma once

#include "cli/client/client.h"
#include "cli/client/connection.h"

#include <string>

namespace shoal::cli {

// A command that runs, and the connection to it.
struct ExecLine {
    Connection connection;
    int socket = -1;      // of the connection
    std::string first{};  // what came behind the answer
};

// Asks the addresses in their order, until one has got the request. `request` names the protocol
// to upgrade to.
Outcome<ExecLine> open_exec_line(const Client::Settings& settings, const Request& request);

}  // namespace shoal::cli
