// One node lost, or several at once, among many: how soon all know.
#include "chaos/crowd/scenario.h"

#include <algorithm>

namespace shoal::chaos {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr Host kLosses = 20;  // one after the other in one crowd
constexpr Duration kBetween = seconds{6};

void crash(Stage& stage) {
    Crowd& crowd = stage.gathered();
    for (const Host host : stage.some(std::min(kLosses, stage.nodes() / 5))) {
        crowd.kill_host(host);
        crowd.watch(host);
        stage.measure_bytes(kBetween);
    }
    crowd.run_for(seconds{10});
    stage.keep_vigils();
}

void known_in_seconds(Outcome& outcome) {
    outcome.at_most("crash to all know, p50", percentile(outcome.all_verdict, 50),
                    milliseconds{2500});
    outcome.at_most("crash to all know, p99", percentile(outcome.all_verdict, 99), seconds{4});
    outcome.no_false_deaths();
}

void process_death(Stage& stage) {
    Crowd& crowd = stage.gathered();
    for (const Host host : stage.some(std::min(kLosses, stage.nodes() / 5))) {
        crowd.kill_agent(host);
        crowd.watch(host);
        stage.measure_bytes(kBetween);
    }
    crowd.run_for(seconds{10});
    stage.keep_vigils();
}

void known_at_once(Outcome& outcome) {
    outcome.at_most("process killed to all know, p99", percentile(outcome.all_verdict, 99),
                    milliseconds{500});
    outcome.no_false_deaths();
}

void ten_at_once(Stage& stage) {
    Crowd& crowd = stage.gathered();
    crowd.forget_losses();
    const auto lost = stage.some(std::min<Host>(10, stage.nodes() / 10));
    for (const Host host : lost) {
        crowd.kill_host(host);
    }
    for (const Host host : lost) {
        crowd.watch(host);
    }
    stage.measure_bytes(seconds{20});
    stage.keep_vigils();
    stage.expect(crowd.views_are_true(), crowd.untruth().value_or(""));
}

void stopped(Stage& stage) {
    Crowd& crowd = stage.gathered();
    for (const Host host : stage.some(3)) {
        crowd.pause(host);
        crowd.watch(host);
        crowd.run_for(seconds{20});
        stage.keep_vigils();
        crowd.forget_losses();
        crowd.resume(host);
        stage.settles(seconds{10});
        crowd.run_for(seconds{10});
        for (Host other = 0; other < stage.nodes(); ++other) {
            const bool steady = crowd.views().losses(host, other) == 0;
            stage.expect(steady, "who was stopped blamed n" + std::to_string(other));
        }
    }
}

void known_while_stopped(Outcome& outcome) {
    outcome.at_most("stopped to all know, p99", percentile(outcome.all_verdict, 99), seconds{4});
    outcome.no_false_deaths();
}

}  // namespace

std::vector<Scenario> losses() {
    return {
        {"crash", "hosts fall silent one after the other", "p50 2.5 s, p99 4 s", 1000, 2, 40, crash,
         known_in_seconds},
        {"process-death", "agents die one after the other on living hosts", "p99 0.5 s", 1000, 2,
         40, process_death, known_at_once},
        {"ten-crashes", "ten hosts fall silent at once", "p50 2.5 s, p99 4 s", 1000, 2, 100,
         ten_at_once, known_in_seconds},
        {"stopped", "a machine is stopped for 20 s and goes on", "p99 4 s, heals 10 s", 300, 2, 20,
         stopped, known_while_stopped},
    };
}

}  // namespace shoal::chaos
