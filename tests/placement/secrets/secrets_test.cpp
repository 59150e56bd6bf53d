// Who may read a secret, and what follows from that for bids and slots.
#include "placement/model/secret_index.h"
#include "placement/rules/slots.h"
#include "tests/placement/lone_executor.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::placement {
namespace {

constexpr NodeId kVaultNode{77, 77};

job::Spec job_with_secret(const std::string& name, const std::string& secret = "key") {
    auto spec = job();
    spec.name = name;
    spec.container.secrets.push_back({.source = secret, .target = "/key"});
    return spec;
}

TEST(Secrets, DecideWhetherANodeBids) {
    LoneExecutor lone;
    (void)lone.starts();
    auto request = request_for(job_with_secret("shop/db"));
    request.secrets = {"key"};
    const auto reason_with = [&](const std::optional<SecretScope>& scope) {
        (void)lone.view().secrets.see(SecretChanged{"key", scope});
        const auto answers = sent<NoBid>(lone.asked(request));
        return answers.empty() ? std::string{} : answers.at(0).reasons.at(0).detail;
    };
    EXPECT_EQ(reason_with(std::nullopt), "lacks secret 'key' (shoal secret put key)");
    EXPECT_EQ(reason_with(SecretScope{}), "");
    EXPECT_EQ(reason_with(SecretScope{"shop", {kSelf}}), "");
    EXPECT_THAT(reason_with(SecretScope{"sho", {}}), testing::HasSubstr("another project"));
    EXPECT_THAT(reason_with(SecretScope{"", {kVaultNode}}), testing::HasSubstr("other nodes"));
}

TEST(Secrets, LimitAGlobalJobToTheirNodes) {
    View view{.self = kSelf};
    view.see(FactsSeen{kSelf, facts_of("self")});
    auto spec = job_with_secret("agent");
    spec.global = true;
    EXPECT_EQ(wanted_slots(view, spec).size(), 1U)
        << "the slot stays, and explain names the secret";
    (void)view.secrets.see(SecretChanged{"key", SecretScope{"", {kVaultNode}}});
    EXPECT_TRUE(wanted_slots(view, spec).empty());
}

TEST(Secrets, AreUsedByAJobAndByItsLastGoodVersion) {
    SecretIndex index;
    auto spec = job_with_secret("db", "new");
    spec.before = job::Before{.container = job_with_secret("db", "old").container};
    index.see_job("db", spec);
    EXPECT_THAT(index.users("old"), testing::ElementsAre("db"));
    spec.before.reset();
    index.see_job("db", spec);
    EXPECT_TRUE(index.users("old").empty());
    EXPECT_THAT(index.users("new"), testing::ElementsAre("db"));
    index.see_job("db", std::nullopt);
    EXPECT_TRUE(index.users("new").empty());
}

TEST(Secrets, WithConstraintsButNoReadersAreDamaged) {
    SecretRecord record{.value = to_blob("value")};
    EXPECT_TRUE(is_well_formed(record));
    record.constraints.push_back({"node.labels.vault", job::Constraint::Op::Exists});
    EXPECT_FALSE(is_well_formed(record)) << "its ciphertext would be mounted on every node";
    record.boxes.push_back({kVaultNode, to_blob("box")});
    EXPECT_TRUE(is_well_formed(record));
    EXPECT_TRUE(decode_secret(encode_secret(record)).value() == record);
    record.boxes.push_back({kVaultNode, to_blob("again")});
    EXPECT_FALSE(is_well_formed(record));
}

}  // namespace
}  // namespace shoal::placement
