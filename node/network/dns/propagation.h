// Finds out whether a new TXT value has reached the authoritative servers of its zone.
#pragma once

#include "node/base/result.h"

#include <functional>
#include <string>
#include <vector>

namespace shoal::host::dns {

// Blocks until every server that answers has all the values, for at most 8 minutes. If no server
// answers, it succeeds after 2 minutes. This host's resolver is only used to find the servers.
[[nodiscard]] Result<void> await_txt(const std::string& name,
                                     const std::vector<std::string>& values,
                                     const std::function<bool()>& is_wanted);

}  // namespace shoal::host::dns
