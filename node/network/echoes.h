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

    // Sends a small datagram, which the other host refuses even if it ignores pings.
    void knock(Ipv4 whom) const;

    struct Answers {
        std::set<Ipv4> echoes{};
        std::set<Ipv4> refusals{};
    };

    // Since the last call; does not wait.
    [[nodiscard]] Answers answered() const;

private:
    Echoes(os::Descriptor socket, os::Descriptor datagrams)
        : socket_(std::move(socket)), datagrams_(std::move(datagrams)) {}

    os::Descriptor socket_;
    os::Descriptor datagrams_;
};

}  // namespace shoal::network
