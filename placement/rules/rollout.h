// How a job comes from the replicas it has to those it wants: which of them are replaced next.
//
// A pure function of how the job stands. Whoever coordinates the job finds that out (needs.cpp) and
// looks for places; the rules of an update are here, and nowhere else.
#pragma once

#include "node/base/id.h"
#include "placement/model/claim.h"
#include "placement/model/messages.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

namespace shoal::placement {

// A replica that is to be placed.
struct Need {
    std::uint32_t index = 0;
    std::optional<Replaces> replaces{};
    std::optional<NodeId> only{};  // the one node that can take it
    bool stop_first = false;       // the old replica ends before the new one starts
    bool stop_elsewhere = false;   // the same, but the new one may start on any node
    bool fallback = false;         // it gets the last good template, not the one in force
    bool reload = false;           // the replica in `replaces` keeps running, and gets new files
    Preemption preempts = Preemption::None;
    friend bool operator==(const Need&, const Need&) = default;
};

// A replica to be replaced: it runs an outdated template, or runs where its job does not want it.
struct Due {
    std::uint32_t index = 0;
    Held old{};
    bool may_stay = false;  // the new replica may run on the same node
    bool is_retry = false;  // a new replica of this slot has failed before
};

// How the other replicas of the job stand.
struct Progress {
    std::size_t slots = 0;               // that the job wants
    bool under_way = false;              // a replica starts, or has failed for good
    bool slowed = false;                 // a slot waits for its turn (brake.h)
    bool has_gaps = false;               // slots without a replica may still find a place
    std::size_t on_trial = 0;            // replicas that are healthy, but not for long enough
    std::size_t starting = 0;            // how many replicas make it `under_way`
    std::optional<std::size_t> batch{};  // the job's `parallelism`; nothing: a quarter
    bool descends = false;               // see has_numbered_members()
};

// What the replica that follows needs now. Nothing: it has to wait.
using Successor = std::function<std::optional<Need>(const Due&)>;

// The replicas that are replaced next.
[[nodiscard]] std::vector<Need> next_changes(const Progress& progress, std::vector<Due> due,
                                             const Successor& successor);

}  // namespace shoal::placement
