// A one-off job has no say in what happens to the volumes of its service.
#include "node/job/one_off.h"

#include "placement/rules/copy_rules.h"
#include "placement/rules/implied.h"

#include <gtest/gtest.h>

namespace shoal::placement {
namespace {

TEST(OneOffJob, IsKnownByItsName) {
    EXPECT_EQ(job::service_of_one_off("shop/db/run-0123abcd"), "shop/db");
    for (const char* name : {"shop/run-0123abcd", "shop/db/run-1", "shop/db/run-database", "db"}) {
        EXPECT_FALSE(job::is_one_off(name)) << name;
    }
}

TEST(OneOffJob, NeitherPreventsNorCausesATakeover) {
    job::Spec command{.name = "shop/db/run-0123abcd"};
    command.container.mounts = {{.source = "data", .target = "/data"}};
    auto service = command;
    service.name = "shop/db";
    service.on_volume_loss = OnVolumeLoss::Recreate;
    View view;
    view.see(JobChanged{command.name, 1, command});
    view.see(JobChanged{service.name, 1, service});
    GroupRecord group;
    group.volumes = {{.id = {"data", 0}}};
    EXPECT_TRUE(may_recreate(view, service, {"data", 0}));
    EXPECT_FALSE(may_recreate(view, command, {"data", 0}));
    EXPECT_TRUE(holder_patience(view, group));

    service.replicas = 0;
    service.on_volume_loss = OnVolumeLoss::Standby;
    view.see(JobChanged{service.name, 2, service});
    EXPECT_FALSE(holder_patience(view, group));
}

}  // namespace
}  // namespace shoal::placement
