// How the services of a project find one another: a job "shop/db" is what its siblings in "shop"
// call "db", on every node. A job without a "/" has no siblings.
#pragma once

#include "node/base/fields.h"
#include "node/base/rest.h"
#include "node/base/result.h"

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

namespace shoal::job {

struct Spec;

enum class Protocol : std::uint8_t { Tcp = 0, Udp = 1 };

[[nodiscard]] constexpr bool valid(Protocol protocol) {
    return protocol <= Protocol::Udp;
}

// Who may reach a port of a replica, besides the containers on its own node.
enum class PortReach : std::uint8_t {
    Published = 0,  // everybody
    Exposed = 1,    // the job's siblings on other nodes
    // The job's siblings on other nodes, although the job does not say so: its image exposes the
    // port, or the port is published at one address that other nodes may not reach.
    Implied = 2,
};

[[nodiscard]] constexpr bool valid(PortReach reach) {
    return reach <= PortReach::Implied;
}

// A port of a container.
struct PlainPort {
    std::uint16_t number = 0;
    Protocol protocol = Protocol::Tcp;
    friend auto operator<=>(const PlainPort&, const PlainPort&) = default;
};

auto fields(Is<PlainPort> auto& v) {
    return std::tie(v.number, v.protocol);
}

// "80/tcp"
[[nodiscard]] std::string to_string(const PlainPort& port);

// Connections to `port` of a service name lead to `target` of a replica.
struct ServicePort {
    std::uint16_t port = 0;
    std::uint16_t target = 0;
    Protocol protocol = Protocol::Tcp;
    std::string name{};  // _NAME._PROTOCOL.SERVICE has SRV records; it may be empty
    Rest rest{};
    friend bool operator==(const ServicePort&, const ServicePort&) = default;

    static constexpr std::size_t kReleasedFields = 3;  // see fields_in_use()
};

auto fields(Is<ServicePort> auto& v) {
    return std::tie(v.port, v.target, v.protocol, v.name, v.rest);
}

// A name for the ready replicas of all jobs of a project that list it, as a Service of Kubernetes.
// It takes precedence over the name of a job.
struct ServiceName {
    std::string name{};
    std::vector<ServicePort> ports{};  // any other port leads to the same port of a replica
    // The name resolves to the addresses of the replicas, and HOSTNAME.NAME to that of one replica.
    bool headless = false;
    bool publish_not_ready = false;  // replicas count as soon as they have an address
    Rest rest{};
    friend bool operator==(const ServiceName&, const ServiceName&) = default;
};

auto fields(Is<ServiceName> auto& v) {
    return std::tie(v.name, v.ports, v.headless, v.publish_not_ready, v.rest);
}

[[nodiscard]] std::size_t text_size(const std::vector<ServiceName>& services);

// Further names of the job, and the names it has for others. A change restarts nothing.
struct Naming {
    std::vector<std::string> aliases{};          // for all siblings
    std::map<std::string, std::string> links{};  // for its own containers: name -> job
    // Where jobs of other projects find it, and it finds them, as siblings do. "shop_default" is
    // the whole project "shop".
    std::vector<std::string> networks{};
    bool isolated = false;     // it is in `networks` alone, and not with all its siblings
    bool internal = false;     // its containers reach nothing but the containers of its networks
    bool round_robin = false;  // its names resolve to its replicas, not to one virtual address
    std::vector<ServiceName> services{};
    // Each of `services` is also NAME.NAMESPACE, NAME.NAMESPACE.svc and
    // NAME.NAMESPACE.svc.cluster.local.
    std::string name_space{};
    Rest rest{};
    friend bool operator==(const Naming&, const Naming&) = default;

    static constexpr std::size_t kReleasedFields = 5;  // see fields_in_use()
};

auto fields(Is<Naming> auto& v) {
    return std::tie(v.aliases, v.links, v.networks, v.isolated, v.internal, v.round_robin,
                    v.services, v.name_space, v.rest);
}

inline constexpr std::size_t kAliasesMax = 64;

// "shop" of "shop/db"; empty if it is in none.
[[nodiscard]] std::string_view project_of(std::string_view job);
// "db" of "shop/db".
[[nodiscard]] std::string_view service_of(std::string_view job);

[[nodiscard]] Result<void> validate(const Naming& naming);

// Replaces the job's implied ports. `image`: the ports its image exposes. The ports of its routes
// are implied too.
void imply_ports(Spec& spec, const std::vector<PlainPort>& image);

}  // namespace shoal::job
