// The routes that find the edits of a moved host directory, and carry them into its volume.
#pragma once

#include "node/api/endpoints/originals.h"
#include "node/host/features/volumes/volume_routes.h"

namespace shoal::host {

void list_original_edits(const CallOf<api::kListOriginalEdits>& call);
void export_original_edits(const CallOf<api::kExportOriginalEdits>& call);
void import_original_edits(const CallOf<api::kPatchVolume>& call);
void dismiss_original_edits(const CallOf<api::kDismissOriginalEdits>& call);

}  // namespace shoal::host
