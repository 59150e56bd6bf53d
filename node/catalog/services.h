// All services with their instances, for programs that look for them by name: what DNS, Prometheus
// and the like are told.
#pragma once

#include "node/base/shared.h"
#include "node/catalog/answers.h"
#include "node/catalog/leases.h"

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::catalog {

// A port of a container, and the port of its node that leads there.
struct Door {
    job::PlainPort port{};
    std::uint16_t at = 0;
    bool published = false;  // else it is open for members and containers alone
    friend bool operator==(const Door&, const Door&) = default;
};

inline constexpr const char* kInMaintenance = "in maintenance";  // a state of an instance

struct Instance {
    std::string slot{};  // its number; of a global job the name of its node; else its id
    placement::Epoch epoch = 0;
    NodeId node{};
    std::string node_name{};
    std::string zone{};
    std::string address{};  // of its node
    std::vector<Door> doors{};
    bool answers = false;  // it gets new connections
    std::string state{};   // "healthy", "starting"; of what was registered its health
    WallTime since{};      // in this state
    std::string detail{};  // why it is in it, or what its check said
    // Of what was registered:
    std::vector<std::string> tags{};
    std::map<std::string, std::string> labels{};
    std::uint32_t weight = 1;  // also of the replicas of a job that has canaries
    Shared<Registration> registration{};
    bool canary = false;
    friend bool operator==(const Instance&, const Instance&) = default;
};

// The door that clients use which know one port of an instance: the first published TCP port, else
// the first TCP port, else any. Null: it has none.
[[nodiscard]] const Door* main_door(const Instance& instance);

struct Service {
    std::string name{};       // "shop/web": of its job, or as it was registered
    bool registered = false;  // shoal did not start it
    std::map<std::string, std::string> labels{};
    std::vector<Instance> instances{};
    std::vector<Instance> self_registered{};  // of a job: what its replicas have registered
    friend bool operator==(const Service&, const Service&) = default;
};

struct Sources {
    const placement::View& view;
    std::map<NodeId, std::string> addresses{};  // of all members that have not left
    std::vector<Lease> leases{};
    // The nodes of which only published ports answer, each with its address.
    std::map<NodeId, std::string> unreached{};
};

// Instances on nodes whose address nobody knows are left out, and so are the ports and instances
// that cannot be reached.
[[nodiscard]] Service service_of(const Sources& sources, const job::Spec& spec);

// Whether the list has a job: one that runs to its end is no service once it has ended.
[[nodiscard]] bool is_listed(const job::Spec& spec, const Service& service);

// What replicas have registered under the name of their job, by job.
using SelfRegistered = std::map<std::string, std::vector<Instance>>;
[[nodiscard]] SelfRegistered self_registered(const Sources& sources);

// What was registered, by name.
[[nodiscard]] std::vector<Service> registered(const Sources& sources);

// Of all jobs, by name: those that run until they are stopped also without an instance. Then what
// was registered, by name; never under the name of a job.
[[nodiscard]] std::vector<Service> services(const Sources& sources);

// Completes a list that services() has made without leases. It reads no claim and no job's content.
void add_registered(const Sources& sources, std::vector<Service>& services);

[[nodiscard]] std::string_view to_string(Health health);

}  // namespace shoal::catalog
