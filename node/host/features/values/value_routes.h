// The part of the API about the registry: values under keys, which every node has.
#pragma once

#include "node/host/router/call.h"

namespace shoal::host {

void list_values(const Call& call);
void show_value(const Call& call);
void show_history(const Call& call);
void put_value(const Call& call);
void delete_value(const Call& call);

}  // namespace shoal::host
