// Replicas that run although the cluster has no such job.
#include "node/host/features/jobs/ending_view.h"

#include <gmock/gmock.h>

namespace shoal::host {
namespace {

TEST(UnknownJobs, GetAWarningUnlessTheirReplicasAreNewOrAboutToStop) {
    constexpr WallTime kStarted{1'000'000};
    constexpr WallTime kLater{1'060'000};
    placement::View view;
    view.facts[view.self].name = "n1";
    for (const std::uint32_t index : {0U, 1U}) {
        const placement::Claim claim{
            .template_gen = 5, .state = placement::ClaimState::Healthy, .since = kStarted};
        view.claims.set({"hidden", index}, {view.self, 1}, claim);
    }
    EXPECT_THAT(unknown_job_warnings(view, kStarted), testing::IsEmpty());
    EXPECT_THAT(
        unknown_job_warnings(view, kLater),
        testing::ElementsAre(testing::FieldsAre(
            "unknown-job", testing::HasSubstr("n1 runs a replica of 'hidden'"), "hidden", "")));
    view.jobs["hidden"].gen = 4;
    EXPECT_THAT(unknown_job_warnings(view, kLater), testing::SizeIs(1));
    view.jobs["hidden"].gen = 5;
    EXPECT_THAT(unknown_job_warnings(view, kLater), testing::IsEmpty());
    view.jobs["hidden"].gen = 1;
    view.jobs["hidden"].spec = std::make_shared<job::Spec>();
    EXPECT_THAT(unknown_job_warnings(view, kLater), testing::IsEmpty());
}

}  // namespace
}  // namespace shoal::host
