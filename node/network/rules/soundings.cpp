#include "node/network/rules/soundings.h"

#include <algorithm>
#include <utility>

namespace shoal::network {
namespace {

constexpr unsigned kUnansweredMax = 8;
constexpr std::size_t kRestMin = 3;
// Their answers have to fit into the buffer of one socket.
constexpr std::size_t kAskedMax = 32;

}  // namespace

void Soundings::watch(const std::vector<Subnet>& subnets, const std::vector<Subnet>& trusted) {
    auto before = std::exchange(all_, {});
    for (const Subnet& subnet : subnets) {
        all_.insert(before.extract(subnet));
        all_.try_emplace(subnet, Sounding{.reached = is_within(trusted, subnet.base)});
    }
}

std::vector<Ipv4> Soundings::round(const std::set<Ipv4>& answered, const std::set<Ipv4>& refused) {
    // The more there are, the more rarely each is asked: all get their turn.
    const std::size_t rest = std::max(kRestMin, 2 * all_.size() / kAskedMax);
    std::vector<Ipv4> out;
    for (auto& [subnet, one] : all_) {
        if (refused.contains(subnet.gateway())) one.refusal_counts_for = kUnansweredMax;
        if (answered.contains(subnet.gateway())) one = {true, 0, rest};
        if (one.rest > 0) {
            --one.rest;
        } else if (out.size() < kAskedMax) {
            out.push_back(subnet.gateway());
            if (one.refusal_counts_for > 0) --one.refusal_counts_for;
            if (++one.unanswered > kUnansweredMax)
                one = {false, kUnansweredMax, rest, one.refusal_counts_for};
        }
    }
    return out;
}

std::vector<Subnet> Soundings::reached() const {
    std::vector<Subnet> out;
    for (const auto& [subnet, one] : all_) {
        if (one.reached) out.push_back(subnet);
    }
    return out;
}

std::vector<Subnet> Soundings::ignoring_pings() const {
    std::vector<Subnet> out;
    for (const auto& [subnet, one] : all_) {
        if (!one.reached && one.refusal_counts_for > 0) out.push_back(subnet);
    }
    return out;
}

}  // namespace shoal::network
