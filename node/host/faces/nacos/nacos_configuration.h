// The requests below /nacos/v1/cs. A configuration is the value "nacos/NAMESPACE/GROUP/DATAID" of
// the key-value store.
#pragma once

#include "node/host/faces/face.h"

namespace shoal::host::nacos {

void read_configuration(const FaceCall& call);
void publish_configuration(const FaceCall& call);
void remove_configuration(const FaceCall& call);

// Answers with the configurations whose MD5 differs from the client's, once there are any.
void listen_to_configuration(const FaceCall& call);

}  // namespace shoal::host::nacos
