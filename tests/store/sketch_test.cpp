// A sketch reveals the sender's digest, or nothing.
#include "store/sketch.h"

#include "node/base/random.h"

#include <gtest/gtest.h>

namespace shoal::store {
namespace {

VectorDigest random_digest(Random& random, std::size_t size) {
    VectorDigest out{.round = random.next()};
    for (std::size_t i = 0; i < size; ++i) {
        out.logs.push_back({{i, random.next()}, 1, random.below(100)});
        out.map.push_back({i, random.next()});
    }
    return out;
}

VectorDigest with_changes(VectorDigest digest, std::size_t count) {
    for (std::size_t i = 0; i < count; ++i) {
        ++digest.logs[i].seq;
        ++digest.map[i].version;
    }
    return digest;
}

TEST(Sketch, RevealsASmallDifferenceBetweenLargeDigests) {
    Random random{1};
    const auto ours = random_digest(random, 5000);
    auto theirs = with_changes(ours, 2);
    theirs.logs.pop_back();
    theirs.map.pop_back();
    auto with_unknown_key = theirs;
    with_unknown_key.map.push_back({9000, 1});
    EXPECT_EQ(read_sketch(make_sketch(with_unknown_key, 48), ours), theirs);
}

TEST(Sketch, NeverRevealsAPartOfTheDifference) {
    Random random{2};
    std::size_t revealed = 0;
    for (std::size_t changes = 0; changes < 400; ++changes) {
        const auto ours = random_digest(random, 20);
        const auto theirs = with_changes(ours, changes % 20);
        const auto read = read_sketch(make_sketch(theirs, 24), ours);
        EXPECT_EQ(read.value_or(theirs), theirs);
        revealed += read ? 1U : 0U;
    }
    EXPECT_GT(revealed, 60U);
    EXPECT_LT(revealed, 140U);
}

TEST(Sketch, OfAnySizeAndContentIsRead) {
    Random random{3};
    const auto ours = random_digest(random, 10);
    for (Sketch sketch; sketch.cells.size() < 8; sketch.cells.push_back({1, 2, 3, random.next()})) {
        EXPECT_EQ(read_sketch(sketch, ours), std::nullopt);
    }
}

}  // namespace
}  // namespace shoal::store
