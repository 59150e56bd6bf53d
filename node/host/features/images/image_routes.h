// The part of the API about images: listing and forgetting them, getting them from their registry,
// and handing their blobs to other nodes.
#pragma once

#include "node/host/router/call.h"

namespace shoal::host {

void list_images(const Call& call);
void show_image_disk(const Call& call);
void prune_images(const Call& call);
void forget_image(const Call& call);

void begin_pull(const Call& call);
void show_pull(const Call& call);

void show_blob(const Call& call);

}  // namespace shoal::host
