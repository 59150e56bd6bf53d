// Ends connections on the caller's side.
//
// A client that has sent its request and waits for the answer sends nothing more. If the server is
// gone without a word, only the client's own kernel can end the wait.
#pragma once

#include "node/base/result.h"
#include "node/network/rules/flows.h"

#include <string>
#include <vector>

namespace shoal::network {

// `callers`: the network namespace in which these connections began; each of them fails there at
// once. Flows of datagrams have no end to tell, and are passed over.
[[nodiscard]] Result<void> end_connections(const std::string& callers,
                                           const std::vector<Flow>& flows);

// For callers on any host, after the kernel has forgotten their flows. A reset needs a sequence
// number that only the caller still knows. So each gets an ACK with a wrong one, and this host
// resets the connection when the caller's kernel replies with the right one.
[[nodiscard]] Result<void> provoke_resets(const std::vector<Flow>& flows);

}  // namespace shoal::network
