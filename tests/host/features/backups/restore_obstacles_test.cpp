// The obstacles to the restore of a saved job.
#include "node/host/features/backups/restore_obstacles.h"

#include "node/agent/facts.h"
#include "placement/model/copy_records.h"
#include "tests/agent/lone.h"
#include "tests/store/lone.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::host::backup {
namespace {

TEST(RestoreObstacles, AStandbyCountsOnlyWhileItsNodeIsAMember) {
    store::Author ann{2};
    agent::Lone lone;
    (void)lone.starts();
    (void)lone.meets(ann.id());
    const VolumeId id{"data", 0};
    const placement::CopyRecord copy{.id = 1, .volumes = {{.id = id}}, .history = 1, .round = 1};
    const auto fact = ann.says(placement::copy_key(copy.id), to_text(placement::encode_copy(copy)));
    (void)lone.synced(lone.hears(ann.id(), store::Message{fact}));
    EXPECT_THAT(saved_volume_obstacle(lone.agent(), {}, id), testing::HasSubstr("has a standby"));
    (void)lone.meets(ann.id(), membership::Health::Left);
    EXPECT_EQ(saved_volume_obstacle(lone.agent(), {}, id), "");
}

}  // namespace
}  // namespace shoal::host::backup
