// Passes the isolation of projects to the network, and finds the jobs that use legacy access.
#pragma once

#include "node/host/containerd/names/service_names.h"
#include "node/host/network/network.h"
#include "node/host/runtime/network_news.h"

#include <map>
#include <string>

namespace shoal::host::ctrd {

void add_isolation(const ServiceTable& table, const NameContainer& name_of,
                   network::Surroundings& out);

// Updates `known`, which is by job. It reads the kernel's flows unless all such jobs are known.
void find_legacy_use(const network::Network& network, const IsolationTable& table,
                     const NameContainer& name_of, std::map<std::string, LegacyUse>& known);

}  // namespace shoal::host::ctrd
