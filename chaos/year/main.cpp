// shoal-year: fails if a cluster refuses an operation, or still grows in the last quarter of a run.
#include "chaos/year/year.h"

#include <CLI/CLI.hpp>
#include <cstdio>
#include <ctime>

namespace {

using shoal::chaos::Footprint;
using shoal::chaos::Year;

constexpr double kGrowthMaxPercent = 5;

double growth_percent(std::size_t before, std::size_t after) {
    return 100 * (static_cast<double>(after) / static_cast<double>(before) - 1);
}

// Returns why the run has failed, or an empty string.
std::string live(Year& year, std::uint32_t days) {
    std::puts("  day  live keys  deleted keys  state/KiB  memory/KiB  CPU/s");
    Footprint before;
    Footprint last;
    std::uint32_t day = 0;
    for (std::uint32_t quarter = 1; quarter <= 4; ++quarter) {
        for (; day < days * quarter / 4 && year.failure().empty(); ++day) {
            year.live_day();
        }
        before = std::exchange(last, year.measure());
        std::printf("%5u %10zu %13zu %10zu %11zu %6ld\n", day, last.live_keys, last.deleted_keys,
                    last.state_bytes / 1024, last.memory_bytes / 1024,
                    std::clock() / CLOCKS_PER_SEC);
        std::fflush(stdout);
        if (!year.failure().empty()) return year.failure();
    }
    const auto& counts = year.counts();
    std::printf("releases: %zu, scheduled runs: %zu, reboots: %zu, replaced nodes: %zu\n",
                counts.releases, counts.runs, counts.reboots, counts.replaced_nodes);
    const double state = growth_percent(before.state_bytes, last.state_bytes);
    const double memory = growth_percent(before.memory_bytes, last.memory_bytes);
    std::printf("days %u to %u add %.1f %% to the state and %.1f %% to the memory\n", days * 3 / 4,
                days, state, memory);
    return std::max(state, memory) < kGrowthMaxPercent ? "" : "the growth is 5 % or more";
}

}  // namespace

int main(int argc, char** argv) {
    CLI::App app{"Simulates months of deploys, previews, schedules, reboots and lost nodes."};
    std::uint32_t days = 400;
    std::uint64_t seed = 1;
    std::uint32_t kept_days = 0;
    app.add_option("--days", days, "length of the run")
        ->check(CLI::Range(4, 2000))
        ->capture_default_str();
    app.add_option("--seed", seed, "seed of the run")->capture_default_str();
    app.add_option("--keep-deletions", kept_days,
                   "forget deleted keys after this many days, so that a short run stops growing")
        ->check(CLI::Range(1, 2000));
    CLI11_PARSE(app, argc, argv);
    shoal::store::DeletionsKept kept;
    if (kept_days != 0) kept = {std::chrono::days{kept_days}, 0};
    Year year{seed, kept};
    const auto failure = live(year, days);
    if (failure.empty()) return 0;
    std::printf("year: FAILED: %s\n", failure.c_str());
    return 1;
}
