#include "node/network/rules/subnet_choice.h"

#include <algorithm>
#include <array>

namespace shoal::network {
namespace {

// Away from what routers at home and other container engines hand out by default; the second and
// third only matter where a route covers all of 10.0.0.0/8.
constexpr std::array<Subnet, 3> kPools{{
    {{0x0ac00000}, 12},  // 10.192.0.0/12
    {{0xac180000}, 13},  // 172.24.0.0/13
    {{0xc0a88000}, 17},  // 192.168.128.0/17
}};

// A route this wide stands for "everything else": some tunnels split the default route in two.
constexpr unsigned kDefaultLikePrefix = 7;

constexpr Subnet kForServices{{0x0ad00000}, 20};  // 10.208.0.0/20

}  // namespace

Subnet pool_around(const Subnet& subnet) {
    const auto* pool =
        std::ranges::find_if(kPools, [&](const Subnet& one) { return one.contains(subnet.base); });
    return pool == kPools.end() ? subnet : *pool;
}

const Taken* overlapping(const Subnet& wanted, const std::vector<Taken>& taken) {
    const auto found = std::ranges::find_if(taken, [&](const Taken& other) {
        return other.subnet.prefix > kDefaultLikePrefix && other.subnet.overlaps(wanted);
    });
    return found == taken.end() ? nullptr : &*found;
}

std::optional<Subnet> choose_service_subnet(const std::vector<Taken>& taken) {
    if (overlapping(kForServices, taken) == nullptr) return kForServices;
    return choose_subnet(0, taken, kServicesPrefix);
}

std::optional<Subnet> choose_subnet(std::uint64_t seed, const std::vector<Taken>& taken,
                                    unsigned prefix) {
    for (const Subnet& pool : kPools) {
        const std::uint32_t count = 1U << (prefix - pool.prefix);
        for (std::uint32_t tried = 0; tried < count; ++tried) {
            const auto index = static_cast<std::uint32_t>((seed + tried) % count);
            const Subnet candidate{pool.at(index << (32 - prefix)), prefix};
            if (overlapping(candidate, taken) == nullptr) return candidate;
        }
    }
    return std::nullopt;
}

Result<void> check_free(const Subnet& wanted, const std::vector<Taken>& taken,
                        const std::string& kind) {
    const Taken* other = overlapping(wanted, taken);
    if (other == nullptr) return {};
    return fail(Errc::Conflict, kind + " subnet " + to_string(wanted) + " overlaps the route to " +
                                    to_string(other->subnet) +
                                    (other->link.empty() ? "" : " through " + other->link) +
                                    "; give another with --" + kind + "-subnet");
}

}  // namespace shoal::network
