// What Network::watch() remembers from one check to the next.
#pragma once

#include "node/network/netlink/netlink.h"

#include <string>
#include <utility>
#include <vector>

namespace shoal::network {

class WatchState {
public:
    // Takes a socket from Netlink::routing_notifications().
    explicit WatchState(Netlink notifications) : notifications_(std::move(notifications)) {}

    // Begins a check. Returns false if links, addresses and routes are known to be as wanted.
    [[nodiscard]] bool begin_check();

    // Ends a check. Returns those of its failures that the previous one did not have.
    [[nodiscard]] std::vector<std::string> end_check(std::vector<std::string> failures);

    // Makes the next check include the links, although the kernel may have changed nothing.
    void request_link_check() { is_link_check_due_ = true; }

private:
    Netlink notifications_;
    bool is_link_check_due_ = true;
    std::vector<std::string> failures_;
};

}  // namespace shoal::network
