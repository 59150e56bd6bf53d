#include "placement/addresses/serving_faults.h"

#include "placement/addresses/address_machine.h"

#include <gtest/gtest.h>

#include <array>

namespace shoal::placement {
namespace {

using Ports = std::set<std::uint16_t>;

constexpr const char* kFloating = "192.0.2.5";

// Two candidates on one LAN, which see each other's facts at once. The first begins as the holder.
class ClosedPorts : public testing::Test {
protected:
    struct Candidate {
        View view{};
        AddressHost host{};
        AddressMachine machine{kFloating};
    };

    ClosedPorts() {
        for (std::uint64_t number = 0; number < 2; ++number) {
            Candidate& one = nodes_.at(number);
            one.view.self = {1, number + 1};
            one.view.peers[{1, 2 - number}] = {};
            one.view.present_peers = 1;
            one.view.facts[one.view.self].routes = true;
            one.view.addresses[kFloating].spec = AddressSpec{};
            one.host = {.is_settled = true, .macs = {number + 1}, .is_configured = number == 0};
        }
        run_for(5);
    }

    void block(Ports first, Ports second, int seconds = 60) {
        nodes_[0].host.closed_ports = std::move(first);
        nodes_[1].host.closed_ports = std::move(second);
        run_for(seconds);
    }

    void run_for(int seconds) {
        for (int step = 0; step < 10 * seconds; ++step) {
            now_ = now_ + std::chrono::milliseconds{100};
            advance(nodes_[0], nodes_[1]);
            advance(nodes_[1], nodes_[0]);
            ASSERT_TRUE(state(0).holds || state(1).holds);
            if (state(1).holds) has_moved_ = true;
        }
    }

    void advance(Candidate& one, Candidate& other) {
        const auto hear = [&](Candidate& who, const Candidate& from, bool is_announcement) {
            (void)who.machine.hear({who.view, who.host, now_, {1}},
                                   {from.host.macs.front(), is_announcement});
        };
        for (const auto& effect : one.machine.advance({one.view, one.host, now_, {1}})) {
            if (effect.kind == AddressEffect::Kind::Announce) hear(other, one, true);
            if (effect.kind == AddressEffect::Kind::Probe && other.machine.state().holds)
                hear(one, other, false);
        }
        for (Candidate& reader : nodes_) {
            reader.view.addresses[kFloating].nodes[one.view.self] = one.machine.state();
        }
    }

    [[nodiscard]] const AddressState& state(std::size_t number) const {
        return nodes_.at(number).machine.state();
    }

    std::array<Candidate, 2> nodes_{};
    Instant now_{};
    bool has_moved_ = false;
};

TEST_F(ClosedPorts, MoveTheAddressToANodeThatServesThem) {
    block({80, 8112}, {});
    EXPECT_FALSE(state(0).fit || state(0).holds);
    EXPECT_EQ(state(0).problem, "has a firewall that blocks the TCP ports 80, 8112");
    block({}, {});
    EXPECT_TRUE(state(0).fit && state(1).holds);
    EXPECT_EQ(state(0).problem, "");
}

TEST_F(ClosedPorts, OfAllNodesAreNamedAndMoveNothing) {
    block({8112}, {}, 3);
    block({8112}, {8112});
    EXPECT_TRUE(state(0).fit && state(1).fit) << "a drain or a request can still move it";
    EXPECT_EQ(state(0).problem, "has a firewall that blocks the TCP port 8112");
    block({8112}, {}, 3);
    block({}, {});
    EXPECT_FALSE(has_moved_);
}

TEST_F(ClosedPorts, OfAllNodesDoNotHideAFurtherOne) {
    block({80, 5432}, {5432});
    EXPECT_FALSE(state(0).fit || state(0).holds);
}

TEST_F(ClosedPorts, MoveNothingToANodeThatLacksAnotherPort) {
    block({80, 443}, {8112});
    EXPECT_TRUE(state(0).fit && state(1).fit);
    EXPECT_FALSE(has_moved_);
}

TEST_F(ClosedPorts, AreNotComparedWithThoseOfAnUnfitOrAbsentNode) {
    nodes_[1].host.gateway_fault = kHungGateway;
    block({80}, {});
    EXPECT_TRUE(state(0).fit);
    nodes_[1].host.gateway_fault.clear();
    nodes_[0].view.peers.begin()->second.standing = Standing::Unreachable;
    run_for(60);
    EXPECT_TRUE(state(0).fit);
    EXPECT_FALSE(has_moved_);
}

}  // namespace
}  // namespace shoal::placement
