// Chooses the platforms for which the image of a service is built.
#pragma once

#include "cli/frame/context.h"
#include "node/compose/service.h"
#include "node/job/platform.h"

#include <string>

namespace shoal::cli {

// The architectures of the members that run containers. Empty if there is none.
Outcome<job::Architectures> architectures_of_nodes(Context& context);

// The architectures that the service's constraints and `build.platforms` allow, and that nodes
// have. If `build.platforms` lists none of them, it is only one, if possible `own`, which needs no
// emulation. Empty if the service allows no architecture of the nodes.
[[nodiscard]] job::Architectures architectures_to_build(const compose::Service& service,
                                                        const job::Architectures& nodes,
                                                        const std::string& own);

// Fails if a build tool has ignored the platform that it was given.
Outcome<void> check_built_platforms(const Json& images, const job::Architectures& architectures,
                                    const std::string& wanted);

}  // namespace shoal::cli
