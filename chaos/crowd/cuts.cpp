// Networks that come apart and together again.
#include "chaos/crowd/scenario.h"

#include <algorithm>
#include <map>
#include <span>
#include <string>

namespace shoal::chaos {
namespace {

using std::chrono::seconds;

// How many views are wrong while the crowd is in two: near ones lost, far ones kept.
std::size_t wrong_views(const Crowd& crowd, const std::map<Host, std::uint32_t>& far) {
    std::size_t out = 0;
    const auto count = static_cast<Host>(crowd.people().size());
    for (Host who = 0; who < count; ++who) {
        for (Host whom = 0; whom < count; ++whom) {
            const auto seen = crowd.views().of(who, whom);
            const bool near = far.contains(who) == far.contains(whom);
            if (!seen || present(*seen) != near) ++out;
        }
    }
    return out;
}

// Where too few witnesses are left there is no certificate: those on a side find out together, each
// asking after some, and a suspect gets its time.
void cut_off(Stage& stage, Host count) {
    Crowd& crowd = stage.gathered();
    std::map<Host, std::uint32_t> far;
    for (const Host host : stage.some(count)) {
        far[host] = 1;
    }
    crowd.partition(far);
    stage.measure_bytes(seconds{75});
    const auto wrong = wrong_views(crowd, far);
    stage.expect(wrong == 0, "75 s after the cut " + std::to_string(wrong) + " views are wrong");
    crowd.heal();
    stage.settles(seconds{10});
}

void halves(Stage& stage) {
    cut_off(stage, stage.nodes() / 2);
}

void a_tenth(Stage& stage) {
    cut_off(stage, stage.nodes() / 10);
}

// A random third stops hearing and speaking one by one, and comes back in another order.
void swizzle(Stage& stage) {
    Crowd& crowd = stage.gathered();
    auto clogged = stage.some(stage.nodes() / 3);
    for (const Host host : clogged) {
        crowd.trouble(host, {kAll, kAll});
        crowd.run_for(std::chrono::milliseconds{500});
    }
    stage.random().shuffle(std::span{clogged});
    for (const Host host : clogged) {
        crowd.trouble(host, {});
        crowd.run_for(std::chrono::milliseconds{500});
    }
    stage.settles(seconds{10});
}

// Small crowds, each size, each split: only more than half may certify.
void minorities(Stage& stage) {
    for (Host nodes = 3; nodes <= stage.nodes(); ++nodes) {
        for (Host few = 1; few * 2 <= nodes; ++few) {
            Crowd& crowd = stage.gathered_of(nodes);
            std::map<Host, std::uint32_t> far;
            for (const Host host : stage.some(few)) {
                far[host] = 1;
            }
            crowd.partition(far);
            crowd.run_for(seconds{20});
            for (Host who = 0; who < nodes; ++who) {
                if (!far.contains(who) && few * 2 < nodes) continue;
                for (Host whom = 0; whom < nodes; ++whom) {
                    const auto seen = crowd.views().of(who, whom);
                    stage.expect(seen != Standing::Dead && seen != Standing::AgentDown,
                                 std::to_string(few) + " of " + std::to_string(nodes) +
                                     " certified the death of n" + std::to_string(whom));
                }
            }
            crowd.heal();
            stage.settles(seconds{10});
        }
    }
}

std::uint32_t worst_health(const Crowd& crowd) {
    std::uint32_t out = 0;
    for (const Person& person : crowd.people()) {
        out = std::max(out, person.machine->local_health());
    }
    return out;
}

// On the first node alone the port was opened. Pings open the way for one another, connections do
// not; and who is gone is found all the same.
void firewalls(Stage& stage) {
    for (const Call wall : {Call::Dropped, Call::Refused}) {
        Crowd& crowd = stage.gathered();
        crowd.forget_losses();
        for (Host one = 2; one < stage.nodes(); ++one) {
            for (Host other = 1; other < one; ++other) {
                crowd.wall(one, other, wall);
            }
        }
        std::uint32_t worst = 0;
        for (int second = 0; second < 20; ++second) {
            crowd.call_again();
            crowd.run_for(seconds{1});
            worst = std::max(worst, worst_health(crowd));
        }
        stage.expect(worst < 3, "a health of " + std::to_string(worst) + " where all are well");
        stage.measure_bytes(seconds{40});
        stage.nobody_loses({});
        const Host gone = stage.some(1).front();
        crowd.kill_agent(gone);
        crowd.watch(gone);
        crowd.run_for(seconds{6});
        stage.keep_vigils();
        crowd.heal();
        crowd.boot(gone);
        stage.settles(seconds{10});
    }
}

void found_behind_firewalls(Outcome& outcome) {
    outcome.at_most("process killed to all know", percentile(outcome.all_verdict, 99), seconds{4});
    outcome.no_false_deaths();
    outcome.bytes_at_most(1500);
}

}  // namespace

std::vector<Scenario> cuts() {
    return {
        {"halves", "cut into halves", "heals 10 s", 100, 3, 20, halves, nothing_false},
        {"ninety-ten", "a tenth cut off", "heals 10 s", 100, 3, 20, a_tenth, nothing_false},
        {"swizzle-clog", "a third falls silent one by one and comes back in another order",
         "heals 10 s", 100, 3, 20, swizzle, nothing_false},
        {"minorities", "3 to 11 nodes in every two parts", "no certificate", 11, 3, 5, minorities,
         nothing_false},
        {"firewalls", "only the first node can be called, all can be pinged", "all stay well", 30,
         3, 8, firewalls, found_behind_firewalls},
    };
}

}  // namespace shoal::chaos
