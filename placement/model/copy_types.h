// The inputs and effects of the machine that copies and moves volumes (copies/README.md).
#pragma once

#include "node/base/bytes.h"
#include "node/base/fields.h"
#include "node/base/id.h"
#include "placement/model/job_words.h"

#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

namespace shoal::placement {

using CopyId = std::uint64_t;     // random and never 0; names the directory of a copy
using HistoryId = std::uint64_t;  // random and never 0; names one history of a group of volumes

// ---- inputs

// A fact of any node with one of the keys of records.h. Without a value, it was removed.
struct CopyFactSeen {
    NodeId node{};
    std::string key{};
    std::optional<Blob> value{};
};

auto fields(Is<CopyFactSeen> auto& v) {
    return std::tie(v.node, v.key, v.value);
}

enum class CopyAction : std::uint8_t {
    Move = 0,        // at the holder of volumes[0]; to `node`, or to the best node if that is zero
    CancelMove = 1,  // at the holder of volumes[0]
    Sync = 2,        // at the holder of volumes[0]: offer a round now
    Use = 3,         // make `copy` current; if it is 0, this node's own directory of volumes[0]
    Remove = 4,      // delete `copy`
    Register = 5,    // the directory of `copy` holds `volumes`: record it as kept if it is unknown
    Distrust = 6,    // this node's database was rolled back: its groups begin new histories
};

[[nodiscard]] constexpr bool valid(CopyAction action) {
    return action <= CopyAction::Distrust;
}

// A request to this node. Unless `request` is 0, it gets exactly one CopyResponse.
struct CopyRequest {
    std::uint64_t request = 0;
    CopyAction action = CopyAction::Sync;
    std::vector<VolumeId> volumes{};
    NodeId node{};
    CopyId copy = 0;
    bool force = false;  // Use: also if the holder is another node that may still run the replicas
    bool joins = false;  // Move: a move that has already begun is accepted as this one
};

auto fields(Is<CopyRequest> auto& v) {
    return std::tie(v.request, v.action, v.volumes, v.node, v.copy, v.force, v.joins);
}

// The result of a CopyTask.
struct CopyTaskDone {
    CopyId copy = 0;
    std::string error{};         // empty on success
    std::uint32_t pause_ms = 0;  // Fetch: how long the holder's containers were frozen
    std::uint64_t size = 0;      // Fetch, Verify and SetAside: the bytes of the copy, if known
    bool lacks_space = false;    // Fetch: this node's disk is too full
};

auto fields(Is<CopyTaskDone> auto& v) {
    return std::tie(v.copy, v.error, v.pause_ms, v.size, v.lacks_space);
}

// ---- effects

struct PublishCopyFact {
    std::string key{};
    std::optional<Blob> value{};
    friend bool operator==(const PublishCopyFact&, const PublishCopyFact&) = default;
};

auto fields(Is<PublishCopyFact> auto& v) {
    return std::tie(v.key, v.value);
}

// Every task is idempotent, and its result is on disk before it is reported.
enum class CopyTaskKind : std::uint8_t {
    // Bring the copy to the state that `volumes` have on `holder` at one instant after the task
    // began. A failure or a crash leaves the previous state, or the new one after Verify.
    Fetch = 0,
    // Finish a round that has arrived completely, discard any other, and fail unless the copy is
    // complete and has a directory for each of `volumes`.
    Verify = 1,
    // Rename the copy's directories to the places of `volumes`, and remove the rest of the copy.
    Install = 2,
    // End all rounds that read `volumes`, and rename their directories into the new copy.
    SetAside = 3,
    Delete = 4,
    CheckGateway = 5,  // fails unless this host's default gateway answers
    // End the Fetch that is running, which then reports its result. This task has no result.
    Abort = 6,
};

[[nodiscard]] constexpr bool valid(CopyTaskKind kind) {
    return kind <= CopyTaskKind::Abort;
}

// Work on the files of a copy, which has one task at a time. It gets exactly one CopyTaskDone.
struct CopyTask {
    CopyTaskKind kind = CopyTaskKind::Fetch;
    CopyId copy = 0;
    std::vector<VolumeId> volumes{};
    NodeId holder{};  // This and `history` belong to Fetch; see plan_round() in rules.h.
    HistoryId history = 0;
    std::uint64_t round = 0;  // the round that Fetch attempts; otherwise the one that the copy has
    friend bool operator==(const CopyTask&, const CopyTask&) = default;
};

auto fields(Is<CopyTask> auto& v) {
    return std::tie(v.kind, v.copy, v.volumes, v.holder, v.history, v.round);
}

enum class CopyStatus : std::uint8_t {
    Accepted = 0,  // The decision is on disk. The records show its progress.
    NotFound = 1,
    Conflict = 2,
    NoPlace = 3,      // the replicas cannot run on the target
    Unavailable = 4,  // the node has just started, is excluded, or cannot write
};

[[nodiscard]] constexpr bool valid(CopyStatus status) {
    return status <= CopyStatus::Unavailable;
}

// With `request` 0, it answers nothing, and `message` is an event for the node's log.
struct CopyResponse {
    std::uint64_t request = 0;
    CopyStatus status = CopyStatus::Accepted;
    std::string message{};
    HistoryId history = 0;    // Move and Sync: of the group
    std::uint64_t round = 0;  // Move and Sync: the round that was offered
    NodeId node{};            // Move: the target
    friend bool operator==(const CopyResponse&, const CopyResponse&) = default;
};

auto fields(Is<CopyResponse> auto& v) {
    return std::tie(v.request, v.status, v.message, v.history, v.round, v.node);
}

}  // namespace shoal::placement
