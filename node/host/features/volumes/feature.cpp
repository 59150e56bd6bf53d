#include "node/host/features/volumes/feature.h"

#include "node/host/features/volumes/copy_views.h"
#include "node/host/features/volumes/edit_routes.h"
#include "node/host/features/volumes/recovery.h"
#include "node/host/features/volumes/volume_routes.h"

#include <array>

namespace shoal::host {
namespace {

constexpr std::array kVolumeRoutes{
    route<api::kListVolumes, list_volumes>(),
    route<api::kMoveVolume, move_volume>(),
    route<api::kCancelVolumeMove, cancel_volume_move>(),
    route<api::kSyncVolume, sync_volume>(),
    route<api::kUseVolumeCopy, use_volume_copy>(),
    route<api::kAcceptVolume, accept_volume>(),
    route<api::kRestoreVolume, restore_volume>(),
    route<api::kPatchVolume, import_original_edits>(),
    route<api::kListOriginalEdits, list_original_edits>(),
    route<api::kExportOriginalEdits, export_original_edits>(),
    route<api::kDismissOriginalEdits, dismiss_original_edits>(),
    route<api::kListDeletedVolumes, list_deleted_volumes>(),
    route<api::kLinkVolume, link_volume>(),
    route<api::kDeleteVolume, delete_volume>(),
    route<api::kDeleteVolumeCopy, delete_volume_copy>(),
};

}  // namespace

VolumesFeature::VolumesFeature() : Feature(kVolumeRoutes) {}

api::Warnings VolumesFeature::warnings(const Member& member) const {
    auto out = volume_recovery_warnings(member);
    append(out, volume_copy_warnings(member));
    return out;
}

}  // namespace shoal::host
