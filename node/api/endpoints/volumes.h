// Volumes with their copies, moves and backups, and the recovery of lost or deleted volumes.
#pragma once

#include "node/api/endpoints/common.h"

namespace shoal::api {

// The node that has a volume or a copy.
struct VolumeLocation {
    std::string node{};
    std::string node_id{};
    std::string standing{};
};

SHOAL_SCHEMA("VolumeLocation", VolumeLocation, ROW(node), ROW(node_id), ROW(standing));

struct VolumeCopy : VolumeLocation {
    std::string id{};
    std::string state{};
    std::string origin{};
    std::vector<std::string> volumes{};
    bool usable = false;
    std::uint64_t round = 0;
    std::uint64_t attempt = 0;
    std::uint64_t pause_ms = 0;
    std::uint64_t size = 0;
    std::string error{};
    std::string takeover_obstacle{};
    std::vector<std::string> host_directories{};
    std::string since{};
    std::optional<std::uint64_t> age_s{};
    std::string path{};
};

SHOAL_SCHEMA("VolumeCopy", VolumeCopy, BASE(VolumeLocation), ROW(id), ROW(state),
             ROW(origin).if_set(), ROW(volumes), ROW(usable), ROW(round), ROW(attempt),
             ROW(pause_ms), ROW(size), ROW(error), ROW(takeover_obstacle), ROW(host_directories),
             ROW(since).if_set(), ROW(age_s), ROW(path).if_set());

struct VolumeReplica {
    std::string slot{};
    std::string state{};
    StatusText detail{};
    std::uint64_t restarts = 0;
    std::string since{};
};

SHOAL_SCHEMA("VolumeReplica", VolumeReplica, ROW(slot).names(Owner::Replica), ROW(state),
             ROW(detail), ROW(restarts), ROW(since).if_set());

struct VolumeGroup {
    std::string id{};  // empty if the volume has no group
    std::vector<std::string> volumes{};
    std::vector<std::string> excluded{};
    std::uint64_t copies = 0;
    std::string phase{};
    std::uint64_t round = 0;
    std::string shortage{};
    std::optional<std::int64_t> takeover_after_ms{};
};

SHOAL_SCHEMA("VolumeGroup", VolumeGroup, ROW(id), ROW(volumes), ROW(excluded), ROW(copies),
             ROW(phase), ROW(round), ROW(shortage), ROW(takeover_after_ms));

struct VolumeMove {
    std::string group{};  // empty if the volume was never moved
    std::uint64_t round = 0;
    std::string from{};
    std::string to{};
    std::string to_id{};
    std::string to_standing{};
    bool active = false;
    std::string error{};
    std::string cause{};
    std::string sealed{};
};

SHOAL_SCHEMA("VolumeMove", VolumeMove, ROW(group), ROW(round), ROW(from), ROW(to), ROW(to_id),
             ROW(to_standing), ROW(active), ROW(error), ROW(cause).if_set(), ROW(sealed).if_set());

struct VolumeBackup {
    std::string id{};
    std::string error{};
    std::optional<std::uint64_t> age_s{};
    std::optional<std::uint64_t> tried_age_s{};
};

SHOAL_SCHEMA("VolumeBackup", VolumeBackup, ROW(id), ROW(error), ROW(age_s), ROW(tried_age_s));

struct Volume : VolumeLocation {
    std::string name{};  // with the index, as in "data.0"
    std::string volume{};
    std::uint64_t index = 0;
    std::string state{};  // empty if the agent is too old to move or copy volumes
    std::string condition{};
    bool holder = false;
    bool used = false;
    bool recoverable = false;
    std::string since{};
    std::string job{};  // the owner of an anonymous volume
    std::string target{};
    std::vector<std::string> slots{};
    std::vector<std::string> projects{};  // that have run with it; nodes up to 0.4.0 record none
    std::string path{};                   // set for a host directory
    std::string expires{};
    std::optional<std::uint64_t> size{};
    std::optional<bool> size_is_whole{};
    std::vector<VolumeCopy> standbys{};
    std::vector<VolumeCopy> kept{};
    std::vector<VolumeCopy> tasks{};
    std::vector<VolumeReplica> replicas{};
    VolumeGroup group{};
    VolumeMove move{};
    std::optional<VolumeBackup> backup{};
};

SHOAL_SCHEMA("Volume", Volume, BASE(VolumeLocation), ROW(name), ROW(volume).names(Owner::Volume),
             ROW(index), ROW(state), ROW(condition).optional(), ROW(holder), ROW(used),
             ROW(recoverable).optional(), ROW(since), ROW(job), ROW(target).if_set(), ROW(slots),
             ROW(projects).if_set(), ROW(path).if_set(), ROW(expires).if_set(), ROW(size),
             ROW(size_is_whole), ROW(standbys), ROW(kept), ROW(tasks), ROW(replicas),
             ROW(group).when(!value.group.id.empty()), ROW(move).when(!value.move.group.empty()),
             ROW(backup));

struct VolumeQuery {
    std::optional<bool> sizes{};  // true by default
};

SHOAL_FIELDS(VolumeQuery, ROW(sizes));

inline constexpr Endpoint<std::vector<Volume>, None, VolumeQuery> kListVolumes{
    "GET", "/v1/volumes", Permission::ViewState, "lists the volumes and their nodes"};

struct VolumeLink {
    std::string path{};
};

SHOAL_FIELDS(VolumeLink, ROW(path));

struct LinkedVolume {
    std::string name{};
    std::string node{};
    std::string path{};
};

SHOAL_FIELDS(LinkedVolume, ROW(name), ROW(node), ROW(path));

inline constexpr Endpoint<LinkedVolume, VolumeLink> kLinkVolume{
    "PUT", "/v1/volumes/{name}", Permission::MountHostPath,
    "uses a directory of this node as a volume"};

struct RemovedVolume {
    std::string name{};
    bool removed = false;
    std::uint64_t restorable_s =
        0;  // how long the data stays in the trash if the disk gets no fuller
};

SHOAL_FIELDS(RemovedVolume, ROW(name), ROW(removed), ROW(restorable_s).if_set());

struct VolumeRemovalQuery {
    bool purge = false;  // Delete the data at once, with what the trash has of this volume.
};

SHOAL_FIELDS(VolumeRemovalQuery, ROW(purge).if_set());

inline constexpr Endpoint<RemovedVolume, None, VolumeRemovalQuery> kDeleteVolume{
    "DELETE", "/v1/volumes/{name}", Permission::ManageVolume,
    "moves a volume of this node to the trash, or deletes its data"};

struct AcceptedVolume {
    std::string name{};
    bool replaced = false;
    bool empty = false;
    std::vector<std::string> restarted{};
};

SHOAL_FIELDS(AcceptedVolume, ROW(name), ROW(replaced), ROW(empty), ROW(restarted).optional());

inline constexpr Endpoint<AcceptedVolume> kAcceptVolume{
    "POST", "/v1/volumes/{name}/accept", Permission::Administer,
    "continues a volume of this node with the directory that it has now"};

struct DeletedVolume {
    std::string name{};
    std::string volume{};
    std::string node{};
    std::string node_id{};
    std::uint64_t size = 0;
    std::string deleted{};
    std::string expires{};
};

SHOAL_SCHEMA("DeletedVolume", DeletedVolume, ROW(name), ROW(volume).names(Owner::Volume), ROW(node),
             ROW(node_id), ROW(size), ROW(deleted), ROW(expires));

inline constexpr Endpoint<std::vector<DeletedVolume>> kListDeletedVolumes{
    "GET", "/v1/deleted-volumes", Permission::ViewState,
    "lists the deleted volumes that can be restored"};

struct VolumeRestore {
    std::string as{};
    bool deleted = false;  // Take the data from the trash, although a volume has its name again.
};

SHOAL_FIELDS(VolumeRestore, ROW(as).optional(), ROW(deleted).if_set());

struct RestoredVolume {
    std::string name{};
    std::string copy{};
};

SHOAL_FIELDS(RestoredVolume, ROW(name), ROW(copy));

inline constexpr Endpoint<RestoredVolume, VolumeRestore> kRestoreVolume{
    "POST", "/v1/volumes/{name}/restore", Permission::Deploy,
    "makes a deleted or unused volume of this node current"};

}  // namespace shoal::api
