// Rare but correct behaviour that the invariants must not report. A Scenario fails its test if any
// invariant was violated.
#include "node/base/rendezvous.h"
#include "tests/chaos/scenario.h"

#include <gtest/gtest.h>

#include <algorithm>

namespace shoal::tests {
namespace {

using chaos::Host;
using std::chrono::microseconds;
using std::chrono::milliseconds;
using std::chrono::seconds;

// A simulated node has room for ten replicas of this job.
job::Spec plain_job(const std::string& name, std::uint32_t replicas) {
    job::Spec out{.name = name, .replicas = replicas};
    out.container.image = "web";
    out.container.need = {400, 512ULL << 20U};
    return out;
}

const placement::Placement& placement_of(Scenario& story, Host host) {
    return story.cluster().machine(host).agent->placement();
}

TEST(Oracles, ASlotMayStayEmptyOnlyWhileNoNodeHasRoom) {
    Scenario story{1};
    story.workload().submit(0, plain_job("web", 11));
    story.comes_true([&] { return story.running() == 10; }, "the node is full");
    EXPECT_EQ(story.oracles().l3_jobs_are_whole(), std::nullopt);

    auto later = plain_job("later", 1);
    later.container.need = {0, 16ULL << 20U};
    later.after = {{"web", job::After::Condition::Started}};
    story.workload().submit(0, later);
    story.cluster().run_for(seconds{5});
    EXPECT_EQ(story.oracles().l3_jobs_are_whole(), std::nullopt) << "it waits for the empty slot";

    // The ledger is still full, but the node is not.
    auto& containers = story.cluster().machine(0).containers;
    containers.erase(containers.begin());
    EXPECT_NE(story.oracles().l3_jobs_are_whole(), std::nullopt);
}

// Returns true if the log that the last agent finds still calls the replica healthy.
bool agent_dies_as_it_starts_a_replica(std::uint64_t seed) {
    Scenario story{1, seed};
    auto& cluster = story.cluster();
    auto web = plain_job("web", 1);
    web.container.health = chaos::quick_check();
    story.workload().submit(0, web);
    cluster.run_for(seconds{5});
    cluster.kill_host(0);
    const auto before = cluster.counters().placements;
    cluster.boot(0);
    const auto asked = [&] { return cluster.counters().placements > before; };
    EXPECT_TRUE(cluster.run_until(asked, seconds{1}, microseconds{100}));
    cluster.kill_agent(0);
    cluster.run_for(seconds{1});
    cluster.boot(0);
    const bool is_stale = placement_of(story, 0).jobs().at(0).healthy == 1;
    cluster.run_for(seconds{5});
    return is_stale;
}

TEST(Oracles, ALogMayMissAStartThatItsAgentDidNotLiveToRecord) {
    int missed = 0;
    for (std::uint64_t seed = 1; seed <= 10; ++seed) {
        if (agent_dies_as_it_starts_a_replica(seed)) ++missed;
    }
    EXPECT_GT(missed, 0);
}

// Returns true if n0 certified the death of n2, forgot that, and heard it again from n1.
bool accuser_hears_its_old_verdict(std::uint64_t seed) {
    Scenario story{3, seed};
    auto& cluster = story.cluster();
    const auto is_dead = [&] { return story.sees(0, 2) == Standing::Dead; };
    cluster.run_for(seconds{5});
    cluster.machine(0).disk.set_full(true);
    cluster.network().partition({{2, 1}});
    story.comes_true(is_dead, "n2 is certified dead");
    cluster.run_for(seconds{1});
    cluster.kill_agent(0);
    cluster.kill_agent(1);
    cluster.machine(0).disk.set_full(false);
    cluster.network().heal();
    cluster.boot(0);
    cluster.run_for(seconds{5});
    cluster.boot(1);
    if (!cluster.run_until(is_dead, seconds{2}, microseconds{100})) return false;
    const auto accused = cluster.machine(0).agent->membership().find(cluster.machine(2).id);
    return accused->claim.accusation->accuser == cluster.machine(0).id;
}

TEST(Oracles, AVerdictOfAnEarlierProcessIsNotComparedWithThePresent) {
    bool heard = false;
    for (std::uint64_t seed = 1; seed <= 20 && !heard; ++seed) {
        heard = accuser_hears_its_old_verdict(seed);
    }
    EXPECT_TRUE(heard);
}

Host coordinator_of(Scenario& story, const std::string& job) {
    const auto& all = story.cluster().machines();
    const auto score = [&](const auto& m) { return rendezvous_score(job, m->id); };
    return (*std::ranges::max_element(all, {}, score))->host;
}

void make_flap(Scenario& story, Host host) {
    for (int i = 0; i < 4; ++i) {
        story.cluster().kill_agent(host);
        story.cluster().run_for(seconds{3});
        story.cluster().boot(host);
        story.cluster().run_for(seconds{3});
    }
}

// Submits the job, lets `taker` bid for it, and drops the award.
void lose_award(Scenario& story, const job::Spec& spec, Host coordinator, Host taker) {
    auto& cluster = story.cluster();
    story.workload().submit(coordinator, spec);
    const auto has_asked = [&] {
        const auto verdicts = placement_of(story, coordinator).verdicts(spec.name);
        return std::any_of(verdicts.begin(), verdicts.end(), [](const placement::Verdict& one) {
            return !one.reasons.empty() && one.reasons[0].filter == placement::Filter::NoAnswer;
        });
    };
    EXPECT_TRUE(cluster.run_until(has_asked, seconds{10}, microseconds{50}));
    cluster.pause(coordinator);
    cluster.run_for(milliseconds{50});
    cluster.network().block(coordinator, taker);
    cluster.resume(coordinator);
    cluster.network().heal();
}

TEST(Oracles, AnAwardWithoutAClaimCountsTowardsTheLimitOfItsNode) {
    Scenario story{3};
    auto& cluster = story.cluster();
    auto web = plain_job("web", 1);
    web.per_node_max = 1;
    const Host coordinator = coordinator_of(story, web.name);
    const Host steady = (coordinator + 1) % 3;
    const Host flapping = (coordinator + 2) % 3;
    make_flap(story, flapping);
    ASSERT_TRUE(placement_of(story, coordinator)
                    .flaps()
                    .damped(cluster.now(), cluster.machine(flapping).id));
    web.constraints = {
        {"node.name", job::Constraint::Op::NotEquals, cluster.machine(coordinator).facts.name}};
    lose_award(story, web, coordinator, steady);

    web.replicas = 2;
    story.workload().submit(coordinator, web);
    cluster.run_for(milliseconds{400});
    EXPECT_EQ(cluster.machine(steady).containers.size(), 0U) << "the award is not repeated yet";
    EXPECT_EQ(cluster.machine(flapping).containers.size(), 1U);
    story.all_is_well();
}

}  // namespace
}  // namespace shoal::tests
