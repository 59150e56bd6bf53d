// The part of a container's /etc/hosts that is kept fresh while it runs: its project's services,
// and who its connections come from.
//
// The container sees this very file: it is a mount of it. So it is written over, never replaced.
#pragma once

#include "node/base/result.h"
#include "node/network/resolv.h"

#include <string>
#include <vector>

namespace shoal::network {

// The same text with these in place of those it had. What stands before and behind them stays: a
// program may add lines of its own.
[[nodiscard]] std::string with_services(const std::string& text,
                                        const std::vector<HostName>& services,
                                        const std::vector<HostName>& callers = {});

// Brings a container's file up to date; touches it only if anything changes. Returns its text.
[[nodiscard]] Result<std::string> refresh_hosts(const std::string& path,
                                                const std::vector<HostName>& services,
                                                const std::vector<HostName>& callers = {});

}  // namespace shoal::network
