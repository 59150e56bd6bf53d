// How claims refer to the services that their replicas have registered (SelfRegistration::names).
#pragma once

#include "node/base/ascii.h"
#include "node/base/rendezvous.h"
#include "placement/model/claim.h"

#include <cstdint>
#include <string>

namespace shoal::placement {

// The low byte stands for the scope, which is the namespace and the group of Nacos.
[[nodiscard]] inline std::uint32_t registered_key(const std::string& name,
                                                  const std::string& scope) {
    return static_cast<std::uint32_t>(rendezvous_score(lower(name), {}) << 8U |
                                      (rendezvous_score(scope, {}) & 0xFFU));
}

[[nodiscard]] inline bool has_registered_name(const Claim& claim, const std::string& name) {
    const auto& names = claim.registered.names;
    if (names.empty()) return false;
    const std::uint32_t hash = registered_key(name, {}) >> 8U;
    const auto found = names.lower_bound(hash << 8U);
    return found != names.end() && found->first >> 8U == hash;
}

}  // namespace shoal::placement
