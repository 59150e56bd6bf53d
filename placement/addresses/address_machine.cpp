#include "placement/addresses/address_machine.h"

#include "node/base/rendezvous.h"
#include "node/job/text.h"
#include "placement/addresses/serving_faults.h"
#include "placement/rules/cordon.h"
#include "placement/rules/slots.h"

namespace shoal::placement {
namespace {

constexpr std::chrono::seconds kAddressYieldsAfter{5};
// A full disk or a full log can refuse a fact.
constexpr std::chrono::seconds kAddressRepublishAfter{10};

std::string why_no_candidate(const AddressStep& step, const NodeFacts& facts) {
    if (step.view.excluded) return "is no longer a member of its cluster";
    if (!facts.routes) return "has no container network";
    for (const Constraint& constraint : step.address.spec.value().constraints) {
        if (!holds(constraint, facts)) return "does not meet " + job::to_string(constraint);
    }
    return step.host.obstacle;
}

std::string why_withdrawn(const NodeFacts& facts) {
    if (facts.draining) return "is leaving the cluster";
    const bool stays =
        !facts.availability.is_drained() && facts.availability.departure == Departure::None;
    return stays ? std::string{} : closed_reason(facts);
}

std::string why_not_serving(const AddressStep& step) {
    if (!step.host.is_settled) {
        return "has not received the cluster state yet, and waits for it up to 60 seconds after "
               "its start";
    }
    if (!step.host.gateway_fault.empty()) return step.host.gateway_fault;
    return has_better_node(step) ? firewall_problem(step.host.closed_ports) : std::string{};
}

}  // namespace

std::uint32_t AddressStep::rank(bool counts_holders) const {
    const auto order = [&](const NodeId& node, const AddressState& state) {
        return std::tuple{state.fit, !state.yields, rendezvous_score(name, node), node};
    };
    const auto own_order = order(view.self, own);
    return static_cast<std::uint32_t>(std::ranges::count_if(address.nodes, [&](const auto& other) {
        const auto& [node, state] = other;
        return node != view.self && view.is_present(node) && state.candidate &&
               (counts_holders || !state.holds) && order(node, state) > own_order;
    }));
}

void AddressMachine::start(const AddressStep& step) {
    started_with_ = step.address.spec.value();
    served_at_ = step.now;
    if (const auto own = step.address.nodes.find(step.view.self); own != step.address.nodes.end()) {
        published_ = state_ = own->second;
    }
    if (started_with_->uses_arp()) arp_.emplace().start(step);
    if (!started_with_->provider.empty()) provider_.emplace().start(step);
}

void AddressMachine::assess(const AddressStep& step) {
    const NodeFacts& facts = step.view.facts.at(step.view.self);
    std::string problem = why_no_candidate(step, facts);
    state_.candidate = problem.empty();
    if (problem.empty()) problem = why_withdrawn(facts);
    const bool yields_at_once = !problem.empty();
    if (problem.empty()) problem = why_not_serving(step);
    if (problem.empty()) served_at_ = step.now;
    state_.yields = yields_at_once || step.now >= served_at_ + kAddressYieldsAfter;
    state_.macs = step.host.macs;
    if (provider_) {
        const auto label = facts.labels.find(kAddressTargetLabel);
        const bool has_label = label != facts.labels.end() && !label->second.empty();
        state_.target = has_label ? label->second : step.host.advertised;
        // A holder that cannot call the provider still serves its clients, so it does not yield.
        if (problem.empty()) problem = provider_->problem();
    }
    state_.fit = problem.empty() && (!provider_ || provider_->is_working());
    const auto& closed = step.host.closed_ports;
    const auto firewall = firewall_problem(closed);
    state_.problem = state_.fit ? firewall : problem;
    state_.closed_ports.assign(closed.begin(), closed.end());
    state_.fails_clients =
        !state_.problem.empty() && (state_.problem == firewall || state_.problem == kHungGateway);
}

bool AddressMachine::is_outdated(const FloatingAddress& address, const NodeId& self) const {
    if (!address.spec) return true;
    if (started_with_) {
        return started_with_->provider != address.spec->provider ||
               started_with_->external != address.spec->external;
    }
    const auto own = address.nodes.find(self);
    return own != address.nodes.end() &&
           own->second.target.empty() != address.spec->provider.empty();
}

AddressEffects AddressMachine::run(const Inputs& inputs,
                                   const std::function<void(const AddressStep&)>& event) {
    const View& view = inputs.view;
    if (has_ended_ || !view.facts.contains(view.self)) return {};
    const auto found = view.addresses.find(name_);
    has_ended_ = found == view.addresses.end() || is_outdated(found->second, view.self);
    if (has_ended_) {
        arp_.reset();
        state_ = {};
        return {{AddressEffect::Kind::Remove}, {AddressEffect::Kind::Publish}};
    }
    AddressEffects out;
    const AddressStep step{name_, view, found->second, inputs.host, inputs.now, state_, out};
    if (!started_with_) start(step);
    assess(step);
    event(step);
    assess(step);
    if (arp_) arp_->advance(step);
    if (provider_) provider_->advance(step);
    if (started_with_->external)
        state_.holds = state_.candidate && inputs.host.is_configured_by_other;
    publish(step, inputs.wall);
    return out;
}

void AddressMachine::publish(const AddressStep& step, WallTime wall) {
    if (!state_.holds) state_.since = {};
    if (state_.holds && state_.since.ms == 0) state_.since = wall;
    const auto stored = step.address.nodes.find(step.view.self);
    const bool is_stored = stored != step.address.nodes.end() && stored->second == state_;
    if (published_ == state_ && (is_stored || step.now < published_at_ + kAddressRepublishAfter))
        return;
    published_ = state_;
    published_at_ = step.now;
    step.out.push_back({.kind = AddressEffect::Kind::Publish, .state = state_});
}

AddressEffects AddressMachine::advance(const Inputs& inputs) {
    return run(inputs, [](const AddressStep& /*step*/) {});
}

AddressEffects AddressMachine::hear(const Inputs& inputs, const ArpHeard& packet) {
    return run(inputs, [&](const AddressStep& step) {
        if (arp_) arp_->hear(step, packet);
    });
}

AddressEffects AddressMachine::answered(const Inputs& inputs, const Result<std::string>& result) {
    return run(inputs, [&](const AddressStep& step) {
        if (provider_) provider_->answered(step, result);
    });
}

AddressEffects AddressMachine::request(const Inputs& inputs, Result<void>& result) {
    result = fail(Errc::NotFound, "the address was removed");
    return run(inputs, [&](const AddressStep& step) {
        if (!arp_ && !provider_) {
            result = fail(Errc::Conflict, "another program moves this address");
        } else if (!state_.fit) {
            const auto why =
                state_.problem.empty() ? "is still checking the provider" : state_.problem;
            result = fail(Errc::Conflict, step.view.name_of(step.view.self) + " " + why);
        } else {
            result = arp_ ? arp_->take_on_request(step) : Result<void>{};
            if (provider_) provider_->take_on_request();
        }
    });
}

AddressEffects AddressMachine::stop(const Inputs& inputs) {
    AddressEffects out;
    const auto found = inputs.view.addresses.find(name_);
    if (!arp_ || found == inputs.view.addresses.end() || !found->second.spec) return out;
    arp_->stop({name_, inputs.view, found->second, inputs.host, inputs.now, state_, out});
    return out;
}

}  // namespace shoal::placement
