#include "node/host/features/nodes/address_watch.h"

#include "node/platform/sys/address.h"

#include <asio/post.hpp>
#include <fmt/format.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <linux/rtnetlink.h>
#include <sys/socket.h>
#include <utility>

namespace shoal::host {
namespace {

// A DHCP client adds one address and removes another, in either order.
constexpr std::chrono::milliseconds kAddressSettleTime{500};

bool is_ipv6_text(const std::string& ip) {
    return ip.find(':') != std::string::npos;
}

}  // namespace

void AddressWatch::begin() {
    const auto& ip = node_.advertised().ip;
    if (scope_of(ip) == AddressScope::Loopback) return;
    interface_name_ = node_.member()->birth().interface_name;
    sockaddr_nl groups{};
    groups.nl_family = AF_NETLINK;
    groups.nl_groups = is_ipv6_text(ip) ? RTMGRP_IPV6_IFADDR : RTMGRP_IPV4_IFADDR;
    const int handle = ::socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE);
    if (handle >= 0) notifications_.assign(handle);
    if (handle < 0 || ::bind(handle, reinterpret_cast<sockaddr*>(&groups), sizeof groups) != 0) {
        return spdlog::warn("cannot watch the addresses of this host: {}", std::strerror(errno));
    }
    await_notification();
    list_addresses();
}

void AddressWatch::await_notification() {
    const auto notified = [this, weak = weak_from_this()](const std::error_code& failure,
                                                          std::size_t /*size*/) {
        if (weak.expired() || (failure && failure != asio::error::no_buffer_space)) return;
        if (!std::exchange(is_scheduled_, true))
            alarm_.set_in(kAddressSettleTime, [this] { list_addresses(); });
        await_notification();
    };
    notifications_.async_read_some(asio::buffer(discarded_), notified);
}

// Listing waits for a lock of the kernel, which is busy while containers start and stop.
void AddressWatch::list_addresses() {
    is_scheduled_ = false;
    using Listed = Result<std::vector<Interface>>;
    node_.member()->birth().disks->run(
        {"addresses", "listing addresses"}, []() -> Listed { return list_interfaces(); },
        [weak = weak_from_this()](const Listed& all) {
            const auto self = weak.lock();
            if (self && all && !all->empty()) self->check(*all);
        });
}

// Only a new address on the same interface counts. A node whose private network fails must not move
// to a public or a floating address.
Result<std::string> AddressWatch::replacement(std::vector<Interface> all) const {
    std::erase_if(all, [&](const Interface& one) {
        return one.name != interface_name_ || addresses_.contains(one.ip) ||
               is_ipv6_text(one.ip) != is_ipv6_text(node_.advertised().ip);
    });
    return choose_advertised({.interfaces = std::move(all)});
}

void AddressWatch::check(const std::vector<Interface>& all) {
    const auto& ip = node_.advertised().ip;
    if (const auto own = std::ranges::find(all, ip, &Interface::ip); own != all.end()) {
        interface_name_ = own->name;
        addresses_.clear();
        for (const auto& one : all) {
            addresses_.insert(one.ip);
        }
        warning_.clear();
        return;
    }
    const bool is_configured = is_told(node_.options().advertise) || is_told(node_.options().bind);
    if (is_configured && interface_name_.empty()) return;  // The node is behind NAT.
    if (const auto address = replacement(all); address && !is_configured) {
        // It is posted because it destroys this object, and the member that is calling it.
        asio::post(notifications_.get_executor(),
                   [&node = node_, weak = weak_from_this(), next = *address] {
                       if (!weak.expired()) node.change_address(next);
                   });
    } else if (warning_.empty()) {
        spdlog::warn("this host no longer has the advertised address {}", ip);
    }
    warning_ = fmt::format(
        "the host of {} no longer has its advertised address {}, so other nodes cannot reach it; "
        "restore the address, or {}restart the agent",
        node_.member()->birth().facts.name, ip,
        is_configured ? "change --advertise or --bind and " : "");
}

}  // namespace shoal::host
