// hosts.toml: the mirrors of one registry and who they are, as containerd reads it. Pure.
#pragma once

#include "node/base/result.h"
#include "node/images/registry/endpoint.h"

#include <string>
#include <string_view>
#include <vector>

namespace shoal::host::registry {

// In the order they are to be asked. The last is `server`; its host is empty if the file names
// none. `file` is where the text is from: for complaints, and what its relative paths are relative
// to.
[[nodiscard]] Result<std::vector<Endpoint>> parse_hosts(std::string_view text,
                                                        const std::string& file);

}  // namespace shoal::host::registry
