#include "node/agent/address_choice.h"

#include "node/agent/address_records.h"

#include <gtest/gtest.h>

namespace shoal::agent {
namespace {

constexpr AddressRange kWideRange{0, 4096};

struct VirtualAddressChoice : testing::Test {
    void publish(const std::string& project, const AddressVotes& votes) {
        published.projects[project] = std::make_shared<AddressVotes>(votes);
    }

    std::uint32_t of_db() {
        EXPECT_TRUE(assign_virtual_addresses(own, kWideRange, wanted, published).empty());
        return own.at("shop").at("db").address;
    }

    WantedNames wanted{{"shop", {"db"}}};
    PublishedAddresses published;
    VirtualAddresses own;
};

TEST_F(VirtualAddressChoice, DependsOnTheNameAndSkipsPublishedAddresses) {
    const auto hashed = of_db();
    EXPECT_GE(hashed, 1024U);
    own.clear();
    wanted["blog"] = {"db", "web"};
    EXPECT_EQ(of_db(), hashed);
    own.clear();
    publish("wiki", {{"web", {{hashed, 1}}}});
    EXPECT_EQ(of_db(), hashed + 1);
}

TEST_F(VirtualAddressChoice, FollowsMostNodesAndNeverChanges) {
    publish("shop", {{"db", {{5, 1}, {7, 2}, {9, 2}, {4095, 3}, {5000, 3}}}});
    EXPECT_EQ(of_db(), 7U);
    publish("shop", {{"db", {{5, 9}}}});
    EXPECT_EQ(of_db(), 7U);
}

TEST_F(VirtualAddressChoice, TakesNoAddressFromAnotherProject) {
    own["blog"]["removed"] = {7};
    wanted["blog"] = {};
    publish("shop", {{"db", {{7, 2}}}});
    EXPECT_GE(of_db(), 1024U);
}

TEST_F(VirtualAddressChoice, IsLocalIfTheClusterExceedsTheRange) {
    const auto hashed = of_db();
    own.clear();
    AddressVotes all;
    for (std::uint32_t address = 0; address < kWideRange.size; ++address) {
        all["web"][address] = 1;
    }
    publish("wiki", all);
    EXPECT_EQ(of_db(), hashed);
}

TEST_F(VirtualAddressChoice, KeepsOnlyTheLatestRemovedNamesOfEachProject) {
    const auto first = of_db();
    wanted["shop"] = {};
    for (int day = 0; day < 400; ++day) {
        wanted["ci"] = {"run-" + std::to_string(day)};
        ASSERT_EQ(of_db(), first);
    }
    EXPECT_EQ(own["ci"].size(), kRetiredAddressesMax);
    EXPECT_TRUE(own["ci"].contains("run-398"));
    EXPECT_FALSE(own["ci"].contains("run-99"));
}

TEST(AddressRecords, FitIntoTheLog) {
    ProjectAddresses all;
    for (std::uint32_t i = 0; i < 4000; ++i) {
        all[std::string(300, 'a') + std::to_string(i)] = {~i};
    }
    const auto bytes = write_address_record(all);
    EXPECT_LE(bytes.size(), store::kValueBytesMax);
    EXPECT_EQ(read_address_record(bytes).at(all.begin()->first), all.begin()->second);
}

struct SlotAddressChoice : testing::Test {
    std::uint32_t start(SlotKey slot) {
        const auto address = slots.choose(slot).value_or(0);
        if (address != 0) slots.hold(address, slot);
        return address;
    }

    static constexpr AddressRange kRange{256, 64};
    SlotAddresses slots{kRange, {}};
};

TEST_F(SlotAddressChoice, GivesEveryAddressOnceAndThenNone) {
    for (std::uint32_t address = 258; address < 319; ++address) {
        EXPECT_EQ(start(1), address);
    }
    EXPECT_EQ(start(1), 0U);
}

TEST_F(SlotAddressChoice, FollowsTheSurvivorOfAFailedUpdateThroughAReboot) {
    (void)start(2);
    const auto old = start(1);
    slots.release(start(1));
    slots = {kRange, slots.remembered()};
    EXPECT_NE(start(3), old);
    EXPECT_EQ(start(1), old);
    slots = {{512, 64}, slots.remembered()};
    EXPECT_EQ(start(1), 514U);
}

TEST_F(SlotAddressChoice, GivesOthersTheAddressOfAStoppedSlotLast) {
    const auto own = start(1);
    slots.release(own);
    for (int i = 0; i < 200; ++i) {
        slots.release(start(0));
    }
    EXPECT_EQ(start(1), own);
}

TEST_F(SlotAddressChoice, ReusesNoAddressAtOnceWhenAllAreRemembered) {
    const auto own = start(1);
    for (SlotKey slot = 2; slot < 200; ++slot) {
        slots.release(start(slot));
    }
    slots.release(own);
    const auto other = start(0);
    slots.release(other);
    EXPECT_NE(start(0), other);
    EXPECT_EQ(start(1), own);
}

TEST_F(SlotAddressChoice, RemembersALimitedNumber) {
    slots = {{0, 65'536}, {}};
    for (std::uint32_t slot = 2; slot < 1100; ++slot) {
        slots.hold(slot, slot);
        slots.release(slot);
    }
    EXPECT_EQ(slots.remembered().size(), 1024U);
}

}  // namespace
}  // namespace shoal::agent
