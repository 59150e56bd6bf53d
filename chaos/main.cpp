// shoal-sim: runs seeds through the simulator and says what broke, or that nothing did.
#include "chaos/apart.h"
#include "chaos/run.h"
#include "chaos/scenarios/scenarios.h"
#include "node/agent/recording.h"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <ctime>
#include <fstream>
#include <iterator>
#include <string>
#include <vector>

namespace {

using namespace shoal;
using namespace shoal::chaos;

struct Options {
    std::uint32_t nodes = 100;
    std::uint64_t seeds = 20;
    std::uint64_t first = 1;
    std::uint64_t seed = 0;
    std::uint32_t records = 0;
    double duration = 30;
    bool no_wire = false;
    bool wire = false;
    bool hostile = false;
    bool hash_only = false;
    bool log = false;
    bool everyday = false;
    bool keep_going = false;
    std::string replay{};
    std::string scenario{};
};

double milliseconds_of(Duration duration) {
    return static_cast<double>(duration.count()) / 1000.0;
}

int replay_recording(const std::string& path) {
    std::ifstream in{path, std::ios::binary};
    if (!in) {
        std::fprintf(stderr, "cannot read %s\n", path.c_str());
        return 1;
    }
    const Bytes bytes{std::istreambuf_iterator<char>{in}, {}};
    const auto recording = agent::read_recording(bytes);
    if (!recording) {
        std::fprintf(stderr, "%s: %s\n", path.c_str(), recording.error().detail.c_str());
        return 1;
    }
    const auto replayed = agent::replay(*recording);
    if (!replayed.same) {
        std::printf("replay: step %zu of %zu has other effects than were recorded\n",
                    replayed.first_difference, recording->steps.size());
        return 1;
    }
    std::printf("replay: %zu steps, every effect as recorded%s\n", replayed.steps,
                recording->torn ? "; the last frame was torn" : "");
    return 0;
}

void summary(const Counters& c, std::uint64_t seeds, double node_hours, double cpu_seconds) {
    std::printf(
        "sim: %llu seeds, %.1f node-hours, %.2f node-hours per CPU second\n"
        "     kills %llu, restarts %llu, partitions %llu, pauses %llu, troubles %llu, disk "
        "rollbacks %llu\n"
        "     packets %llu, lost %llu, doubled %llu, corrupted %llu, stream messages %llu\n"
        "     writes acknowledged %llu, placements %llu, replacements %llu, stops %llu, illnesses "
        "%llu\n",
        static_cast<unsigned long long>(seeds), node_hours, node_hours / cpu_seconds,
        static_cast<unsigned long long>(c.kills), static_cast<unsigned long long>(c.restarts),
        static_cast<unsigned long long>(c.partitions), static_cast<unsigned long long>(c.pauses),
        static_cast<unsigned long long>(c.troubles), static_cast<unsigned long long>(c.rollbacks),
        static_cast<unsigned long long>(c.packets), static_cast<unsigned long long>(c.lost),
        static_cast<unsigned long long>(c.doubled), static_cast<unsigned long long>(c.corrupted),
        static_cast<unsigned long long>(c.stream_messages),
        static_cast<unsigned long long>(c.writes_acked),
        static_cast<unsigned long long>(c.placements),
        static_cast<unsigned long long>(c.replacements), static_cast<unsigned long long>(c.stops),
        static_cast<unsigned long long>(c.illnesses));
}

// A sweep that did next to nothing proves next to nothing. Single seeds draw few faults; these
// minimums are for what several add up to, and less is asked of small clusters and of short runs.
bool did_enough(const Counters& c, std::uint64_t seeds, const Options& options) {
    if (seeds < 3) return true;
    constexpr double kFullNodes = 10;
    constexpr double kFullDuration = 30;
    const double full_seeds = static_cast<double>(seeds) *
                              std::min(1.0, options.nodes / kFullNodes) *
                              std::min(1.0, options.duration / kFullDuration);
    // Alone a node has nobody to send to, to be cut off from or to be replaced by.
    const double with_others = options.nodes > 1 ? full_seeds : 0;

    struct Minimum {
        const char* what;
        std::uint64_t did;
        double least;
    };

    bool enough = true;
    for (const Minimum& m :
         {Minimum{"kills", c.kills, full_seeds}, Minimum{"restarts", c.restarts, full_seeds},
          Minimum{"packets lost", c.lost, 10 * with_others},
          Minimum{"writes acknowledged", c.writes_acked, 20 * full_seeds},
          Minimum{"placements", c.placements, 5 * full_seeds},
          Minimum{"partitions", c.partitions, std::min(1.0, with_others / 3)},
          Minimum{"replacements", c.replacements, std::min(1.0, with_others / 3)}}) {
        const auto least = static_cast<std::uint64_t>(m.least);
        if (m.did >= least) continue;
        std::printf("sim: FAILED: only %llu %s in %llu seeds; at least %llu make a proof\n",
                    static_cast<unsigned long long>(m.did), m.what,
                    static_cast<unsigned long long>(seeds), static_cast<unsigned long long>(least));
        enough = false;
    }
    return enough;
}

// What one seed adds to a sweep.
struct Share {
    Counters counters{};
    double node_hours = 0;
    double cpu_seconds = 0;
    bool failed = false;
};

double cpu_seconds() {
    return static_cast<double>(std::clock()) / static_cast<double>(CLOCKS_PER_SEC);
}

bool uses_wire(const Options& options) {
    return options.wire || (!options.no_wire && options.nodes <= 100);
}

void print_violation(const Violation& violation) {
    std::printf("sim: %s violated at %.3f s: %s\n", violation.invariant.c_str(),
                milliseconds_of(violation.at.time_since_epoch()) / 1000, violation.what.c_str());
}

Share run_seed(const Options& options, std::uint64_t seed) {
    const double before = cpu_seconds();
    const auto result =
        run({.nodes = options.nodes,
             .seed = seed,
             .records = options.records,
             .faults_for = Duration{static_cast<Duration::rep>(options.duration * 1'000'000)},
             .wire = uses_wire(options),
             .hostile = options.hostile,
             .narrate = options.log,
             .everyday = options.everyday});
    if (options.hash_only) {
        std::printf("seed %llu trace %016llx\n", static_cast<unsigned long long>(seed),
                    static_cast<unsigned long long>(result.trace));
    } else {
        std::printf(
            "seed %llu: %s  views %.1f s, stores %.1f s, jobs %.1f s after healing, "
            "trace %016llx\n",
            static_cast<unsigned long long>(seed), result.violation ? "VIOLATED" : "ok",
            milliseconds_of(result.l1) / 1000, milliseconds_of(result.l2) / 1000,
            milliseconds_of(result.l3) / 1000, static_cast<unsigned long long>(result.trace));
    }
    if (result.violation) print_violation(*result.violation);
    std::fflush(stdout);
    return {result.counters,
            static_cast<double>(options.nodes) * milliseconds_of(result.simulated) / 3.6e6,
            cpu_seconds() - before, result.violation.has_value()};
}

// Runs a seed in a process of its own, because some failures end the process and the sweep shall go
// on.
Share run_apart(const Options& options, std::uint64_t seed) {
    const auto share = apart([&] { return run_seed(options, seed); });
    if (share) return *share;
    std::printf("seed %llu: ended its process\n", static_cast<unsigned long long>(seed));
    return {.failed = true};
}

void print_replay(const Options& options, std::uint64_t seed) {
    std::printf("replay: ./dev sim --nodes %u --seed %llu --records %u --duration %g%s%s%s\n",
                options.nodes, static_cast<unsigned long long>(seed), options.records,
                options.duration, uses_wire(options) ? " --wire" : " --no-wire",
                options.hostile ? " --hostile" : "", options.everyday ? " --everyday" : "");
    std::fflush(stdout);
}

int sweep(const Options& options) {
    Share total;
    std::uint64_t failures = 0;
    const std::uint64_t first = options.seed != 0 ? options.seed : options.first;
    const std::uint64_t seeds = options.seed != 0 ? 1 : options.seeds;
    for (std::uint64_t seed = first; seed < first + seeds; ++seed) {
        const Share share = options.keep_going ? run_apart(options, seed) : run_seed(options, seed);
        total.counters += share.counters;
        total.node_hours += share.node_hours;
        total.cpu_seconds += share.cpu_seconds;
        if (!share.failed) continue;
        ++failures;
        print_replay(options, seed);
        if (!options.keep_going) return 1;
    }
    if (!options.hash_only) summary(total.counters, seeds, total.node_hours, total.cpu_seconds);
    if (failures > 0) {
        std::printf("sim: FAILED: %llu of %llu seeds\n", static_cast<unsigned long long>(failures),
                    static_cast<unsigned long long>(seeds));
        return 1;
    }
    return options.hash_only || did_enough(total.counters, seeds, options) ? 0 : 1;
}

// Returns whether the seed passes. If it does not, prints the line that replays it.
bool run_scenario_seed(const Options& options, const NamedScenario& scenario, std::uint64_t seed) {
    const auto passes = [&] {
        const auto violation = scenario.run({.seed = seed, .narrate = options.log});
        if (violation) print_violation(*violation);
        return !violation.has_value();
    };
    // A single seed stays in this process, for a debugger.
    if (options.seed != 0 ? passes() : apart(passes).value_or(false)) return true;
    std::printf("replay: ./dev sim --scenario %s --seed %llu\n", scenario.name,
                static_cast<unsigned long long>(seed));
    return false;
}

int sweep_scenarios(const Options& options) {
    const std::uint64_t first = options.seed != 0 ? options.seed : options.first;
    const std::uint64_t seeds = options.seed != 0 ? 1 : options.seeds;
    int status = 0;
    for (const NamedScenario& scenario : all_scenarios()) {
        if (options.scenario != "all" && options.scenario != scenario.name) continue;
        std::uint64_t passed = 0;
        for (std::uint64_t seed = first; seed < first + seeds; ++seed) {
            if (run_scenario_seed(options, scenario, seed)) {
                ++passed;
            } else if (!options.keep_going) {
                return 1;
            }
        }
        std::printf("%s: %llu of %llu seeds pass\n", scenario.name,
                    static_cast<unsigned long long>(passed),
                    static_cast<unsigned long long>(seeds));
        if (passed != seeds) status = 1;
    }
    return status;
}

void add_scenario_option(CLI::App& app, Options& options) {
    std::vector<std::string> names{"all"};
    for (const NamedScenario& scenario : all_scenarios()) {
        names.emplace_back(scenario.name);
    }
    CLI::Option* option = app.add_option("--scenario", options.scenario,
                                         "run this scenario instead of the general run");
    option->check(CLI::IsMember(names));
    for (const char* other : {"--nodes", "--records", "--duration", "--wire", "--no-wire",
                              "--hostile", "--everyday", "--hash", "--replay"}) {
        option->excludes(app.get_option(other));
    }
}

}  // namespace

