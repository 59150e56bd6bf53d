// How far the current version of a job is rolled out: the field `release` of GET /v1/jobs/NAME.
// The agent computes it from the rest of its answer. The command line does the same with the
// answer of an older agent, which lacks the field.
#pragma once

#include "node/base/time.h"

#include <chrono>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <string_view>

namespace shoal::api {

// A replica that crashes after a second was healthy for that second, so a release is finished only
// when all replicas have been healthy for this long.
inline constexpr std::chrono::milliseconds kSteadyAfter{5'000};

struct ReleaseStatus {
    std::uint64_t wanted = 0;   // replicas that the job should have
    std::uint64_t updated = 0;  // replicas of the current version that are placed on a node
    std::uint64_t healthy = 0;  // those of them that are healthy or complete
    bool steady = false;        // the release is finished, and no outdated replica is left
    friend bool operator==(const ReleaseStatus&, const ReleaseStatus&) = default;
};

// Whether a replica in this state needs nothing more: it is healthy, or has completed.
[[nodiscard]] constexpr bool is_healthy_or_complete(std::string_view state) {
    return state == "healthy" || state == "complete";
}

// Computes the status from the fields `replicas` and `slots`. A field that is missing or of another
// type counts as empty. `Document` is nlohmann::json or nlohmann::ordered_json.
template <class Document>
[[nodiscard]] ReleaseStatus release_status(const Document& job, WallTime now);

[[nodiscard]] nlohmann::json release_json(const ReleaseStatus& status);

// Reads the field `release`, or computes the status if the job has no such field.
[[nodiscard]] ReleaseStatus read_release(const nlohmann::ordered_json& job, WallTime now);

}  // namespace shoal::api
