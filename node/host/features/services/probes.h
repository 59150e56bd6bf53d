// The checks of one registered service: when each is due, and what each found last. Pure.
#pragma once

#include "node/catalog/registration.h"

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

namespace shoal::host {

using Finding = catalog::CheckResult;

struct Probe {
    catalog::Check check{};
    Finding found{};
    std::chrono::steady_clock::time_point next{};  // the next look; or when its own word is missed
    bool asking = false;                           // a look is under way
    std::uint32_t successes = 0;                   // in a row
    std::uint32_t failures = 0;                    // in a row

    [[nodiscard]] bool is_looked_at() const {
        return check.kind == catalog::Check::Kind::Http || check.kind == catalog::Check::Kind::Tcp;
    }

    [[nodiscard]] std::chrono::milliseconds every() const {
        return std::chrono::milliseconds{check.every_ms};
    }
};

// One for each check, at least one. Until they know better, they say what the registration does.
[[nodiscard]] std::vector<Probe> probes_of(const catalog::Registration& what);

// Takes a new result. The health changes once the check's number of results in a row is reached.
void record(Probe& probe, Finding finding);

// Gives each check of `wish` that `known` has as well the result that it has there.
void keep_results(catalog::Registration& wish, const catalog::Registration& known);

// For how long the service may be critical until it is forgotten.
[[nodiscard]] std::chrono::milliseconds patience_of(const std::vector<Probe>& probes);

}  // namespace shoal::host
