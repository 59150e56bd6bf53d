#include "node/network/entrances.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace shoal::network {
namespace {

constexpr int kFreeForGood = 5;

Result<HostPort> bind_everywhere(const Port& port) {
    return HostPort::take({.protocol = port.first, .host_port = port.second});
}

}  // namespace

void Entrances::want(std::vector<Entrance> all) {
    wanted_ = std::move(all);
    auto before = std::exchange(holds_, {});
    for (const Entrance& one : wanted_) {
        holds_.insert(before.extract(one.port));
        if (!holds_.contains(one.port)) holds_.emplace(one.port, Hold{bind_everywhere(one.port)});
    }
}

Result<void> Entrances::insist(const Port& port) {
    const auto hold = holds_.find(port);
    if (hold == holds_.end() || hold->second.socket) return {};
    hold->second = {bind_everywhere(port)};
    if (!hold->second.socket) return fail(hold->second.socket.error());
    return {};
}

void Entrances::try_again() {
    for (auto& [port, hold] : holds_) {
        if (hold.socket) continue;
        auto socket = bind_everywhere(port);
        if (!socket || ++hold.found_free == kFreeForGood) hold = {std::move(socket)};
    }
}

std::vector<Entrance> Entrances::open() const {
    std::vector<Entrance> out;
    std::ranges::copy_if(wanted_, std::back_inserter(out), [&](const Entrance& one) {
        return holds_.at(one.port).socket.has_value();
    });
    return out;
}

std::map<Port, std::string> Entrances::troubles() const {
    std::map<Port, std::string> out;
    for (const auto& [port, hold] : holds_) {
        if (!hold.socket) out[port] = hold.socket.error().detail;
    }
    return out;
}

}  // namespace shoal::network
