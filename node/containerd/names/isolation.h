// Passes the isolation of projects to the network.
#pragma once

#include "node/containerd/names/service_names.h"
#include "node/network/network.h"

namespace shoal::host::ctrd {

void add_isolation(const ServiceTable& table, const NameContainer& name_of,
                   network::Surroundings& out);

}  // namespace shoal::host::ctrd
