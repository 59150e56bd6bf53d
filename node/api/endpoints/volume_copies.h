// Moving a volume, and updating, using or removing its copies.
#pragma once

#include "node/api/endpoints/common.h"
#include "node/api/round_protocol.h"

namespace shoal::api {

struct VolumeChange {
    std::string name{};
    std::string group{};
    std::uint64_t round = 0;
    std::string to_id{};
};

SHOAL_SCHEMA("VolumeChange", VolumeChange, ROW(name), ROW(group).if_set(),
             ROW(round).when(!value.group.empty()), ROW(to_id).if_set());

struct NewVolumeMove {
    std::optional<std::string> to{};
    bool with_project = false;
};

SHOAL_FIELDS(NewVolumeMove, ROW(to), ROW(with_project).if_set());

inline constexpr Endpoint<VolumeChange, NewVolumeMove> kMoveVolume{
    "POST", "/v1/volumes/{name}/move", Permission::Administer,
    "begins to move a volume of this node, with its group"};

inline constexpr Endpoint<VolumeChange> kCancelVolumeMove{
    "POST", "/v1/volumes/{name}/cancel-move", Permission::Administer,
    "cancels the move of a volume of this node"};

inline constexpr Endpoint<VolumeChange> kSyncVolume{
    "POST", "/v1/volumes/{name}/sync", Permission::Administer,
    "begins a round for the standbys of a volume of this node"};

struct CopyChoice {
    std::string copy{};
    bool force = false;
};

SHOAL_FIELDS(CopyChoice, ROW(copy).optional(), ROW(force).optional());

inline constexpr Endpoint<VolumeChange, CopyChoice> kUseVolumeCopy{
    "POST", "/v1/volumes/{name}/use", Permission::Deploy,
    "makes a copy on this node the current volume"};

inline constexpr Endpoint<VolumeChange> kDeleteVolumeCopy{
    "DELETE", "/v1/copies/{id}", Permission::Deploy, "removes a kept or standby copy of this node"};

struct RoundQuery {
    std::string history{};
    std::string copy{};
};

SHOAL_FIELDS(RoundQuery, ROW(history), ROW(copy));

inline constexpr Endpoint<None, None, RoundQuery> kServeRound{
    "GET",
    "/v1/rounds/{id}",
    Permission::Administer,
    "sends the changes of volumes to a standby",
    {.who = Who::Peer, .is_heartbeat = true, .protocol = kRoundProtocol}};

}  // namespace shoal::api
