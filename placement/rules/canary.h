// Canaries: replicas of a new template that stay on trial, beside the old replicas of their slots,
// until a user promotes them. All of these are functions of the view.
#pragma once

#include "node/base/time.h"
#include "placement/model/delays.h"
#include "placement/model/ledger.h"
#include "placement/model/view.h"
#include "placement/rules/rollout.h"

#include <cstdint>
#include <optional>

namespace shoal::placement {

// How many canaries the job in force specifies; at most one for each replica.
[[nodiscard]] std::uint32_t canary_count(const job::Spec& spec);

// The percentage of new connections that the canaries get together; 0 if the job has none.
[[nodiscard]] std::uint32_t canary_weight(const job::Spec& spec);

// How many slots have a canary that is healthy and has passed its monitor period.
[[nodiscard]] std::uint32_t ready_canaries(const View& view, const job::Spec& spec);

// ---- for the coordinator

// The canary to place beside `old`, the other replica of its slot; nothing if the slot has one
// that can stay. Lowers `again` to the time at which that one counts as lost.
[[nodiscard]] std::optional<Need> canary_need(const View& view, const Delays& delays,
                                              const Held& old, Instant now, Instant& again);

// ---- for the executor

// Whether the replica was placed as a canary and has not been promoted.
[[nodiscard]] bool is_canary(const View& view, const Promise& promise);

// The reason to stop this node's canary `ours`, if there is one.
[[nodiscard]] std::optional<StopReason> canary_stop_reason(const View& view, const Claim& ours);

}  // namespace shoal::placement
