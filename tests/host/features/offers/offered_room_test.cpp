// How much of a node is offered to frameworks.
#include "node/host/features/offers/offered_room.h"

#include <gtest/gtest.h>

namespace shoal::host::offers {
namespace {

// The node has room for eight tasks.
struct OfferedRoom : testing::Test {
    static constexpr NodeId kNode{0, 100};
    static constexpr job::Resources kTask{1000, 1U << 20U};

    OfferedRoom() {
        view.see(placement::FactsSeen{kNode, placement::NodeFacts{.capacity = {8000, 8U << 20U}}});
    }

    void runs(const job::Spec& spec, std::uint32_t replicas) {
        view.see(placement::JobChanged{spec.name, 1, spec});
        for (std::uint32_t index = 0; index < replicas; ++index) {
            const placement::Claim claim{.slot = {spec.name, index},
                                         .epoch = 1,
                                         .state = placement::ClaimState::Healthy,
                                         .need = kTask};
            view.see(placement::ClaimSeen{kNode, claim.slot, 1, claim});
        }
    }

    void runs_batch(const std::string& name, std::uint32_t running, std::uint32_t all) {
        runs({.name = name, .replicas = all, .batch = {.enabled = true}}, running);
    }

    void runs_accepted(std::uint32_t tasks) {
        for (std::uint32_t task = 0; task < tasks; ++task) {
            runs({.name = "spark/t" + std::to_string(task), .replicas = 1, .from_offer = true}, 1);
        }
    }

    std::uint32_t offered_cpus(job::Resources kept = {}) const {
        return offered_room(view, Instant{}, kTask, {{kNode, kept}}).at(kNode).cpu_milli;
    }

    placement::View view{.self = kNode};
};

TEST_F(OfferedRoom, IsTheFreeRoomWithoutABacklog) {
    runs_batch("night/index", 7, 7);
    EXPECT_EQ(offered_cpus(), 1000U);
    EXPECT_EQ(offered_cpus({600, 0}), 400U);
}

TEST_F(OfferedRoom, IsTheFreeRoomBesideABatchAtItsParallelism) {
    runs({.name = "night/index", .replicas = 100, .batch = {.parallelism = 6}}, 6);
    EXPECT_EQ(offered_cpus(), 2000U);
    runs({.name = "night/index", .replicas = 100, .batch = {.parallelism = 7}}, 6);
    EXPECT_EQ(offered_cpus(), 4000U);
}

TEST_F(OfferedRoom, IsAnEqualShareOfWhatServicesLeaveBesideBacklogs) {
    runs({.name = "web", .replicas = 2}, 2);
    runs_batch("night/index", 3, 100);
    runs_batch("day/index", 3, 3);
    EXPECT_EQ(offered_cpus(), 1500U);
    runs_batch("day/index", 3, 100);
    EXPECT_EQ(offered_cpus(), 2000U);
    EXPECT_EQ(offered_cpus({3000, 0}), 1000U);
}

TEST_F(OfferedRoom, EndsWhenTheFrameworkHasItsShare) {
    runs_batch("night/index", 4, 100);
    runs({.name = "web", .replicas = 1}, 1);
    runs_accepted(3);
    EXPECT_EQ(offered_cpus(), 1000U) << "half a task is missing";
    view.see(placement::ClaimSeen{kNode, {"web", 0}, 1, std::nullopt});
    runs_accepted(4);
    EXPECT_EQ(offered_cpus(), 0U);
}

}  // namespace
}  // namespace shoal::host::offers
