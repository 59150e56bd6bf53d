// Which node holds a volume: the word of that node, for everybody to read.
#pragma once

#include "node/base/bytes.h"
#include "node/base/fields.h"
#include "node/base/id.h"
#include "node/base/result.h"
#include "node/base/time.h"
#include "placement/model/job_words.h"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

namespace shoal::placement {

// The version of a volume whose directory was found without a record. It rises once something runs
// with the volume.
inline constexpr std::uint64_t kVersionFound = 0;
inline constexpr std::uint64_t kVersionMax = std::uint64_t{1} << 62U;

// What a host finds in the place of a volume.
struct DirectoryState {
    static constexpr std::size_t kReleasedFields = 3;  // see fields_in_use()
    std::uint64_t fingerprint = 0;  // of its inode and its birth time; 0 if it is missing
    bool has_content = false;
    bool is_in_memory = false;  // A reboot empties its file system.
    std::string mount_point{};  // of that file system; empty if it is unknown
    friend bool operator==(const DirectoryState&, const DirectoryState&) = default;
};

auto fields(Is<DirectoryState> auto& v) {
    return std::tie(v.fingerprint, v.has_content, v.is_in_memory, v.mount_point);
}

// How the directory compares with the recorded one (rules/volume_identity.h).
enum class VolumeCondition : std::uint8_t {
    Sound = 0,
    Lost = 1,     // It is missing, or an empty one has replaced it.
    Changed = 2,  // Another directory has replaced it.
    Reset = 3,    // Its loss was accepted, and the next start creates it.
};

[[nodiscard]] constexpr bool valid(VolumeCondition condition) {
    return condition <= VolumeCondition::Reset;
}

[[nodiscard]] constexpr VolumeCondition if_unknown(VolumeCondition /*condition*/) {
    return VolumeCondition::Changed;
}

// Earlier data of a volume, which a standby's copy of it has replaced.
struct Ancestor {
    WallTime since{};        // see VolumeRecord
    WallTime copied{};       // The copy lacked the writes after this time.
    bool automatic = false;  // No user asked for the takeover.
    friend bool operator==(const Ancestor&, const Ancestor&) = default;
};

auto fields(Is<Ancestor> auto& v) {
    return std::tie(v.since, v.copied, v.automatic);
}

inline constexpr std::size_t kAncestorsMax = 8;
inline constexpr std::size_t kVolumeProjectsMax = 8;

// A node's statement that it holds a volume, in its origin log and in its ledger under
// "volume/<name>/<index>". Only the node that has the directory writes it.
struct VolumeRecord {
    static constexpr std::size_t kReleasedFields = 12;  // see fields_in_use()
    std::uint64_t version = 1;                          // above all others known when it was made
    bool used = false;   // something has run with it: there may be data in it
    WallTime since{};    // identifies the data: only a move preserves it
    std::string job{};   // deleted with this job; empty: stays until a person removes it
    std::string path{};  // a folder of the host that counts for the volume; empty: one of shoal's
    WallTime expires{};  // if only jobs with a time to live have mounted it; 0: never
    // For each job, the generation of an unproven template that has used the volume.
    std::map<std::string, std::uint64_t> opened_by{};
    // It came from a move, a takeover or a restore. Nodes with a lower version set theirs aside.
    bool promoted = false;
    // The remaining fields describe one node's directory. Nodes of 0.3.0 skip them.
    NodeId owner{};  // the identity that the machine had when it last used the volume
    DirectoryState directory{};
    VolumeCondition condition = VolumeCondition::Sound;
    bool rewound = false;  // The node's database has gone back in time, and perhaps the data too.
    // The last takeovers that have led to this data, the oldest first. Any other replacement of the
    // data clears the list.
    std::vector<Ancestor> ancestors{};
    // The first projects whose replicas have run with it. Nodes up to 0.4.0 record none.
    std::vector<std::string> projects{};
    friend bool operator==(const VolumeRecord&, const VolumeRecord&) = default;
};

auto fields(Is<VolumeRecord> auto& v) {
    return std::tie(v.version, v.used, v.since, v.job, v.path, v.expires, v.opened_by, v.promoted,
                    v.owner, v.directory, v.condition, v.rewound, v.ancestors, v.projects);
}

// A host directory is never deleted, and the volumes of a job with a time to live skip the trash.
[[nodiscard]] inline bool goes_to_trash(const VolumeRecord& record) {
    return record.path.empty() && record.expires == WallTime{};
}

struct GroupVolume {
    VolumeId id{};
    VolumeRecord record{};  // as its holder had it
    friend bool operator==(const GroupVolume&, const GroupVolume&) = default;
};

auto fields(Is<GroupVolume> auto& v) {
    return std::tie(v.id, v.record);
}

[[nodiscard]] std::string volume_key(const VolumeId& id);
[[nodiscard]] std::optional<VolumeId> parse_volume_key(std::string_view key);
[[nodiscard]] Bytes encode_volume(const VolumeRecord& record);
[[nodiscard]] Result<VolumeRecord> decode_volume(ByteView bytes);

// After a partition, or when a node was given up for lost, two nodes may hold the same volume. This
// order makes everybody take the same one for its holder.
[[nodiscard]] bool holds_before(const NodeId& a, const VolumeRecord& of_a, const NodeId& b,
                                const VolumeRecord& of_b);

}  // namespace shoal::placement
