// Decides by ARP whether this node holds an address of its LAN. README.md has the rules.
#pragma once

#include "placement/addresses/address_step.h"

#include <algorithm>
#include <chrono>

namespace shoal::placement {

inline constexpr Duration kAddressLifetime = std::chrono::seconds{10};
inline constexpr Duration kAddressLifetimeAtStop = std::chrono::seconds{60};

class ArpHolder {
public:
    // Adopts the address if the host still has it.
    void start(const AddressStep& step);
    void advance(const AddressStep& step);
    void hear(const AddressStep& step, const ArpHeard& packet);
    [[nodiscard]] Result<void> take_on_request(const AddressStep& step);
    void stop(const AddressStep& step);

    [[nodiscard]] Instant wakeup() const { return next_packet_; }

private:
    void take(const AddressStep& step);
    void release(const AddressStep& step);
    void listen(const AddressStep& step);
    void hold(const AddressStep& step);
    void probe(const AddressStep& step);
    [[nodiscard]] bool loses_to(const AddressStep& step, MacAddress rival);

    Instant next_packet_ = kNever;  // an announcement or a probe
    std::uint32_t probes_ = 0;      // unanswered ones, in a row
    Instant expires_{};             // when the kernel removes the address
    Instant next_conflict_probe_{};
    Instant requested_until_{};
    Instant answered_until_{};
    Instant rival_since_{};  // Another holder has been announcing since then.
    Instant rival_until_{};
    MacAddress stranger_ = 0;
    Instant stranger_until_{};
};

}  // namespace shoal::placement
