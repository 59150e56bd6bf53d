// The services of the cluster as faces list them.
#pragma once

#include "node/catalog/services.h"
#include "node/catalog/zone.h"
#include "node/host/core/node.h"

#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::host {

using catalog::jobs_named;
using Services = std::vector<catalog::Service>;

// Below these, a change may be one of services.
[[nodiscard]] std::vector<std::string> service_prefixes();

// The registrations of all nodes whose ID starts with `id`.
[[nodiscard]] std::vector<catalog::Lease> leases_in(const ClusterView& cluster,
                                                    const std::string& id);

// Removes the registered services that have the name of a job.
void drop_hidden_by_jobs(const placement::View& view, Services& services);

// Returns an empty string if the registration has no virtual address besides its name.
[[nodiscard]] std::string first_virtual_address(const catalog::Registration& what);

// The instances of Eureka's clients under their first virtual address, where that is neither the
// name of their application nor that of a job. A request by name finds these, and lists omit them.
[[nodiscard]] Services virtual_services(const placement::View& view, const Services& services);

// What clients that know no projects call a service: "shop-web" for "shop/web", or what its label
// `shoal.name` says.
[[nodiscard]] std::string plain_name(const catalog::Service& service);

// The instances that Consul's and Eureka's clients see. Those of a job are what its replicas have
// registered, or else the replicas. A replica without a port needs `with_portless`.
[[nodiscard]] std::vector<const catalog::Instance*> listed_instances(
    const catalog::Service& service, bool with_portless = false);

// Whether a client has registered the instance.
[[nodiscard]] bool is_registered(const catalog::Instance& instance);

// The ID that those clients see: "shop-web-0" for a replica.
[[nodiscard]] std::string listed_id(const catalog::Service& service,
                                    const catalog::Instance& instance);

// A label of the service's containers; empty: there is none.
[[nodiscard]] std::string label_of(const catalog::Service& service, const std::string& name);

}  // namespace shoal::host
