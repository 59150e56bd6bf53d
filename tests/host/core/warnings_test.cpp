#include "node/host/core/warnings.h"

#include <gtest/gtest.h>

namespace shoal::host {
namespace {

using std::chrono::minutes;
using Texts = std::vector<std::string>;

Texts warning_texts(const Warnings& warnings, Instant now) {
    Texts out;
    for (const auto& warning : warnings.at(now)) {
        out.push_back(warning.text);
    }
    return out;
}

TEST(Warnings, StandUntilTheyAreTakenBack) {
    Warnings warnings;
    warnings.set("runtime", {"runtime", "it is away"});
    warnings.set("runtime", {"runtime", "it does not answer"});
    EXPECT_EQ(warning_texts(warnings, Instant{minutes{60}}), Texts{"it does not answer"});
    EXPECT_TRUE(warnings.erase("runtime"));
    EXPECT_FALSE(warnings.erase("runtime"));
    EXPECT_EQ(warning_texts(warnings, {}), Texts{});
}

TEST(Warnings, FadeWhenTheirCauseIsSeenNoMore) {
    Warnings warnings;
    warnings.set("twin", {"twin", "at a"}, Instant{minutes{2}});
    EXPECT_EQ(warning_texts(warnings, Instant{minutes{1}}), Texts{"at a"});
    warnings.set("twin", {"twin", "at a"}, Instant{minutes{3}});
    EXPECT_EQ(warning_texts(warnings, Instant{minutes{2}}), Texts{"at a"})
        << "seen again meanwhile";
    EXPECT_EQ(warning_texts(warnings, Instant{minutes{3}}), Texts{});
}

}  // namespace
}  // namespace shoal::host
