// Sockets inside of a container for a name server that runs outside of it.
//
// Docker has one at 127.0.0.11, and programs that resolve names themselves are told to ask there:
// "resolver 127.0.0.11;". A rule of the container's own network leads from port 53 of that address
// to another port, so that a name server in the container still finds 53 free.
#pragma once

#include "node/base/result.h"
#include "node/os/descriptor.h"

#include <string>

namespace shoal::network {

inline constexpr const char* kNameServer = "127.0.0.11";

struct NameSockets {
    os::Descriptor udp{};
    os::Descriptor tcp{};  // listens
};

// In the namespace at `path`. Takes some milliseconds.
[[nodiscard]] Result<NameSockets> open_name_sockets(const std::string& path);

// After a restart of the agent: the rule is there still, unless an older agent made the container.
[[nodiscard]] Result<NameSockets> reopen_name_sockets(const std::string& path);

}  // namespace shoal::network
