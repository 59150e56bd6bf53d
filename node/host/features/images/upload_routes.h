// The part of the API that takes images in, as an archive that comes in pieces.
#pragma once

#include "node/host/router/call.h"

namespace shoal::host {

void begin_upload(const Call& call);
void take_upload(const Call& call);
void load_upload(const Call& call);
void show_upload(const Call& call);
void drop_upload(const Call& call);

}  // namespace shoal::host
