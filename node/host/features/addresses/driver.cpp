#include "node/host/features/addresses/driver.h"

#include <spdlog/spdlog.h>

#include <utility>

namespace shoal::host::addresses {

Driver::Driver(asio::io_context& loop, Member& member, const std::string& name)
    : member_(member),
      name_(name),
      address_(network::parse_ipv4(name).value_or(network::Ipv4{})),
      machine_(name),
      host_{.advertised = member.birth().advertised.ip},
      socket_(loop),
      provider_(member),
      alarm_(loop) {}

placement::AddressMachine::Inputs Driver::inputs() const {
    return {member_.cluster().view(), host_, member_.clock().now(), member_.clock().wall()};
}

void Driver::update(const HostLinks& links, std::string gateway_fault,
                    const std::set<std::uint16_t>& closed_ports) {
    host_.is_settled = member_.cluster().settled();
    host_.gateway_fault = std::move(gateway_fault);
    host_.closed_ports = closed_ports;
    host_.is_configured = links.has(address_, true);
    host_.is_configured_by_other = links.has(address_, false);
    host_.obstacle = member_.clock().now() < kernel_error_until_ ? kernel_error_ : "";
    const auto& all = member_.cluster().view().addresses;
    const auto found = all.find(name_);
    if (found != all.end() && found->second.spec && found->second.spec->uses_arp() &&
        member_.birth().facts.routes) {
        if (const auto attached = attach_to_lan(links); !attached)
            host_.obstacle = attached.error().detail;
    }
    carry_out(machine_.advance(inputs()));
    log_problem();
}

void Driver::log_problem() {
    const std::string& problem = state().problem;
    if (problem == logged_fault_ || has_ended()) return;
    if (state().fails_clients) {
        spdlog::warn("address {}: this node {}", name_, problem);
        logged_fault_ = problem;
    } else if (problem.empty()) {
        spdlog::info("address {}: this node serves its clients again", name_);
        logged_fault_.clear();
    }
}

Result<void> Driver::attach_to_lan(const HostLinks& links) {
    if (host_.is_configured_by_other)
        return fail(Errc::Conflict, "has it as an address of its own");
    auto link = links.link_for(address_);
    if (!link) return fail(link.error());
    host_.macs = links.macs(*link, address_);
    if (std::exchange(link_, *link).index == link->index && socket_.is_open()) return {};
    socket_.close();
    auto opened = open_arp_socket(link_.index, address_);
    if (!opened) return fail(opened.error());
    socket_.assign(opened->release());
    await_packet();
    return {};
}

void Driver::await_packet() {
    const auto received = [this, weak = weak_from_this()](const std::error_code& failure,
                                                          std::size_t size) {
        if (weak.expired() || failure == asio::error::operation_aborted) return;
        if (failure) {
            // A node that cannot hear the holder must not take the address. update() reconnects.
            host_.obstacle = "cannot receive ARP packets: " + failure.message();
            return socket_.close();
        }
        const auto heard = read_arp({packet_.data(), size}, address_);
        await_packet();
        if (heard) carry_out(machine_.hear(inputs(), *heard));
    };
    socket_.async_read_some(asio::buffer(packet_), received);
}

Result<void> Driver::take_over() {
    Result<void> result;
    carry_out(machine_.request(inputs(), result));
    return result;
}

void Driver::stop() {
    carry_out(machine_.stop(inputs()));
}

void Driver::carry_out(const placement::AddressEffects& effects) {
    for (const auto& effect : effects) {
        carry_out(effect);
    }
    if (machine_.wakeup() == kNever) return alarm_.call_off();
    alarm_.set_in(machine_.wakeup() - member_.clock().now(),
                  [this] { carry_out(machine_.advance(inputs())); });
}

void Driver::carry_out(const placement::AddressEffect& effect) {
    using Kind = placement::AddressEffect::Kind;
    switch (effect.kind) {
        case Kind::Configure:
        case Kind::Announce:
        case Kind::Remove:
            return configure(effect);
        case Kind::Probe:
            return broadcast_arp(socket_.native_handle(), link_.index,
                                 arp_request(link_.mac, {}, address_));
        case Kind::Get:
            return call_provider({"get", name_});
        case Kind::Set:
            return call_provider({"set", name_, state().target});
        case Kind::Publish:
            return publish_state(effect.state);
    }
}

void Driver::configure(const placement::AddressEffect& effect) {
    using Kind = placement::AddressEffect::Kind;
    // A node without a container network leaves the host alone, which another agent may manage.
    if (address_.is_any() || !member_.birth().facts.routes) return;
    auto work = [effect, link = link_, address = address_] {
        return effect.kind == Kind::Remove ? remove_floating(address)
                                           : add_floating(link, address, effect.lifetime);
    };
    auto done = [this, weak = weak_from_this(), kind = effect.kind](const Result<void>& result) {
        if (!result) spdlog::warn("{}", result.error().detail);
        if (weak.expired() || kind == Kind::Remove) return;
        if (!result) {
            kernel_error_ = "has failed in " + result.error().detail;
            kernel_error_until_ = member_.clock().now() + placement::kAddressLifetime;
        } else if (kind == Kind::Announce && state().holds) {
            broadcast_arp(socket_.native_handle(), link_.index,
                          arp_request(link_.mac, address_, address_));
        }
    };
    member_.birth().disks->run({kLinksPlace, "changing an address"}, std::move(work),
                               std::move(done));
}

void Driver::call_provider(std::vector<std::string> arguments) {
    const auto& spec = member_.cluster().view().addresses.at(name_).spec.value();
    provider_.call(spec.provider, std::move(arguments), [this](const Result<std::string>& result) {
        carry_out(machine_.answered(inputs(), result));
    });
}

void Driver::publish_state(const std::optional<placement::AddressState>& state) {
    store::Fact fact{std::string{placement::kAddressPrefix} + name_, std::nullopt};
    if (state) fact.value = Blob{placement::encode_address(*state)};
    member_.publish({.facts = {std::move(fact)}});
}

}  // namespace shoal::host::addresses
