// The alerts about disks, limits and floating addresses.
#include "tests/placement/alerts/alerting.h"

namespace shoal::placement {
namespace {

TEST_F(Alerting, ReportsAFillingDiskAndANearLimit) {
    adds("ops", {.id = 1});
    view.facts[kSelf].disk_warning = "running out of inodes for data";
    view.near_limits.emplace().warnings[node_note(kSelf)] = "many tokens";
    EXPECT_EQ(waits(minutes{5}), (AlertKinds{AlertKind::LimitNear, AlertKind::DiskFilling}));
    view.facts[kSelf].disk_warning.clear();
    view.near_limits.emplace();
    changes.nodes = true;
    EXPECT_EQ(waits(minutes{5}), (AlertKinds{AlertKind::LimitOk, AlertKind::DiskOk}));
}

TEST_F(Alerting, ReportsAConflictOfAnAddressAndItsEnd) {
    auto& address = view.addresses["192.0.2.1"];
    address = {AddressSpec{}, {{kSelf, {.holds = true, .foreign = "a printer"}}}};
    ASSERT_EQ(waits(minutes{1}), AlertKinds{AlertKind::AddressConflict});
    EXPECT_EQ(requests[0].alert.message,
              "address 192.0.2.1 has a conflict: it is used by a printer");
    address.nodes[kSelf].foreign.clear();
    changes.nodes = true;
    EXPECT_EQ(waits(minutes{1}), AlertKinds{AlertKind::AddressOk});
}

TEST_F(Alerting, ReportsNoAddressAsDownWhileItIsCutOff) {
    auto& address = view.addresses["192.0.2.1"];
    address = {AddressSpec{}, {{kAnn, {.fit = true, .holds = true}}}};
    meets(kAnn, Standing::Unreachable);
    EXPECT_EQ(waits(minutes{5}), AlertKinds{AlertKind::NodeDown});
    address.nodes[kSelf].fit = true;
    changes.nodes = true;
    EXPECT_EQ(waits(seconds{9}), AlertKinds{});
    EXPECT_EQ(waits(seconds{2}), AlertKinds{AlertKind::AddressDown});
}

}  // namespace
}  // namespace shoal::placement
