// Volumes with their copies, moves and backups, as the API returns them.
#pragma once

#include "node/api/responses/codec.h"

namespace shoal::api {

// The node that has a volume or a copy.
struct VolumeLocation {
    std::string node{};
    std::string node_id{};
    std::string standing{};
};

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

struct VolumeReplica {
    std::string slot{};
    std::string state{};
    StatusText detail{};
    std::uint64_t restarts = 0;
    std::string since{};
};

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

struct VolumeBackup {
    std::string id{};
    std::string error{};
    std::optional<std::uint64_t> age_s{};
    std::optional<std::uint64_t> tried_age_s{};
};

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

}  // namespace shoal::api
