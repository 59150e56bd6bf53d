// What the registry says of images.
#include "node/images/records.h"

#include "node/agent/image_weight.h"
#include "node/base/wire.h"
#include "node/images/unkept.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <vector>

namespace shoal::host::images {
namespace {

using ::testing::ElementsAre;

const std::string kDigest = "sha256:" + std::string(64, 'a');

TEST(ImageRecords, ComeBackAsTheyWent) {
    const ImageRecord record{kDigest, "application/x", 700, 1'000'000, {{80}, {53}}, {"/data"}};
    EXPECT_EQ(*decode_record(encode_record(record).view()), record);
    // Placement reads the beginning.
    const auto weight = wire::decode<agent::ImageWeight>(encode_record(record).view());
    ASSERT_TRUE(weight);
    EXPECT_EQ(weight->digest, kDigest);
    EXPECT_EQ(weight->total, 1'000'000);
}

TEST(ImageRecords, ThatCannotBeAreRefused) {
    for (const ImageRecord& record :
         {ImageRecord{"sha256:1", "x", 7, 7}, ImageRecord{kDigest, "x", 0, 7},
          ImageRecord{kDigest, "x", 7, -1}, ImageRecord{kDigest, std::string(256, 'x'), 7, 7},
          ImageRecord{kDigest, "x", std::int64_t{5} << 20U, 7},
          ImageRecord{kDigest, "x", 7, 7, std::vector<job::PlainPort>(257)},
          ImageRecord{kDigest, "x", 7, 7, {}, std::vector<std::string>(65)}}) {
        EXPECT_FALSE(decode_record(encode_record(record).view()));
    }
    EXPECT_FALSE(decode_record(to_bytes("no record")));
}

TEST(Unkept, IsWhatAnImageWantsToLastAndNothingIsMountedIn) {
    job::Template container;
    const std::vector<std::string> folders{"/var/lib/db/data", "/var/lib/dbs", "/cache", "/log"};
    EXPECT_EQ(unkept(folders, container), folders);
    container.mounts = {{.source = "data", .target = "/var/lib/db/"},
                        {.source = "logs", .target = "/log/old"}};
    container.process.tmpfs = {"/cache/:size=1m"};
    EXPECT_THAT(unkept(folders, container), ElementsAre("/var/lib/dbs", "/log"))
        << "a volume may lie above, and what lies below keeps only that";
}

TEST(Unkept, StaysWhatItWasWhereNobodyKnowsTheImage) {
    job::Spec before;
    before.container.mounts = {{.source = "a", .target = "/data", .implied = true},
                               {.source = "b", .target = "/log", .implied = true},
                               {.source = "own", .target = "/own"}};
    job::Template container;
    container.mounts = {{.source = "logs", .target = "/log"}};
    EXPECT_THAT(folders_to_keep(std::nullopt, &before, container), ElementsAre("/data"));
    EXPECT_THAT(folders_to_keep(std::nullopt, nullptr, container), ElementsAre());
    const ImageRecord image{.volumes = {"/new"}};
    EXPECT_THAT(folders_to_keep(image, &before, container), ElementsAre("/new"));
}

}  // namespace
}  // namespace shoal::host::images
