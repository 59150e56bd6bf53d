// The names at which a job answers outside its project. The code that serves a name and the code
// that decides who may have it both derive it here.
#pragma once

#include "node/job/port_range.h"
#include "node/job/spec.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::job {

inline constexpr std::string_view kDefaultHostSuffix = ".shoal.internal";

// The route's host, or else "web.shop.shoal.internal" for the job "shop/web".
[[nodiscard]] std::string served_host(const std::string& job, const Route& route);

// Whether the route, as it was written, also answers at N.HOST.
[[nodiscard]] bool has_replica_hosts(const Spec& spec, const Route& route);

// Returns NAME for "N.NAME", and an empty string for all other names.
[[nodiscard]] std::string parent_of_replica_name(const std::string& name);

// All host ports that the wish names or offers; nothing if the node chooses them.
[[nodiscard]] std::optional<PortSpan> wanted_host_ports(const PortWish& wish);

enum class NameKind : std::uint8_t {
    Host,          // of a route; it may be a wildcard
    ReplicaHosts,  // N.NAME for every number
    Service,       // in the catalog and in DNS, with the names of replicas and tags below it
};

struct ServedName {
    NameKind kind = NameKind::Host;
    std::string name{};     // in lower case
    std::string written{};  // as the job spells it; empty for a default host
};

[[nodiscard]] std::vector<ServedName> served_names(const Spec& spec);

}  // namespace shoal::job
