// Which node holds a volume: the word of that node, for everybody to read.
#pragma once

#include "node/base/bytes.h"
#include "node/base/fields.h"
#include "node/base/id.h"
#include "node/base/result.h"
#include "node/base/time.h"
#include "placement/model/job_words.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>

namespace shoal::placement {

// The version of a volume whose directory was found without a record. It rises once something runs
// with the volume.
inline constexpr std::uint64_t kVersionFound = 0;
inline constexpr std::uint64_t kVersionMax = std::uint64_t{1} << 62U;

// A node's statement that it holds a volume, in its origin log and in its ledger under
// "volume/<name>/<index>". Only the node that has the directory writes it.
struct VolumeRecord {
    std::uint64_t version = 1;  // above all others known when it was made
    bool used = false;          // something has run with it: there may be data in it
    WallTime since{};
    std::string job{};   // deleted with this job; empty: stays until a person removes it
    std::string path{};  // a folder of the host that counts for the volume; empty: one of shoal's
    WallTime expires{};  // if only jobs with a time to live have mounted it; 0: never
    // For each job, the generation of an unproven template that has used the volume.
    std::map<std::string, std::uint64_t> opened_by{};
    // It came from a move, a takeover or a restore. Nodes with a lower version set theirs aside.
    bool promoted = false;
    friend bool operator==(const VolumeRecord&, const VolumeRecord&) = default;
};

auto fields(Is<VolumeRecord> auto& v) {
    return std::tie(v.version, v.used, v.since, v.job, v.path, v.expires, v.opened_by, v.promoted);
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
