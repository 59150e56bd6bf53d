// The services of the cluster as faces list them.
#pragma once

#include "node/catalog/services.h"
#include "node/host/core/node.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::host {

using Services = std::vector<catalog::Service>;

// Put together once for each change, however many ask.
class Directory {
public:
    // `node` must outlive it.
    explicit Directory(Node& node) : node_(node) {}

    // Of a node in a cluster; what is held stays as it was.
    [[nodiscard]] std::shared_ptr<const Services> services();

    // An answer that follows from them, made once until they change, however many ask.
    [[nodiscard]] const std::string& text(const std::string& question,
                                          const std::function<std::string()>& make);

    // Forgets the services of a cluster that the node has left.
    void clear() { known_.reset(); }

private:
    static constexpr std::size_t kTextsMost = std::size_t{16} * 1024 * 1024;

    Node& node_;
    std::uint64_t number_ = 0;  // of the change that the services are as of
    std::shared_ptr<const Services> known_;
    std::map<std::string, std::string> texts_{};  // of these; question -> answer
    std::size_t texts_bytes_ = 0;
};

// Below these, a change may be one of services.
[[nodiscard]] std::vector<std::string> service_prefixes();

// All that was registered with any node, as these say it; or what has that id alone.
[[nodiscard]] std::vector<catalog::Lease> leases_in(const ClusterView& cluster,
                                                    const std::string& id = "");

// The registrations that have not been revoked.
[[nodiscard]] std::vector<catalog::Lease> leases_in_force(const ClusterView& cluster);

// Removes the registered services that have the name of a job.
void drop_hidden_by_jobs(const ClusterView& cluster, Services& services);

// The jobs that are called so, here or by clients that know no projects.
[[nodiscard]] std::set<std::string> jobs_named(const ClusterView& cluster, const std::string& name);

// What clients that know no projects call a service: "shop-web" for "shop/web", or what its label
// `shoal.name` says.
[[nodiscard]] std::string plain_name(const catalog::Service& service);

// The instances that Consul's and Eureka's clients see. Those of a job are what its replicas have
// registered, or else the replicas that have a port.
[[nodiscard]] std::vector<const catalog::Instance*> listed_instances(
    const catalog::Service& service);

// Whether a client has registered the instance.
[[nodiscard]] bool is_registered(const catalog::Instance& instance);

// The ID that those clients see: "shop-web-0" for a replica.
[[nodiscard]] std::string listed_id(const catalog::Service& service,
                                    const catalog::Instance& instance);

// A label of the service's containers; empty: there is none.
[[nodiscard]] std::string label_of(const catalog::Service& service, const std::string& name);

}  // namespace shoal::host
