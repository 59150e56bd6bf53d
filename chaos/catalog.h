// What a node answers when it is asked for a service, beside what it knows.
#pragma once

#include "chaos/world.h"
#include "node/catalog/services.h"
#include "placement/model/view.h"

#include <string>
#include <vector>

namespace shoal::chaos {

// What is wrong with what a node that knows this answers for the job: it names a replica on a node
// that is gone, or leaves out one that is healthy on a node nobody suspects. Empty: nothing.
[[nodiscard]] std::string wrong_answer(const placement::View& view, const std::string& job);

// The services as the agent of this machine knows them.
[[nodiscard]] std::vector<catalog::Service> services_at(const Machine& m);

}  // namespace shoal::chaos
