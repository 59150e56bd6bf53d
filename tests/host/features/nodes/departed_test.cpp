// What a node that has left still means to those who are there: nothing.
#include "node/agent/facts.h"
#include "node/host/core/node_names.h"
#include "node/images/records.h"
#include "tests/agent/lone.h"
#include "tests/store/lone.h"

#include <gtest/gtest.h>

#include <string>

namespace shoal::host {
namespace {

using membership::Health;

struct Departed : testing::Test {
    Departed() {
        (void)lone.starts();
        for (store::Author* node : {&first, &second}) {
            is(*node, Health::Alive);
            says(*node, agent::kSelfFact, placement::encode_facts({.name = "n2"}));
        }
    }

    void is(const store::Author& node, Health health) {
        const auto word = shoal::tests::spoken({.about = node.id(),
                                                .incarnation = 1,
                                                .health = health,
                                                .boot = 7,
                                                .endpoint = agent::at(node.id())},
                                               node.signer());
        (void)lone.synced(lone.hears(node.id(), membership::Message{membership::Gossip{{word}}}));
    }

    void says(store::Author& node, const std::string& key, ByteView value) {
        (void)lone.synced(lone.hears(node.id(), store::Message{node.says(key, to_text(value))}));
    }

    [[nodiscard]] std::string name_of(const store::Author& node) {
        return display_name(lone.agent(), node.id());
    }

    agent::Lone lone;
    store::Author first{2};
    store::Author second{3};
};

TEST_F(Departed, FreesItsName) {
    EXPECT_TRUE(name_of(second).starts_with("n2~"));
    EXPECT_EQ(find_node(lone.agent(), "n2").error().code, Errc::Conflict);
    is(first, Health::Left);
    EXPECT_EQ(name_of(second), "n2");
    EXPECT_TRUE(name_of(first).starts_with("n2~"));
    const auto found = find_node(lone.agent(), "n2");
    ASSERT_TRUE(found) << found.error().detail;
    EXPECT_EQ(*found, second.id());
    is(second, Health::Left);
    EXPECT_TRUE(name_of(second).starts_with("n2~")) << "two that have left are told apart";
}

TEST_F(Departed, HoldsNoImage) {
    const images::ImageRecord image{
        .digest = "sha256:" + std::string(64, 'a'), .media_type = "text/plain", .size = 1};
    for (store::Author* node : {&first, &second}) {
        says(*node, images::image_key(image.digest), images::encode_record(image).view());
    }
    EXPECT_EQ(images::holders_of(lone.agent(), image.digest).size(), 2U);
    is(first, Health::Left);
    const auto holders = images::holders_of(lone.agent(), image.digest);
    ASSERT_EQ(holders.size(), 1U);
    EXPECT_EQ(holders.front().node, second.id());
}

}  // namespace
}  // namespace shoal::host
