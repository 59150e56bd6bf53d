// A second copy of what one node alone has: only where there is room for more than is used.
#include "node/images/copier.h"

#include "tests/host/images/fake_images.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::host::images {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

class CopierTest : public ::testing::Test {
protected:
    // Ann runs containers as we do, and holds what a job is made of.
    CopierTest() {
        (void)lone_.starts();
        (void)lone_.meets(ann_.id());
        says(agent::kSelfFact, placement::encode_facts(agent::our_facts()));
        (void)lone_.submits(agent::job(1, image_.names[0]));
        says(image_key(image_.target.digest), encode_record(record_of(image_)).view());
    }

    void says(const std::string& key, ByteView value) {
        const auto word = ann_.says(key, to_text(value));
        (void)lone_.synced(lone_.hears(ann_.id(), store::Message{word}));
    }

    // Until it has asked for room so often, or copies.
    void looks(int times) {
        for (const int end = looks_ + times; looks_ < end && images_.asked.empty();) {
            ASSERT_EQ(loop_.run_one(), 1U);
        }
    }

    asio::io_context loop_;
    agent::Lone lone_;
    store::Author ann_{2};
    HeldImage image_ = held_image({{'a', 700}, {'b', 1000}});
    FakeImages images_;
    bool has_room_ = false;
    int looks_ = 0;
    Copier copier_{loop_,
                   lone_.agent(),
                   images_,
                   {.look_every = std::chrono::milliseconds{1},
                    .patience = std::chrono::milliseconds{0},
                    .patience_for_each = std::chrono::milliseconds{0}},
                   {.has_room =
                        [this] {
                            ++looks_;
                            return has_room_;
                        },
                    .log = [](const std::string& /*line*/) {}}};
};

TEST_F(CopierTest, WaitsForRoomAndThenGoesOn) {
    ASSERT_THAT(lone_images(lone_.agent()), ElementsAre(std::pair{image_.names[0], ann_.id()}));
    copier_.begin();
    looks(3);
    EXPECT_THAT(images_.asked, IsEmpty());
    has_room_ = true;
    looks(1);
    EXPECT_THAT(images_.asked, ElementsAre(image_.names[0]));
}

TEST_F(CopierTest, JobImagesFollowTheJobs) {
    JobImages images;
    for (const char digit : std::string{"cdecff"}) {
        auto spec = agent::job(0, "app:1@sha256:" + std::string(64, digit));
        if (digit == 'e') spec.name = "other";
        (void)lone_.submits(spec);
        EXPECT_EQ(images.update(lone_.agent()), images_of_jobs(lone_.agent()));
        EXPECT_TRUE(images.update(lone_.agent()).contains(spec.container.image));
    }
}

}  // namespace
}  // namespace shoal::host::images
