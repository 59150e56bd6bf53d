// Packets that are lost: everywhere, or around a few nodes, as in Rapid's experiments (Suresh and
// others, 2018, section 7).
#include "chaos/crowd/scenario.h"

#include <algorithm>
#include <string>

namespace shoal::chaos {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr double kLossyBytesMax = 1500;

// One in a hundred hears nothing for 20 s, hears everything for 20 s, and so on.
void flip_flop(Stage& stage) {
    Crowd& crowd = stage.gathered();
    const auto bad = stage.some(std::max<Host>(1, stage.nodes() / 100));
    crowd.forget_losses();
    constexpr int kFlips = 3;
    for (int i = 0; i < kFlips; ++i) {
        for (const Host host : bad) {
            crowd.trouble(host, {.in = kAll});
        }
        stage.measure_bytes(seconds{20});
        crowd.heal();
        stage.measure_bytes(seconds{20});
    }
    stage.nobody_loses(bad);
    stage.none_is_lost_oftener(bad, kFlips);
    stage.settles(seconds{10});
}

// One in a hundred loses four of five packets it sends.
void few_lossy(Stage& stage) {
    Crowd& crowd = stage.gathered();
    const auto bad = stage.some(std::max<Host>(1, stage.nodes() / 100));
    crowd.forget_losses();
    for (const Host host : bad) {
        crowd.trouble(host, {.out = kAll / 5 * 4});
    }
    stage.measure_bytes(seconds{90});
    stage.nobody_loses(bad);
    stage.none_is_lost_oftener(bad, 1);
    crowd.heal();
    stage.settles(seconds{10});
}

void lossy(Stage& stage, std::uint32_t loss_percent) {
    Weather weather = CrowdOptions{}.weather;
    weather.loss_per_million = kAll / 100 * loss_percent;
    Crowd& crowd = stage.gathered(weather);
    stage.measure_bytes(seconds{60});
    for (const Host host : stage.some(std::min<Host>(5, stage.nodes() / 5))) {
        crowd.kill_host(host);
        crowd.watch(host);
        crowd.run_for(seconds{6});
    }
    crowd.run_for(seconds{10});
    stage.keep_vigils();
}

void loss_0(Stage& stage) {
    lossy(stage, 0);
}

void loss_5(Stage& stage) {
    lossy(stage, 5);
}

void loss_20(Stage& stage) {
    lossy(stage, 20);
}

void loss_40(Stage& stage) {
    lossy(stage, 40);
}

void known_despite_loss(Outcome& outcome) {
    outcome.at_most("crash to all know, p99", percentile(outcome.all_verdict, 99), seconds{4});
    outcome.no_false_deaths();
    outcome.bytes_at_most(kLossyBytesMax);
}

// An hour each; ten seeds are ten thousand node-hours.
void endurance(Stage& stage) {
    Weather weather = CrowdOptions{}.weather;
    weather.loss_per_million = kAll / 5;
    (void)stage.gathered(weather);
    stage.measure_bytes(std::chrono::hours{1});
}

void huge(Stage& stage) {
    Crowd& crowd = stage.gathered_of(stage.nodes(), false);
    for (const Host host : stage.some(3)) {
        crowd.kill_host(host);
        crowd.watch(host);
        stage.measure_bytes(seconds{10});
    }
    stage.keep_vigils();
}

}  // namespace

std::vector<Scenario> bad_weather() {
    return {
        {"rapid-flip-flop", "1 % hear nothing every other 20 s", "no oscillation", 1000, 1, 100,
         flip_flop, nothing_false},
        {"rapid-lossy", "1 % lose 80 % of what they send", "no oscillation", 1000, 1, 100,
         few_lossy, nothing_false},
        {"loss-0", "a calm minute, then hosts fall silent", "p99 4 s, 1500 B/s", 300, 2, 20, loss_0,
         known_despite_loss},
        {"loss-5", "the same, 5 % of all packets lost", "p99 4 s, 1500 B/s", 300, 2, 20, loss_5,
         known_despite_loss},
        {"loss-20", "the same, 20 % lost", "p99 4 s, 1500 B/s", 300, 2, 20, loss_20,
         known_despite_loss},
        {"loss-40", "the same, 40 % lost", "no false death", 300, 2, 20, loss_40, nothing_false},
        {"endurance", "an hour at 20 % loss for each seed", "no false death", 1000, 10, 20,
         endurance, nothing_false, true},
        {"ten-thousand", "10,000 nodes, and hosts fall silent", "p99 4 s", 10000, 1, 100, huge,
         known_despite_loss, true},
    };
}

}  // namespace shoal::chaos
