// The part of the API about the registry: values under keys, which every node has.
#pragma once

#include "node/api/endpoints/values.h"
#include "node/host/router/typed_call.h"

namespace shoal::host {

void list_values(const CallOf<api::kListValues>& call);
void show_value(const CallOf<api::kShowValue>& call);
void show_history(const CallOf<api::kShowValueHistory>& call);
void put_value(const CallOf<api::kPutValue>& call);
void delete_value(const CallOf<api::kDeleteValue>& call);

}  // namespace shoal::host
