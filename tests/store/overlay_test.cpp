// To whom the changes of the store are sent.
#include "store/overlay.h"

#include "node/base/random.h"
#include "tests/store/cluster.h"

#include <gtest/gtest.h>

namespace shoal::store {
namespace {

std::vector<NodeId> random_ids(std::size_t count) {
    Random random{count};
    std::vector<NodeId> out(count);
    std::ranges::generate(out, [&] { return NodeId{random.next(), random.next()}; });
    std::ranges::sort(out);
    return out;
}

Overlay overlay_of(const NodeId& self, const std::vector<NodeId>& members,
                   std::size_t tree_above = Config{}.tree_above) {
    Overlay out{self, tree_above};
    for (const NodeId& member : members) {
        out.set_present(member, member != self);
    }
    return out;
}

std::size_t plain_entries(const Overlay& overlay) {
    Effects effects;
    overlay.broadcast(Entry{}, effects);
    return static_cast<std::size_t>(std::ranges::count_if(effects, [](const Effect& effect) {
        return std::holds_alternative<Entry>(std::get<Send>(effect).message);
    }));
}

TEST(Overlay, GivesEveryMemberOneCopyThroughFewChildren) {
    const auto members = random_ids(500);
    Effects sent;
    overlay_of(members[123], members).broadcast(Entry{}, sent);
    std::set<NodeId> reached{members[123]};
    while (!sent.empty()) {
        const auto send = std::get<Send>(sent.back());
        sent.pop_back();
        ASSERT_TRUE(reached.insert(send.to).second);
        const auto overlay = overlay_of(send.to, members);
        EXPECT_LE(overlay.children().size(), 14U);
        overlay.forward(std::get<Relay>(send.message), sent);
    }
    EXPECT_EQ(reached.size(), members.size());
}

TEST(Overlay, SendsToAllInASmallCluster) {
    const auto members = random_ids(65);
    auto overlay = overlay_of(members[0], members);
    EXPECT_EQ(plain_entries(overlay), 0U);
    overlay.set_present(members[1], false);
    EXPECT_EQ(plain_entries(overlay), 63U);
}

TEST(Overlay, CostsOneMessageForEachMemberAndAcknowledgementsOfTheChildren) {
    Cluster cluster{40, 1, {.tree_above = 8}};
    cluster.runs(std::chrono::seconds{30});
    const auto before = cluster.sent();
    cluster.writes(0, "kv/a", "1");
    cluster.runs(Duration{});
    EXPECT_TRUE(cluster.agree());
    EXPECT_GE(cluster.sent() - before, 39U + 3);
    EXPECT_LE(cluster.sent() - before, 39U + 10);
}

TEST(Overlay, GetsAWriteAcknowledgedWhenAllChildrenAreCutOff) {
    Cluster cluster{30, 1, {.tree_above = 8}};
    cluster.runs(std::chrono::seconds{30});
    std::vector<NodeId> members;
    for (std::size_t i = 0; i < cluster.size(); ++i) {
        members.push_back(cluster.id(i));
    }
    const auto children = overlay_of(members[0], members, 8).children();
    for (std::size_t i = 1; i < cluster.size(); ++i) {
        if (std::ranges::count(children, members[i]) != 0) cluster.cuts(0, i);
    }
    cluster.told(0).clear();
    cluster.writes(0, "kv/a", "1");
    cluster.runs(Config{}.ack_deadline);
    std::vector<std::uint32_t> copies;
    for (const Effect& effect : cluster.told(0)) {
        if (const auto* done = std::get_if<WriteDone>(&effect)) copies.push_back(done->acked);
    }
    EXPECT_EQ(copies, std::vector<std::uint32_t>{3});
}

}  // namespace
}  // namespace shoal::store
