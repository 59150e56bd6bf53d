// A node whose own log is full: what it runs is heard of as soon as there is room again.
#include "store/own_log.h"
#include "tests/agent/lone.h"

#include <gtest/gtest.h>

#include <string>

namespace shoal::agent {
namespace {

TEST(FullLog, HidesAReplicaOnlyUntilThereIsRoom) {
    Lone lone;
    (void)lone.starts();
    const auto fill = [&](const std::optional<Blob>& value) {
        HostFacts facts;
        for (std::size_t i = 0; i < store::OwnLog::Limits{}.live_keys; ++i) {
            facts.facts.push_back({"image/" + std::to_string(i), value});
        }
        (void)lone.synced(lone.step(facts));
    };
    const auto heard = [&] { return !lone.view().claims_of({"web", 0}).empty(); };
    fill(to_blob("1"));
    (void)lone.submits(job());
    (void)lone.waits(minutes{1});
    EXPECT_FALSE(heard());
    const auto sentence = lone.agent().placement().sentence("web");
    EXPECT_NE(sentence.find("no room in the cluster state"), std::string::npos) << sentence;
    fill(std::nullopt);
    (void)lone.waits(minutes{20});  // Deletions are remembered for a while.
    EXPECT_TRUE(heard());
}

}  // namespace
}  // namespace shoal::agent
