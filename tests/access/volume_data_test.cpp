#include "node/access/volume_data.h"

#include <gtest/gtest.h>

namespace shoal::access {
namespace {

TEST(VolumeData, BackupsFromBeforeATakeoverStayWithTheVolumeButNotThoseOfAStaleOne) {
    const job::VolumeId id{"rows", 0};
    placement::View view;
    const auto hold = [&](std::uint64_t node, std::int64_t since, std::int64_t ancestor) {
        const placement::VolumeRecord record{.version = node,
                                             .used = true,
                                             .since = {since},
                                             .ancestors = {{}, {.since = {ancestor}}}};
        view.see(placement::VolumeSeen{NodeId{node, 0}, id, record});
    };
    hold(1, 20, 10);
    hold(2, 40, 30);
    EXPECT_EQ(own_lineages(view, id), (std::vector{WallTime{40}, WallTime{30}}));
}

}  // namespace
}  // namespace shoal::access
