// The replicas of a job as the network of this node reaches them. Pure.
#pragma once

#include "node/catalog/answers.h"
#include "node/runtime/service_table.h"

#include <optional>
#include <set>
#include <string>
#include <vector>

namespace shoal::host {

// So many slots of a service have names: each takes an address, a chain and lines of /etc/hosts.
inline constexpr std::uint32_t kNamedSlotsMax = 32;

class ServedReplicas {
public:
    // `from` must outlive it.
    explicit ServedReplicas(const ServiceSources& from);

    // The nodes whose containers are reached at their own addresses.
    [[nodiscard]] const std::set<NodeId>& owners() const { return owners_; }

    // Those of the catalog that can be reached in some way.
    [[nodiscard]] std::vector<catalog::Candidate> candidates(
        const std::string& job, catalog::Stage stage = catalog::Stage::Running) const;

    // Of one of candidates().
    [[nodiscard]] ServedReplica replica_of(const catalog::Candidate& from) const;

    // Sorts them into those that get new connections and those that keep theirs.
    void add(const std::vector<catalog::Candidate>& all, NamedService& service) const;

    // A name leads to its slot also while that is not healthy: members of a cluster have to find
    // one another before any of them is.
    void add_slots(const job::Spec& spec, std::vector<NamedService>& slots) const;

    // Adds a part for each of the job's `services`. `own` is the service of the job itself.
    void add_parts(const job::Spec& spec, const NamedService& own,
                   std::vector<ServicePart>& parts) const;

    // Of all containers of the job, also of those that are about to start.
    void add_addresses(const std::string& job, std::vector<std::uint32_t>& addresses) const;

private:
    [[nodiscard]] std::uint32_t address_of(const NodeId& node, const placement::Claim& claim) const;
    [[nodiscard]] std::vector<catalog::Candidate> with_address(const std::string& job) const;
    void add_regardless_of_health(const std::vector<catalog::Candidate>& all,
                                  NamedService& service) const;
    [[nodiscard]] std::vector<NamedHost> hosts_of(const job::Spec& spec,
                                                  std::vector<catalog::Candidate> all,
                                                  bool only_healthy) const;

    const ServiceSources& from_;
    std::set<NodeId> owners_;
};

}  // namespace shoal::host
