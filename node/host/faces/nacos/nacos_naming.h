// The requests below /nacos/v1/ns. A client sends each one to a random node, so a beat or a
// deregistration is relayed to the node that holds the instance.
#pragma once

#include "node/host/faces/face.h"

namespace shoal::host::nacos {

void register_instance(const FaceCall& call);
void update_instance(const FaceCall& call);
void deregister_instance(const FaceCall& call);
void take_beat(const FaceCall& call);
void list_instances(const FaceCall& call);
void list_service_names(const FaceCall& call);

}  // namespace shoal::host::nacos
