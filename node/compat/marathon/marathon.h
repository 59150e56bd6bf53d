// The apps, tasks and deployments of Marathon's REST API (docs/guides/marathon.md).
#pragma once

#include "node/compat/face.h"

namespace shoal::host {

extern const Face kMarathonFace;

void answer_marathon(const FaceCall& call);

}  // namespace shoal::host
