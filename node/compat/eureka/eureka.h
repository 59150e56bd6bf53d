// The face for clients of Eureka: they register, say that they live, and read who else does, in
// JSON or XML. Lists of changes alone are not given: clients then take the whole.
#pragma once

#include "node/compat/face.h"

namespace shoal::host {

extern const Face kEurekaFace;

void answer_eureka(const FaceCall& call);

}  // namespace shoal::host
