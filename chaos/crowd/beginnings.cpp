// A crowd that comes together, comes back, or has nothing to do.
#include "chaos/crowd/acquaint.h"
#include "chaos/crowd/scenario.h"

namespace shoal::chaos {
namespace {

using std::chrono::seconds;

constexpr double kIdleBytesMax = 400;

void idle(Stage& stage) {
    (void)stage.gathered();
    stage.measure_bytes(seconds{60});
}

void little_is_sent(Outcome& outcome) {
    outcome.bytes_at_most(kIdleBytesMax);
    outcome.no_false_deaths();
}

void cold_start(Stage& stage, Host seeds) {
    Crowd& crowd = stage.open({.nodes = stage.nodes(), .seeds = seeds});
    crowd.boot_all();
    stage.settles(seconds{15});
}

void one_seed(Stage& stage) {
    cold_start(stage, 1);
}

void two_seeds(Stage& stage) {
    cold_start(stage, 2);
}

// All at once, each with its disk.
void mass_restart(Stage& stage) {
    Crowd& crowd = stage.open({.nodes = stage.nodes()});
    acquaint(crowd);
    crowd.boot_all();
    stage.settles(seconds{30});
}

}  // namespace

std::vector<Scenario> beginnings() {
    return {
        {"idle", "nothing happens", "400 B/s", 1000, 1, 100, idle, little_is_sent},
        {"cold-start-1", "all start at once and know one seed", "settled 15 s", 2000, 1, 100,
         one_seed, nothing_false},
        {"cold-start-2", "all start at once and know two seeds", "settled 15 s", 2000, 1, 100,
         two_seeds, nothing_false},
        {"mass-restart", "all come back at once, with their disks", "settled 30 s", 4500, 1, 100,
         mass_restart, nothing_false},
    };
}

}  // namespace shoal::chaos
