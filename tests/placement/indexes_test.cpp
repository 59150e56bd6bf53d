// What the ledger and the view find by their indexes equals what a walk over everything finds.
#include "node/base/random.h"
#include "placement/model/ledger.h"
#include "placement/model/routine_start.h"
#include "placement/model/view.h"
#include "placement/rules/publishing.h"
#include "tests/support/seeds.h"

#include <gtest/gtest.h>

#include <algorithm>

namespace shoal::placement {
namespace {

constexpr Ledger::PortRange kIndexedPorts{20'000, 20'039};

std::uint16_t any_port_near_the_range(Random& random) {
    return static_cast<std::uint16_t>(kIndexedPorts.first - 2 + random.below(6));
}

void change_ledger(Ledger& ledger, Random& random) {
    const ContainerId id{{"job" + std::to_string(random.below(4)), 0}, 1 + random.below(3)};
    if (ledger.find(id) != nullptr) {
        if (random.below(2) == 0) return ledger.forget(id);
        (void)ledger.end(id);
        return ledger.ended(id);
    }
    Promise promise{id.slot, id.epoch};
    auto& container = promise.spec.container;
    container.mounts = {{.kind = MountKind::Volume, .source = std::to_string(random.below(3))}};
    container.ports = {
        {.container_port = 80},
        {.host_port = any_port_near_the_range(random), .shared = random.below(2) == 0}};
    if (ledger.lacking({}, container.ports, 1).empty()) ledger.add(promise);
}

template <class Predicate>
std::vector<const Promise*> promises_that(const Ledger& ledger, const Predicate& predicate) {
    std::vector<const Promise*> out;
    for (const auto& [id, promise] : ledger.all()) {
        if (predicate(promise)) out.push_back(&promise);
    }
    return out;
}

std::vector<const Promise*> walk_to_port(const Ledger& ledger, std::uint16_t port) {
    return promises_that(ledger, [&](const Promise& one) {
        const PortWish& named = one.spec.container.ports[1];
        return std::ranges::count(one.host_ports, port) > 0 ||
               (named.shared && named.host_port == port);
    });
}

TEST(Indexes, OfTheLedgerKnowWhoHasAPortOrAVolume) {
    for (const auto seed : tests::seeds(10)) {
        SCOPED_TRACE(tests::replay(seed));
        Random random{seed};
        Ledger ledger{{}, kIndexedPorts};
        for (int change = 0; change < 200; ++change) {
            change_ledger(ledger, random);
            const auto port = any_port_near_the_range(random);
            ASSERT_EQ(ledger.at_ports({Protocol::Tcp, port, port}), walk_to_port(ledger, port));
            ASSERT_EQ(ledger.with_volume({"1", 0}), promises_that(ledger, [](const Promise& one) {
                          return one.spec.container.mounts[0].source == "1";
                      }));
            std::uint64_t free = 0;
            for (auto one = kIndexedPorts.first; one <= kIndexedPorts.last; ++one) {
                if (walk_to_port(ledger, one).empty()) ++free;
            }
            ASSERT_EQ(ledger.lacking({}, {{.container_port = 80}}, 1000).at(0).have, free);
        }
    }
}

decltype(View::plain_names) plain_names_by_walk(const View& view) {
    decltype(View::plain_names) walked;
    for (const auto& [name, known] : view.jobs) {
        if (known.spec) walked[job::plain_name_of(name, known.spec->container.labels)].insert(name);
    }
    return walked;
}

TEST(Indexes, OfTheViewKnowThePlainNamesOfJobs) {
    const std::vector<std::string> names{"a/b", "a-b", "c"};
    for (const auto seed : tests::seeds(10)) {
        SCOPED_TRACE(tests::replay(seed));
        Random random{seed};
        View view;
        for (int change = 0; change < 100; ++change) {
            JobChanged changed{.job = names[random.below(3)], .spec = job::Spec{}};
            if (random.below(3) == 0) changed.spec->container.labels["shoal.name"] = "c";
            if (random.below(3) == 0) changed.spec.reset();
            view.see(changed);
            ASSERT_EQ(view.plain_names, plain_names_by_walk(view));
        }
    }
}

TEST(Indexes, OfClaimsAgreeWithAMap) {
    using Owners = std::map<SlotId, std::set<SlotClaims::Owner>>;
    const auto listed = [](const auto& slots) {
        Owners out;
        for (const auto& [slot, claims] : slots) {
            EXPECT_TRUE(out.empty() || out.rbegin()->first < slot);
            for (const auto& [owner, claim] : claims) {
                out[slot].insert(owner);
            }
        }
        return out;
    };
    const std::vector<std::string> jobs{"a", "a-b", "a/b", "a0"};
    Random random{1};
    ClaimTable table;
    Owners expected;
    for (int step = 0; step < 2000; ++step) {
        const SlotId slot{jobs[random.below(4)], static_cast<std::uint32_t>(random.below(3))};
        const SlotClaims::Owner owner{{0, random.below(2)}, random.below(2)};
        if (random.below(4) == 0) {
            table.set(slot, owner, Claim{});
            expected[slot].insert(owner);
        } else {
            table.erase(slot, owner);
            expected[slot].erase(owner);
        }
        ASSERT_EQ(table.at(slot).size(), expected[slot].size());
        if (expected[slot].empty()) expected.erase(slot);
        ASSERT_EQ(listed(table), expected);
        ASSERT_EQ(listed(table.below("a")), listed(table.of_job("a/b")));
    }
}

TEST(RoutineStart, IsNoneThatOtherNodesMustLearnAtOnce) {
    View view{.present_peers = kLargeClusterPeers};
    job::Spec spec{.name = "web", .replicas = 20};
    view.see(JobChanged{"web", 1, spec});
    const Claim healthy{.slot = {"web", 0}, .epoch = 1, .state = ClaimState::Healthy};
    EXPECT_TRUE(is_routine_start(view, healthy));
    std::vector<Claim> urgent(5, healthy);
    urgent[0].state = ClaimState::Unhealthy;
    urgent[1].state = ClaimState::Draining;
    urgent[2].restarts = 1;
    urgent[3].replaces = Replaces{};
    urgent[4].run = 1;
    for (const Claim& claim : urgent) {
        EXPECT_FALSE(is_routine_start(view, claim));
    }
    View small_job = view;
    small_job.see(JobChanged{"web", 2, job::Spec{.name = "web", .replicas = 9}});
    EXPECT_FALSE(is_routine_start(small_job, healthy));
    EXPECT_TRUE(is_routine_start(small_job, {.slot = healthy.slot, .state = ClaimState::Starting}));
    View later = view;
    later.see(ClaimSeen{view.self, healthy.slot, 1, healthy});
    EXPECT_FALSE(is_routine_start(later, healthy));
    spec.container.mounts.push_back({.kind = MountKind::Volume, .source = "data", .target = "/d"});
    view.see(JobChanged{"web", 2, spec});
    EXPECT_FALSE(is_routine_start(view, healthy));
}

}  // namespace
}  // namespace shoal::placement
