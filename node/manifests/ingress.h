// An Ingress, as routes of the workloads behind its Services.
#pragma once

#include "node/manifests/services.h"

#include <map>
#include <string>

namespace shoal::manifests {

void read_ingress(const Object& object, const Inventory& inventory,
                  const std::map<std::string, Backends>& services);

}  // namespace shoal::manifests
