// The functions behind /v1/routes, /v1/blocks, /v1/certificates and /v1/gateway.
#pragma once

#include "node/host/router/call.h"

namespace shoal::host::gateway {

void list_routes(const Call& call);
void list_requests(const Call& call);
void list_blocks(const Call& call);
void list_certificates(const Call& call);
void show_ca(const Call& call);
void show_gateway(const Call& call);

void set_maintenance(const Call& call);
void end_maintenance(const Call& call);
void put_block(const Call& call);
void delete_block(const Call& call);
void renew_certificate(const Call& call);
void put_settings(const Call& call);

}  // namespace shoal::host::gateway