int main(int argc, char** argv) {
    CLI::App app{"Runs shoal's agents by the hundred in simulated weather."};
    Options options;
    app.add_option("--nodes", options.nodes, "machines in the cluster")->capture_default_str();
    app.add_option("--seeds", options.seeds, "how many seeds")->capture_default_str();
    app.add_option("--first-seed", options.first, "the first of them")->capture_default_str();
    app.add_option("--seed", options.seed, "this one alone");
    app.add_option("--records", options.records,
                   "what each node writes before anything breaks (0: nothing)");
    app.add_option("--duration", options.duration, "seconds of faults per seed, simulated")
        ->capture_default_str();
    app.add_flag("--wire", options.wire,
                 "encode and decode every message (default up to 100 nodes)");
    app.add_flag("--no-wire", options.no_wire, "pass messages as they are");
    app.add_flag("--hostile", options.hostile,
                 "corrupted packets reach the machines; only safety is asked for then");
    app.add_flag("--everyday", options.everyday,
                 "after healing, go on with an hour of everyday use");
    app.add_flag("--hash", options.hash_only, "print the trace hash of each seed and nothing else");
    app.add_flag("--log", options.log, "tell what happens, line by line");
    app.add_flag("--keep-going", options.keep_going,
                 "go on after a seed that fails, and count those at the end");
    app.add_option("--replay", options.replay, "replay a recording of `shoal agent --record`");
    add_scenario_option(app, options);
    CLI11_PARSE(app, argc, argv);
    if (!options.scenario.empty()) return sweep_scenarios(options);
    return options.replay.empty() ? sweep(options) : replay_recording(options.replay);
}
