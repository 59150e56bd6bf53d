// The face for Prometheus: numbers to scrape, and lists of what else to scrape (http_sd).
#pragma once

#include "node/compat/face.h"

namespace shoal::host {

extern const Face kPrometheusFace;

void answer_prometheus(const FaceCall& call);

}  // namespace shoal::host
