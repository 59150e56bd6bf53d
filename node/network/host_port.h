// A port of the host that is ours: found free by binding it, and kept by staying bound.
//
// The socket never receives anything: translation happens before. It makes the port taken for
// everybody else, so that a program started later is told so instead of waiting in vain. A range
// of more than 256 ports would use up the descriptors, so it is only checked and not kept.
#pragma once

#include "node/base/result.h"
#include "node/network/rules/publication.h"
#include "node/os/descriptor.h"

#include <vector>

namespace shoal::network {

class HostPort {
public:
    // Conflict: in use by somebody else. Refused: not an address of this host. Both name the
    // address and the port.
    static Result<HostPort> take(const Publication& port);

private:
    HostPort() = default;

    std::vector<os::Descriptor> sockets_;
};

}  // namespace shoal::network
