// Pings of full size. The other host's kernel answers them, also while its agent is away.
#pragma once

#include "node/base/result.h"
#include "node/network/rules/ipv4.h"
#include "node/os/descriptor.h"

#include <set>
#include <utility>

namespace shoal::network {

class Echoes {
public:
    // `from`: an address of this host.
    static Result<Echoes> open(Ipv4 from);

    // `size`: of the whole packet. What cannot be sent is just not answered.
    void ask(Ipv4 whom, unsigned size) const;

    // Since the last call; does not wait.
    [[nodiscard]] std::set<Ipv4> answered() const;

private:
    explicit Echoes(os::Descriptor socket) : socket_(std::move(socket)) {}

    os::Descriptor socket_;
};

}  // namespace shoal::network
