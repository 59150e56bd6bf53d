// Runs in which one job gets good and bad releases, under the invariants S78 to S84, S96, S97,
// L33, L39 and all others.
#include "chaos/nemesis.h"
#include "chaos/scenarios/release_oracle.h"
#include "chaos/scenarios/scenario_run.h"
#include "chaos/scenarios/scenarios.h"
#include "placement/rules/canary.h"
#include "placement/rules/rank.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <functional>
#include <string>

namespace shoal::chaos {
namespace {

using placement::ReleasePhase;

constexpr Host kReleaseNodes = 3;
constexpr Duration kReleaseTime = std::chrono::seconds{240};

class ReleaseRun final : public ScenarioRun {
public:
    explicit ReleaseRun(const ScenarioOptions& options)
        : ScenarioRun{kReleaseNodes, options}, oracle_{cluster(), oracles()} {
        watch(oracle_);
        spec_.name = kReleasedJob;
        spec_.replicas = 3;
        spec_.container.health = quick_check();
        spec_.update.parallelism = 1;
        spec_.update.monitor_ms = 20'000;
        spec_.update.failure_action = job::FailureAction::Rollback;
    }

    std::optional<Violation> run(ReleaseStory story) {
        start(std::chrono::seconds{5});
        // In the order of ReleaseStory.
        constexpr std::array kPlays{
            &ReleaseRun::rolls_back,        &ReleaseRun::two_bad_in_a_row,
            &ReleaseRun::loses_a_node,      &ReleaseRun::fails_on_one_side,
            &ReleaseRun::opens_a_volume,    &ReleaseRun::stops_first,
            &ReleaseRun::loses_the_judge,   &ReleaseRun::waits_for_migration,
            &ReleaseRun::promotes_canaries, &ReleaseRun::ends_canaries,
            &ReleaseRun::never_gets_ready};
        (this->*kPlays.at(static_cast<std::size_t>(story)))();
        return finish();
    }

private:
    void rolls_back() {
        begin();
        const Replicas before = replicas(kReleasedJob);
        constexpr std::array kBad{"late", "sick", "crash", "typo"};
        release(kBad.at(random().below(kBad.size())));
        cluster().run_for(std::chrono::milliseconds{static_cast<int>(random().below(9'000))});
        crash_agent(any_host());
        ends_with("good-1", ReleasePhase::RolledBack);
        cluster().run_for(std::chrono::seconds{30});
        if (replicas(kReleasedJob) != before) {
            oracles().fail("S79", "the rollback has replaced a good replica");
        }
        release("good-2");
        await("the next release is proven", [&] {
            if (replicas(kReleasedJob).size() < spec_.replicas) {
                oracles().fail("S84", "a replica is missing");
            }
            return has_ended_with("good-2", ReleasePhase::Proven);
        });
    }

    void two_bad_in_a_row() {
        begin();
        release("late");
        release("sick");
        ends_with("good-1", ReleasePhase::RolledBack);
    }

    void loses_a_node() {
        begin();
        release("good-2");
        lose(host_of("good-2"));
        ends_with("good-2", ReleasePhase::Proven);
    }

    void never_gets_ready() {
        spec_.replicas = 1 + static_cast<std::uint32_t>(random().below(3));
        spec_.container.health.start_period_ms = 3'600'000;
        begin();
        release("sick");
        const Host lost = host_of("good-1");
        lose(lost);
        const auto is_good = [&](const Replica& one) {
            return cluster().machine(one.first).containers.at(one.second).image == "good-1";
        };
        await("the last good version is kept up", [&] {
            return std::ranges::count_if(replicas(kReleasedJob), is_good) == spec_.replicas;
        });
        run_up_to(20'000);
        const bool goes_back = random().below(2) == 0;
        spec_.container.image = goes_back ? "good-1" : "good-2";
        workload().submit((lost + 1) % kReleaseNodes, spec_);
        ends_with(spec_.container.image, goes_back ? ReleasePhase::Reverted : ReleasePhase::Proven);
    }

    void fails_on_one_side() {
        begin();
        const Host lone = any_host();
        const Host other = (lone + 1) % kReleaseNodes;
        oracle_.expects().spares = lone;
        release("late");
        cluster().network().partition({{lone, 1}});
        await("each side has judged", [&] {
            return phase_at(lone) == ReleasePhase::Proven &&
                   phase_at(other) == ReleasePhase::RolledBack;
        });
        cluster().network().heal();
        ends_with("good-1", ReleasePhase::RolledBack);
    }

    void opens_a_volume() {
        spec_.replicas = 1;
        spec_.container.mounts.push_back({.source = "data", .target = "/data"});
        spec_.update.failure_action = job::FailureAction::Pause;
        begin();
        oracle_.expects().keeps_new_data = true;
        release("late");
        ends_with("late", ReleasePhase::Failed);
        cluster().run_for(std::chrono::seconds{60});
        oracle_.expects().keeps_new_data = false;
        release("good-1");
        ends_with("good-1", ReleasePhase::Reverted);
    }

    void stops_first() {
        spec_.update.order = job::UpdateOrder::StopFirst;
        spec_.update.failure_action = job::FailureAction::Pause;
        oracle_.expects().never_overlaps = true;
        begin();
        release("good-2");
        ends_with("good-2", ReleasePhase::Proven);
        const Machine& left = cluster().machine(host_of("good-2"));
        spec_.constraints.push_back({"node.name", job::Constraint::Op::NotEquals, left.facts.name});
        release("good-2");
        await("the replicas have moved", [&] {
            return left.containers.empty() && has_ended_with("good-2", ReleasePhase::Proven);
        });
        release("crash");
        ends_with("good-2", ReleasePhase::Failed);
    }

    void loses_the_judge() {
        spec_.update.failure_action = job::FailureAction::Pause;
        begin();
        release("sick");
        ends_with("good-1", ReleasePhase::Failed);
        cluster().run_for(std::chrono::seconds{1});
        oracle_.expects().stays_failed = true;
        const Host judge = coordinator();
        const Host other = (judge + 1) % kReleaseNodes;
        const NodeId id = cluster().machine(judge).id;
        lose(judge);
        await("the loss is noticed", [&] { return !view_of(other).is_present(id); });
        dig_grave(cluster(), other, *cluster().machine(other).agent->membership().find(id), 1);
        cluster().run_for(std::chrono::seconds{5});
        ends_with("good-1", ReleasePhase::Failed);
    }

    void waits_for_migration() {
        job::Spec migration{.name = "migrate", .restart = job::RestartPolicy::Never};
        migration.container.image = "once";
        workload().submit(0, migration);
        spec_.after.push_back({.job = "migrate", .condition = job::After::Condition::Complete});
        begin();
        migration.container.image = "crash";
        workload().submit(0, migration);
        cluster().run_for(std::chrono::seconds{2});
        release("good-2");
        lose(host_of("good-1"));
        ends_with("good-1", ReleasePhase::Unproven);
    }

    void promotes_canaries() {
        begin();
        const Replicas old = replicas(kReleasedJob);
        spec_.hold = {.canary = 1 + static_cast<std::uint32_t>(random().below(2)), .weight = 10};
        release("good-2");
        crash_agent(any_host());
        keeps_canaries(old);
        const Host left = host_of("good-2");
        const Host other = (left + 1) % kReleaseNodes;
        if (random().below(2) == 0) {
            lose(left);
        } else {
            const auto& name = cluster().machine(left).facts.name;
            spec_.constraints.push_back({"node.name", job::Constraint::Op::NotEquals, name});
            workload().submit(other, spec_);
        }
        const auto is_whole = [&] {
            return cluster().machine(left).containers.empty() && has_canaries("good-2", other);
        };
        if (!cluster().run_until(is_whole, kReleaseTime)) {
            oracles().fail("L39", "an old replica or a canary is not replaced");
        }
        spec_.hold = {};
        spec_.template_gen = view_of(other).spec(kReleasedJob)->template_gen;
        workload().submit(other, spec_);
        ends_with("good-2", ReleasePhase::Proven);
    }

    void ends_canaries() {
        spec_.update.monitor_ms = 2'000;  // "late" fails after it.
        begin();
        const Replicas old = replicas(kReleasedJob);
        const auto returns = [&](ReleasePhase phase) {
            ends_with("good-1", phase);
            if (replicas(kReleasedJob) != old) {
                oracles().fail("S97", "an old replica was stopped for a canary");
            }
        };
        spec_.hold.canary = 1;
        for (const char* image : {"good-2", "good-3"}) {
            release(image);
            keeps_canaries(old);
        }
        release("good-1");
        cluster().run_for(std::chrono::seconds{15});
        if (replicas(kReleasedJob) != old) oracles().fail("S97", "a canary outlives its release");
        release("late");
        returns(ReleasePhase::RolledBack);
        spec_.update.failure_action = job::FailureAction::Pause;
        release("late");
        returns(ReleasePhase::Failed);
    }

    // Lets more time pass than the whole release would take without canaries.
    void keeps_canaries(const Replicas& old) {
        const auto is_violated = [&] {
            const Replicas all = replicas(kReleasedJob);
            const auto is_allowed = [&](const auto& one) {
                return old.contains(one) || one.second.slot.index < spec_.hold.canary;
            };
            return !std::includes(all.begin(), all.end(), old.begin(), old.end()) ||
                   !std::all_of(all.begin(), all.end(), is_allowed);
        };
        if (cluster().run_until(is_violated, std::chrono::seconds{90})) {
            oracles().fail("S96", "the release has gone beyond its canaries without a promotion");
        }
        if (!has_canaries(spec_.container.image, 0)) oracles().fail("L39", "a canary is missing");
    }

    // Every slot runs the first version, and the lowest ones run a ready canary beside it.
    bool has_canaries(const std::string& image, Host seen_from) {
        const Replicas all = replicas(kReleasedJob);
        const auto count = [&](const std::string& wanted) {
            return static_cast<std::uint32_t>(
                std::count_if(all.begin(), all.end(), [&](const auto& one) {
                    return cluster().machine(one.first).containers.at(one.second).image == wanted;
                }));
        };
        const placement::View& view = view_of(seen_from);
        const job::Spec* known = view.spec(kReleasedJob);
        return known != nullptr && count("good-1") == spec_.replicas &&
               count(image) == spec_.hold.canary &&
               placement::ready_canaries(view, *known) == spec_.hold.canary;
    }

    void begin() {
        release("good-1");
        ends_with("good-1", ReleasePhase::None);
    }

    // Writes the job at some node. All nodes know it afterwards.
    void release(const std::string& image) {
        spec_.container.image = image;
        workload().submit(any_host(), spec_);
        cluster().run_for(std::chrono::seconds{2});
    }

    void await(const std::string& what, const std::function<bool()>& holds) {
        expect("L33", "never: " + what, holds, kReleaseTime);
    }

    void ends_with(const std::string& image, ReleasePhase phase) {
        await("all replicas run " + image, [&] { return has_ended_with(image, phase); });
    }

    // All nodes agree on the phase, and every slot runs that image once, healthy if it is good.
    bool has_ended_with(const std::string& image, ReleasePhase phase) {
        const Replicas all = replicas(kReleasedJob);
        const auto has_image = [&](const auto& one) {
            return cluster().machine(one.first).containers.at(one.second).image == image;
        };
        const auto agrees = [&](const auto& machine) {
            if (!machine->runs()) return true;
            const job::Spec* known = view_of(machine->host).spec(kReleasedJob);
            if (known == nullptr || phase_at(machine->host) != phase) return false;
            const auto healthy = machine->agent->placement().summary_of(*known).healthy;
            return healthy == spec_.replicas || !image.starts_with("good");
        };
        return all.size() == spec_.replicas && std::all_of(all.begin(), all.end(), has_image) &&
               std::all_of(cluster().machines().begin(), cluster().machines().end(), agrees);
    }

    Host host_of(const std::string& image) {
        for (const auto& [host, id] : replicas(kReleasedJob)) {
            if (cluster().machine(host).containers.at(id).image == image) return host;
        }
        oracles().fail("L33", "no replica runs " + image);
        return 0;
    }

    Host coordinator() {
        for (Host host = 1; host < kReleaseNodes; ++host) {
            placement::Rank rank;
            rank.refresh(view_of(host), kReleasedJob);
            if (rank.is_first()) return host;
        }
        return 0;
    }

    ReleasePhase phase_at(Host host) { return view_of(host).release(kReleasedJob).phase; }

    ReleaseOracle oracle_;
    job::Spec spec_{};
};

}  // namespace

std::optional<Violation> run_release(ReleaseStory story, const ScenarioOptions& options) {
    return ReleaseRun{options}.run(story);
}

}  // namespace shoal::chaos
