// The part of the API that takes images in, as an archive that comes in pieces.
#pragma once

#include "node/api/endpoints/image_transfers.h"
#include "node/host/router/typed_call.h"

namespace shoal::host {

void begin_upload(const CallOf<api::kBeginUpload>& call);
void take_upload(const CallOf<api::kAppendToUpload>& call);
void load_upload(const CallOf<api::kLoadUpload>& call);
void show_upload(const CallOf<api::kShowUpload>& call);
void drop_upload(const CallOf<api::kCancelUpload>& call);

}  // namespace shoal::host
