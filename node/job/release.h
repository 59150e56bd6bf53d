// How a job's replicas are replaced when its template changes, and what happens if that fails.
#pragma once

#include "node/base/fields.h"
#include "node/base/id.h"
#include "node/base/rest.h"
#include "node/base/result.h"
#include "node/base/time.h"

#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>

namespace shoal::job {

struct Spec;
struct Template;

// The value of a number that the job does not set. 0 has a meaning of its own.
inline constexpr std::uint32_t kUnset = std::numeric_limits<std::uint32_t>::max();
inline constexpr std::uint32_t kDefaultTrialMs = 5'000;  // of an update's delay and monitor period
inline constexpr std::uint32_t kReleaseSpanMax = 24U * 3'600'000U;
inline constexpr std::uint32_t kRatioOne = 1'000'000;  // ratios are counted in millionths
inline constexpr std::uint32_t kCanaryWeightMax = 99;  // in percent

enum class UpdateOrder : std::uint8_t { Default = 0, StartFirst = 1, StopFirst = 2 };

[[nodiscard]] constexpr bool valid(UpdateOrder order) {
    return order <= UpdateOrder::StopFirst;
}

enum class FailureAction : std::uint8_t { Default = 0, Pause = 1, Continue = 2, Rollback = 3 };

[[nodiscard]] constexpr bool valid(FailureAction action) {
    return action <= FailureAction::Rollback;
}

struct UpdatePolicy {
    std::uint32_t parallelism = kUnset;  // 0: all replicas at once
    UpdateOrder order = UpdateOrder::Default;
    std::uint32_t delay_ms = kUnset;
    std::uint32_t monitor_ms = kUnset;
    std::uint32_t max_failure_ratio = kUnset;
    FailureAction failure_action = FailureAction::Default;
    Rest rest{};
    friend bool operator==(const UpdatePolicy&, const UpdatePolicy&) = default;
};

auto fields(Is<UpdatePolicy> auto& v) {
    return std::tie(v.parallelism, v.order, v.delay_ms, v.monitor_ms, v.max_failure_ratio,
                    v.failure_action, v.rest);
}

// The same settings for the way back. It is a type of its own because it has other flags.
struct RollbackPolicy {
    UpdatePolicy settings{};
    friend bool operator==(const RollbackPolicy&, const RollbackPolicy&) = default;
};

auto fields(Is<RollbackPolicy> auto& v) {
    return std::tie(v.settings);
}

// How a user holds back the release that is under way.
struct Hold {
    bool paused = false;
    std::uint32_t canary = 0;  // so many of the lowest slots get a canary beside their old replica
    std::uint32_t weight = 0;  // their percentage of new connections; 0: a replica's share each
    Rest rest{};
    friend bool operator==(const Hold&, const Hold&) = default;

    void clear_canary() { canary = weight = 0; }
};

auto fields(Is<Hold> auto& v) {
    return std::tie(v.paused, v.canary, v.weight, v.rest);
}

inline constexpr std::size_t kReleaseUserMax = 80;
inline constexpr std::size_t kReleaseMessageMax = 200;

// The release that a version of a job belongs to. It is set by the accepting node.
struct ReleaseInfo {
    std::uint64_t number = 0;  // counted for each project; 0: an older node accepted the job
    SubmissionId id{};         // the same for all jobs of one command
    WallTime at{};
    NodeId node{};
    std::string user{};
    std::string message{};
    std::uint64_t first = 0;         // the release that created the job; 0: unknown
    std::uint64_t restores = 0;      // of a rollback: the release that first had this version
    std::uint64_t template_gen = 0;  // that the release gave the job
    bool changes_secrets = false;
    bool starts_here = false;  // New replicas prefer `node`, whose addresses their clients know.
    bool drops_hooks = false;  // of a rollback: the job had pre_start hooks, and now has none
    Rest rest{};
    friend bool operator==(const ReleaseInfo&, const ReleaseInfo&) = default;

    static constexpr std::size_t kReleasedFields = 10;  // see fields_in_use()
};

auto fields(Is<ReleaseInfo> auto& v) {
    return std::tie(v.number, v.id, v.at, v.node, v.user, v.message, v.first, v.restores,
                    v.template_gen, v.changes_secrets, v.starts_here, v.drops_hooks, v.rest);
}

[[nodiscard]] Result<void> validate(const ReleaseInfo& release);

[[nodiscard]] constexpr std::uint32_t set_or(std::uint32_t value, std::uint32_t otherwise) {
    return value == kUnset ? otherwise : value;
}

// Reads a decimal number from 0 to 1, such as "0.25", as millionths.
[[nodiscard]] std::optional<std::uint32_t> parse_ratio(std::string_view text);

[[nodiscard]] Result<void> validate(const UpdatePolicy& update, const RollbackPolicy& rollback);
[[nodiscard]] Result<void> validate(const Hold& hold);

// What the old and the new replica cannot have at the same time: "volume", "host port" or nothing.
[[nodiscard]] std::string exclusive_resource(const Template& container);

// Why the job cannot have canaries; empty if it can.
[[nodiscard]] std::string canary_obstacle(const Spec& spec);

// Makes the write of `spec` replace the replicas of `current`, even if nothing has changed.
void request_restart(Spec& spec, const Spec& current);

}  // namespace shoal::job
