// The part of the API about images: listing and forgetting them, getting them from their registry,
// and handing their blobs to other nodes.
#pragma once

#include "node/api/endpoints/image_transfers.h"
#include "node/api/endpoints/images.h"
#include "node/host/router/typed_call.h"

namespace shoal::host {

void list_images(const CallOf<api::kListImages>& call);
void show_image_disk(const CallOf<api::kShowImageDisk>& call);
void prune_images(const CallOf<api::kPruneImages>& call);
void forget_image(const CallOf<api::kRemoveImage>& call);

void begin_pull(const CallOf<api::kBeginPull>& call);
void show_pull(const CallOf<api::kShowPull>& call);

void show_blob(const CallOf<api::kReadBlob>& call);

}  // namespace shoal::host
