// The checks of one registered service: when each is due, and what each found last. Pure.
#pragma once

#include "node/catalog/registration.h"

#include <chrono>
#include <string>
#include <vector>

namespace shoal::host {

struct Finding {
    catalog::Health health = catalog::Health::Critical;
    std::string output{};
};

struct Probe {
    catalog::Check check{};
    Finding found{};
    std::chrono::steady_clock::time_point next{};  // the next look; or when its own word is missed
    bool asking = false;                           // a look is under way

    [[nodiscard]] bool is_looked_at() const {
        return check.kind == catalog::Check::Kind::Http || check.kind == catalog::Check::Kind::Tcp;
    }

    [[nodiscard]] std::chrono::milliseconds every() const {
        return std::chrono::milliseconds{check.every_ms};
    }
};

// One for each check, at least one. Until they know better, all say what the registration does.
[[nodiscard]] std::vector<Probe> probes_of(const catalog::Registration& what);

// A service is as well as the worst of its checks finds it.
[[nodiscard]] const Finding& worst_of(const std::vector<Probe>& probes);

// For how long the service may be critical until it is forgotten.
[[nodiscard]] std::chrono::milliseconds patience_of(const std::vector<Probe>& probes);

}  // namespace shoal::host
