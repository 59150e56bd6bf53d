// Listens on loopback, and hands each connection of a browser to an agent. The agent asks that
// connection for a token, so the relay adds no rights of its own.
#pragma once

#include "cli/client/client.h"
#include "node/os/descriptor.h"

#include <cstdint>

namespace shoal::cli {

class BrowserRelay {
public:
    // With port 0, the system chooses one.
    [[nodiscard]] static Outcome<BrowserRelay> listen(std::uint16_t port);

    [[nodiscard]] std::uint16_t port() const { return port_; }

    // It is readable when a browser waits.
    [[nodiscard]] int descriptor() const { return listener_.get(); }

    // Serves the next connection on a thread of its own.
    void accept(const Client::Settings& settings) const;

private:
    os::Descriptor listener_;
    std::uint16_t port_ = 0;
};

}  // namespace shoal::cli
