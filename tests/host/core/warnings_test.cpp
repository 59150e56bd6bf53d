#include "node/host/core/warnings.h"

#include <gtest/gtest.h>

namespace shoal::host {
namespace {

using std::chrono::minutes;
using Texts = std::vector<std::string>;

TEST(Warnings, StandUntilTheyAreTakenBack) {
    Warnings warnings;
    warnings.set("runtime", "it is away");
    warnings.set("runtime", "it does not answer");
    EXPECT_EQ(warnings.at(Instant{minutes{60}}), Texts{"it does not answer"});
    EXPECT_TRUE(warnings.erase("runtime"));
    EXPECT_FALSE(warnings.erase("runtime"));
    EXPECT_EQ(warnings.at({}), Texts{});
}

TEST(Warnings, FadeWhenTheirCauseIsSeenNoMore) {
    Warnings warnings;
    warnings.set("twin", "at a", Instant{minutes{2}});
    EXPECT_EQ(warnings.at(Instant{minutes{1}}), Texts{"at a"});
    warnings.set("twin", "at a", Instant{minutes{3}});
    EXPECT_EQ(warnings.at(Instant{minutes{2}}), Texts{"at a"}) << "seen again meanwhile";
    EXPECT_EQ(warnings.at(Instant{minutes{3}}), Texts{});
}

}  // namespace
}  // namespace shoal::host
