// Notices when the host loses the advertised address, and moves the node to the address that has
// replaced it. The kernel reports changes of addresses, so nothing is polled.
#pragma once

#include "node/host/core/node.h"
#include "node/platform/net/advertise.h"
#include "node/platform/sys/alarm.h"

#include <asio/posix/stream_descriptor.hpp>

#include <array>
#include <memory>
#include <set>
#include <string>
#include <vector>

namespace shoal::host {

// It must not outlive the node's member.
class AddressWatch : public std::enable_shared_from_this<AddressWatch> {
public:
    AddressWatch(asio::io_context& loop, Node& node)
        : node_(node), notifications_(loop), alarm_(loop) {}

    void begin();

    // Empty unless the address is lost.
    [[nodiscard]] const std::string& warning() const { return warning_; }

private:
    void await_notification();
    void list_addresses();
    void check(const std::vector<Interface>& all);
    [[nodiscard]] Result<std::string> replacement(std::vector<Interface> all) const;

    Node& node_;
    asio::posix::stream_descriptor notifications_;
    std::array<char, 1> discarded_{};
    Alarm alarm_;
    bool is_scheduled_ = false;
    std::string interface_name_;       // the last one that had the advertised address
    std::set<std::string> addresses_;  // all that the host had at that time
    std::string warning_;
};

}  // namespace shoal::host
