// The functions behind /v1/routes, /v1/blocks, /v1/certificates and /v1/gateway.
#pragma once

#include "node/api/endpoints/gateway.h"
#include "node/host/router/typed_call.h"

namespace shoal::host::gateway {

void list_routes(const CallOf<api::kListRoutes>& call);
void list_requests(const CallOf<api::kShowRouteLog>& call);
void list_blocks(const CallOf<api::kListBlocks>& call);
void list_certificates(const CallOf<api::kListCertificates>& call);
void show_ca(const CallOf<api::kShowCa>& call);
void show_gateway(const CallOf<api::kShowGateway>& call);

void set_maintenance(const CallOf<api::kSetMaintenance>& call);
void end_maintenance(const CallOf<api::kEndMaintenance>& call);
void put_block(const CallOf<api::kPutBlock>& call);
void delete_block(const CallOf<api::kRemoveBlock>& call);
void renew_certificate(const CallOf<api::kRenewCertificate>& call);
void put_settings(const CallOf<api::kChangeGateway>& call);

}  // namespace shoal::host::gateway
