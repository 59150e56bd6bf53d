// Keeps the table of services as the cluster is, and ends the flows that a change leaves without
// anybody to answer them.
#pragma once

#include "node/network/firewall.h"
#include "node/network/netlink/bridge.h"
#include "node/network/netlink/wireguard.h"
#include "node/network/rules/flows.h"
#include "node/network/rules/service_addresses.h"
#include "node/network/rules/service_rules.h"
#include "node/network/run_directory.h"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace shoal::network {

// What a node is told of the cluster beyond its own projects.
struct Surroundings {
    Ipv4 self{};  // where members know this node
    std::vector<Peer> peers{};
    std::vector<Entrance> entrances{};
    std::vector<std::string> internal{};  // containers that reach their projects and nothing else
    // See Isolation for the following ones.
    HostPortSet fallback{};  // of other nodes
    std::map<std::string, HostPortSet> fallback_by_project{};
    HostPortSet unlisted{};
    std::vector<std::string> allowed{};
    std::vector<Ipv4> allowed_elsewhere{};
    std::set<Ipv4> tunnel_only{};
    std::map<Answerer, Target>
        behind_fallback{};  // the container and port behind each of `fallback`
    std::vector<std::string> metadata_readers{};  // containers
    std::set<Ipv4> floating{};
    agent::PublishedAddresses published{};
};

class Translator {
public:
    Translator(Names names, BridgePlan plan, RunDirectory run, bool blocks_metadata);

    // Gives the services their addresses, and returns those that had to go without.
    [[nodiscard]] Result<std::vector<std::string>> take(std::vector<Project> projects,
                                                        std::vector<Ipv4> members,
                                                        const Surroundings& around);

    // Tells the kernel, if anything has changed. Before take(), all stays as the last run left it.
    // `entrances`: those that are open. `peers`: those that are routed.
    [[nodiscard]] Result<void> translate(Firewall& firewall, const Ways& ways,
                                         const std::vector<Entrance>& entrances,
                                         const std::vector<Peer>& peers);

    // Looks for replicas that let connections wait. True: translate() has something to do.
    [[nodiscard]] bool look();

    [[nodiscard]] bool is_in_project(const std::string& container) const;

    [[nodiscard]] const ServiceMemory& memory() const { return memory_; }

private:
    [[nodiscard]] Routing routing_of(const Ways& ways, const std::vector<Peer>& peers) const;
    void add_project(const Project& project, const Ways& ways, Routing& routing) const;
    void end_foreign_flows(const Isolation& after, const Ways& ways) const;
    void end_flows(const Change& change, const std::vector<Subnet>& lost, const Ways& ways) const;

    Names names_;
    BridgePlan plan_;
    RunDirectory run_;
    bool blocks_metadata_;
    ServiceMemory memory_;
    std::vector<Project> projects_;
    std::optional<Surroundings> around_;
    Silence silence_;
    Ipv4 advertised_{};  // of this node, once it was found on this host; behind NAT it never is
    unsigned advertised_prefix_ = 32;
    bool has_choice_ = false;  // some connection could go to another replica
    // As the kernel has them:
    std::string text_;
    std::vector<Translation> translations_;  // the entrances last
    std::vector<Peer> peers_;
    Isolation isolation_;
};

}  // namespace shoal::network
