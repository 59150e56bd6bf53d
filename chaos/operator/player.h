// The player runs one sequence on a simulated cluster, under the oracles and all safety invariants.
#pragma once

#include "chaos/operator/sequence.h"

#include <array>
#include <bitset>
#include <cstdint>
#include <string_view>

namespace shoal::chaos::ops {

inline constexpr auto kOracleNames = std::to_array<std::string_view>(
    {"model", "volumes-first", "writes", "no-needless-harm", "forecast"});

struct PlayOptions {
    bool narrates = false;
    bool hashes = false;
};

// It has no pointers, so that it can come back from another process (chaos/apart.h).
struct PlayResult {
    std::array<char, 32> oracle{};  // or an invariant; empty if the sequence has passed
    std::array<char, 512> text{};
    std::uint32_t steps = 0;
    std::uint32_t skipped_steps = 0;
    std::bitset<kOracleNames.size()> judged{};
    std::bitset<kPhaseNames.size() * kVerbs.size()>
        pairs{};  // of a phase and a step that began at it
    std::uint64_t trace = 0;

    [[nodiscard]] bool has_failed() const { return oracle.front() != '\0'; }

    void set_failure(std::string_view name, std::string_view what) {
        name.copy(oracle.data(), oracle.size() - 1);
        what.copy(text.data(), text.size() - 1);
    }
};

[[nodiscard]] PlayResult play(const Sequence& sequence, const PlayOptions& options);

}  // namespace shoal::chaos::ops
