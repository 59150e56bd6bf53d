// An offer is an estimate from the claims that this node has seen, and reserves nothing. Accepting
// one creates a job that is bound to the node, whose ledger has the last word.
#pragma once

#include "node/api/endpoints/offers.h"
#include "node/host/router/typed_call.h"

#include <string>

namespace shoal::host::offers {

// Why the node cannot take a task that reserves `need`, as in "is cordoned". Empty if it can, or
// if that is for its waiting line to decide.
[[nodiscard]] std::string obstacle(const ClusterView& cluster, Instant now, const NodeId& node,
                                   job::Resources need);

void list(const CallOf<api::kListOffers>& call);
void accept(const CallOf<api::kAcceptOffer>& call);

}  // namespace shoal::host::offers
