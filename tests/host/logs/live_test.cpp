// The containers that the keeper of logs hears of are those of the ledger.
#include "node/runtime/logs/live.h"

#include "node/base/random.h"
#include "tests/support/seeds.h"

#include <gtest/gtest.h>

namespace shoal::host::logs {
namespace {

void change(placement::Ledger& ledger, Random& random, std::size_t times) {
    for (std::size_t i = 0; i < times; ++i) {
        const placement::ContainerId id{{std::to_string(random.below(12)), 0}, 1 + random.below(3)};
        if (random.below(2) == 0) ledger.add({id.slot, id.epoch});
        if (random.below(2) == 0) (void)ledger.end(id);
    }
}

TEST(LiveNews, AddUpToAllPromisesOfTheLedger) {
    constexpr std::size_t kForgetting = 2 * placement::ChangedJobs::kRemembered;
    for (const auto seed : tests::seeds(5)) {
        SCOPED_TRACE(tests::replay(seed));
        Random random{seed};
        placement::Ledger ledger{{}, {}};
        std::uint64_t position = 0;
        Containers live;
        for (std::size_t round = 0; round < 100; ++round) {
            change(ledger, random, round == 50 ? kForgetting : round % 4);
            take_news(live, news_of(ledger, position));
            Containers all;
            for (const auto& [id, promise] : ledger.all()) {
                all.insert(id);
            }
            ASSERT_EQ(live, all);
        }
    }
}

}  // namespace
}  // namespace shoal::host::logs
