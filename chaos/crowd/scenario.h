// A story a crowd must live through, and the bounds that say whether it did.
//
// `play` tells one seed; `judge` looks at all seeds together. Both only ever add to the Outcome:
// a bound that is broken is a sentence in `broken`, and one sentence fails the scenario.
#pragma once

#include "chaos/crowd/crowd.h"
#include "chaos/network.h"
#include "node/base/random.h"
#include "node/base/time.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace shoal::chaos {

inline constexpr Duration kNeverKnown = Duration::max();

struct Outcome {
    // Of each loss that was watched; kNeverKnown if it did not come to that.
    std::vector<Duration> first_verdict{};
    std::vector<Duration> all_verdict{};
    std::vector<Duration> all_missed{};  // UNREACHABLE counts
    std::vector<Duration> settled{};     // until all views were true
    std::size_t false_deaths = 0;
    std::uint64_t false_unreachables = 0;
    double bytes = 0;  // sent per second and node, the most of all seeds, where it was measured
    double node_hours = 0;
    std::vector<std::string> broken{};

    void at_most(const std::string& what, Duration measured, Duration bound);
    void bytes_at_most(double bound);
    void no_false_deaths();
};

// Of so many in a hundred; kNeverKnown of nothing at all.
[[nodiscard]] Duration percentile(std::vector<Duration> of, unsigned hundredth);
[[nodiscard]] std::string seconds_text(Duration duration);

struct Direction {
    Host nodes = 0;
    std::uint64_t seed = 1;
    bool wire = false;
    std::optional<Host> tell{};
};

// What a scenario is played on: one crowd after the other, each counted when it goes.
class Stage {
public:
    Stage(const Direction& direction, Outcome& outcome)
        : direction_(direction), outcome_(outcome), random_(direction.seed * 7919) {}

    Stage(const Stage&) = delete;
    Stage& operator=(const Stage&) = delete;

    ~Stage() { close(); }

    [[nodiscard]] Host nodes() const { return direction_.nodes; }

    [[nodiscard]] Random& random() { return random_; }

    // Any `count` hosts of the crowd that is open.
    [[nodiscard]] std::vector<Host> some(Host count);

    // A new crowd with nothing running; the one before ends.
    Crowd& open(CrowdOptions options);
    // ... of the directed size, running, all views true, all told.
    Crowd& gathered(Weather weather = CrowdOptions{}.weather);
    // Without disks ten thousand fit 11 GB; a process that comes back then remembers nobody.
    Crowd& gathered_of(Host nodes, bool disks = true);

    void expect(bool holds, const std::string& what);
    // Since the losses were last forgotten, nobody gave up anybody, but for these few: what they
    // believe and what is believed of them.
    void nobody_loses(const std::vector<Host>& but);
    void none_is_lost_oftener(const std::vector<Host>& of, std::uint32_t times);
    // All views true; how long it took is kept.
    void settles(Duration limit);
    // The losses watched so far are kept, and watched no longer.
    void keep_vigils();
    // Runs on, and keeps how much was sent meanwhile.
    void measure_bytes(Duration duration);

private:
    void close();

    Direction direction_;
    Outcome& outcome_;
    Random random_;
    std::unique_ptr<Crowd> crowd_;
};

// A loss of every packet, per million.
inline constexpr std::uint32_t kAll = 1'000'000;

// Judges a scenario that has no other bound.
inline void nothing_false(Outcome& outcome) {
    outcome.no_false_deaths();
}

struct Scenario {
    const char* name;
    const char* story;
    const char* bound;  // in the words of the table
    Host nodes;
    std::uint64_t seeds;
    Host nodes_small;  // with --small, one seed
    void (*play)(Stage& stage);
    void (*judge)(Outcome& outcome);
    bool only_long = false;
};

[[nodiscard]] const std::vector<Scenario>& scenarios();

// Those of one file each; `scenarios` puts them in order.
[[nodiscard]] std::vector<Scenario> losses();
[[nodiscard]] std::vector<Scenario> beginnings();
[[nodiscard]] std::vector<Scenario> known_bugs();
[[nodiscard]] std::vector<Scenario> bad_weather();
[[nodiscard]] std::vector<Scenario> cuts();
[[nodiscard]] std::vector<Scenario> small_crowds();

[[nodiscard]] Outcome play(const Scenario& scenario, const Direction& direction,
                           std::uint64_t seeds);

}  // namespace shoal::chaos
