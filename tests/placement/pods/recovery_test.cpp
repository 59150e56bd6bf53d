// The health check of a Compose file's companion, which is stored as two probes.
#include "node/job/image_volumes.h"
#include "placement/executor/probe_watch.h"

#include <gtest/gtest.h>

namespace shoal::placement {
namespace {

// Whether the container is to be restarted after many failed checks.
bool fails_for_good(const Template& pod) {
    ProbeWatch watch;
    watch.begin({}, pod, "db", Health::Starting);
    std::uint64_t number = 0;
    for (int check = 0; check < 200 && watch.failure().empty(); ++check) {
        const Instant now = watch.due();
        Effects out;
        watch.step(now, {}, number, out);
        EXPECT_TRUE(watch.answer(now, {.number = number, .outcome = CheckOutcome::Failed}));
    }
    return !watch.failure().empty();
}

TEST(CompanionRecovery, IsNotInterruptedIfTheCompanionWritesData) {
    Template pod;
    for (const auto type : {job::ProbeType::Startup, job::ProbeType::Liveness}) {
        job::Probe& probe = pod.probes.emplace_back(job::Probe{.type = type, .container = "db"});
        probe.check.kind = HealthCheck::Kind::Program;
        probe.check.test = {"ready"};
    }
    EXPECT_TRUE(fails_for_good(pod));
    pod.mounts = {{.source = "rows", .target = "/rows", .container = "db"}};
    EXPECT_FALSE(fails_for_good(pod));
    pod.labels[job::kImageVolumesLabel] = job::kScratchImageVolumes;
    EXPECT_TRUE(fails_for_good(pod)) << "the probes of a manifest keep their meaning";
}

}  // namespace
}  // namespace shoal::placement
