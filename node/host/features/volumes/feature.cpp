#include "node/host/features/volumes/feature.h"

#include "node/host/features/volumes/copy_views.h"
#include "node/host/features/volumes/edit_routes.h"
#include "node/host/features/volumes/recovery.h"
#include "node/host/features/volumes/volume_routes.h"

#include <array>

namespace shoal::host {
namespace {

// clang-format off

constexpr auto kVolumeShapes = std::to_array<Shape>({
    {"DeletedVolume", "name:text volume:volume node:text node_id:text size:number deleted:text expires:text"},
    {"FileEdit", "path:text change:text"},
    {"VolumeChange", "name:text group?:text round?:number to_id?:text"},
});

constexpr auto kVolumeRoutes = std::to_array<Route>({
    {"GET", "/v1/volumes", Who::Member, "sizes?:flag", "", "[Volume]", "lists the volumes and their nodes", list_volumes},
    {"POST", "/v1/volumes/{name}/move", Who::Member, "", "to?:text with_project?:flag", "VolumeChange", "begins to move a volume of this node, with its group", move_volume},
    {"POST", "/v1/volumes/{name}/cancel-move", Who::Member, "", "", "VolumeChange", "cancels the move of a volume of this node", cancel_volume_move},
    {"POST", "/v1/volumes/{name}/sync", Who::Member, "", "", "VolumeChange", "begins a round for the standbys of a volume of this node", sync_volume},
    {"POST", "/v1/volumes/{name}/use", Who::Member, "", "copy?:text force?:flag", "VolumeChange", "makes a copy on this node the current volume", use_volume_copy},
    {"POST", "/v1/volumes/{name}/accept", Who::Member, "", "", "name:text replaced:flag empty:flag restarted?:[text]", "continues a volume of this node with the directory that it has now", accept_volume},
    {"POST", "/v1/volumes/{name}/restore", Who::Member, "", "as?:text", "name:text copy:text", "makes a deleted or unused volume of this node current", restore_volume},
    {"POST", "/v1/volumes/{name}/patch", Who::Member, "", "patch:text force?:flag check?:flag", "name:text", "repeats the exported edits of a host directory in a volume of this node", import_original_edits},
    {"GET", "/v1/originals/{name}", Who::Member, "", "", "path:text count:number edits:[FileEdit]", "lists the edits of a directory of this node since it moved into the volume", list_original_edits},
    {"POST", "/v1/originals/{name}/export", Who::Member, "", "piece?:number check?:flag", "patch:text next_piece:number more:flag", "returns up to 700 KiB of the edits of a moved host directory; dismiss the applied patch unless next_piece continues its file", export_original_edits},
    {"POST", "/v1/originals/{name}/dismiss", Who::Member, "", "patch?:text forget?:flag", "name:text", "stops listing the edits of a moved host directory", dismiss_original_edits},
    {"GET", "/v1/deleted-volumes", Who::Member, "", "", "[DeletedVolume]", "lists the deleted volumes that can be restored", list_deleted_volumes},
    {"PUT", "/v1/volumes/{name}", Who::Member, "", "path:text", "name:text node:text path:text", "uses a directory of this node as a volume", link_volume},
    {"DELETE", "/v1/volumes/{name}", Who::Member, "", "", "name:text removed:flag", "removes a volume of this node and its data", delete_volume},
    {"DELETE", "/v1/copies/{id}", Who::Member, "", "", "VolumeChange", "removes a kept or standby copy of this node", delete_volume_copy},
});

// clang-format on

}  // namespace

VolumesFeature::VolumesFeature() : Feature(kVolumeRoutes, kVolumeShapes) {}

api::Warnings VolumesFeature::warnings(const Member& member) const {
    auto out = volume_recovery_warnings(member);
    append(out, volume_copy_warnings(member));
    return out;
}

}  // namespace shoal::host
