// Connects the machine of one floating address to the kernel, the LAN and the provider.
#pragma once

#include "node/host/core/member.h"
#include "node/host/features/addresses/arp_packet.h"
#include "node/host/features/addresses/host_links.h"
#include "node/host/providers/runner.h"
#include "node/platform/sys/alarm.h"
#include "placement/addresses/address_machine.h"

#include <asio/posix/stream_descriptor.hpp>

#include <array>
#include <memory>

namespace shoal::host::addresses {

// All netlink calls run in order, at this place of Disks.
inline constexpr const char* kLinksPlace = "floating addresses";

class Driver : public std::enable_shared_from_this<Driver> {
public:
    Driver(asio::io_context& loop, Member& member, const std::string& name);

    // Call it first, and then once a second.
    void update(const HostLinks& links, std::string gateway_fault,
                const std::set<std::uint16_t>& closed_ports);
    // Moves the address to this node.
    [[nodiscard]] Result<void> take_over();
    // The agent stops, and the member still exists.
    void stop();

    [[nodiscard]] bool has_ended() const { return machine_.has_ended(); }

    [[nodiscard]] const placement::AddressState& state() const { return machine_.state(); }

private:
    [[nodiscard]] placement::AddressMachine::Inputs inputs() const;
    [[nodiscard]] Result<void> attach_to_lan(const HostLinks& links);
    void await_packet();
    void carry_out(const placement::AddressEffects& effects);
    void carry_out(const placement::AddressEffect& effect);
    void configure(const placement::AddressEffect& effect);
    void call_provider(std::vector<std::string> arguments);
    void log_problem();
    void publish_state(const std::optional<placement::AddressState>& state);

    Member& member_;
    std::string name_;
    network::Ipv4 address_;  // none for a DNS name
    placement::AddressMachine machine_;
    placement::AddressHost host_;
    network::Link link_{.index = 1, .name = "lo"};
    asio::posix::stream_descriptor socket_;
    std::array<std::uint8_t, kArpBytes> packet_{};
    providers::Runner provider_;
    Alarm alarm_;
    std::string kernel_error_;  // of the last attempt to add the address
    Instant kernel_error_until_{};
    std::string logged_fault_;
};

}  // namespace shoal::host::addresses
