// The routes below /v1/notify. No response contains the URL of a webhook.
#pragma once

#include "node/host/router/call.h"

namespace shoal::host {

void list_webhooks(const Call& call);
void put_webhook(const Call& call);
void delete_webhook(const Call& call);
void test_webhook(const Call& call);

}  // namespace shoal::host
