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
    {"Volume", "name:text volume:volume index:number node:text standing:text holder:flag used:flag since:text job:text slots:[text] path?:text target?:text expires?:text size?:number size_is_whole?:flag node_id:text state:text condition?:text recoverable?:flag standbys:[VolumeCopy] kept:[VolumeCopy] tasks:[VolumeCopy] replicas:[VolumeReplica] group?:VolumeGroup move?:VolumeMove backup?:VolumeBackup"},
    {"VolumeCopy", "id:text node:text node_id:text standing:text state:text volumes:[text] usable:flag round:number attempt:number pause_ms:number size:number error:text takeover_obstacle:text host_directories:[text] since?:text age_s?:number path?:text"},
    {"VolumeReplica", "slot:replica state:text detail:status Cause restarts:number since?:text"},
    {"VolumeGroup", "id:text volumes:[text] excluded:[text] copies:number phase:text round:number shortage:text takeover_after_ms?:number"},
    {"VolumeMove", "group:text round:number from:text to:text to_id:text to_standing:text active:flag error:text cause?:text sealed?:text"},
    {"VolumeBackup", "id:text error:text age_s?:number tried_age_s?:number"},
    {"DeletedVolume", "name:text volume:volume node:text node_id:text size:number deleted:text expires:text"},
    {"FileEdit", "path:text change:text"},
    {"VolumeChange", "name:text group?:text round?:number to_id?:text"},
});

constexpr auto kVolumeRoutes = std::to_array<Route>({
    {"GET", "/v1/volumes", Who::Member, "sizes?:flag", "", "[Volume]", "lists the volumes and their nodes", list_volumes},
    {"POST", "/v1/volumes/{name}/move", Who::Member, "", "to?:text", "VolumeChange", "begins to move a volume of this node, with its group", move_volume},
    {"POST", "/v1/volumes/{name}/cancel-move", Who::Member, "", "", "VolumeChange", "cancels the move of a volume of this node", cancel_volume_move},
    {"POST", "/v1/volumes/{name}/sync", Who::Member, "", "", "VolumeChange", "begins a round for the standbys of a volume of this node", sync_volume},
    {"POST", "/v1/volumes/{name}/use", Who::Member, "", "copy?:text force?:flag", "VolumeChange", "makes a copy on this node the current volume", use_volume_copy},
    {"POST", "/v1/volumes/{name}/accept", Who::Member, "", "", "name:text replaced:flag empty:flag restarted?:[text]", "continues a volume of this node with the directory that it has now", accept_volume},
    {"POST", "/v1/volumes/{name}/restore", Who::Member, "", "as?:text", "name:text copy:text", "makes a deleted or unused volume of this node current", restore_volume},
    {"POST", "/v1/volumes/{name}/patch", Who::Member, "", "patch:text force?:flag", "name:text", "repeats the exported edits of a host directory in a volume of this node", import_original_edits},
    {"GET", "/v1/originals/{name}", Who::Member, "", "", "path:text count:number edits:[FileEdit]", "lists the edits of a directory of this node since it moved into the volume", list_original_edits},
    {"POST", "/v1/originals/{name}/export", Who::Member, "", "", "patch:text", "returns the edits of a moved host directory with their contents", export_original_edits},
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
