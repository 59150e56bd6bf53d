// Every key that takes a boolean takes all its spellings, and nothing else.
#include "tests/compose/files.h"

#include <gmock/gmock.h>

namespace shoal::compose {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

std::string with_external_volume(const std::string& word) {
    return "services: {web: {image: web, volumes: ['d:/d']}}\nvolumes: {d: {external: " + word +
           "}}\n";
}

TEST(Booleans, YesAndNoAreTrueAndFalse) {
    for (const std::string word : {"yes", "On", "y", "'1'"}) {
        EXPECT_TRUE(service("    init: " + word + "\n").job.container.init) << word;
        const auto project = loaded(with_external_volume(word));
        EXPECT_TRUE(project.services.at(0).job.container.mounts.at(0).external) << word;
    }
    EXPECT_FALSE(service("    init: off\n").job.container.init);
}

TEST(Booleans, TheTableOfKeysKnowsThemToo) {
    const auto findings = [](const std::string& word) {
        return loaded("services: {web: {image: web, oom_kill_disable: " + word + "}}\n").findings;
    };
    EXPECT_THAT(findings("no"), IsEmpty());
    EXPECT_THAT(findings("False"), IsEmpty());
    EXPECT_THAT(findings("yes"), Not(IsEmpty()));
}

TEST(Booleans, AnUnknownWordIsNotFalse) {
    EXPECT_THAT(complaints(with_external_volume("maybe")), HasSubstr("true or false"));
    EXPECT_THAT(complaints("services: {web: {image: web}}\nnetworks: {n: {external: maybe}}\n"),
                HasSubstr("true or false"));
}

}  // namespace
}  // namespace shoal::compose
