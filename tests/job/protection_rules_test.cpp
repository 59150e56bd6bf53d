// The standby and backup settings of a job.
#include "node/job/protection_rules.h"

#include "node/base/level.h"
#include "node/job/sealed.h"

#include <gtest/gtest.h>

namespace shoal::job {
namespace {

Spec protected_job() {
    Spec out{.name = "db", .on_volume_loss = OnVolumeLoss::Standby};
    out.container.image = "db";
    out.container.mounts = {{.source = "data", .target = "/data"},
                            {.source = "tmp", .target = "/t"}};
    out.standby = {.copies = 1, .exclude = {"tmp"}};
    out.backup.enabled = true;
    return out;
}

TEST(Protection, IsHiddenFromOlderNodes) {
    const Spec spec = protected_job();
    const Spec sealed = seal(spec, kSupportedLevel).value();
    EXPECT_EQ(sealed.on_volume_loss, OnVolumeLoss::Wait);
    EXPECT_EQ(decode(encode(sealed)).value(), spec);
}

TEST(Protection, SurvivesARollback) {
    Spec restored{.name = "db"};
    keep_protection(restored, protected_job());
    EXPECT_EQ(restored.standby, StandbyOptions{.copies = 1});
    EXPECT_EQ(restored.on_volume_loss, OnVolumeLoss::Standby);
    EXPECT_TRUE(restored.backup.enabled);
}

TEST(Protection, ReturnsWithARollback) {
    Spec restored = protected_job();
    keep_protection(restored, Spec{});
    EXPECT_EQ(restored, protected_job());
}

TEST(Protection, MayExcludeAVolumeThatTheLastGoodVersionLacks) {
    Spec spec = protected_job();
    spec.before = Before{.container = {.image = "old"}};
    EXPECT_TRUE(validate(spec));
}

}  // namespace
}  // namespace shoal::job
