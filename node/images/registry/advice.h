// The command that helps with a failure at a registry.
#pragma once

#include "node/images/registry/trouble.h"
#include "node/images/registry/visit.h"

#include <string>

namespace shoal::host::registry {

// For example "no login was sent: shoal login registry.example". Empty: no command is known to
// help.
[[nodiscard]] std::string advice_for(const Trouble& trouble, const Visit& visit,
                                     const Asking& asking);

}  // namespace shoal::host::registry
