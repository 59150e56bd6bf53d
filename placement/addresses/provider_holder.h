// Decides when this node asks a provider where an address points, and when it points the address at
// itself. README.md has the rules.
#pragma once

#include "placement/addresses/address_step.h"

#include <set>

namespace shoal::placement {

inline constexpr const char* kAddressTargetLabel = "address.target";

class ProviderHolder {
public:
    void start(const AddressStep& step);
    void advance(const AddressStep& step);
    // Takes the result of the last Get or Set.
    void answered(const AddressStep& step, const Result<std::string>& result);

    void take_on_request() { is_requested_ = true; }

    // Whether its last calls have succeeded, and the error if they have failed.
    [[nodiscard]] bool is_working() const { return is_working_; }

    [[nodiscard]] const std::string& problem() const { return problem_; }

private:
    enum class Call : std::uint8_t { None, Get, Set, ReadBack };
    // What this node knew of each candidate at its last Get: presence, fitness and last reading.
    using Candidates = std::vector<std::tuple<NodeId, bool, bool, std::string>>;

    [[nodiscard]] bool should_get(const AddressStep& step);
    [[nodiscard]] bool should_set(const AddressStep& step) const;
    [[nodiscard]] bool is_foreign(const std::string& target) const;
    void follow_members(const AddressStep& step);
    void count_takeover(const AddressStep& step);
    void back_off(const AddressStep& step, const std::string& error);
    void begin(const AddressStep& step, Call call);

    Call call_ = Call::None;  // in progress
    bool is_requested_ = false;
    bool is_working_ = false;
    std::string problem_;
    Candidates candidates_;
    std::set<std::string> targets_;  // of members, also of those that have gone
    Instant called_at_{};
    Instant retry_at_{};  // after a failure
    Duration retry_pause_{};
    Instant next_takeover_{};
    Duration takeover_pause_{};
};

}  // namespace shoal::placement
