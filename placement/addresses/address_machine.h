// This node's part in one floating address. The host, or the simulator, calls advance() at wakeup()
// and at least once a second, and carries out the effects in order.
#pragma once

#include "placement/addresses/arp_holder.h"
#include "placement/addresses/provider_holder.h"

#include <functional>
#include <utility>

namespace shoal::placement {

class AddressMachine {
public:
    struct Inputs {
        const View& view;
        const AddressHost& host;
        Instant now;
        WallTime wall;
    };

    explicit AddressMachine(std::string name) : name_(std::move(name)) {}

    [[nodiscard]] AddressEffects advance(const Inputs& inputs);
    [[nodiscard]] AddressEffects hear(const Inputs& inputs, const ArpHeard& packet);
    [[nodiscard]] AddressEffects answered(const Inputs& inputs, const Result<std::string>& result);
    // An operator wants the address on this node. `result` says whether the move has begun.
    [[nodiscard]] AddressEffects take(const Inputs& inputs, Result<void>& result);
    // The agent stops gracefully. No other call follows.
    [[nodiscard]] AddressEffects stop(const Inputs& inputs);

    [[nodiscard]] Instant wakeup() const { return arp_ ? arp_->wakeup() : kNever; }

    [[nodiscard]] const AddressState& state() const { return state_; }

    // The address was removed, or added again in another way, and this machine has cleaned up.
    [[nodiscard]] bool has_ended() const { return has_ended_; }

private:
    [[nodiscard]] AddressEffects run(const Inputs& inputs,
                                     const std::function<void(const AddressStep&)>& event);
    void start(const AddressStep& step);
    void assess(const AddressStep& step);
    void publish(const AddressStep& step, WallTime wall);

    std::string name_;
    std::optional<AddressSpec> started_with_;
    std::optional<ArpHolder> arp_;
    std::optional<ProviderHolder> provider_;
    AddressState state_;
    std::optional<AddressState> published_;
    Instant published_at_{};
    Instant served_at_{};  // when this node could last serve clients
    bool has_ended_ = false;
};

}  // namespace shoal::placement
