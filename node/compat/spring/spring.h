// The API of a Spring Cloud Config server. It serves the values below "config/", in the layout that
// Spring Cloud Consul reads.
#pragma once

#include "node/compat/face.h"

namespace shoal::host {

extern const Face kSpringConfigFace;

void answer_spring_config(const FaceCall& call);

}  // namespace shoal::host
