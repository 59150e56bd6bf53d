// The face for clients of Consul: its catalog, health and key-value calls, as such clients make
// them. What decides who is master (sessions, locks, transactions) is refused: without a quorum,
// two would be told that they are.
#pragma once

#include "node/compat/face.h"

namespace shoal::host {

extern const Face kConsulFace;

void answer_consul(const FaceCall& call);

}  // namespace shoal::host
