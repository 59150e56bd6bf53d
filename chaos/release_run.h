// Runs in which one job gets good and bad releases, under the invariants S78 to S84, S96, S97,
// L33, L39 and all others.
#pragma once

#include "chaos/oracles.h"

#include <array>
#include <cstdint>
#include <optional>

namespace shoal::chaos {

enum class ReleaseStory : std::uint8_t {
    RollsBack,          // a version fails at once or late, while an agent restarts
    TwoBadInARow,       // a second bad version is written during the release of the first
    LosesANode,         // a good version loses the node of its first replica
    FailsOnOneSide,     // a version fails in a partition, except on the node that is alone
    OpensAVolume,       // a version fails after it has used the volume
    StopsFirst,         // an update, a move and a failure with `order: stop-first`
    LosesTheJudge,      // the node that noted a failure is lost and forgotten
    WaitsForMigration,  // a node is lost while the new version waits for a job that has failed
    PromotesCanaries,   // canaries outlast an agent's restart and a lost or excluded node
    EndsCanaries,       // canaries are replaced, taken back, and fail
};

inline constexpr std::array kReleaseStories{
    ReleaseStory::RollsBack,      ReleaseStory::TwoBadInARow,      ReleaseStory::LosesANode,
    ReleaseStory::FailsOnOneSide, ReleaseStory::OpensAVolume,      ReleaseStory::StopsFirst,
    ReleaseStory::LosesTheJudge,  ReleaseStory::WaitsForMigration, ReleaseStory::PromotesCanaries,
    ReleaseStory::EndsCanaries};

[[nodiscard]] std::optional<Violation> run_release(ReleaseStory story, std::uint64_t seed);

}  // namespace shoal::chaos
