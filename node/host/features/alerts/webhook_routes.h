// The routes below /v1/notify. No response contains the URL of a webhook.
#pragma once

#include "node/api/endpoints/alerts.h"
#include "node/host/router/typed_call.h"

namespace shoal::host {

void list_webhooks(const CallOf<api::kListWebhooks>& call);
void put_webhook(const CallOf<api::kPutWebhook>& call);
void delete_webhook(const CallOf<api::kRemoveWebhook>& call);
void test_webhook(const CallOf<api::kTestWebhook>& call);

}  // namespace shoal::host
