// The routes that find the edits of a moved host directory, and carry them into its volume.
#pragma once

#include "node/host/features/volumes/volume_routes.h"

namespace shoal::host {

void list_original_edits(const Call& call);
void export_original_edits(const Call& call);
void import_original_edits(const Call& call);
void dismiss_original_edits(const Call& call);

}  // namespace shoal::host
