// Eight bugs known from the clusters of others, played again as scenarios G1 to G8.
#include "chaos/crowd/acquaint.h"
#include "chaos/crowd/scenario.h"

#include <algorithm>
#include <map>
#include <string>

namespace shoal::chaos {
namespace {

using std::chrono::seconds;

// A tenth, and whoever is named never among them.
std::map<Host, std::uint32_t> a_tenth(Stage& stage, Host not_this) {
    std::map<Host, std::uint32_t> out;
    for (const Host host : stage.some(std::max<Host>(1, stage.nodes() / 10))) {
        if (host != not_this) out[host] = 1;
    }
    if (out.empty()) out[not_this == 0 ? 1 : 0] = 1;
    return out;
}

void no_ghosts(Stage& stage, const Crowd& crowd) {
    stage.expect(crowd.ghosts() == 0, std::to_string(crowd.ghosts()) +
                                          " times somebody gone was believed present again");
}

// G1: incarnations start again at 1, and what is said with them is silently dropped, for ever.
void lost_disks(Stage& stage) {
    Crowd& crowd = stage.gathered();
    const auto half = stage.some(stage.nodes() / 2);
    for (const Host host : half) {
        crowd.kill_agent(host);
        crowd.wipe(host);
    }
    crowd.run_for(seconds{5});
    for (const Host host : half) {
        crowd.boot(host);
    }
    stage.settles(seconds{30});
}

// G2: a table of somebody who was away brings the dead back.
void old_table(Stage& stage) {
    Crowd& crowd = stage.gathered();
    const Host dead = stage.some(1).front();
    crowd.partition(a_tenth(stage, dead));
    crowd.kill_host(dead);
    crowd.run_for(seconds{15});
    crowd.heal();
    stage.settles(seconds{10});
    crowd.run_for(seconds{20});
    no_ghosts(stage, crowd);
}

// G3: a death known at a high incarnation is undone by a sign of life from a lower one.
void old_sign_of_life(Stage& stage) {
    Crowd& crowd = stage.gathered();
    const Host dead = stage.some(1).front();
    crowd.partition(a_tenth(stage, dead));
    for (int i = 0; i < 3; ++i) {
        crowd.kill_agent(dead);
        crowd.run_for(seconds{1});
        crowd.boot(dead);
        crowd.run_for(seconds{2});
    }
    crowd.kill_host(dead);
    crowd.run_for(seconds{15});
    crowd.heal();
    stage.settles(seconds{10});
    crowd.run_for(seconds{20});
    no_ghosts(stage, crowd);
}

// G4: one node that hears nothing accuses all the others, and is believed.
void deaf_accuser(Stage& stage) {
    Crowd& crowd = stage.gathered();
    const Host deaf = stage.some(1).front();
    crowd.forget_losses();
    crowd.trouble(deaf, {.in = kAll});
    stage.measure_bytes(seconds{60});
    stage.nobody_loses({deaf});
    crowd.heal();
    stage.settles(seconds{10});
}

// G5: news of many changes piles up faster than it is told.
void churn(Stage& stage) {
    const Host spare = std::max<Host>(1, stage.nodes() / 10);
    const Host first = stage.nodes() - spare;  // The seeds are among those that start.
    Crowd& crowd = stage.open({.nodes = stage.nodes()});
    for (Host host = 0; host < first; ++host) {
        crowd.boot(host);
    }
    stage.settles(seconds{30});
    crowd.run_for(seconds{20});
    const auto sent_in = [&](Duration duration) {
        const auto before = crowd.bytes_sent();
        crowd.run_for(duration);
        return crowd.bytes_sent() - before;
    };
    const auto usual = sent_in(seconds{20});
    for (Host i = 0; i < spare; ++i) {  // A tenth is replaced within a minute.
        crowd.kill_host(first - 1 - i);
        crowd.boot(first + i);
        crowd.run_for(Duration{seconds{60}} / spare);
    }
    crowd.run_for(seconds{15});
    const auto after = sent_in(seconds{20});
    stage.expect(after * 10 <= usual * 12, "a quarter of a minute after the last change " +
                                               std::to_string(after * 100 / usual) +
                                               " % of the usual traffic, at most 120 %");
    stage.settles(seconds{1});
}

// G6: who has left is added again by whoever did not hear of it.
void left_and_remembered(Stage& stage) {
    Crowd& crowd = stage.gathered();
    const Host left = stage.some(1).front();
    crowd.partition(a_tenth(stage, left));
    crowd.leave(left);
    crowd.run_for(seconds{15});
    crowd.heal();
    stage.settles(seconds{10});
    crowd.run_for(seconds{20});
    no_ghosts(stage, crowd);
}

// G7: one link that works one way only, now and then, makes both ends come and go.
void one_way_link(Stage& stage) {
    Crowd& crowd = stage.gathered();
    const auto ends = stage.some(2);
    crowd.forget_losses();
    for (int i = 0; i < 6; ++i) {
        crowd.block(ends[0], ends[1]);
        crowd.run_for(seconds{10});
        crowd.heal();
        crowd.run_for(seconds{5});
    }
    stage.nobody_loses({});
    stage.settles(seconds{10});
}

// G8: an incarnation far above all others is taken for nonsense.
void far_ahead(Stage& stage) {
    Crowd& crowd = stage.gathered();
    const Host host = stage.some(1).front();
    constexpr membership::Incarnation kFar = membership::Incarnation{1} << 40U;
    crowd.kill_agent(host);
    remember_incarnation(crowd, host, kFar);
    crowd.run_for(seconds{5});
    crowd.boot(host);
    stage.settles(seconds{10});
    const auto now = crowd.people()[host].machine->incarnation();
    stage.expect(now > kFar, "it forgot the incarnation it had");
}

}  // namespace

std::vector<Scenario> known_bugs() {
    return {
        {"g1-lost-disks", "half come back at once without their disks", "settled 30 s", 300, 2, 20,
         lost_disks, nothing_false},
        {"g2-old-table", "a death while a tenth is cut off", "stays dead", 100, 3, 20, old_table,
         nothing_false},
        {"g3-old-life", "restarts and a death while a tenth is cut off", "stays dead", 100, 3, 20,
         old_sign_of_life, nothing_false},
        {"g4-deaf", "one node hears nothing for a minute", "nobody else lost", 300, 2, 20,
         deaf_accuser, nothing_false},
        {"g5-churn", "a tenth is replaced within a minute", "traffic 120 %", 300, 1, 40, churn,
         nothing_false},
        {"g6-left", "somebody leaves while a tenth is cut off", "stays gone", 100, 3, 20,
         left_and_remembered, nothing_false},
        {"g7-one-way", "a link that now and then works one way", "nobody lost", 100, 3, 20,
         one_way_link, nothing_false},
        {"g8-far-ahead", "an incarnation of 2^40 comes back", "settled 10 s", 100, 1, 20, far_ahead,
         nothing_false},
    };
}

}  // namespace shoal::chaos
