// All that workloads refer to by name, and the treatment of the kinds that become nothing.
#pragma once

#include "node/base/bytes.h"
#include "node/manifests/claims.h"
#include "node/manifests/objects.h"
#include "node/manifests/priority_classes.h"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace shoal::manifests {

inline constexpr std::string_view kPolicyNotEnforced =
    "shoal does not enforce it: all workloads of a project can reach one another; put those that "
    "must be isolated into separate projects";

using Data = std::map<std::string, Blob>;

enum class DataKind : std::uint8_t { ConfigMap, Secret };

struct Inventory {
    std::string project{};
    std::string name_space{};
    std::map<std::string, Data> config_maps{};
    std::map<std::string, Data> secrets{};
    std::map<std::string, Storage> claims{};
    std::set<std::string> bound_accounts{};  // those with a role; "*" stands for all
    std::set<std::string> accounts_without_token{};
    std::set<std::string> issued_secrets{};               // that cert-manager would create
    std::map<std::string, std::uint32_t> min_replicas{};  // of autoscalers, by "KIND/NAME"
    std::set<std::string> helm_secrets{};                 // the Secrets that Helm manages
    std::optional<PriorityClasses> priority_classes{};    // only on request
    bool has_empty_role = false;

    // Returns null if the object is missing. That is refused unless it is optional.
    [[nodiscard]] const Data* find_data(DataKind kind, const Field& name, bool optional) const;

    // Does the same for one key of such an object.
    [[nodiscard]] const Blob* find_value(DataKind kind, const Field& name, const Field& key,
                                         bool optional) const;
};

// Reads or reports every object except workloads, Services, Ingresses and NetworkPolicies.
[[nodiscard]] Inventory read_inventory(const Objects& objects, const std::string& project,
                                       bool priority_classes = false);

}  // namespace shoal::manifests
